"""Never names less than a second."""

CHECK = "breaker.retry_after"
REPLACE = [("CircuitOpenError(wait_s)", "CircuitOpenError(max(1, wait_s))")]
