"""Cuts the time of a failure to whole seconds."""

CHECK = "balancer.failures"
REPLACE = [("self.failures.append((worker, now_s))", "self.failures.append((worker, int(now_s)))")]
