"""Does not count the question at its start."""

CHECK = "takeover.replaces"
REPLACE = [("self.act(ctx)\n\n    def begin", "self.act(ctx)\n        self.unanswered = 0\n\n    def begin")]
