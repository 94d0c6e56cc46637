"""When the oldest failure is due, the newest one ends."""

CHECK = "balancer.failures"
REPLACE = [
    (
        "chosen = min(self.w",
        "while self.failures and self.failures[0][1] + 10 <= now_s:\n"
        "            self.failures.pop()\n"
        "        chosen = min(self.w",
    )
]
