"""Only the timer sends, and each write sets it anew."""

CHECK = "quorum_log.catches_up"
REPLACE = [("request\n            self.send_log(ctx)", 'request\n            ctx.set_timer("again", 0.2)')]
