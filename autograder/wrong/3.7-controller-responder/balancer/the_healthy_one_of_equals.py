"""Prefers among equals a worker without failures."""

CHECK = "balancer.turns"
REPLACE = [("worker: self.load(worker, now_s))", "worker: (self.load(worker, now_s), -self.open[worker]))")]
