"""Takes a deadline of 0 for no deadline."""

CHECK = "retry.deadline"
REPLACE = [("self._clock() + wait_s > ends_s", "self._deadline_s and self._clock() + wait_s > ends_s")]
