"""Three classic protocols, written with the types that a Python programmer would reach for.

Chain replication and ABD serve ("write", key, value) and ("read", key). Chang-Roberts elects the greatest name.
"""

from __future__ import annotations

import itertools
from collections import defaultdict, deque
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any, NamedTuple

from faultlab.sim import Node


class Update(NamedTuple):
    seq: int
    request: str
    key: str
    value: Any


class Ack(NamedTuple):
    seq: int


class Position(Enum):
    HEAD = auto()
    MIDDLE = auto()
    TAIL = auto()


class Chain(Node):
    """Chain replication without reconfiguration. The head takes writes, and the tail takes reads."""

    def on_start(self, ctx):
        self.chain = sorted([ctx.name, *ctx.peers])
        self.place = self.chain.index(ctx.name)
        self.position = {0: Position.HEAD, len(ctx.peers): Position.TAIL}.get(self.place, Position.MIDDLE)
        self.store, self.early, self.unacked = {}, {}, deque()
        self.applied, self.numbers = 0, itertools.count(1)

    def on_request(self, ctx, request, call):
        match call, self.position:
            case ("write", key, value), Position.HEAD:
                self.apply(ctx, Update(next(self.numbers), request, key, value))
            case ("read", key), Position.TAIL:
                ctx.reply(request, self.store.get(key))
            case _:
                ctx.refuse(request, self.chain[0 if call[0] == "write" else -1])

    def on_message(self, ctx, sender, message):
        match message:
            case Update(seq=seq) if seq > self.applied:
                self.early[seq] = message
                while self.applied + 1 in self.early:
                    self.apply(ctx, self.early.pop(self.applied + 1))
            case Ack(seq):
                while self.unacked and self.unacked[0].seq <= seq:
                    update = self.unacked.popleft()
                    if self.position is Position.HEAD:
                        ctx.reply(update.request)
                if self.position is not Position.HEAD:
                    ctx.send(self.chain[self.place - 1], message)

    def apply(self, ctx, update):
        self.store[update.key], self.applied = update.value, update.seq
        if self.position is Position.TAIL:
            ctx.send(self.chain[self.place - 1], Ack(update.seq))
        else:
            self.unacked.append(update)
            ctx.send(self.chain[self.place + 1], update)


@dataclass(frozen=True, order=True)
class Tag:
    counter: int = 0
    writer: str = ""


@dataclass(frozen=True)
class Versioned:
    tag: Tag = Tag()
    value: Any = None


@dataclass(frozen=True)
class Query:
    request: str
    key: str


@dataclass(frozen=True)
class Found:
    request: str
    version: Versioned


@dataclass(frozen=True)
class Store:
    request: str
    key: str
    version: Versioned


@dataclass(frozen=True)
class Stored:
    request: str


class Phase(Enum):
    QUERY = auto()
    STORE = auto()


@dataclass
class Pending:
    call: tuple
    newest: Versioned
    phase: Phase = Phase.QUERY
    heard: set[str] = field(default_factory=set)


class ABD(Node):
    """The multi-writer register of Attiya, Bar-Noy, and Dolev: query a majority, then store at a majority."""

    def on_start(self, ctx):
        self.registers = ctx.disk.get("registers", defaultdict(Versioned))
        self.pending = {}

    def on_request(self, ctx, request, call):
        self.pending[request] = Pending(call, self.registers[call[1]])
        ctx.broadcast(Query(request, call[1]))

    def on_message(self, ctx, sender, message):
        match message:
            case Query(request, key):
                ctx.send(sender, Found(request, self.registers[key]))
            case Store(request, key, version):
                self.keep(ctx, key, version)
                ctx.send(sender, Stored(request))
            case Found(request, version) if op := self.waiting(request, Phase.QUERY):
                op.newest = max(op.newest, version, key=lambda v: v.tag)
                if self.has_majority(ctx, op, sender):
                    self.propagate(ctx, request, op)
            case Stored(request) if op := self.waiting(request, Phase.STORE):
                if self.has_majority(ctx, op, sender):
                    del self.pending[request]
                    ctx.reply(request, op.newest.value if op.call[0] == "read" else None)

    def waiting(self, request, phase):
        op = self.pending.get(request)
        return op if op and op.phase is phase else None

    def has_majority(self, ctx, op, sender):
        op.heard.add(sender)
        return 2 * (len(op.heard) + 1) > len(ctx.peers) + 1

    def propagate(self, ctx, request, op):
        if op.call[0] == "write":
            op.newest = Versioned(Tag(op.newest.tag.counter + 1, request), op.call[2])
        op.phase, op.heard = Phase.STORE, set()
        self.keep(ctx, op.call[1], op.newest)
        ctx.broadcast(Store(request, op.call[1], op.newest))

    def keep(self, ctx, key, version):
        if version.tag > self.registers[key].tag:
            self.registers[key] = version
            ctx.disk["registers"] = self.registers


class Ring:
    def __init__(self, names):
        self.names = sorted(names)

    def after(self, name):
        return self.names[(self.names.index(name) + 1) % len(self.names)]


class ChangRoberts(Node):
    """Leader election on a ring. Every node starts an election, and only the greatest name gets all the way around."""

    class Role(Enum):
        CANDIDATE = auto()
        FOLLOWER = auto()
        LEADER = auto()

    @dataclass(frozen=True, slots=True)
    class Election:
        candidate: str

    @dataclass(frozen=True, slots=True)
    class Elected:
        leader: str

    def on_start(self, ctx):
        self.ring, self.role, self.leader = Ring([ctx.name, *ctx.peers]), self.Role.CANDIDATE, None
        self.handlers = {self.Election: self.on_election, self.Elected: self.on_elected}
        self.forward(ctx, self.Election(ctx.name))

    def on_message(self, ctx, sender, message):
        self.handlers[type(message)](ctx, message)

    def on_election(self, ctx, message):
        if message.candidate == ctx.name:
            self.role, self.leader = self.Role.LEADER, ctx.name
            self.forward(ctx, self.Elected(ctx.name))
        elif message.candidate > ctx.name:
            self.forward(ctx, message)

    def on_elected(self, ctx, message):
        if self.role is not self.Role.LEADER:
            self.role, self.leader = self.Role.FOLLOWER, message.leader
            self.forward(ctx, message)

    def forward(self, ctx, message):
        ctx.send(self.ring.after(ctx.name), message)
