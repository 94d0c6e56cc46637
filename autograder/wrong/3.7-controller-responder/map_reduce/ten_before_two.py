"""Sorts the numbers of the parts as texts."""

CHECK = "map_reduce.result"
REPLACE = [("in parts:", "in [parts[i] for i in sorted(range(len(parts)), key=str)]:")]
