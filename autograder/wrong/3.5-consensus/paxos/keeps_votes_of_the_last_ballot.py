"""Does not empty its votes when it opens a ballot."""

CHECK = "paxos.answer"
REPLACE = [
    (
        "self.votes.setdefault(ballot,",
        "if ballot != self.ballot:\n            return\n        self.votes.setdefault(0,",
    ),
    ("self.votes[ballot]", "self.votes[0]"),
]
