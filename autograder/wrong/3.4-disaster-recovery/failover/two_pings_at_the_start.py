"""The first ping is sent twice."""

CHECK = "failover.watches"
REPLACE = [("self.act(ctx)\n\n    def act", 'ctx.send("east", ("ping",))\n        self.act(ctx)\n\n    def act')]
