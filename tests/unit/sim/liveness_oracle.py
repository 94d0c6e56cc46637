"""Random two-node protocols, and a brute-force verdict on whether each eventually finishes.

The verdict comes from the protocol's table, with none of the model checker's code.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import product
from random import Random
from typing import NamedTuple

import networkx as nx

from faultlab.sim import Context, Node

PEER = {"A": "B", "B": "A"}
TIMERS = ("t", "u")
MESSAGES = ("x", "y")
STATES_MAX = 500
DONE = 2  # the other modes are 0 and 1


class TooLarge(Exception):
    """A case has too many states for a quick test."""


class Rule(NamedTuple):
    mode: int
    is_saved: bool
    sends: tuple[tuple[bool, str], ...]  # whether it goes to the node itself, and the message
    sets: str
    cancels: str


Table = dict[tuple[int, str], Rule]  # by mode and event
Step = tuple[str, ...]


def random_table(rng: Random) -> Table:
    table = {}
    for mode, event in product((0, 1), ("start", *MESSAGES, *TIMERS)):
        # A message causes at most one more, so the states are finite once timers are bounded.
        count = rng.choice((0, 1, 1) if event in MESSAGES else (0, 1, 1, 2))
        table[mode, event] = Rule(
            mode=DONE if event != "start" and rng.random() < 0.25 else rng.randrange(2),
            is_saved=rng.random() < 0.5,
            sends=tuple((rng.random() < 0.15, rng.choice(MESSAGES)) for _ in range(count)),
            sets=rng.choice(("t", "t", "u", "")),
            cancels=rng.choice(("t", "u", "", "", "", "")),
        )
    return table


def node_class(table: Table) -> type[Node]:
    class Tabled(Node):
        def on_start(self, ctx: Context) -> None:
            self.mode = ctx.disk.get("mode", 0)
            self.on_timer(ctx, "start")

        def on_message(self, ctx: Context, sender: str, message: str) -> None:
            self.on_timer(ctx, message)

        def on_timer(self, ctx: Context, timer: str) -> None:
            if self.mode == DONE:
                return
            rule = table[self.mode, timer]
            self.mode = rule.mode
            if rule.is_saved:
                ctx.disk["mode"] = rule.mode
            for is_to_self, message in rule.sends:
                ctx.send(ctx.name if is_to_self else PEER[ctx.name], message)
            if rule.cancels:
                ctx.cancel_timer(rule.cancels)
            if rule.sets:
                ctx.set_timer(rule.sets, 1)

    return Tabled


class Local(NamedTuple):
    mode: int | None = None  # None while the node is down
    saved: int = 0
    timers: frozenset[str] = frozenset()


class State(NamedTuple):
    losses: int
    duplicates: int
    crashes: int
    empty_disks: int
    timers: int | None
    A: Local = Local()
    B: Local = Local()
    flying: tuple[tuple[str, str, str], ...] = ()


@dataclass
class Oracle:
    table: Table
    network: str
    restarts: bool | str
    in_flight_max: int | None

    def handle(self, state: State, name: str, event: str) -> tuple[State, set[Step]]:
        """The state after a handler, and the timers that the handler set."""
        local = getattr(state, name)
        rule = self.table[local.saved if event == "start" else local.mode, event]
        timers = (local.timers - {event, rule.cancels} | {rule.sets}) - {""}
        after = Local(rule.mode, rule.mode if rule.is_saved else local.saved, frozenset(timers))
        sent = [(name, name if is_to_self else PEER[name], message) for is_to_self, message in rule.sends]
        flying = sorted([*state.flying, *sent], key=lambda one: one[:2] if self.network == "fifo" else one)
        return state._replace(flying=tuple(flying), **{name: after}), {("timer", name, rule.sets)}

    def deliverable(self, state: State) -> Iterator[tuple[int, tuple[str, str, str]]]:
        for place, one in enumerate(state.flying):
            is_behind = self.network == "fifo" and any(other[:2] == one[:2] for other in state.flying[:place])
            if getattr(state, one[1]).mode is not None and not is_behind:
                yield place, one

    def holds_timers(self, state: State) -> bool:
        is_full = self.in_flight_max is not None and len(state.flying) >= self.in_flight_max
        return state.timers == 0 or is_full

    def duties(self, state: State) -> set[Step]:
        """What has to happen sooner or later in the system without bounds."""
        duties = {("deliver", *one) for _place, one in self.deliverable(state)}
        for name in PEER:
            duties |= {("timer", name, timer) for timer in getattr(state, name).timers}
            if getattr(state, name).mode is None and self.restarts == "eventually":
                duties.add(("restart", name))
        return duties

    def steps(self, state: State) -> Iterator[tuple[State, set[Step]]]:
        """Each next state, and the duties that the step to it fulfills."""

        def without(place: int) -> State:
            return state._replace(flying=state.flying[:place] + state.flying[place + 1 :])

        for place, one in self.deliverable(state):
            after, restarted = self.handle(without(place), one[1], one[2])
            yield after, restarted | {("deliver", *one)}
            if state.duplicates:
                yield self.handle(state._replace(duplicates=state.duplicates - 1), one[1], one[2])
        for place in range(len(state.flying) if state.losses else 0):
            yield without(place)._replace(losses=state.losses - 1), set()
        for name in PEER:
            local = getattr(state, name)
            for timer in () if self.holds_timers(state) else local.timers:
                after, restarted = self.handle(state._replace(timers=state.timers and state.timers - 1), name, timer)
                yield after, restarted | {("timer", name, timer)}
            if local.mode is not None and state.crashes:
                yield state._replace(crashes=state.crashes - 1, **{name: Local(saved=local.saved)}), set()
            if local.mode is None and self.restarts:
                yield self.handle(state, name, "start")
                if state.empty_disks:
                    yield self.handle(
                        state._replace(empty_disks=state.empty_disks - 1, **{name: Local()}), name, "start"
                    )

    def unfinished_states(self, start: State) -> nx.MultiDiGraph:
        for name in PEER:
            start, _restarted = self.handle(start, name, "start")
        graph, pending = nx.MultiDiGraph(), [start]
        graph.add_node(start)
        for state in pending:
            if len(pending) > STATES_MAX:
                raise TooLarge
            for after, fulfilled in self.steps(state):
                if DONE not in (after.A.mode, after.B.mode):
                    pending += [] if after in graph else [after]
                    graph.add_edge(state, after, fulfilled=fulfilled)
        return graph

    def neglected(self, graph: nx.MultiDiGraph) -> Iterator[set[Step]]:
        """For each place where a run can stay forever, by looping or by ending, the duties that it never fulfills."""
        for members in nx.strongly_connected_components(graph):
            edges = graph.out_edges(members, data="fulfilled")
            on_the_loop = [fulfilled for _state, after, fulfilled in edges if after in members]
            yield set.intersection(*map(self.duties, members)).difference(*on_the_loop)

    def verdict(self, start: State) -> str:
        graph = self.unfinished_states(start)
        if not all(self.neglected(graph)):
            return "violated"
        graph.remove_nodes_from([state for state in graph if not self.holds_timers(state)])
        if any({kind for kind, *_rest in duties} == {"timer"} for duties in self.neglected(graph)):
            return "open"
        return "ok"
