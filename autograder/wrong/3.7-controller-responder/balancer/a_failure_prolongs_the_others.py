"""A new failure starts the 10 s of earlier ones again."""

CHECK = "balancer.failures"
REPLACE = [
    (
        "self.failures.append((worker, now_s))",
        "self.failures = [(w, now_s if w == worker and now_s < s + 10 else s) for w, s in self.failures]\n"
        "            self.failures.append((worker, now_s))",
    )
]
