"""Rounds the age of a failure to tenths."""

CHECK = "breaker.window_edge"
REPLACE = [("self._failures[0] <= now_s - self._window_s", "round(now_s - self._failures[0], 1) >= self._window_s")]
