"""Only a leader steps down."""

CHECK = "raft.terms"
REPLACE = [
    (
        "term, None\n        self.role, self.leader, self.votes = FOLLOWER,",
        "term, None\n        self.role, self.leader, self.votes = FOLLOWER if self.role == LEADER else self.role,",
    )
]
