"""Repeated votes elect a leader once more."""

CHECK = "raft.split_vote"
REPLACE = [("self.role == CANDIDATE and ", "self.role != FOLLOWER and ")]
