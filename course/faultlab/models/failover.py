"""Schedule a failover runbook and find its critical path.

1. A step starts when its prerequisites are done and its owner is free. A person does one step at a time.
2. The *critical path* is the chain of back-to-back steps that determines the total time, so speeding up any other step
   gains nothing. Two steps on it may be linked by a shared owner rather than by a dependency.
3. Durations are estimates, so `spread` samples each one from a triangular distribution between its best and worst
   cases. The median total exceeds the sum of the likely values, because steps overrun by more than they finish early.
4. After a DNS change, clients move over gradually as their cached records expire. Some resolvers cache a record for
   longer than its TTL.

Left out: steps that fail and have to be repeated, and owners who can't be reached.

Sources: J. Kelley, M. Walker, "Critical-Path Planning and Scheduling", 1959; ttl-violation-study.github.io, 2023 (8.74%
of 8,524 resolvers extend the TTL).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from faultlab.sim.error_text import error_text
from faultlab.sim.streams import stream

if TYPE_CHECKING:
    from networkx import DiGraph


BEST, WORST = 0.7, 2.5  # The default best and worst cases, as multiples of the likely duration.
STRETCHED = 0.0874  # The fraction of resolvers that extend the TTL.
STRETCH = 5.0  # The factor they extend it by, which is an assumption.


@dataclass(frozen=True)
class Step:
    """A runbook step. `minutes` is its likely duration, and `best` and `worst` are the extremes."""

    name: str
    minutes: float
    after: tuple[str, ...] = ()  # The names of its prerequisites.
    owner: str = ""  # Empty for an automated step. Any number of those can run in parallel.
    best: float | None = None
    worst: float | None = None


@dataclass(frozen=True)
class Timed:
    """A scheduled step. `waited_for` names the step that determined its start time, if any."""

    step: Step
    begin: float
    end: float
    waited_for: str = ""


def schedule(steps: Sequence[Step], minutes: Mapping[str, float] | None = None) -> dict[str, Timed]:
    """Start each step as early as possible, and return the steps by name, in order of start time.

    Ties go to the step that's listed first. `minutes` overrides the durations. Raises ValueError for a duplicate name,
    an unknown prerequisite, or a dependency cycle."""
    _check_names(steps)
    scheduled: dict[str, Timed] = {}
    latest_by_owner: dict[str, Timed] = {}
    pending = {step.name: step for step in steps}

    def at_earliest_start(step: Step) -> Timed:
        blockers = [scheduled[name] for name in step.after]
        if step.owner in latest_by_owner:
            blockers.append(latest_by_owner[step.owner])
        begin, waited_for = 0.0, ""
        for blocker in blockers:
            if blocker.end > begin:
                begin, waited_for = blocker.end, blocker.step.name
        duration = step.minutes if minutes is None else minutes[step.name]
        return Timed(step, begin, begin + duration, waited_for)

    while pending:
        ready = [step for step in pending.values() if all(name in scheduled for name in step.after)]
        if not ready:
            names = ", ".join(pending)
            raise ValueError(
                error_text("A dependency cycle blocks these steps: {steps}. Check their prerequisites.", steps=names)
            )
        earliest = min(map(at_earliest_start, ready), key=lambda entry: entry.begin)
        step = pending.pop(earliest.step.name)
        scheduled[step.name] = earliest
        if step.owner:
            latest_by_owner[step.owner] = earliest
    return scheduled


def _check_names(steps: Sequence[Step]) -> None:
    names = {step.name for step in steps}
    if len(names) < len(steps):
        raise ValueError(error_text("Two steps have the same name. Give each step a unique name."))
    for step in steps:
        for prerequisite in step.after:
            if prerequisite not in names:
                message = error_text(
                    "Step {step} depends on unknown step {before}. Add that step or fix the name.",
                    step=repr(step.name),
                    before=repr(prerequisite),
                )
                raise ValueError(message)


def critical_path(timed: Mapping[str, Timed], until: str = "") -> list[str]:
    """Return the chain of steps that determines when the step `until` (by default, the last one) ends."""
    last = timed[until] if until else max(timed.values(), key=lambda entry: entry.end, default=None)
    path: list[str] = []
    while last is not None:
        path.insert(0, last.step.name)
        last = timed.get(last.waited_for)
    return path


def total(timed: Mapping[str, Timed], until: str = "") -> float:
    """Return when the step `until` (by default, the last one) ends, in minutes."""
    return timed[until].end if until else max((entry.end for entry in timed.values()), default=0.0)


def runbook_graph(steps: Sequence[Step]) -> DiGraph:
    """Return the scheduled runbook as a networkx graph, with an edge from each step to the steps that wait for it.

    A node has `owner`, `minutes`, `start`, `end`, and `slack`: how long the step can overrun without delaying the last
    one. An edge is `dashed` if the steps only share an owner, and `critical` if it's on a critical path."""
    import networkx as nx

    timed = schedule(steps)
    graph = nx.DiGraph()
    for name, entry in timed.items():
        graph.add_node(name, owner=entry.step.owner, minutes=entry.step.minutes, start=entry.begin, end=entry.end)
        graph.add_edges_from(((before, name) for before in entry.step.after), dashed=False)
    latest_by_owner: dict[str, str] = {}
    for name, entry in timed.items():
        owner = entry.step.owner
        if owner and owner in latest_by_owner and not nx.has_path(graph, latest_by_owner[owner], name):
            graph.add_edge(latest_by_owner[owner], name, dashed=True)
        latest_by_owner[owner] = name
    for name in reversed(timed):  # A backward pass: a step must end by the latest start of each step that waits for it.
        node = graph.nodes[name]
        deadlines = (timed[later].begin + graph.nodes[later]["slack"] for later in graph[name])
        node["slack"] = round(min(deadlines, default=total(timed)) - node["end"], 9)  # Drop floating-point error.
    for before, after, edge in graph.edges(data=True):
        edge["critical"] = not graph.nodes[after]["slack"] and timed[before].end == timed[after].begin
    return graph


