"""Who leads when the primary is silent: a controller that seals the old epoch before it begins a new one.

    lead     to the primary, once a second: you are the primary of this epoch. A server that hears it again answers
    again seal     to every server: obey no epoch below this one. The answer tells how far the server's log is

1. Three times without an answer, and the primary counts as dead. It may be alive, behind a broken cable.
2. The controller takes a new epoch, and writes it down before it uses it: after a crash of its own it must not give
   the same number to a second primary.
3. It seals a majority of the servers. A primary that needs a majority for each change can acknowledge nothing from then
   on, whether it is dead or not. That is the fence, and it needs no power switch.
4. Among the sealed ones it promotes the one whose position is the greatest. Each acknowledged change stands on a
   majority, two majorities share a server, so that one has it.

`HastyController` promotes the next server on its list, without a seal.

Left out: the controller's own failure. It is one machine, and while it is away nobody takes over. A group of them has
to agree who decides (chapter 3.5); Patroni leaves that to etcd, Redis Sentinel to a vote.

Sources: Redis documentation, "High availability with Redis Sentinel" (configuration epochs, the most advanced replica);
M. Kleppmann, "How to do distributed locking", 2016 (a storage that refuses old numbers).
"""

from __future__ import annotations

from collections.abc import Callable, Mapping

from faultlab.models.replication import FIRST, PRIMARY, SERVERS, Position, Server
from faultlab.sim.messages import msg
from faultlab.sim.node import Context, Node
from faultlab.sim.plain import Plain
from faultlab.sim.properties import NodeView, Property, Snapshot, always, sometimes

CONTROLLER = "controller"
ASK_S, MISSES = 1.0, 3
MAJORITY = len(SERVERS) // 2 + 1


class Controller(Node):
    """Watches the primary, and replaces it without losing an acknowledged change."""

    def on_start(self, ctx: Context) -> None:
        self.epoch = ctx.disk.get("epoch", 1)
        self.primary = ctx.disk.get("primary", FIRST)
        self.positions: dict[str, Position] = {}  # of the servers that are sealed for this epoch
        self.unanswered = 0
        if self.primary is None:  # a change was under way when this controller failed
            self.seal(ctx)
        self.act(ctx)

    def seal(self, ctx: Context) -> None:
        self.epoch, self.primary, self.positions = self.epoch + 1, None, {}
        ctx.disk.update(epoch=self.epoch, primary=None)

    def act(self, ctx: Context) -> None:
        if self.primary is None:
            for server in SERVERS:
                if server not in self.positions:
                    ctx.send(server, ("seal", self.epoch))
        else:
            self.unanswered += 1
            ctx.send(self.primary, ("lead", self.epoch))
        ctx.set_timer("next", ASK_S)

    def on_timer(self, ctx: Context, timer: str) -> None:
        if self.primary is not None and self.unanswered == MISSES:
            self.seal(ctx)
        self.act(ctx)

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        name, epoch, *rest = message
        if epoch != self.epoch:
            return
        if name == "leading":
            self.unanswered = 0
        elif name == "sealed" and self.primary is None:
            self.positions[sender] = rest[0]
            if len(self.positions) == MAJORITY:
                self.primary = max(self.positions, key=lambda server: self.positions[server])
                ctx.disk["primary"] = self.primary
                self.unanswered = 0
                self.act(ctx)


class HastyController(Node):
    """The same watch, and then simply the next server, with nobody asked how far it is."""

    def on_start(self, ctx: Context) -> None:
        self.epoch, self.primary, self.unanswered = 1, FIRST, 0
        self.act(ctx)

    def act(self, ctx: Context) -> None:
        self.unanswered += 1
        ctx.send(self.primary, ("lead", self.epoch))
        ctx.set_timer("next", ASK_S)

    def on_timer(self, ctx: Context, timer: str) -> None:
        if self.unanswered == MISSES:
            self.epoch, self.unanswered = self.epoch + 1, 0
            self.primary = SERVERS[(SERVERS.index(self.primary) + 1) % len(SERVERS)]
        self.act(ctx)

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if sender == self.primary:
            self.unanswered = 0


def newest_primary(nodes: Mapping[str, NodeView]) -> NodeView | None:
    """Of the servers that believe they lead, the one of the highest epoch."""
    leading = [nodes[name] for name in SERVERS if nodes[name].get("role") == PRIMARY]
    return max(leading, key=lambda node: node.get("epoch"), default=None)


def lost(s: Snapshot) -> list[Plain]:
    """The acknowledged changes that the newest primary should have, and has not. One that comes back with an old epoch
    need not have what was acknowledged in later ones."""
    leader = newest_primary(s.nodes)
    if leader is None:
        return []
    log, ruled = leader.get("log"), leader.get("epoch")
    return [
        value for _request, (epoch, index, value) in s.replies if epoch <= ruled and log[index - 1 : index] != [value]
    ]


def safety() -> list[Property]:
    """What must hold at every moment, and what must be possible."""

    def one_for_each_epoch(s: Snapshot) -> bool:
        epochs = [s[name].get("epoch") for name in SERVERS if s[name].get("role") == PRIMARY]
        return len(epochs) == len(set(epochs))

    def nothing_lost(s: Snapshot) -> bool | str:
        missing, leader = lost(s), newest_primary(s.nodes)
        if not missing or leader is None:
            return True
        return msg("{node} is the newest primary but lacks {value}", node=leader.name, value=str(missing[0]))

    def taken_over(s: Snapshot) -> bool:
        return any(s[name].get("role") == PRIMARY and s[name].get("epoch") > 1 for name in SERVERS)

    return [
        always("one primary for each epoch", one_for_each_epoch),
        always("no acknowledged change is lost", nothing_lost),
        sometimes("another server takes over", taken_over),
    ]


def servers(copies: int = MAJORITY, fenced: bool = True) -> dict[str, Callable[[], Node]]:
    """The servers, by name, for a `World` or `explore`."""

    def server() -> Node:
        return Server(copies, fenced=fenced)

    return dict.fromkeys(SERVERS, server)
