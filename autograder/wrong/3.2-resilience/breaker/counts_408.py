"""Takes the answer 408 for a timeout."""

CHECK = "breaker.failures"
REPLACE = [(">= 500", ">= 500 or error.status == 408")]
