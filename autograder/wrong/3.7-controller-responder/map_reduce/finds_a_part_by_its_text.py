"""Equal parts get the place of the first."""

CHECK = "map_reduce.result"
REPLACE = [("in parts:", "in sorted(parts, key=parts.index):")]
