"""A failure sends the worker to the end of the line."""

CHECK = "balancer.turns"
REPLACE = [
    (
        "self.failures.append((worker, now_s))",
        "self.failures.append((worker, now_s))\n            self.workers.sort(key=worker.__eq__)",
    )
]
