"""Counts the recovery time from the oldest failure."""

CHECK = "breaker.recovery"
REPLACE = [('("OPEN", now_s)', '("OPEN", self._failures[0])')]
