"""Refuses the first candidate that asks, because it knows a leader."""

CHECK = "raft.elected"
REPLACE = [("granted = term == self.term and ", "granted = term == self.term and self.leader is None and ")]
