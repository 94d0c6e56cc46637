"""Seals three times a second."""

CHECK = "takeover.late"
REPLACE = [('"next", 1', '"next", 1 if self.primary else 0.3')]
