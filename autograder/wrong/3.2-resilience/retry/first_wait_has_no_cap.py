"""Begins with base_s even if that is more than cap_s."""

CHECK = "retry.cap"
REPLACE = [("(0, longest_s)", "(0, self._base_s if attempt == 1 else longest_s)")]
