"""A failover without two primaries: the database servers, what stands around them, and a controller that decides.

    east     the primary: it takes writes, and answers ("ping",) with ("pong",)
    west     the standby: after ("promote",) it takes writes too, and answers ("promoted",)
    power    ("cut", "east") takes east's power away, whatever east is doing; the answer is ("off", "east")
    router   ("use", "west") sends the clients to west; the answer is ("using", "west")

1. Silence is no proof of death. A primary that does not answer may be dead, slow, or behind a broken cable, and in the
   last two cases it goes on taking writes.
2. So before a standby is promoted the old primary is *fenced*: it is made sure, by something other than itself, that it
   takes no writes. Clients are sent to the new primary last.
3. Messages may be lost, late or doubled. Each step is therefore repeated until it is answered, and does no harm twice.

`HastyController` leaves the fence out. The model checker needs a few steps to show what comes of that.

Left out: a controller that fails itself. It is a single point of failure; a group of them has to agree (chapter 3.5).

Sources: PostgreSQL 18 documentation, "Failover" (fencing is left to the administrator, as STONITH); GitHub, "October 21
post-incident analysis", 2018 (43 s without a link, and a day with two histories).
"""

from __future__ import annotations

from faultlab.sim.messages import msg
from faultlab.sim.node import Context, Node
from faultlab.sim.plain import Plain
from faultlab.sim.properties import Property, Snapshot, always, sometimes

EAST, WEST, POWER, ROUTER, CONTROLLER = "east", "west", "power", "router", "controller"
PRIMARY, STANDBY, OFF = "primary", "standby", "off"
PING_S, MISSES = 1.0, 3


class Primary(Node):
    """The old primary: it believes in its role until its power is gone."""

    def on_start(self, ctx: Context) -> None:
        self.role = PRIMARY

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if message == ("off",) and sender == POWER:
            self.role = OFF
        elif message == ("ping",) and self.role != OFF:
            ctx.send(sender, ("pong",))


class Standby(Node):
    """The standby: it follows until it is told to lead."""

    def on_start(self, ctx: Context) -> None:
        self.role = STANDBY

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if message == ("promote",):
            self.role = PRIMARY
            ctx.send(sender, ("promoted",))


class Power(Node):
    """The switch of the rack. What is `cut` has no power from that moment on, although it cannot say so itself."""

    def on_start(self, ctx: Context) -> None:
        self.cut: list[Plain] = []

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if message == ("cut", EAST):
            if EAST not in self.cut:
                self.cut.append(EAST)
                ctx.send(EAST, ("off",))
            ctx.send(sender, ("off", EAST))


class Router(Node):
    """Where clients send their writes."""

    def on_start(self, ctx: Context) -> None:
        self.target = EAST

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if message == ("use", WEST):
            self.target = WEST
            ctx.send(sender, ("using", WEST))


class HastyController(Node):
    """Three pings without an answer, and the standby is promoted."""

    def on_start(self, ctx: Context) -> None:
        self.missed = 0
        self.promoted = False
        self.watch(ctx)

    def watch(self, ctx: Context) -> None:
        self.missed += 1
        ctx.send(EAST, ("ping",))
        ctx.set_timer("next", PING_S)

    def on_timer(self, ctx: Context, timer: str) -> None:
        if self.missed < MISSES:
            self.watch(ctx)
        else:
            ctx.send(WEST, ("promote",))

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if message == ("pong",):
            self.missed = 0
        elif message == ("promoted",):
            self.promoted = True
            ctx.send(ROUTER, ("use", WEST))


class FencingController(Node):
    """The same, with the fence first, and each step repeated until it is answered."""

    steps = ((POWER, ("cut", EAST)), (WEST, ("promote",)), (ROUTER, ("use", WEST)))

    def on_start(self, ctx: Context) -> None:
        self.missed = 0
        self.step = -1  # watching; then the number of the step under way
        self.act(ctx)

    def act(self, ctx: Context) -> None:
        if self.step < 0:
            self.missed += 1
            ctx.send(EAST, ("ping",))
        else:
            ctx.send(*self.steps[self.step])
        ctx.set_timer("next", PING_S)

    def on_timer(self, ctx: Context, timer: str) -> None:
        if self.step < 0 and self.missed == MISSES:
            self.step = 0
        self.act(ctx)

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if self.step < 0:
            self.missed = 0
        elif self.step < len(self.steps) and sender == self.steps[self.step][0]:
            self.step += 1
            if self.step < len(self.steps):
                self.act(ctx)
            else:
                ctx.cancel_timer("next")


def around() -> dict[str, type[Node]]:
    """Everything but the controller, by name."""
    return {EAST: Primary, WEST: Standby, POWER: Power, ROUTER: Router}


def takes_writes(state: Snapshot) -> list[str]:
    """The servers that take writes: who believes to be the primary, and has power."""
    cut = state[POWER].get("cut", [])
    return [name for name in (EAST, WEST) if state[name].get("role") == PRIMARY and name not in cut]


def safety() -> list[Property]:
    """What must hold at every moment, and what must be possible."""
    return [
        always("one primary", lambda s: len(takes_writes(s)) <= 1 or msg("east and west both accept writes")),
        always("clients find a primary", lambda s: s[ROUTER].get("target") != WEST or WEST in takes_writes(s)),
        sometimes("the standby takes over", lambda s: s[ROUTER].get("target") == WEST and WEST in takes_writes(s)),
    ]
