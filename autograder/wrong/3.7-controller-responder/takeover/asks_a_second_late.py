"""Sends nothing when it starts."""

CHECK = "takeover.watches"
REPLACE = [("self.act(ctx)\n\n    def begin", 'ctx.set_timer("next", 1)\n\n    def begin')]
