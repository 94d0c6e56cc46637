"""The last step is sent again although it has its answer."""

CHECK = "failover.losses"
REPLACE = [('ctx.cancel_timer("next")', "self.step = 2")]
