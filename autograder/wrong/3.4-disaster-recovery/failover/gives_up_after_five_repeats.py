"""A step is sent again only a few times."""

CHECK = "failover.losses"
REPLACE = [
    ("self.act(ctx)\n\n    def act", "self.n = [6, 6, 6]\n        self.act(ctx)\n\n    def act"),
    (
        "else:\n            ctx.send(*self.steps[self.step])",
        "elif self.n[self.step]:\n            self.n[self.step] -= 1\n            ctx.send(*self.steps[self.step])",
    ),
]
