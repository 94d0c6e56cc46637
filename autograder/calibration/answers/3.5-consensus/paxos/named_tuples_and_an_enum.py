"""Ballots and messages are named tuples, and the proposer keeps its ballot in a dataclass."""

from collections import defaultdict, deque
from dataclasses import dataclass, field
from enum import Enum, StrEnum, auto
from typing import NamedTuple

from faultlab.sim import Node


class Kind(StrEnum):
    PREPARE = auto()
    PROMISE = auto()
    ACCEPT = auto()
    ACCEPTED = auto()


class Ballot(NamedTuple):
    round: int = 0
    proposer: str = ""


NO_BALLOT = Ballot()


class Proposal(NamedTuple):
    kind: Kind
    ballot: Ballot
    value: str


@dataclass
class Memory:
    promised: Ballot = NO_BALLOT
    ballot: Ballot = NO_BALLOT
    value: str | None = None


class Acceptor(Node):
    def on_start(self, ctx):
        self.memory = ctx.disk.get("memory", Memory())

    def on_message(self, ctx, sender, message):
        match message:
            case (Kind.PREPARE, ballot) if ballot > self.memory.promised:
                self.memory.promised = Ballot(*ballot)
                ctx.send(sender, (Kind.PROMISE, self.memory.promised, self.memory.ballot, self.memory.value))
            case (Kind.ACCEPT, ballot, value) if ballot >= self.memory.promised:
                self.memory = Memory(Ballot(*ballot), Ballot(*ballot), value)
                for name in (sender, *(peer for peer in ctx.peers if peer.startswith("l"))):
                    ctx.send(name, Proposal(Kind.ACCEPTED, self.memory.ballot, value))
        ctx.disk["memory"] = self.memory


class Phase(Enum):
    IDLE = auto()
    PREPARING = auto()
    ACCEPTING = auto()
    DECIDED = auto()


@dataclass
class Attempt:
    ballot: Ballot
    reports: dict = field(default_factory=dict)


class Proposer(Node):
    def on_start(self, ctx):
        self.phase, self.wait_s, self.waiting = Phase.IDLE, 0.1, deque()
        self.votes = defaultdict(lambda: frozenset())

    def on_request(self, ctx, request, call):
        if self.phase is Phase.DECIDED:
            ctx.reply(request, self.value)
        elif request not in self.waiting:
            self.waiting.append(request)
        if self.phase is Phase.IDLE:
            self.value = call[1]
            self.on_timer(ctx, "retry")

    def on_timer(self, ctx, timer):
        ctx.disk["round"] = ctx.disk.get("round", 0) + 1
        self.phase, self.attempt = Phase.PREPARING, Attempt(Ballot(ctx.disk["round"], ctx.name))
        for name in acceptors(ctx):
            ctx.send(name, (Kind.PREPARE, self.attempt.ballot))
        ctx.set_timer("retry", ctx.random.uniform(self.wait_s, 2 * self.wait_s))
        self.wait_s = min(1.6, 2 * self.wait_s)

    def on_message(self, ctx, sender, message):
        match self.phase, message:
            case Phase.PREPARING, (Kind.PROMISE, self.attempt.ballot, *report):
                self.attempt.reports[sender] = report
                if 2 * len(self.attempt.reports) > len(acceptors(ctx)):
                    ballot, value = max(self.attempt.reports.values(), key=lambda report: report[0])
                    self.phase = Phase.ACCEPTING
                    proposal = Proposal(Kind.ACCEPT, self.attempt.ballot, self.value if ballot == NO_BALLOT else value)
                    for name in acceptors(ctx):
                        ctx.send(name, proposal)
            case Phase.PREPARING | Phase.ACCEPTING, (Kind.ACCEPTED, ballot, value):
                self.votes[ballot] |= {sender}
                if 2 * len(self.votes[ballot]) > len(acceptors(ctx)):
                    self.phase, self.value = Phase.DECIDED, value
                    ctx.cancel_timer("retry")
                    while self.waiting:
                        ctx.reply(self.waiting.popleft(), value)


def acceptors(ctx):
    return [peer for peer in ctx.peers if peer.startswith("a")]
