"""Does not count anew for the successor."""

CHECK = "takeover.replaces"
REPLACE = [("self.unanswered = 0\n                self.act(ctx)", 'ctx.send(self.primary, ("lead", self.epoch))')]
