"""After a read only that counts."""

CHECK = "session.own_writes"
REPLACE = [
    ("        self.seen = (0, 0)\n", "        self.seen = self.own = (0, 0)\n"),
    (
        ("    def wrote(self, position):\n        self.seen = max(self.seen, position)\n"),
        ("    def wrote(self, position):\n        self.own = max(self.own, position)\n"),
    ),
    (
        ("    def read(self, position):\n        self.seen = max(self.seen, position)\n"),
        ("    def read(self, position):\n        self.seen = max(self.seen, position)\n        self.own = (0, 0)\n"),
    ),
    ("            if position >= self.seen:\n", "            if position >= max(self.seen, self.own):\n"),
]
