"""Does not write down the epoch that it begins after a crash."""

CHECK = "takeover.restarts"
REPLACE = [
    ("if self.primary is None:  #", "if ctx.disk:  #"),
    (
        "failed\n            self.begin_epoch(ctx)",
        "failed\n            self.epoch, self.primary = self.epoch + 1, None",
    ),
]
