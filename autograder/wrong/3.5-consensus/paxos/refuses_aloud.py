"""Answers a lower ballot with a message of its own."""

CHECK = "paxos.promise"
REPLACE = [
    (
        "if ballot > self.promised:",
        "if ballot < self.promised:\n"
        '            ctx.send(proposer, ("nack", ballot))\n'
        "        if ballot > self.promised:",
    )
]
