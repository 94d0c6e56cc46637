"""Obeys Retry-After even after the last attempt."""

CHECK = "retry.attempts"
REPLACE = [
    ("attempt >= self._attempts_max", 'not getattr(error, "retry_after_s", None) and attempt >= self._attempts_max')
]
