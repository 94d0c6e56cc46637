"""The first ping waits for the first timer."""

CHECK = "failover.watches"
REPLACE = [("self.act(ctx)\n\n    def act", 'ctx.set_timer("next", 1)\n\n    def act')]
