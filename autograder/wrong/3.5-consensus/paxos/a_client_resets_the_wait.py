"""Each question makes the waits begin anew."""

CHECK = "paxos.retry"
REPLACE = [("if request not in", "self.opened = 0\n        if request not in")]
