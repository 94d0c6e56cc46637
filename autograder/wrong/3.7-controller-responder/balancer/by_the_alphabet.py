"""Begins in the order of the names."""

CHECK = "balancer.turns"
REPLACE = [("self.workers = list(", "self.workers = sorted(")]
