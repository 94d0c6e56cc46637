"""Does not ask is_retryable about a lost connection."""

CHECK = "retry.retryable"
REPLACE = [
    ("not self._is_retryable(error)", "not isinstance(error, ConnectionError) and not self._is_retryable(error)")
]
