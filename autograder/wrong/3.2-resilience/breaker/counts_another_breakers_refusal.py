"""Takes the refusal of a breaker inside the request for a failure."""

CHECK = "breaker.failures"
REPLACE = [("TimeoutError))", "TimeoutError, CircuitOpenError))")]
