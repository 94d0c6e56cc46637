"""Leaves out a value that is false."""

CHECK = "map_reduce.result"
REPLACE = [("in pairs:", "in [pair for pair in pairs if pair[1]]:")]
