"""Counts no error that has a Retry-After."""

CHECK = "breaker.failures"
REPLACE = [("error.status >= 500", "error.status >= 500 and not error.retry_after_s")]
