"""A value of None is taken for a value that is gone."""

CHECK = "resolution.merges"
REPLACE = [("if dot in theirs or", "if theirs.get(dot) is not None or")]
