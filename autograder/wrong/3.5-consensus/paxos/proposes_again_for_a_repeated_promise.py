"""Proposes whenever it has exactly a majority."""

CHECK = "paxos.retry"
REPLACE = [
    (" or self.value is not None", ""),
    ("not self.is_majority(ctx, self.promises)", "len(self.promises) != len(self.acceptors(ctx)) // 2 + 1"),
]
