"""Stamps, versions, messages, and in-flight calls are all classes, in memory and on disk."""

from collections import defaultdict
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import NamedTuple

from faultlab.sim import Node


class Stamp(NamedTuple):
    number: int = 0
    writer: str = ""


@dataclass(frozen=True, order=True)
class Version:
    stamp: Stamp = field(default_factory=Stamp)
    value: object = field(default=None, compare=False)


class Round(Enum):
    QUERY = auto()
    UPDATE = auto()


class Request(NamedTuple):
    call_id: str
    round: Round
    key: str
    version: Version


class Response(NamedTuple):
    call_id: str
    round: Round
    version: Version


@dataclass
class Call:
    request: str
    call: tuple
    round: Round = Round.QUERY
    version: Version = Version()
    heard: frozenset = frozenset()
    stamps: frozenset = frozenset()
    timeouts: int = 0


class Replica(Node):
    def on_start(self, ctx):
        self.store = ctx.disk.get("store", defaultdict(Version))

    def keep(self, ctx, key, version):
        self.store[key] = max(self.store[key], version)
        ctx.disk["store"] = self.store


class CPRegister(Replica):
    def on_start(self, ctx):
        super().on_start(ctx)
        self.boot = ctx.disk["boot"] = ctx.disk.get("boot", 0) + 1
        self.calls, self.count = {}, 0

    def on_request(self, ctx, request, call):
        self.count += 1
        call_id = f"{self.boot}.{self.count}"
        self.calls[call_id] = Call(request, call)
        self.ask(ctx, call_id)

    def ask(self, ctx, call_id):
        pending = self.calls[call_id]
        for peer in ctx.peers:
            if peer not in pending.heard:
                ctx.send(peer, Request(call_id, pending.round, pending.call[1], pending.version))
        ctx.set_timer(call_id, 0.2)

    def on_timer(self, ctx, timer):
        pending = self.calls[timer]
        pending.timeouts += 1
        if pending.timeouts >= 6 and pending.round is Round.QUERY:
            ctx.refuse(self.calls.pop(timer).request)
        else:
            self.ask(ctx, timer)

    def on_message(self, ctx, sender, message):
        match message:
            case Request(call_id, round, key, version):
                if round is Round.UPDATE:
                    self.keep(ctx, key, version)
                ctx.send(sender, Response(call_id, round, self.store[key]))
            case Response(call_id, round, version) if call_id in self.calls and self.calls[call_id].round is round:
                pending = self.calls[call_id]
                pending.heard |= {sender}
                if round is Round.QUERY:
                    pending.version = max(pending.version, version)
                    pending.stamps |= {version.stamp}
                if 2 * (len(pending.heard) + 1) > len(ctx.peers) + 1:
                    self.advance(ctx, call_id, pending)

    def advance(self, ctx, call_id, pending):
        verb, key, *value = pending.call
        if pending.round is Round.UPDATE or (verb == "read" and pending.stamps == {self.store[key].stamp}):
            ctx.reply(self.calls.pop(call_id).request, pending.version.value if verb == "read" else None)
            ctx.cancel_timer(call_id)
            return
        newest = max(pending.version, self.store[key])
        pending.version = Version(Stamp(newest.stamp.number + 1, ctx.name), *value) if verb == "write" else newest
        pending.round, pending.heard = Round.UPDATE, frozenset()
        self.keep(ctx, key, pending.version)
        self.ask(ctx, call_id)


@dataclass
class Gossip:
    versions: dict


class APRegister(Replica):
    def on_start(self, ctx):
        super().on_start(ctx)
        ctx.set_timer("gossip", 0.5)

    def on_request(self, ctx, request, call):
        match call:
            case ("read", key):
                ctx.reply(request, self.store[key].value)
            case ("write", key, value):
                self.keep(ctx, key, Version(Stamp(self.store[key].stamp.number + 1, ctx.name), value))
                ctx.reply(request)
                ctx.broadcast(Gossip(self.store))

    def on_message(self, ctx, sender, message):
        for key, version in message.versions.items():
            self.keep(ctx, key, version)

    def on_timer(self, ctx, timer):
        ctx.broadcast(Gossip(self.store))
        ctx.set_timer("gossip", 0.5)
