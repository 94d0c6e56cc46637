"""Draws from `random` and not from `ctx.random`."""

CHECK = "paxos.retry"
REPLACE = [("ctx.random.uniform", "random.uniform"), ("class Proposer", "import random\n\n\nclass Proposer")]
