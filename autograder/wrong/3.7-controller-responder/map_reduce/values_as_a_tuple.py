"""Hands reduce a tuple."""

CHECK = "map_reduce.result"
REPLACE = [("(key, found)", "(key, tuple(found))")]
