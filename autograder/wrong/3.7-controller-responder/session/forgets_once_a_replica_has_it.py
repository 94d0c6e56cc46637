"""Forgets its position when one replica has reached it."""

CHECK = "session.no_way_back"
REPLACE = [("return name", "self.seen = (0, 0)\n                return name")]
