"""Late votes elect a node that no longer stands."""

CHECK = "raft.elected"
REPLACE = [("self.role == CANDIDATE and ", "self.role != LEADER and ")]
