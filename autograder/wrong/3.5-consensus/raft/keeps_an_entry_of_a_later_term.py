"""Replaces an entry only by one of a later term."""

CHECK = "raft.log_matching"
REPLACE = [("!= entry[0]", "< entry[0]")]
