"""Moments within a millisecond count as equal."""

CHECK = "resolution.latest"
REPLACE = [('version["time_s"]', 'round(version["time_s"], 3)')]
