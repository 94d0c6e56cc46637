"""Pending writes wait in a deque, the log is a helper object on disk, and messages are classes."""

from collections import defaultdict, deque
from dataclasses import dataclass, field
from typing import NamedTuple

from faultlab.sim import Node


class Append(NamedTuple):
    start: int
    values: tuple


@dataclass(frozen=True)
class Ack:
    length: int


@dataclass
class Log:
    values: deque = field(default_factory=deque)

    def since(self, start):
        return Append(start, tuple(self.values)[start:])


class QuorumLog(Node):
    def on_start(self, ctx):
        self.log = ctx.disk.get("log", Log())
        self.acked = defaultdict(lambda: 0)
        self.pending = deque()
        if ctx.name == "A":
            self.on_timer(ctx, "replicate")

    def on_timer(self, ctx, timer):
        for peer in ctx.peers:
            if self.acked[peer] < len(self.log.values):
                ctx.send(peer, self.log.since(self.acked[peer]))
        ctx.set_timer("replicate", 0.2)

    def on_request(self, ctx, request, call):
        match call:
            case ("read",):
                ctx.reply(request, self.log.values)
            case ("write", value) if ctx.name == "A":
                self.log.values.append(value)
                ctx.disk["log"] = self.log
                self.pending.append((len(self.log.values), request))
                self.on_timer(ctx, "replicate")
            case _:
                ctx.refuse(request)

    def on_message(self, ctx, sender, message):
        match message:
            case Append(start, values):
                self.log.values.extend(values[len(self.log.values) - start :])
                ctx.disk["log"] = self.log
                ctx.send(sender, Ack(len(self.log.values)))
            case Ack(length):
                self.acked[sender] = max(length, self.acked[sender])
                while self.pending and self.has_quorum(ctx, self.pending[0][0]):
                    index, request = self.pending.popleft()
                    ctx.reply(request, index)

    def has_quorum(self, ctx, index):
        return 2 * (1 + sum(length >= index for length in self.acked.values())) > 1 + len(ctx.peers)
