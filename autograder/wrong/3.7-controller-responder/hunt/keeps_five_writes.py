"""Keeps the last five writes only."""

CHECK = "hunt.client_repaired"
REPLACE = [("            pass", "            self.kept = self.kept[-5:]")]
