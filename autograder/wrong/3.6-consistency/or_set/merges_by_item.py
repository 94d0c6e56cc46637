"""A merge looks for an equal item in the other state, not for the same number."""

CHECK = "or_set.converges"
REPLACE = [("if dot in theirs", "if item in theirs.values()")]
