"""Keeps the position in the class."""

CHECK = "session.own_writes"
REPLACE = [
    ("self.seen = (0", "Session.seen = (0"),
    ("self.seen = max(self.seen, position)\n\n    def read", "Session.seen = max(self.seen, position)\n\n    def read"),
    (
        "self.seen = max(self.seen, position)\n\n    def choose",
        "Session.seen = max(self.seen, position)\n\n    def choose",
    ),
]
