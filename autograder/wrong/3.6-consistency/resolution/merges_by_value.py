"""A merge looks for an equal value in the other state, not for the same number."""

CHECK = "resolution.merges"
REPLACE = [("if dot in theirs", "if value in theirs.values()")]
