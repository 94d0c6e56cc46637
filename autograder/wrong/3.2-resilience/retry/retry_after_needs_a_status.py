"""Looks for retry_after_s only in the answers of a server."""

CHECK = "retry.retry_after"
REPLACE = [("if retry_after_s is None", 'if retry_after_s is None or not hasattr(error, "status")')]
