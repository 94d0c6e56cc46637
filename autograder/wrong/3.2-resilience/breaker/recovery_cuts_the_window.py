"""Forgets failures that are older than the recovery time."""

CHECK = "breaker.settings"
REPLACE = [("now_s - self._window_s", "now_s - min(self._window_s, self._recovery_time_s)")]
