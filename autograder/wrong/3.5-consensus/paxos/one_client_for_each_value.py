"""Of two clients that want the same value it answers one."""

CHECK = "paxos.answer"
REPLACE = [("if request not in self.waiting", "if request not in self.waiting and value != self.wish")]
