"""The model checker: the same nodes, in every order of events.

    result = explore({"A": Lock, "B": Lock}, [always("mutual exclusion", one_holder)], losses=1, crashes=1)
    result.trace("mutual exclusion")        # the shortest schedule that breaks it, for the player

1. What may happen next is a matter of the network, the budgets and the clients: `sim/cluster.py` has the rules.
2. In which order that is looked through, and what a property comes to, is a matter of the search: `sim/search.py`.
3. Both take for granted that a handler is a function of its node's state and its input. That is checked afterwards
   (`sim/audit.py`): a part of the outcomes is computed again, in another order and in other processes with other hash
   seeds. A handler that gives another answer is not deterministic, or shares state with other nodes, and the result
   says so.
4. To save states, the search first ignores the insertion order of dicts. If the audit finds a handler that depends on
   it, or a counterexample doesn't replay with the real order, the search is repeated with the order preserved.
5. A node with a misspelled handler ignores its events, so a search of it proves nothing (`sim/handler_typos.py`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from faultlab.sim import arguments, search
from faultlab.sim.audit import audit as audit_of
from faultlab.sim.cluster import (
    NO_FAILURE,
    UNORDERED,
    Budget,
    Cluster,
    Restarts,
    Stepper,
)
from faultlab.sim.error_text import error_text
from faultlab.sim.handler_errors import HandlerError, location
from faultlab.sim.handler_typos import Typo
from faultlab.sim.host import Host
from faultlab.sim.limit import Watchdog
from faultlab.sim.messages import joined, msg
from faultlab.sim.node import Factory
from faultlab.sim.progress import search_progress
from faultlab.sim.properties import (
    EVENTUALLY,
    OK,
    OPEN,
    SOMETIMES,
    VIOLATED,
    Property,
    Snapshot,
    _ignoring_messages,
    _judge,
    always,
)
from faultlab.sim.property_errors import ERROR
from faultlab.sim.scenario import Client
from faultlab.sim.search import Action, Bounds, BrokenSymmetry, Result
from faultlab.sim.trace import Trace
from faultlab.sim.truth import inconclusive


@dataclass
class Exploration(Result):
    """A `Result`, the cluster that was searched, what is suspicious about its nodes, and why that was not asked in
    another process if it was not."""

    cluster: Cluster | None = None
    suspicions: tuple[str, ...] = ()
    unchecked: str = ""
    properties: tuple[Property, ...] = ()
    # Warnings about misspelled handlers that this search never needed.
    _harmless: tuple[str, ...] = ()

    @property
    def ok(self) -> bool:
        """As for `Result`, and the nodes aren't suspicious: a search of nondeterministic handlers proves nothing."""
        return inconclusive(self.suspicions[0]) if self.suspicions else super().ok

    @property
    def summary(self) -> str:
        """As for `Result`, and the budget, because the findings hold only within it."""
        budget = self.cluster._stated_budget() if self.cluster else ""
        return joined(filter(None, [super().summary, budget]), " ")

    @property
    def handled(self) -> int:
        """How many handlers were run; everything else was looked up."""
        return self.cluster.handled if self.cluster else 0

    @property
    def errors(self) -> list[HandlerError]:
        """The exceptions on the schedule that violates "no handler fails", if there is one."""
        return self.cluster.trace(self.paths[NO_FAILURE]).errors if self.cluster and NO_FAILURE in self.paths else []

    def trace(self, name: str = "") -> Trace:
        """The schedule that decides a property, with what all properties came to on it. Without a name: that of the
        first violated property, or else a run that a bound cut short. A livelock's trace has the path to the loop, then
        one round of it between two notes. For a property that raised, it's the path to that state. ValueError if there
        is no such schedule."""
        paths = self.paths | self._error_paths
        if not name:
            name = next(iter(self._with_runs(VIOLATED) + self._with_runs(OPEN)), "")
        if name not in paths:
            known = ", ".join(paths) or msg("none")
            what = msg("the search found no counterexample")
            if name:
                what = msg("the search found no trace for {name}", name=repr(name))
            raise ValueError(error_text("{what}; properties that have a trace: {known}", what=what, known=known))
        chosen = next(f for f in self.findings if f.name == name)
        if name not in self.loops and chosen.status != OPEN:
            finished = chosen.kind == EVENTUALLY and chosen.status == VIOLATED
            return self._judged(self.cluster.trace(paths[name], name), finished)
        trace, start = self.cluster._loop_trace(paths[name], self.loops.get(name, []), name)
        findings = self._judged(trace, finished=False).findings
        return trace.with_findings(*(replace(chosen, event=start) if f.name == name else f for f in findings))

    def _judged(self, trace: Trace, finished: bool) -> Trace:
        # The search has seen more states than this trace, so it knows better which properties have mistakes.
        sound = {f.name for f in self.findings if f.status != ERROR}
        if not self.cluster.prefix:
            return _judge(trace, self.properties, finished, lenient=sound)
        # As in the search: what held on the staged way has been held, everything else is asked from its end on.
        staged = self.cluster.trace([])
        on_the_way = _judge(staged, self.properties, lenient=sound).findings
        held = [replace(f, unknown_at=-1) for f in on_the_way if f.kind == EVENTUALLY and f.status == OK]
        return _judge(trace, self.properties, finished, len(staged), held, sound)

    def __repr__(self) -> str:
        raised = [f"    {where}" for error in self.errors[:1] if (where := location(error.traceback))]
        return joined([super().__repr__(), *raised, *(joined(["  ⚠ ", text]) for text in warnings_of(self))], "\n")


