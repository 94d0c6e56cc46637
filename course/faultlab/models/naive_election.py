"""Two ways to choose a leader that do not work, on the way to Raft.

`FirstToNotice`: whoever hears nothing from a leader for a while leads. Two may notice at the same moment.
`OneVote`: a majority has to agree, and each node has one vote. Nobody gets two leaders, but the votes may be shared
out, and a vote that is given is gone for ever.

`elect(FirstToNotice)` tries every order of events with three nodes and says what it found. The repairs are those of
Raft (`raft.py`): terms, each with a vote of its own, and waiting times that are drawn at random.
"""

from __future__ import annotations

from faultlab.sim import Node, always, eventually, explore, sometimes
from faultlab.sim.explore import Exploration
from faultlab.sim.messages import msg
from faultlab.sim.node import Context, Factory
from faultlab.sim.plain import Plain
from faultlab.sim.properties import Snapshot

I_LEAD, VOTE_FOR_ME, MY_VOTE = "I lead", "vote for me", "you have my vote"
TIMERS = 3


class FirstToNotice(Node):
    """Hears nothing from a leader for a while, and declares itself the leader."""

    def on_start(self, ctx: Context) -> None:
        self.leader: str | None = None
        self.wait(ctx)

    def wait(self, ctx: Context) -> None:
        ctx.set_timer("election", ctx.random.uniform(0.15, 0.3))

    def on_timer(self, ctx: Context, timer: str) -> None:
        self.leader = ctx.name
        ctx.broadcast(I_LEAD)

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        self.leader = sender
        self.wait(ctx)


class OneVote(FirstToNotice):
    """Asks the others for their votes first, and leads if more than half of all nodes agree."""

    def on_start(self, ctx: Context) -> None:
        self.voted_for: str | None = None
        self.votes: set[str] = set()
        super().on_start(ctx)

    def on_timer(self, ctx: Context, timer: str) -> None:
        if self.voted_for is None:
            self.voted_for, self.votes = ctx.name, {ctx.name}
            ctx.broadcast(VOTE_FOR_ME)

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if message == I_LEAD:
            super().on_message(ctx, sender, message)
        elif message == VOTE_FOR_ME and self.voted_for is None:
            self.voted_for = sender
            ctx.send(sender, MY_VOTE)
        elif message == MY_VOTE:
            self.votes.add(sender)
            if 2 * len(self.votes) > len(ctx.peers) + 1 and self.leader is None:
                self.leader = ctx.name
                ctx.broadcast(I_LEAD)


def leaders(s: Snapshot) -> list[str]:
    """Who believes to lead."""
    return [node.name for node in s.up if node.leader == node.name]


def one_leader(s: Snapshot) -> bool | str:
    return len(leaders(s)) < 2 or msg(
        "several nodes are acting as leader at the same time: {nodes}", nodes=", ".join(leaders(s))
    )


def elect(node: Factory) -> Exploration:
    """Every order of events with three such nodes, of which `TIMERS` may lose their patience."""
    promises = [
        always("one leader", one_leader),
        sometimes("somebody leads", leaders),
        eventually("a leader is found", leaders),
    ]
    return explore(dict.fromkeys("ABC", node), promises, timers=TIMERS, stop_early=False)
