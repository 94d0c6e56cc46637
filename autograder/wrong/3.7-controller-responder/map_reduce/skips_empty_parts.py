"""Asks nobody about an empty text."""

CHECK = "map_reduce.result"
REPLACE = [("in parts:", "in filter(None, parts):")]
