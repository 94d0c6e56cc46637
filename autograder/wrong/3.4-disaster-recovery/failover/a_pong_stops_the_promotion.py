"""A late answer ends the failover during its second step."""

CHECK = "failover.slow"
REPLACE = [
    (
        "message):\n        if",
        'message):\n        if sender == "east" and self.step == 1:\n            self.step = None\n        if',
    )
]
