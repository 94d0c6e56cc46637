"""Notes its vote before it looks at the log."""

CHECK = "raft.up_to_date"
REPLACE = [
    (
        "granted = term == self.term and ",
        "if term == self.term and self.voted_for is None:\n"
        "            self.voted_for = candidate\n"
        "        granted = term == self.term and ",
    )
]
