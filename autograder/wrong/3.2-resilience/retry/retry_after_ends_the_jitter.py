"""Compares Retry-After with the longest wait, not with the drawn one."""

CHECK = "retry.retry_after"
REPLACE = [("max(wait_s, retry_after_s)", "max(longest_s, retry_after_s)")]
