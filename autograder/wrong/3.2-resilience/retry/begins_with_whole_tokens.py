"""Drops the fraction of the initial tokens."""

CHECK = "retry.budget"
REPLACE = [("(ratio, initial, tokens_max)", "(ratio, int(initial), tokens_max)")]
