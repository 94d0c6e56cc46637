"""Round 10 comes before round 9."""

CHECK = "paxos.promise"
REPLACE = [("ballot > self.promised", "str(ballot) > str(self.promised)")]
