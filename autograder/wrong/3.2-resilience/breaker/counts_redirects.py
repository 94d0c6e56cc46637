"""Counts every status but 4xx."""

CHECK = "breaker.failures"
REPLACE = [("error.status >= 500", "error.status // 100 != 4")]
