"""Keeps ten failures, whatever the threshold is."""

CHECK = "breaker.settings"
REPLACE = [("deque()", "deque(maxlen=10)")]
