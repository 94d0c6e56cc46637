"""A merge takes an empty item for one that is not there."""

CHECK = "or_set.converges"
REPLACE = [("if dot in theirs", "if theirs.get(dot)")]
