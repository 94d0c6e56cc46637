"""Takes an opening at moment 0 for none."""

CHECK = "breaker.recovery_edge"
REPLACE = [("if wait_s > 0", "if self._opened_at_s and wait_s > 0")]
