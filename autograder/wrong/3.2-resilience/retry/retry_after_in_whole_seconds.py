"""Cuts the fraction off Retry-After."""

CHECK = "retry.retry_after"
REPLACE = [("max(wait_s, retry_after_s)", "max(wait_s, int(retry_after_s))")]
