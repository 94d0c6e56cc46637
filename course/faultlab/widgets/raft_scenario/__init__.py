"""A Raft leader crashes, two followers start elections at once, and a partition interrupts them.

1. A leads in term 3, and has one entry that no one else has. It crashes at 0 s, and restarts at 30 s.
2. B and C time out at 5 s. Every other election timeout is a random whole number of seconds, from 12 to 15.
3. A message takes 5 s if it's sent before 10 s, L seconds if it's sent before 15 s, and 1 s after that.
4. From 15 s to 25 s, a partition separates B and C from D and E.

The controls set L, and whose vote request reaches D and E first.
"""

import math
from collections import Counter
from collections.abc import Mapping, Sequence
from functools import cache

from faultlab.i18n import _
from faultlab.models.raft import ELECTION, HEARTBEAT, LEADER, Raft
from faultlab.sim import Constant, Context, Fault, Network, Scenario, Trace, World, crash, delay, partition, restart
from faultlab.widgets.kit.panel import Json, choice, outcome, preset, question
from faultlab.widgets.kit.player import PlayerPanel, Setup

CANDIDATES = ("B", "C")
STAND_S, HEARD_S, CUT_S, ASKED_S, HEAL_S, RETURN_S, END_S = 5, 10, 15, 20, 25, 30, 35
SLOW_S, LATENCIES_S, QUICK_S = 5, (1, 2, 3, 5), 1
TIMEOUT_S = (12, 15)
HEARTBEAT_S = 2
FIRST_TERM = 3
# Separates the messages that reach a node in the same second. It's a power of two, so sums are exact.
GAP_S = 1 / 128


class Member(Raft):
    """A node that starts in the middle of term 3."""

    def __init__(self) -> None:
        super().__init__(TIMEOUT_S, HEARTBEAT_S, no_op=True)

    def on_start(self, ctx: Context) -> None:
        if "term" in ctx.disk:
            super().on_start(ctx)
            return
        unreplicated = [(FIRST_TERM, ("ann.1", ("write", "x", 1)))] if ctx.name == "A" else []
        ctx.disk.update(term=FIRST_TERM, voted_for="A", log=[(FIRST_TERM, None), *unreplicated])
        super().on_start(ctx)
        self.leader, self.commit_index, self.last_applied = "A", 1, 1
        if ctx.name == "A":
            self.role = LEADER
            self.next_index, self.match_index = dict.fromkeys(ctx.peers, 2), dict.fromkeys(ctx.peers, 1)
            ctx.cancel_timer(ELECTION)
        else:
            ctx.set_timer(ELECTION, STAND_S if ctx.name in CANDIDATES else TIMEOUT_S[1])

    def reset_election_timer(self, ctx: Context) -> None:
        ctx.set_timer(ELECTION, ctx.random.randint(*TIMEOUT_S))

    def send_appends(self, ctx: Context) -> None:
        super().send_appends(ctx)
        # Keep heartbeats on whole seconds, even if the deciding vote arrived a little later.
        ctx.set_timer(HEARTBEAT, math.floor(ctx.now_s) + HEARTBEAT_S - ctx.now_s)


NODES = dict.fromkeys("ABCDE", Member)


def _scenario(until_s: float, delays: Sequence[Fault], seed: int = 1) -> Scenario:
    faults = [crash("A", 0), partition("B C | D E", CUT_S, HEAL_S), restart("A", RETURN_S), *delays]
    return Scenario(until_s, seed=seed, network=Network(Constant(QUICK_S)), faults=faults)


@cache
def _delays(slow_s: int, d_votes: str, e_votes: str) -> tuple[Fault, ...]:
    """The faults that slow down each message before the partition.

    What the nodes send depends on the earlier delays, so this simulates one more second at a time."""
    delays: list[Fault] = []
    sent: Counter[tuple[str, str]] = Counter()
    favorites = {"D": d_votes, "E": e_votes}
    for second in range(STAND_S, CUT_S):
        trace = World(NODES, _scenario(second + 1 / 2, delays)).run().trace()
        sends = [event for event in trace.of("send") if event.at_s >= second]
        due_s = second + (SLOW_S if second < HEARD_S else slow_s)
        ahead: Counter[str] = Counter()
        for send in sorted(sends, key=lambda event: (event.node != favorites.get(event.other), event.node)):
            late_s = due_s + ahead[send.other] * GAP_S - send.at_s - QUICK_S
            ahead[send.other] += 1
            sent[send.node, send.other] += 1
            if late_s > 0:
                delays.append(delay(send.node, send.other, sent[send.node, send.other], late_s))
    return tuple(delays)


