"""Saves its role too."""

CHECK = "raft.vote_kept"
REPLACE = [("log=self.log)", "log=self.log, role=self.role)")]
