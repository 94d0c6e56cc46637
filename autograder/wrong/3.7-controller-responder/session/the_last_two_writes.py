"""Remembers two writes only."""

CHECK = "session.own_writes"
REPLACE = [
    ("self.seen = (0", "self.seen = self.last = (0"),
    (
        "max(self.seen, position)\n\n    def read",
        "max(self.last, position)\n        self.last = position\n\n    def read",
    ),
]
