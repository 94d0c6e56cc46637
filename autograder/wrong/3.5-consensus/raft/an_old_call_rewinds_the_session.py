"""Remembers the number of an old call in place of the last one."""

CHECK = "raft.sessions"
REPLACE = [("    self.sessions[client] = (number, answer)", "self.sessions[client] = (number, answer)")]
