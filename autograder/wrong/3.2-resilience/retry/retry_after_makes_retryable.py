"""Retries a final error if it has a Retry-After."""

CHECK = "retry.retryable"
REPLACE = [("not self._is_retryable(error)", 'not (self._is_retryable(error) or getattr(error, "retry_after_s", 0))')]
