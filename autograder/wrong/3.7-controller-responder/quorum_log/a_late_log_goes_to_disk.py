"""Writes a late, shorter log to the disk."""

CHECK = "quorum_log.remembers"
REPLACE = [
    ('message[1]\n                ctx.disk["log"] = self.log', 'message[1]\n            ctx.disk["log"] = message[1]')
]
