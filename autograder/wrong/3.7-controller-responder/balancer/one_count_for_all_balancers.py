"""Counts in the class."""

CHECK = "balancer.fewest"
REPLACE = [
    (
        "self.open = dict.fromkeys(workers, 0)\n        self.f",
        "Balancer.open = dict.fromkeys(workers, 0)\n        self.f",
    )
]
