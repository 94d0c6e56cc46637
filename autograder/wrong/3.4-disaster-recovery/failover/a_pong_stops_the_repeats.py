"""After a late answer a lost step is not sent again."""

CHECK = "failover.losses"
REPLACE = [
    (
        "message):\n        if",
        'message):\n        if sender == "east" and self.step == 0:\n            ctx.cancel_timer("next")\n        if',
    )
]
