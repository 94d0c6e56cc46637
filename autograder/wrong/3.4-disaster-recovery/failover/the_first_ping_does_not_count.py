"""A primary that is dead from the start gets four pings."""

CHECK = "failover.takes_over"
REPLACE = [("0\n        self.step = None", "-1\n        self.step = None")]
