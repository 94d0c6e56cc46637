"""Saves its progress on disk, resends on a separate timer, and never stops pinging."""

from faultlab.sim import Node

COMMANDS = [("power", ("cut", "east")), ("west", ("promote",)), ("router", ("use", "west"))]


class FailoverController(Node):
    def on_start(self, ctx):
        self.missed, self.is_waiting = 0, False
        self.on_timer(ctx, "ping")
        self.send_command(ctx)

    def on_timer(self, ctx, timer):
        if timer == "resend":
            self.send_command(ctx)
            return
        if self.is_waiting and "left" not in ctx.disk:
            self.missed += 1
            if self.missed == 3:
                ctx.disk["left"] = list(COMMANDS)
                self.send_command(ctx)
        self.is_waiting = True
        ctx.send("east", ("ping",))
        ctx.set_timer("ping", 1)

    def on_message(self, ctx, sender, message):
        if sender == "east":
            self.missed, self.is_waiting = 0, False
        elif ctx.disk.get("left") and sender == ctx.disk["left"][0][0]:
            del ctx.disk["left"][0]
            self.send_command(ctx)

    def send_command(self, ctx):
        if ctx.disk.get("left"):
            ctx.send(*ctx.disk["left"][0])
            ctx.set_timer("resend", 1)
