"""Each answer puts the next ping off."""

CHECK = "failover.watches"
REPLACE = [("message):\n        if", 'message):\n        ctx.set_timer("next", 1)\n        if')]
