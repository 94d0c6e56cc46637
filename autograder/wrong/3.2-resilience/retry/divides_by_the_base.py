"""Limits the exponent by cap_s / base_s, though base_s may be 0."""

CHECK = "retry.backoff"
REPLACE = [("attempt - 1, 60", "attempt - 1, 60, int(self._cap_s / self._base_s)")]
