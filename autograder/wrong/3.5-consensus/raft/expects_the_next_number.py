"""Takes a call for new only if no number was skipped."""

CHECK = "raft.sessions"
REPLACE = [("if number > last", "if not last or number == last + 1")]
