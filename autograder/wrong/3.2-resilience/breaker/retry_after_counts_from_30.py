"""Tells the default recovery time, whatever is set."""

CHECK = "breaker.retry_after"
REPLACE = [("Error(wait_s)", "Error(wait_s - self._recovery_time_s + 30)")]
