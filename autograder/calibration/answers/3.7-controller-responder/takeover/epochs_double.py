"""Doubles the epoch each time, seals the third server later too, and keeps what it counts in a list."""

from faultlab.sim import Node


class Controller(Node):
    def on_start(self, ctx):
        self.epoch, self.leader = ctx.disk.get("now", (1, "A"))
        self.sealed, self.silence = {}, []
        if not self.leader:
            self.change(ctx)
        self.speak(ctx)

    def change(self, ctx):
        self.epoch, self.leader, self.sealed = 2 * self.epoch, "", {}
        ctx.disk["now"] = (self.epoch, "")

    def speak(self, ctx):
        if self.leader:
            ctx.send(self.leader, ("lead", self.epoch))
            self.silence.append("?")
        for server in {"A", "B", "C"} - {*self.sealed, self.leader}:
            if self.epoch > 1:
                ctx.send(server, ("seal", self.epoch))
        ctx.set_timer("speak", 1)

    def on_timer(self, ctx, timer):
        if len(self.silence) >= 3:
            self.silence = []
            self.change(ctx)
        self.speak(ctx)

    def on_message(self, ctx, sender, message):
        word, epoch, *position = message
        if epoch == self.epoch:
            if word == "leading":
                self.silence = []
            else:
                self.sealed[sender] = position[0]
                if not self.leader and len(self.sealed) >= 2:
                    self.leader = sorted(self.sealed, key=self.sealed.get)[-1]
                    ctx.disk["now"] = (self.epoch, self.leader)
                    self.speak(ctx)
