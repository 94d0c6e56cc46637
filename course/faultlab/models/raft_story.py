"""One failure of a Raft cluster in which every time is given: the story of exercise 3.5.

Five nodes keep a log, and A leads in term 3. It crashes, the votes are split, a new leader is elected and loses the
majority in a partition, and A comes back on the other side. For a while two nodes lead, in two terms; one of them can
commit nothing.

1. A message takes 1 s. One that meets the partition is lost.
2. A node has one election timeout, always the same (`TIMEOUT_S`), so that the run can be followed on paper. In a real
   cluster it is drawn anew each time.
3. A leader writes to all as soon as it is elected, then every 2 s. It begins its term with an empty entry, because no
   client asks for anything here, and an entry of an older term is not committed by counting.

`story` is the run, `answers` what the exercise asks about it, read off the run. "After second n" means after everything
that happens in it.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from typing import Any

from faultlab.models.raft import ELECTION, LEADER, Raft
from faultlab.sim.faults import crash, delay, partition, restart
from faultlab.sim.latency import Constant
from faultlab.sim.node import Context
from faultlab.sim.scenario import Network, Scenario
from faultlab.sim.trace import States, Trace
from faultlab.sim.world import World

NAMES = ("A", "B", "C", "D", "E")
SIDES = (("B", "C"), ("A", "D", "E"))
TIMEOUT_S = {"A": 7, "B": 6, "C": 9, "D": 8, "E": 10}
STAND_S, CUT_S, RETURN_S, HEAL_S, END_S = 4, 12, 16, 30, 40
ASKED_S, BOTH_S = 22, 27
MESSAGE_S, HEARTBEAT_S = 1, 2
OLD_ENTRY = (3, None)
ANNS_ENTRY = (3, ("ann.1", ("write", "x", 1)))
# Between two seconds: what happens in one is over, what happens in the next has not begun.
HALF_S = 0.5


class Member(Raft):
    """A node of the story (rules 2 and 3)."""

    def __init__(self) -> None:
        super().__init__((min(TIMEOUT_S.values()), max(TIMEOUT_S.values())), HEARTBEAT_S, no_op=True)

    def on_start(self, ctx: Context) -> None:
        first = "term" not in ctx.disk
        if first:
            log = [OLD_ENTRY, ANNS_ENTRY] if ctx.name == "A" else [OLD_ENTRY]
            ctx.disk.update(term=OLD_ENTRY[0], voted_for="A", log=log)
        super().on_start(ctx)
        if first:
            self.remember(ctx)

    def remember(self, ctx: Context) -> None:
        """What a node knows at 0 s besides what is on its disk."""
        vars(self).update(leader="A", commit_index=1, last_applied=1)
        ctx.set_timer(ELECTION, STAND_S if ctx.name in SIDES[0] else TIMEOUT_S[ctx.name])

    def reset_election_timer(self, ctx: Context) -> None:
        ctx.set_timer(ELECTION, TIMEOUT_S[ctx.name])


@cache
def story(until_s: int = END_S) -> Trace:
    """The run, up to everything that happens in the second `until_s`."""
    faults = [
        crash("A", 0),
        delay("B", "E", 1, HALF_S / 4),  # E handles C's request first, D that of B
        *partition(SIDES, CUT_S + HALF_S, HEAL_S + HALF_S),
        restart("A", RETURN_S),
    ]
    scenario = Scenario(until_s + HALF_S, network=Network(Constant(MESSAGE_S)), faults=faults)
    return World(dict.fromkeys(NAMES, Member), scenario).run().trace()


def after(second: int) -> States:
    """The fields of the nodes after this second; a node that is down has those of its disk alone."""
    return story().at(second + HALF_S)


def leaders(second: int) -> set[str]:
    """Who takes itself for the leader."""
    return {name for name, fields in after(second).items() if fields.get("role") == LEADER}


def holders(entry: Any, second: int) -> set[str]:
    """The nodes in whose logs this entry stands."""
    return {name for name, fields in after(second).items() if entry in fields.get("log", ())}


def electable(second: int) -> set[str]:
    """Who would get the votes of a majority, if it stood for election now, and nobody else did."""
    states = after(second)

    def last(name: str) -> tuple[int, int]:
        log = states[name]["log"]
        return log[-1][0], len(log)

    def votes(name: str) -> int:
        side = next(side for side in SIDES if name in side)
        return sum(last(name) >= last(other) for other in side)

    return {name for name in NAMES if 2 * votes(name) > len(NAMES)}


def seconds() -> Iterator[int]:
    return iter(range(END_S + 1))


def committed(second: int) -> int:
    """The highest index that anybody knows to be committed."""
    return max(fields.get("commit_index", 0) for fields in after(second).values())


@cache
def answers() -> dict[str, int | set[str]]:
    """What the exercise asks, for each check."""
    first = next(s for s in seconds() if leaders(s))
    (leader,) = leaders(first)
    entry = after(first)[leader]["log"][-1]
    return {
        "first_leader": first,
        "entry": holders(entry, ASKED_S),
        "terms": max(fields["term"] for fields in after(ASKED_S).values()),
        "electable": electable(ASKED_S),
        "split_brain": leaders(BOTH_S),
        "outage": next(s for s in seconds() if committed(s) > 1),
        "returner": holders(ANNS_ENTRY, HEAL_S),
        "next_leader": next(s for s in seconds() if s > HEAL_S and len(leaders(s)) == 1),
    }
