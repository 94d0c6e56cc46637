"""Keeps everything in one dict, on the disk and in memory alike."""

from faultlab.sim import Node


class Controller(Node):
    def on_start(self, ctx):
        self.s = ctx.disk.get("s") or {"epoch": 1, "leader": "A", "sealed": {}}
        self.missed = 0
        self.tick(ctx)

    def tick(self, ctx):
        if self.s["leader"]:
            ctx.send(self.s["leader"], ("lead", self.s["epoch"]))
            self.missed += 1
        else:
            for server in "ABC":
                if server not in self.s["sealed"]:
                    ctx.send(server, ("seal", self.s["epoch"]))
        ctx.set_timer("tick", 1)
        ctx.disk["s"] = self.s

    def on_timer(self, ctx, timer):
        if self.s["leader"] and self.missed > 2:
            self.s = {"epoch": self.s["epoch"] + 1, "leader": "", "sealed": {}}
        self.tick(ctx)

    def on_message(self, ctx, sender, message):
        if message[1] == self.s["epoch"]:
            if message[0] == "leading" or not self.s["leader"]:
                self.missed = 0
            if message[0] == "sealed" and not self.s["leader"]:
                self.s["sealed"][sender] = message[2]
                if len(self.s["sealed"]) > 1:
                    self.s["leader"] = sorted(self.s["sealed"], key=lambda name: self.s["sealed"][name])[-1]
                    self.tick(ctx)
