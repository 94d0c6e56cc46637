"""Failures at the same moment count as one."""

CHECK = "resilience.opens"
REPLACE = [("len(self.failures)", "len(set(self.failures))")]
