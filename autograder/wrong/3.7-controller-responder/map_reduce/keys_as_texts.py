"""Turns keys into texts."""

CHECK = "map_reduce.result"
REPLACE = [("setdefault(key", "setdefault(str(key)")]
