"""Does not look at its role when a vote comes."""

CHECK = "raft.elected"
REPLACE = [("self.role == CANDIDATE and ", "")]
