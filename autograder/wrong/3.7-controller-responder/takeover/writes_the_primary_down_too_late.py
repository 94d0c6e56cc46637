"""Writes down who leads only when that one answers."""

CHECK = "takeover.restarts"
REPLACE = [
    ('ctx.disk["primary"] = self.primary', "pass"),
    ('"leading":', '"leading":\n            ctx.disk["primary"] = self.primary'),
    ("failed\n            self.begin_epoch(ctx)", "failed\n            pass"),
]
