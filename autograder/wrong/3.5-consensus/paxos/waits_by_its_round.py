"""The waits do not begin anew after a restart."""

CHECK = "paxos.retry"
REPLACE = [("min(self.opened, 4)", "min(self.round - 1, 4)")]
