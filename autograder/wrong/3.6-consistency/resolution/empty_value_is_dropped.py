"""A merge takes an empty value for one that is not there."""

CHECK = "resolution.merges"
REPLACE = [("if dot in theirs", "if theirs.get(dot)")]
