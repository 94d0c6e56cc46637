"""A replica does not confirm again what it has."""

CHECK = "quorum_log.catches_up"
REPLACE = [('ctx.send(sender, ("stored"', '    ctx.send(sender, ("stored"')]
