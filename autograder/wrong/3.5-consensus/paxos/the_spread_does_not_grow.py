"""Adds at most 0.1 s to the least wait."""

CHECK = "paxos.retry"
REPLACE = [("2 * wait_s", "wait_s + 0.1")]
