"""Takes a late position of an old epoch for its higher index."""

CHECK = "session.own_writes"
REPLACE = [
    (
        "max(self.seen, position)\n\n    def read",
        "position if position > self.seen or position[1] > self.seen[1] else self.seen\n\n    def read",
    )
]