class RaftScenarioPanel(PlayerPanel):
    topic = "player"
    first_fields = ("term", "role", "voted_for", "votes", "leader", "log", "commit_index")
    hide_after_s = float(HEARD_S)

    def describe(self) -> dict[str, Json]:
        first = [(name, name) for name in CANDIDATES]
        return {
            "title": _("Raft: a leader crash, then a network partition"),
            "question": self._question(),
            "controls": [
                choice(
                    "slow_s",
                    _("Latency L (s)"),
                    str(LATENCIES_S[0]),
                    [(str(s), str(s)) for s in LATENCIES_S],
                    help=_("The latency of messages sent at 10 s or later, but before 15 s."),
                ),
                choice("d_votes", _("First request to reach D"), "B", first),
                choice("e_votes", _("First request to reach E"), "B", first),
            ],
            "presets": self._presets(),
        }

    def _question(self) -> dict[str, Json]:
        options = [
            ("nobody", _("No leader")),
            ("B", "B"),
            ("C", "C"),
            ("DE", _("D or E")),
            ("two", _("One on each side")),
        ]
        return question(
            _(
                "Leader A crashes, and B and C both start elections. Then a partition separates them from "
                "D and E. Who is the leader at {n} s?",
                n=ASKED_S,
            ),
            options,
        )

    def _presets(self) -> list[dict[str, Json]]:
        def one(name: str, label: str, watch: str, slow_s: int, votes: str) -> dict[str, Json]:
            return preset(name, label, watch, slow_s=str(slow_s), d_votes=votes[0], e_votes=votes[1])

        quick, slow = LATENCIES_S[0], LATENCIES_S[2]
        agreed = _("B wins the election, but the partition begins before B can commit an entry.")
        return [
            one(
                "quick",
                _("Fast votes for B"),
                _("B wins early enough to commit the first entry of term 4 before the partition."),
                quick,
                "BB",
            ),
            one("slow", _("Slow votes for B"), agreed, slow, "BB"),
            one(
                "shared",
                _("Split vote"),
                _("B and C get two votes each, and neither side can form a quorum until the partition heals."),
                quick,
                "BC",
            ),
        ]

    def scenario(self, params: Mapping[str, Json]) -> Setup:
        delays = _delays(int(params["slow_s"]), params["d_votes"], params["e_votes"])
        return Setup(NODES, _scenario(END_S + 1 / 2, delays, params["seed"]))

    def answers(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Mapping[str, str]]:
        states = trace.at(ASKED_S + 1 / 2)
        leaders = [name for name, fields in states.items() if fields.get("role") == LEADER]
        if not leaders:
            return {"main": outcome("nobody", _("At {n} s, the cluster has no leader.", n=ASKED_S))}
        answer = "two" if len(leaders) > 1 else leaders[0] if leaders[0] in CANDIDATES else "DE"
        told = " ".join(
            _("At {n} s, {name} is the leader for term {term}.", n=ASKED_S, name=name, term=states[name]["term"])
            for name in leaders
        )
        return {"main": outcome(answer, told)}

    def extra(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Json]:
        times = _("The partition lasts from {a} s to {b} s, and A restarts at {c} s.", a=CUT_S, b=HEAL_S, c=RETURN_S)
        ends = trace.at(END_S + 1 / 4)
        states = "; ".join(_state(name, ends[name]) for name in NODES)
        return {"summary": f"{times} " + _("Final state: {states}.", states=states)}


def _state(name: str, fields: Mapping[str, Json]) -> str:
    words = {"leader": _("leader"), "candidate": _("candidate"), "follower": _("follower")}
    if fields.get("role") not in words:
        return _("{node} is down", node=name)
    return _("{node} is a {role} in term {term}", node=name, role=words[fields["role"]], term=fields["term"])


def raft_scenario_panel(**params: Json) -> RaftScenarioPanel:
    """Open the panel. `params` set the controls: `slow_s`, `d_votes`, `e_votes`, `seed`, and `faults`."""
    return RaftScenarioPanel(**params)
