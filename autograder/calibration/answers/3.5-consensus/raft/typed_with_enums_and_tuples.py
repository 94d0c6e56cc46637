"""A StrEnum role, a frozenset of votes, named tuples in the log and in messages, and helper objects."""

from collections import defaultdict
from dataclasses import dataclass
from enum import StrEnum, auto
from typing import NamedTuple

from faultlab.sim import Node


class Role(StrEnum):
    FOLLOWER = auto()
    CANDIDATE = auto()
    LEADER = auto()


class Command(NamedTuple):
    request: str
    call: tuple


class Entry(NamedTuple):
    term: int
    command: Command


class Appended(NamedTuple):
    kind: str
    term: int
    success: bool
    match_index: int


@dataclass
class Progress:
    next_index: int
    match_index: int = 0


@dataclass(frozen=True)
class Session:
    number: int = 0
    result: object = None


class StateMachine:
    def __init__(self):
        self.registers, self.sessions = {}, defaultdict(Session)

    def apply(self, command):
        client, _, number = command.request.rpartition(".")
        if int(number) > self.sessions[client].number:
            self.sessions[client] = Session(int(number), self.execute(*command.call))
        return self.sessions[client].result

    def execute(self, verb, key, *values):
        if verb == "read":
            return self.registers.get(key)
        matches = verb == "write" or self.registers.get(key) == values[0]
        if matches:
            self.registers[key] = values[-1]
        return matches if verb == "cas" else None


class Raft(Node):
    def on_start(self, ctx):
        self.term, self.voted_for = ctx.disk.get("term", 0), ctx.disk.get("voted_for")
        self.log = [Entry(term, Command(*command)) for term, command in ctx.disk.get("log", [])]
        self.commit_index, self.last_applied, self.machine = 0, 0, StateMachine()
        self.become(Role.FOLLOWER)
        self.wait(ctx)

    def become(self, role, leader=None):
        self.role, self.leader, self.votes, self.progress = role, leader, frozenset(), {}

    def wait(self, ctx):
        ctx.cancel_timer("heartbeat")
        ctx.set_timer("election", ctx.random.uniform(0.15, 0.3))

    def save(self, ctx):
        ctx.disk.update(term=self.term, voted_for=self.voted_for, log=self.log)

    def term_at(self, index):
        return self.log[index - 1].term if index else 0

    def on_timer(self, ctx, timer):
        if timer == "heartbeat":
            for peer in ctx.peers:
                self.replicate(ctx, peer)
            ctx.set_timer("heartbeat", 0.05)
            return
        self.become(Role.CANDIDATE)
        self.term, self.voted_for, self.votes = self.term + 1, ctx.name, frozenset({ctx.name})
        self.save(ctx)
        self.wait(ctx)
        ctx.broadcast(("request_vote", self.term, len(self.log), self.term_at(len(self.log))))

    def replicate(self, ctx, peer):
        prev = self.progress[peer].next_index - 1
        ctx.send(peer, ("append_entries", self.term, prev, self.term_at(prev), self.log[prev:], self.commit_index))

    def on_request(self, ctx, request, call):
        if self.role is not Role.LEADER:
            ctx.refuse(request, self.leader)
            return
        self.log.append(Entry(self.term, Command(request, call)))
        self.save(ctx)
        self.on_timer(ctx, "heartbeat")

    def on_message(self, ctx, sender, message):
        kind, term, *rest = message
        if term > self.term:
            if self.role is Role.LEADER:
                self.wait(ctx)
            self.term, self.voted_for = term, None
            self.become(Role.FOLLOWER)
            self.save(ctx)
        getattr(self, f"on_{kind}")(ctx, sender, term == self.term, *rest)

    def on_request_vote(self, ctx, sender, is_current, last_index, last_term):
        is_fresh = (last_term, last_index) >= (self.term_at(len(self.log)), len(self.log))
        if granted := is_current and is_fresh and self.voted_for in (None, sender):
            self.voted_for = sender
            self.save(ctx)
            self.wait(ctx)
        ctx.send(sender, ("vote", self.term, granted))

    def on_vote(self, ctx, sender, is_current, granted):
        if is_current and granted and self.role is Role.CANDIDATE:
            self.votes |= {sender}
            if 2 * len(self.votes) > len(ctx.peers) + 1:
                self.become(Role.LEADER, ctx.name)
                self.progress = {peer: Progress(len(self.log) + 1) for peer in ctx.peers}
                ctx.cancel_timer("election")
                self.on_timer(ctx, "heartbeat")

    def on_append_entries(self, ctx, sender, is_current, prev, prev_term, entries, leader_commit):
        if is_current:
            self.become(Role.FOLLOWER, sender)
            self.wait(ctx)
        if not is_current or prev > len(self.log) or self.term_at(prev) != prev_term:
            ctx.send(sender, Appended("appended", self.term, False, min(prev - 1, len(self.log)) if is_current else 0))
            return
        for index, (term, command) in enumerate(entries, prev + 1):
            if index > len(self.log) or self.term_at(index) != term:
                self.log[index - 1 :] = [Entry(term, Command(*command))]
                self.save(ctx)
        self.commit(ctx, min(leader_commit, prev + len(entries)))
        ctx.send(sender, Appended("appended", self.term, True, prev + len(entries)))

    def on_appended(self, ctx, sender, is_current, success, index):
        if not is_current or self.role is not Role.LEADER:
            return
        peer = self.progress[sender]
        if not success:
            peer.next_index = max(1, min(peer.next_index - 1, index + 1))
            self.replicate(ctx, sender)
            return
        peer.match_index, peer.next_index = max(peer.match_index, index), max(peer.next_index, index + 1)
        held = sorted([len(self.log), *(one.match_index for one in self.progress.values())], reverse=True)
        if self.term_at(held[len(held) // 2]) == self.term:
            self.commit(ctx, held[len(held) // 2])

    def commit(self, ctx, index):
        self.commit_index = max(self.commit_index, index)
        for entry in self.log[self.last_applied : self.commit_index]:
            result = self.machine.apply(entry.command)
            if self.role is Role.LEADER:
                ctx.reply(entry.command.request, result)
        self.last_applied = self.commit_index


Election = Replication = Raft
