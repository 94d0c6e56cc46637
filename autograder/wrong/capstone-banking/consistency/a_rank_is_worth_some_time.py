"""Rank and time are added up to one number."""

CHECK = "consistency.ranks"
REPLACE = [(', entry["at_s"]', ' * 1e6 + entry["at_s"]')]
