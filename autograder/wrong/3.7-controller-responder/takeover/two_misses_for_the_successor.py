"""The successor begins with one miss."""

CHECK = "takeover.replaces"
REPLACE = [("self.unanswered = 0\n                self.act(ctx)", "self.unanswered = 1\n                self.act(ctx)")]
