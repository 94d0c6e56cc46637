"""Packs epoch and index into one number."""

CHECK = "session.own_writes"
REPLACE = [("position >= self.seen", "1000 * position[0] + position[1] >= 1000 * self.seen[0] + self.seen[1]")]
