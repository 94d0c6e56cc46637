"""Rounds each deposit to thousandths."""

CHECK = "retry.tenths"
REPLACE = [("self._tokens + self._ratio", "round(self._tokens + self._ratio, 3)")]
