"""The brackets around `or` are missing."""

CHECK = "raft.elected"
REPLACE = [
    (
        "self.voted_for in (None, candidate) and up_to_date",
        "up_to_date and self.voted_for is None or self.voted_for == candidate",
    )
]
