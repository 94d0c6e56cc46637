"""Gives up after thirty tries."""

CHECK = "quorum_log.catches_up"
REPLACE = [
    (
        "timer):\n        self.send_log(ctx)",
        "timer):\n"
        '        self.tries = getattr(self, "tries", 0) + 1\n'
        "        if self.tries < 30:\n"
        "            self.send_log(ctx)",
    ),
    ("request\n            self.send_log(ctx)", "request\n            self.send_log(ctx)\n            self.tries = 0"),
]
