"""Takes a ballot for over as soon as it has proposed."""

CHECK = "paxos.ballots"
REPLACE = [("if self.ballot == NO_BALLOT", "if self.ballot == NO_BALLOT or self.value is not None")]
