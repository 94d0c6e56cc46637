"""Each repeat waits twice as long as the one before."""

CHECK = "failover.losses"
REPLACE = [
    ("self.act(ctx)\n\n    def act", "self.sent = []\n        self.act(ctx)\n\n    def act"),
    ("ctx.send(*self.steps[self.step])", "ctx.send(*self.steps[self.step])\n            self.sent.append(self.step)"),
    ('"next", 1)', '"next", 2 ** max(0, self.sent.count(self.step) - 1))'),
]
