"""A replica appends a new value although it lacks the one before."""

CHECK = "quorum_log.catches_up"
REPLACE = [
    ("request\n            self.send_log(ctx)", 'request\n            ctx.broadcast(("new", len(self.log), call[1]))'),
    (
        'if message[0] == "log":',
        'if message[0] == "new":\n'
        "            self.log += [message[2]] * (message[1] > len(self.log))\n"
        '        elif message[0] == "log":',
    ),
]
