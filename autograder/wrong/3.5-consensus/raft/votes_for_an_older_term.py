"""Gives its vote to a candidate of an older term."""

CHECK = "raft.elected"
REPLACE = [("granted = term == self.term and ", "granted = ")]
