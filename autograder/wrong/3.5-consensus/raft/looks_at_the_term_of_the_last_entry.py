"""Commits an old entry because the log ends with a new one."""

CHECK = "raft.figure_8"
REPLACE = [("self.term_at(index) == self.term", "self.log[-1][0] == self.term")]
