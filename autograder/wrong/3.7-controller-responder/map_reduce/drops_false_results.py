"""Leaves out a result that is false."""

CHECK = "map_reduce.result"
REPLACE = [("items()}", "items() if reduce(key, found)}")]
