"""Counts every error that has a Retry-After."""

CHECK = "breaker.failures"
REPLACE = [("error.status >= 500", "error.status >= 500 or bool(error.retry_after_s)")]
