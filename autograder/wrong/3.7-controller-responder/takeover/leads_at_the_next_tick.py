"""Waits for its timer before it sends lead."""

CHECK = "takeover.late"
REPLACE = [("self.unanswered = 0\n                self.act(ctx)", "self.unanswered = 0")]
