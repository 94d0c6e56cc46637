"""Goes on with a ballot whose value it has forgotten."""

CHECK = "paxos.adopt"
REPLACE = [
    ("self.ballot = NO_BALLOT", "self.ballot = (self.round, ctx.name)"),
    ("if self.ballot == NO_BALLOT", "if not self.opened"),
]
