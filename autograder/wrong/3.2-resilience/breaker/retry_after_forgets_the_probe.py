"""Counts from the first opening, also after a failed probe."""

CHECK = "breaker.retry_after"
REPLACE = [("CircuitOpenError(wait_s)", "CircuitOpenError(wait_s + self._failures[-1] - self._opened_at_s)")]
