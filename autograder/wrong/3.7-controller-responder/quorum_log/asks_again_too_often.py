"""Sends the same more than ten times a second."""

CHECK = "quorum_log.catches_up"
REPLACE = [("0.2)", "0.08)")]
