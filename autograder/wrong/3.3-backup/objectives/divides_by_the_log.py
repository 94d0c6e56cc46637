"""Divides by the size of the log, which may be zero."""

CHECK = "objectives.replay"
REPLACE = [('* policy["log_size"] / policy["replay"]', '/ (policy["replay"] / policy["log_size"])')]