def warnings_of(result: Result) -> list[str]:
    """The warnings about a search's nodes, and a note if the check in a second process was skipped."""
    found = [*getattr(result, "suspicions", ()), *getattr(result, "_harmless", ())]
    if why := getattr(result, "unchecked", ""):
        found.append(msg("Skipped the determinism check in a second process: {why}.", why=why))
    return found


def explore(
    nodes: Mapping[str, Factory],
    properties: Iterable[Property] = (),
    *,
    losses: int = 0,
    duplicates: int = 0,
    crashes: int = 0,
    timers: int | None = None,
    in_flight_max: int | None = None,
    empty_disks: int = 0,
    restarts: Restarts = True,
    crashable: Iterable[str] | None = None,
    network: str = UNORDERED,
    clients: Iterable[Client] = (),
    prefix: Sequence[Action] = (),
    symmetry: Iterable[Sequence[str]] = (),
    history: bool = False,
    score: Callable[[Snapshot], float] | None = None,
    walks: int = 0,
    steps_max: int = 200,
    seed: int = 1,
    depth_max: int | None = None,
    bounds: Bounds | None = None,
    stop_early: bool = True,
    audit: bool = True,
    steppers: Mapping[str, Stepper] | None = None,
) -> Exploration:
    """Try every order of events within the budgets, and see which properties hold.

    Breadth-first; with `score` (of a snapshot) the highest score first; with `walks` so many random ways of at most
    `steps_max` steps. `depth_max` (steps from the start) and `bounds` say where to give up. With `audit` the nodes are
    held to rule 3. For the rest see `Cluster` and `Budget`. "No handler fails" is a property of every exploration.
    A declared symmetry that turns out not to hold is named among the suspicions, and the search is made without it.
    """
    arguments.check_nodes(nodes)
    arguments.check_counts(walks=walks, steps_max=steps_max)
    may_crash = arguments.crashable_nodes(crashable, nodes, crashes)
    budget = Budget(losses, duplicates, crashes, timers, empty_disks, restarts, may_crash, in_flight_max)
    arguments.check_crash_options(crashes, crashable=may_crash, empty_disks=empty_disks)
    limits = replace(bounds or Bounds(), **({} if depth_max is None else {"depth_max": depth_max}))
    no_failure = _ignoring_messages(always(NO_FAILURE, lambda s: s.failure or True))
    every = (*arguments.listed_properties(properties), no_failure)
    hosts = {factory: Host(factory) for factory in nodes.values()}
    running = {name: (steppers or {}).get(name) or hosts[factory] for name, factory in nodes.items()}
    options = {"budget": budget, "network": network, "clients": tuple(clients), "prefix": prefix, "history": history}

    groups, suspicions = arguments.symmetry_groups(symmetry, nodes), []

    def search_once(dict_order: bool) -> tuple[Cluster, Result]:
        cluster = Cluster(nodes, **options, symmetry=groups, steppers=running, dict_order=dict_order)
        if walks:
            ways = {"count": walks, "steps_max": steps_max, "seed": seed, "bounds": limits}
            return cluster, search.walks(cluster, every, stop_early=stop_early, **ways)
        if score is not None:
            return cluster, search.guided(cluster, score, every, limits, stop_early=stop_early)
        return cluster, search.breadth_first(cluster, every, limits, stop_early=stop_early)

    def run(dict_order: bool) -> tuple[Cluster, Result]:
        try:
            return search_once(dict_order)
        except BrokenSymmetry:
            suspicions.append(
                msg(
                    "The model checker ignored the symmetry option because the listed nodes aren't interchangeable. "
                    "This can happen when a node's name is embedded in a longer string."
                )
            )
            groups.clear()
            return search_once(dict_order)

    def audited(cluster: Cluster) -> tuple[list[str], str, bool]:
        if not audit:
            return [], "", False
        progress.replace(msg("Checking that the handlers are deterministic…"))
        return audit_of(cluster)

    watchdog = Watchdog(lambda: next((host.running for host in hosts.values() if host.running is not None), None))
    with search_progress() as progress, watchdog:
        cluster, result = run(dict_order=False)
        found, unchecked, order_matters = audited(cluster)
        if order_matters or not (found or _replays_in_order(cluster, result)):
            cluster, result = run(dict_order=True)
            found, unchecked, _order_matters = audited(cluster)
    made = {"cluster": cluster, "suspicions": (*suspicions, *found), "unchecked": unchecked, "properties": every}
    return _with_typos(Exploration(**vars(result), **made), cluster._handler_typos())


def _with_typos(result: Exploration, typos: Sequence[Typo]) -> Exploration:
    """Rule 5. A counterexample or a witness still stands, because it's a real run."""
    result._harmless = tuple(typo.warning for typo in typos if not typo.matters)
    if serious := [typo for typo in typos if typo.matters]:
        result.suspicions = (*(typo.warning for typo in serious), *result.suspicions)
        result.findings = tuple(
            replace(f, status=OPEN, because=serious[0].consequence) if f.status == OK and f.kind != SOMETIMES else f
            for f in result.findings
        )
    return result


def _replays_in_order(cluster: Cluster, result: Result) -> bool:
    """Whether every counterexample leads to the same state when dicts keep their insertion order."""
    paths = [result.paths[name] + result.loops.get(name, []) for name in result._with_runs(VIOLATED)]
    if not paths or any("endless" in moved.outcome for moved in cluster.moves.values()):
        return True
    return all(map(cluster.replays_in_order, paths))
