"""Sorts the pairs of a part."""

CHECK = "map_reduce.result"
REPLACE = [("in pairs:", "in sorted(pairs):")]
