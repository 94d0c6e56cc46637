"""Rounds 0.96 tokens up to one."""

CHECK = "retry.tenths"
REPLACE = [("self._tokens < 1", "round(self._tokens, 1) < 1")]
