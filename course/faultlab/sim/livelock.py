"""Livelocks: loops in the state graph that a fair run can follow forever.

Almost any protocol can loop if the scheduler starves it, so a loop counts only under weak fairness: an action that must
happen (`Model.must`) and stays enabled is eventually taken. Call such an action an obligation. A step meets it by
taking the action, by disabling it, or, for a timer, by restarting it.

A run can stay in a strongly connected component forever, and take each of its edges again and again. So a component has
a fair loop exactly if, for any one of its states, each obligation is met on some edge of the component.

A timer stays an obligation while a bound (`timers` or `in_flight_max`) holds it back. So a counterexample is fair in
the system without the bound too, and a loop that only the bound keeps going leaves the property open.

Sources: Tarjan, "Depth-First Search and Linear Graph Algorithms", 1972; weak fairness is the WF of TLA+.
"""

from collections import deque
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from faultlab.sim.messages import msg, nmsg

_FAIRNESS = msg(
    "every message to a running node is eventually delivered, and every timer fires unless it's canceled or restarted"
)


class Edge(NamedTuple):
    action: Any
    after: Hashable
    meets: set[Hashable]  # the obligations that this step meets


def components(edges: Mapping[int, Sequence[int]]) -> Iterator[set[int]]:
    """Yield the strongly connected components that contain a loop, ignoring states that aren't keys of `edges`.

    This is Tarjan's algorithm, without recursion. networkx has it too, but a browser would have to download that."""
    position: dict[int, int] = {}  # each visited state's index on the stack, in place of a discovery time
    low: dict[int, int] = {}  # the lowest position that a state is known to reach; only for those on the stack
    stack: list[int] = []  # the visited states that aren't in a finished component yet
    call_stack: list[tuple[int, Iterator[int]]] = []  # each state, and its remaining successors

    def enter(state: int) -> None:
        position[state] = low[state] = len(stack)
        stack.append(state)
        call_stack.append((state, iter(edges[state])))

    for root in edges:
        if root not in position:
            enter(root)
        while call_stack:
            state, successors = call_stack[-1]
            for successor in successors:
                if successor in low:
                    low[state] = min(low[state], low[successor])
                elif successor not in position and successor in edges:
                    enter(successor)
                    break
            else:
                call_stack.pop()
                if low[state] < position[state]:  # it reaches an earlier state, so it isn't its component's root
                    parent, _successors = call_stack[-1]
                    low[parent] = min(low[parent], low[state])
                    continue
                component = set(stack[position[state] :])
                del stack[position[state] :]
                for member in component:
                    del low[member]
                if len(component) > 1 or state in edges[state]:
                    yield component


class Component:
    """The states that `start` can reach without leaving a component, and the edges between them.

    These are real states, not the representatives of a search with symmetry. Among representatives, one node's step can
    pass for another's, which would hide that the other node is starved.

    `blocked` has the obligations that no edge meets, and `fair` is whether none of them is ever enabled. If `fair`,
    they're timers that a bound holds back in every one of these states."""

    def __init__(self, model: Any, start: Hashable, inside: Callable[[Hashable], bool]) -> None:
        self.start = start
        self._edges: dict[Hashable, list[Edge]] = {}
        as_obligation = getattr(model, "_obligation", repr)  # only a `Cluster` has these three hooks
        timers_set: Callable[..., set[Hashable]] = getattr(model, "_timers_set", lambda state: set())
        timers_restarted: Callable[..., set[Hashable]] = getattr(model, "_timers_restarted", lambda *_step: set())
        successors = {start: model.successors(start)}
        enabled = {start: {as_obligation(action) for action, _after in successors[start] if model.must(action)}}
        obligations = enabled[start] | timers_set(start)
        pending = [start]
        for state in pending:  # breadth-first: the list grows as it's read
            self._edges[state] = []
            for action, after in successors.pop(state):
                if after not in enabled:
                    if not inside(after):
                        continue
                    successors[after] = model.successors(after)
                    enabled[after] = {as_obligation(step) for step, _next in successors[after] if model.must(step)}
                    pending.append(after)
                disabled = obligations - enabled[after] - timers_set(after)
                meets = disabled | {as_obligation(action)} | timers_restarted(state, action)
                self._edges[state].append(Edge(action, after, meets & obligations))
        self._met = {met for edges in self._edges.values() for edge in edges for met in edge.meets}
        self.blocked = obligations - self._met
        self.fair = all(map(self.blocked.isdisjoint, enabled.values()))

    def loop(self) -> list[Any]:
        """Return the actions of a loop from `start` that meets the obligations. It may not be the shortest one."""
        unmet = set(self._met)
        state = self.start
        taken: list[Edge] = []
        while unmet:
            for edge in self._path(state, lambda edge: not unmet.isdisjoint(edge.meets)):
                taken.append(edge)
                unmet.difference_update(edge.meets)
            state = taken[-1].after
        if state != self.start or not taken:
            taken += self._path(state, lambda edge: edge.after == self.start)
        return [edge.action for edge in taken]

    def _path(self, start: Hashable, is_goal: Callable[[Edge], bool]) -> list[Edge]:
        """Return a shortest path that ends with a goal edge, or raise LookupError."""
        path_to: dict[Hashable, list[Edge]] = {start: []}
        queue = deque([start])
        while queue:
            state = queue.popleft()
            for edge in self._edges[state]:
                if is_goal(edge):
                    return [*path_to[state], edge]
                if edge.after not in path_to:
                    path_to[edge.after] = [*path_to[state], edge]
                    queue.append(edge.after)
        raise LookupError("the states aren't strongly connected")


def livelock(steps: int) -> str:
    return nmsg(
        "this is a livelock: a loop of {n} step can repeat forever, even under weak fairness ({fairness})",
        "this is a livelock: a loop of {n} steps can repeat forever, even under weak fairness ({fairness})",
        steps,
        fairness=_FAIRNESS,
    )


def needs_fairness() -> str:
    return msg("some runs could loop forever, so this assumes weak fairness: {fairness}", fairness=_FAIRNESS)


def held_loop(bound: str) -> str:
    return msg(
        "possible livelock: a run can loop forever, but only while the {bound} limit holds back a timer; {advice}",
        bound=bound,
        advice=_advice(bound),
    )


def held_run(bound: str) -> str:
    return msg(
        "a run stopped before satisfying the property, because the {bound} limit held back a timer; {advice}",
        bound=bound,
        advice=_advice(bound),
    )


def held_search(bound: str) -> str:
    return msg(
        "no state within the budget satisfies it, but the {bound} limit held back a timer; {advice}",
        bound=bound,
        advice=_advice(bound),
    )


def _advice(bound: str) -> str:
    if bound == "timers":
        return msg("raise timers, or if the nodes retry forever, replace it with in_flight_max=2")
    return msg("raise in_flight_max")


def never_restarts(node: str) -> str:
    return msg(
        'in this run, {node} crashes and never restarts; if nodes always come back, pass restarts="eventually"',
        node=node,
    )
