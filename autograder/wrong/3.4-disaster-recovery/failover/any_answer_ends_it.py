"""A doubled answer of the standby is taken for that of the router."""

CHECK = "failover.losses"
REPLACE = [("sender == self.steps[self.step][0]", "(self.step == 2 or sender == self.steps[self.step][0])")]
