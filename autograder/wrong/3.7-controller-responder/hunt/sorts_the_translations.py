"""Sorts the texts instead of their numbers."""

CHECK = "hunt.text_repaired"
REPLACE = [("self.parts[part] for part in sorted(self.parts)", "sorted(self.parts.values())")]
