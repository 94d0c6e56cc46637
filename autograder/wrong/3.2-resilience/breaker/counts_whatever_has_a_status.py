"""Takes any error with a status for an HTTPError."""

CHECK = "breaker.failures"
REPLACE = [("isinstance(error, HTTPError)", 'hasattr(error, "status")')]
