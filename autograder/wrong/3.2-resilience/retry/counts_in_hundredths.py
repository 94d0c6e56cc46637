"""Rounds each deposit to hundredths."""

CHECK = "retry.tenths"
REPLACE = [("self._tokens + self._ratio", "round(self._tokens + self._ratio, 2)")]