def spread(steps: Sequence[Step], runs: int = 400, seed: int = 1, until: str = "") -> list[float]:
    """Return the `total` of `runs` schedules with random durations, in ascending order (rule 3)."""
    samples: dict[str, list[float]] = {}
    for step in steps:
        low = step.minutes * BEST if step.best is None else step.best
        high = step.minutes * WORST if step.worst is None else step.worst
        # Each step has its own stream, so editing one step doesn't change the samples of the others.
        rng = stream(seed, step.name)
        samples[step.name] = [rng.triangular(low, high, step.minutes) if high > low else low for _ in range(runs)]
    durations = ({name: values[run] for name, values in samples.items()} for run in range(runs))
    return sorted(total(schedule(steps, minutes), until) for minutes in durations)


def moved_share(after_min: float, ttl_min: float) -> float:
    """Return the fraction of clients that have picked up a DNS change `after_min` minutes later (rule 4)."""
    if after_min < 0:
        return 0.0

    def expired(cached_min: float) -> float:
        return 1.0 if after_min >= cached_min else after_min / cached_min

    return (1 - STRETCHED) * expired(ttl_min) + STRETCHED * expired(ttl_min * STRETCH)


# A typical first draft: one experienced operator works through a checklist.
IN_TURN = (
    Step("stop traffic", 2, (), "operator"),
    Step("promote", 3, ("stop traffic",), "operator"),
    Step("change addresses", 2, ("promote",), "operator"),
    Step("restart applications", 5, ("change addresses",), "operator"),
    Step("check", 3, ("restart applications",), "operator"),
)

# A team works in parallel, and covers what the checklist omits: detection, the decision, fencing, and replication lag.
TOGETHER = (
    Step("notice", 2),
    Step("decide", 3, ("notice",), "commander", best=1, worst=15),
    Step("start applications", 5, ("notice",), "operator"),
    Step("fence", 1, ("decide",), "database admin"),
    Step("compare positions", 1, ("notice",), "database admin"),
    Step("promote", 1, ("fence", "compare positions"), "database admin"),
    Step("change addresses", 1, ("promote", "start applications"), "network admin"),
    Step("check", 3, ("change addresses",), "operator"),
    Step("tell customers", 2, ("decide",), "spokesperson"),
)
