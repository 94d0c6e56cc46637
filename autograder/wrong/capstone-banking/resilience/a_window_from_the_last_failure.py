"""Failures are forgotten only after 30 s without any."""

CHECK = "resilience.opens"
REPLACE = [("if at_s > now_s", "if self.failures[-1] > now_s")]
