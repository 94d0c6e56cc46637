"""Keeps the greatest epoch and the greatest index."""

CHECK = "session.spares_primary"
REPLACE = [("max(self.seen, position)\n\n    def choose", "tuple(map(max, self.seen, position))\n\n    def choose")]
