"""Search: every state that a model can reach, within bounds, and the properties that fail on the way.

A model is a set of initial states and a function from a state to its successors. TLA+ specifications are of this form
(`models/commit.py` writes two of them down), and so are nodes with a network (`sim/cluster.py`).

1. `breadth_first` visits states in the order of their distance from the start. The first violation that it meets is
   reached by a shortest schedule. A bound on the depth makes it depth-bounded.
2. `guided` visits the state with the highest score first. It finds deep violations fast, by no shortest way.
3. `walks` takes random ways through spaces that are too large for both.
4. What 2 and 3 find is shortened afterwards: actions are left out, one after another, as long as the property still
   fails on what is left.
5. A search that a bound has stopped says "not exhausted" and which bound it was. It never says "correct".
6. `always` and `sometimes` are decided by single states. `eventually` belongs to whole runs: its bit travels with the
   state, so a state that is reached with and without it counts twice. A run may end where no action that must happen
   is left: faults never must. A run that loops forever is a counterexample too, if the loop is fair
   (`sim/livelock.py`). 1 and 2 look for such loops among the states they've expanded; 3 doesn't.
7. A state in which a predicate is inconclusive (`sim/properties.py`, rule 5) decides nothing, and the property stays
   open even if the search is exhausted, unless another state decides it.
8. A bound that holds back a timer (`sim/cluster.py`) never causes a violation. If it stops a run before an `eventually`
   has held, or may have kept the search from a `sometimes`, the property is open, unless another run decides it.
   In a check, `timers` is a deadline instead: the learner's nodes have to succeed within that many timeouts.

Source: the classic explicit-state search (Holzmann, "The SPIN Model Checker", 2003); the three kinds of properties are
those of stateright.
"""

from __future__ import annotations

import heapq
import math
import sys
import time
from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from random import Random
from typing import Any, Protocol

from faultlab.sim.arguments import check_counts, check_limits
from faultlab.sim.container_memory import nearly_full_limit_mib
from faultlab.sim.countdown import countdown
from faultlab.sim.error_text import error_text, translated
from faultlab.sim.livelock import (
    Component,
    components,
    held_loop,
    held_run,
    held_search,
    livelock,
    needs_fairness,
    never_restarts,
)
from faultlab.sim.messages import joined, msg, nmsg
from faultlab.sim.progress import current_search
from faultlab.sim.properties import (
    ALWAYS,
    EVENTUALLY,
    OK,
    OPEN,
    SOMETIMES,
    VIOLATED,
    Property,
    _IgnoresMessages,
    _returned_reason,
    distinct,
)
from faultlab.sim.property_errors import ERROR, Evaluator, Vocabulary, in_check
from faultlab.sim.trace import Finding, all_ok, step_count
from faultlab.sim.truth import inconclusive

State = Hashable
Action = Any
CHUNK = 256
_MEMORY_CHECK_S = 0.05  # reading the memory usage costs more than a level of a small search
# After an error in one property, a small search still answers the others, but a large one stops early.
_STATES_AFTER_ERROR = 5_000
# HELD includes MAYBE_HELD, so `|` keeps the stronger of the two along a run.
MAYBE_HELD, HELD = 0b01, 0b11
RUN_ENDED = msg("the run ended without ever satisfying the property")


class Model(Protocol):
    """What can be searched."""

    def initial(self) -> Iterable[State]:
        """The states in which a run may begin."""

    def passed(self) -> Iterable[State]:
        """The states on the way to the initial one, where a staged schedule has led to it; else none. Only what holds
        `eventually` may have held there: `always` and `sometimes` are asked from the initial state on."""

    def successors(self, state: State) -> Sequence[tuple[Action, State]]:
        """What can happen next, and where it leads; the order decides between schedules of equal length."""

    def snapshot(self, state: State) -> Any:
        """What a property is given to look at."""

    def canonical(self, state: State) -> State:
        """The one state that stands for all states that are the same up to symmetry."""

    def must(self, action: Action) -> bool:
        """Can a run not end as long as this action is possible? Faults need not happen, messages must arrive."""

    def prepare(self, states: Sequence[State]) -> None:
        """These are expanded next: a chance to ask another process for many steps at once."""


class BrokenSymmetry(ValueError):
    """The model declares a symmetry that it does not have."""


@dataclass(frozen=True)
class Bounds:
    """Where a search gives up: distinct states, steps from the start, real seconds, MiB of memory of the process."""

    states_max: int = 1_000_000
    depth_max: int | None = None
    seconds_max: float = 60.0
    memory_mib_max: float = 4096.0

    def __post_init__(self) -> None:
        check_limits(states_max=self.states_max, seconds_max=self.seconds_max, memory_mib_max=self.memory_mib_max)
        if self.depth_max is not None:
            check_counts(depth_max=self.depth_max)


@dataclass
class Result:
    """What a search came to. `generated` counts transitions, the initial states among them (as TLC does); `depth` is
    the number of states on the longest of the shortest ways (TLC's depth). `paths` maps the name of a decided property
    to the schedule that decides it: a counterexample, or for `sometimes` a witness. If an `eventually` fails in a
    livelock, its path leads to the loop, and `loops` has the steps that then repeat. If it's open because of rule 8,
    its path is the run that the bound stopped."""

    states: int = 0
    generated: int = 0
    depth: int = 0
    exhausted: bool = False
    stopped: str = ""
    seconds: float = 0.0
    findings: tuple[Finding, ...] = ()
    paths: dict[str, list[Action]] = field(default_factory=dict)
    loops: dict[str, list[Action]] = field(default_factory=dict, kw_only=True)
    # Where predicates raised. These stay out of `paths`, because they aren't counterexamples.
    _error_paths: dict[str, list[Action]] = field(default_factory=dict, kw_only=True)
    # What to do about the limit that stopped the search, as a sentence.
    _advice: str = field(default="", kw_only=True)

    @property
    def ok(self) -> bool:
        """Nothing is violated, and nothing is left open. This is also the result's truth value.

        Only a `sometimes` can be established without exhausting the search: its witness is the proof.
        """
        if not all_ok(self.findings):
            return False
        return self.exhausted or {f.kind for f in self.findings} == {SOMETIMES} or inconclusive(self.stopped)

    def __bool__(self) -> bool:
        return self.ok

    def _with_runs(self, status: str) -> list[str]:
        """The names of the properties that have this status and a run that shows why."""
        return [f.name for f in self.findings if f.status == status and f.name in self.paths]

    @property
    def summary(self) -> str:
        """How much was searched, and whether that was everything."""
        states = nmsg("{n} state", "{n} states", self.states)
        transitions = nmsg("{n} transition", "{n} transitions", self.generated)
        size = msg(
            "Explored {states} and {transitions} to a depth of {depth}.",
            states=states,
            transitions=transitions,
            depth=self.depth,
        )
        if self.exhausted:
            extent = msg("The search was exhaustive: it covered every state that the budget allows.")
        else:
            extent = msg("The search wasn't exhaustive: {why}.", why=self.stopped)
        return joined(filter(None, [size, extent, self._advice]), " ")

    def __str__(self) -> str:
        return translated(repr(self))

    def __repr__(self) -> str:
        """In English, like the rest of pytest's report."""
        lines = [self.summary]
        for f in self.findings:
            length = len(self.paths.get(f.name, ())) + len(self.loops.get(f.name, ()))
            steps = [" (", step_count(length), ")"] if f.name in self.paths else []
            reason = [": ", f.because] if f.because else []
            lines.append(joined([f"  {f.kind} {f.name}: {f.status}", *steps, *reason]))
        return joined(lines, "\n")


class _Book:
    """What is known of the properties, and when to stop."""

    def __init__(self, model: Model, properties: Iterable[Property], bounds: Bounds, stop_early: bool) -> None:
        self.model, self.bounds, self.stop_early = model, bounds, stop_early
        self.properties = distinct(properties)
        vocabulary = getattr(model, "_vocabulary", Vocabulary)
        self._evaluators = [(p, Evaluator(p, vocabulary)) for p in self.properties]
        self.single = [pair for pair in self._evaluators if pair[0].kind != EVENTUALLY]
        self.eventually = [pair for pair in self._evaluators if pair[0].kind == EVENTUALLY]
        self.all_held = (1 << 2 * len(self.eventually)) - 1
        self.decided: dict[str, tuple[str, str, Any]] = {}
        self.enough = False
        self.limit_reached = ""  # the option whose limit stopped the search
        self.begun = self._next_memory_check = time.monotonic()
        self._left_s = countdown(self.bounds.seconds_max)
        self._initial_memory_mib = memory_mib()
        self.position: Callable[[], tuple[int, str]] = lambda: (0, "")  # the state count, and a description
        self._held: dict[tuple[State, int], int] = {}
        # By name: why a predicate was first inconclusive, and the properties that can't be proved because of it.
        self._doubts: dict[str, str] = {}
        self._unproved: set[str] = set()
        # The properties that a run can avoid forever, but only unfairly.
        self.need_fairness: set[str] = set()
        # By name: why a bound leaves a property open (rule 8), and the end of the stopped run, if there is one.
        self._held_back: dict[str, tuple[str, Any]] = {}
        # Most states differ only in the messages in flight. If no property reads those, one look covers them all.
        can_skip = all(isinstance(p, _IgnoresMessages) for p, _evaluator in self.single)
        self._without_messages = getattr(model, "_without_messages", None) if can_skip else None
        self._looked: set[Hashable] = set()

    def look(self, state: State, node: Any) -> None:
        """Ask the properties of single states about one that was reached as `node`."""
        if not self.single:
            return
        if self._without_messages:
            if (key := self._without_messages(state)) in self._looked:
                return
            self._looked.add(key)
        snapshot = self.model.snapshot(state)
        for p, evaluator in self.single:
            if p.name in self.decided:
                continue
            holds, sentence = evaluator.look(snapshot, node)
            if evaluator.broken:
                self.decide(p, ERROR, sentence, None)
            elif holds is None:
                self._doubts.setdefault(p.name, sentence)
                self._unproved.add(p.name)
            elif holds == (p.kind == SOMETIMES):
                self.decide(p, OK if holds else VIOLATED, sentence, node)

    def decide(self, p: Property, status: str, because: str, node: Any) -> None:
        self.decided[p.name] = (status, because, node)
        if (self.stop_early and status == VIOLATED) or len(self.decided) == len(self.properties):
            self.enough = True

    def held(self, state: State, bits: int, node: Any) -> int:
        """`bits` after a run has reached this state. Each `eventually` has two: HELD once it has held, MAYBE_HELD once
        it has been inconclusive."""
        if bits == self.all_held:
            return bits
        after = self._held.get((state, bits))
        if after is None:
            snapshot, after = self.model.snapshot(state), bits
            for position, (p, evaluator) in enumerate(self.eventually):
                if bits >> 2 * position & HELD == HELD:
                    continue
                holds, sentence = (True, "") if evaluator.broken else evaluator.look(snapshot, node)
                if holds is None and evaluator.broken:
                    self.decide(p, ERROR, sentence, None)
                elif holds is None:
                    self._doubts.setdefault(p.name, sentence)
                after |= (MAYBE_HELD if holds is None else HELD if holds else 0) << 2 * position
            self._held[state, bits] = after
        return after

    def waiting(self, bits: int) -> list[Property]:
        """The undecided `eventually` properties that a run with these bits isn't known to have satisfied."""
        unheld = (p for i, (p, _evaluator) in enumerate(self.eventually) if bits >> 2 * i & HELD != HELD)
        return [p for p in unheld if p.name not in self.decided]

    def failing(self, bits: int) -> list[Property]:
        """The undecided properties that fail if a run gets no further than these bits."""
        failing = []
        for position, (p, _evaluator) in enumerate(self.eventually):
            seen = bits >> 2 * position & HELD
            if seen == MAYBE_HELD:
                self._unproved.add(p.name)
            elif not seen and p.name not in self.decided:
                failing.append(p)
        return failing

    def end_of_run(self, state: State, bits: int, node: Any) -> None:
        """A run may end here, or a bound stops it."""
        for p in self.failing(bits):
            if not (bound := _stopping_bound(self.model, state)):
                self.decide(p, VIOLATED, RUN_ENDED, node)
            elif p.name not in self._held_back:
                self._held_back[p.name] = (held_run(bound), node)

    def end_of_search(self, states: Iterable[State]) -> None:
        """These are all the states within the bounds, but a `sometimes` may hold beyond them."""
        unreached = [p for p in self.properties if p.kind == SOMETIMES and p.name not in self.decided]
        bounds = (_stopping_bound(self.model, state) for state in states)
        if unreached and (bound := next(filter(None, bounds), "")):
            self._held_back |= {p.name: (held_search(bound), None) for p in unreached}

    def out_of_bounds(self, states: int) -> str:
        """Why the search must stop now, or ""."""
        if self.stop_early and states > _STATES_AFTER_ERROR and any(e.broken for _p, e in self._evaluators):
            return _answered({ERROR})
        if states > self.bounds.states_max:
            self.limit_reached = "Bounds.states_max"
            return nmsg(
                "the model checker reached its limit of {n} state",
                "the model checker reached its limit of {n} states",
                self.bounds.states_max,
            )
        if self._left_s() < 0:
            self.limit_reached = "Bounds.seconds_max"
            return msg("the model checker reached its time limit of {seconds} s", seconds=self.bounds.seconds_max)
        return self.out_of_memory()

    def out_of_memory(self) -> str:
        """Why the search must stop for lack of memory, or "". This is cheap enough to call for every state."""
        if time.monotonic() < self._next_memory_check:
            return ""
        self._next_memory_check = time.monotonic() + _MEMORY_CHECK_S
        if progress := current_search.get():
            progress.show(self._progress)
        used_mib = memory_mib()
        if used_mib > self.bounds.memory_mib_max:
            self.limit_reached = "Bounds.memory_mib_max"
            return msg("the model checker reached its memory limit of {mib} MiB", mib=self.bounds.memory_mib_max)
        # A large search needs room to resize its tables and to look for livelocks afterward.
        needed_mib = max(0.0, used_mib - self._initial_memory_mib) / 2
        limit_mib = nearly_full_limit_mib(used_mib, needed_mib)
        if limit_mib is None:
            return ""
        if in_check.get():
            # A check would judge a partial search as it is, so the grade would depend on the machine.
            raise MemoryError(
                error_text(
                    "the container is close to its memory limit of {mib} MiB; shut down unused kernels and try again",
                    mib=limit_mib,
                )
            )
        return msg("the model checker stopped near the container's memory limit of {mib} MiB", mib=limit_mib)

    def _progress(self) -> str:
        states, where = self.position()
        parts = [nmsg("Exploring: {n} state", "Exploring: {n} states", states), where]
        s_per_state = (time.monotonic() - self.begun) / max(states, 1)
        left_s = min(self._left_s(), (self.bounds.states_max - states) * s_per_state)
        if math.isfinite(left_s):
            parts.append(msg("about {seconds} s to the limit", seconds=max(1, round(left_s))))
        return joined(parts, ", ")

    def close(self, result: Result, path_of: Callable[[Any], list[Action]]) -> Result:
        """Write down what the properties came to."""
        verdicts = {p.name: self.decided.get(p.name) or self._undecided(p, result.exhausted) for p in self.properties}
        for p, evaluator in self._evaluators:
            if error := evaluator.error(verdicts[p.name][0] == OK):
                verdicts[p.name] = (ERROR, error, None)
                result.loops.pop(p.name, None)
                if evaluator.where is not None:
                    result._error_paths[p.name] = path_of(evaluator.where)
        if not result.exhausted and not result.stopped:
            result.stopped = _answered({status for status, _because, _node in verdicts.values()})
        if self.limit_reached and not result._advice:
            result._advice = msg("To search further, raise {option}.", option=self.limit_reached)
        findings = []
        for p in self.properties:
            status, because, node = verdicts[p.name]
            if node is not None:
                result.paths[p.name] = path_of(node)
            if status == OPEN and not because:
                because = self._unfinished(p, result.stopped)
            findings.append(Finding(p.name, p.kind, status, because))
        result.findings = tuple(findings)
        result.seconds = time.monotonic() - self.begun
        return result

    def _undecided(self, p: Property, exhausted: bool) -> tuple[str, str, Any]:
        if p.name in self._unproved:
            return OPEN, self._doubts[p.name], None
        if p.name in self._held_back:
            return OPEN, *self._held_back[p.name]
        if not exhausted:
            return OPEN, "", None
        if p.kind == SOMETIMES:
            return VIOLATED, "", None
        return OK, needs_fairness() if p.name in self.need_fairness else "", None

    def _unfinished(self, p: Property, stopped: str) -> str:
        """Why a property is open after a search that wasn't exhaustive."""
        if p.kind != EVENTUALLY or self.enough:
            return stopped
        return msg("{why}; finding a livelock takes a full search of states that repeat exactly", why=stopped)


def _answered(statuses: set[str]) -> str:
    """Why a search stopped before it reached a limit."""
    if VIOLATED in statuses:
        return msg("the model checker stopped after finding a violation")
    if ERROR in statuses:
        return msg("the model checker stopped because of an error in a property")
    return msg("the model checker stopped once it had a result for every property")


def _queued(states: int) -> str:
    return nmsg("{n} queued", "{n} queued", states)


def _depth_limit(steps: int) -> str:
    return nmsg(
        "the model checker reached its depth limit of {n} step",
        "the model checker reached its depth limit of {n} steps",
        steps,
    )


def _timer_bound(model: Any, state: State) -> str:
    """The name of the bound that holds back this state's timers, or "". Only a `Cluster` has such bounds."""
    return model._timer_bound(state) if hasattr(model, "_timer_bound") else ""


def _stopping_bound(model: Model, state: State) -> str:
    """Rule 8: the name of the bound that excuses a lack of progress in this state, or ""."""
    bound = _timer_bound(model, state)
    return "" if bound == "timers" and in_check.get() else bound


def memory_mib() -> float:
    """The memory of this process in MiB: what it uses now, or where the system tells only that, the most that it has
    used; 0 where it tells nothing."""
    try:
        import resource
    except ImportError:
        return 0.0
    if not hasattr(resource, "getrusage"):  # JupyterLite has a module of that name with nothing in it
        return 0.0
    try:
        with open("/proc/self/statm", "rb", buffering=0) as pages:
            return int(pages.read().split()[1]) * resource.getpagesize() / 2**20
    except OSError, ValueError, IndexError:
        pass
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / (1024 * 1024 if sys.platform == "darwin" else 1024)


class _Graph:
    """The states met so far, each once (with its bits of `eventually`), and how each was reached first."""

    def __init__(self, model: Model, book: _Book) -> None:
        self._canonical, self._book = model.canonical, book
        self._known: dict[Any, int] = {}
        self._is_busy = getattr(model, "_is_busy", lambda action: False)
        self._with_bits = bool(book.eventually)
        self.states: list[State] = []
        self.bits: list[int] = []
        self.parents: list[int] = []
        self.actions: list[Action] = []
        # The successors of the expanded states in which some `eventually` has yet to hold.
        self.edges: dict[int, list[int]] = {}

    def meet(self, state: State, bits: int, parent: int, action: Action) -> int:
        """Note a state. In a search with an `eventually`, the answer is its index."""
        state = key = self._canonical(state)
        new = len(self.states)
        if self._with_bits:
            bits = self._book.held(state, bits, new)
            key = (state, bits)
        index = self._known.get(key)
        if index is not None:
            return index
        self._known[key] = new if self._with_bits else 0  # only `edges` needs the index, which costs memory
        self.states.append(state)
        self.bits.append(bits)
        self.parents.append(parent)
        self.actions.append(action)
        self._book.look(state, new)
        return new

    def begin(self, model: Model) -> int:
        """Meet the initial states; the answer is how many there are. What held on the way to them has been held."""
        bits, count = 0, 0
        for state in model.passed() if self._with_bits else ():
            bits = self._book.held(state, bits, 0)
        for state in model.initial():
            count += 1
            self.meet(state, bits, -1, None)
        return count

    def expand(self, model: Model, index: int) -> int:
        """Meet the successors of a state; the answer is how many there are."""
        state, bits, count, may_end = self.states[index], self.bits[index], 0, True
        waiting, edges = bits != self._book.all_held, []
        for action, after in model.successors(state):
            count += 1
            if after != state:
                edges.append(self.meet(after, bits, index, action))
                may_end = may_end and not model.must(action)
            elif waiting and self._is_busy(action):
                edges.append(index)
        if waiting:
            self.edges[index] = edges
            if may_end:
                self._book.end_of_run(state, bits, index)
        return count

    def component(self, model: Model, members: set[int], start: State) -> Component:
        """The real states behind these members, from `start`, which is one of them up to symmetry."""
        states = {self.states[index] for index in members}
        return Component(model, start, lambda state: self._canonical(state) in states)

    def way(self, index: int) -> list[int]:
        """The states from the start to this one."""
        way = []
        while index >= 0:
            way.append(index)
            index = self.parents[index]
        return way[::-1]


def breadth_first(
    model: Model, properties: Iterable[Property] = (), bounds: Bounds | None = None, *, stop_early: bool = True
) -> Result:
    """Visit every state, the nearest first (rule 1).

    It stops at the first violation, unless `stop_early` is False, and when every property is decided. With
    `bounds.depth_max` it visits the states of so many steps and no more.
    """
    limits = bounds or Bounds()
    book = _Book(model, properties, limits, stop_early)
    graph, result = _Graph(model, book), Result(depth=1)
    result.generated += graph.begin(model)
    expanded, level_end = 0, len(graph.states)
    book.position = lambda: (
        len(graph.states),
        joined([_queued(len(graph.states) - expanded), msg("depth {depth}", depth=result.depth)], ", "),
    )
    while expanded < len(graph.states) and not book.enough and not result.stopped:
        if expanded == level_end:
            level_end = len(graph.states)
            result.depth += 1
        if limits.depth_max is not None and result.depth > limits.depth_max:
            result.stopped, book.limit_reached = _depth_limit(limits.depth_max), "depth_max"
            break
        if stopped := book.out_of_bounds(len(graph.states)):
            result.stopped = stopped
            break
        upto = min(expanded + CHUNK, level_end)
        model.prepare(graph.states[expanded:upto])
        while expanded < upto and not book.enough:
            # With large states, a single chunk can use up the memory.
            if stopped := book.out_of_memory():
                result.stopped = stopped
                break
            result.generated += graph.expand(model, expanded)
            expanded += 1
    return _finish(model, book, graph, result, expanded == len(graph.states))


def guided(
    model: Model,
    score: Callable[[Any], float],
    properties: Iterable[Property],
    bounds: Bounds | None = None,
    *,
    stop_early: bool = True,
) -> Result:
    """Visit the state first whose snapshot has the highest `score` (rule 2); among equals the one met first.

    `depth` counts the states on the longest way that was gone, and `bounds.depth_max` bounds it.
    """
    limits = bounds or Bounds()
    book = _Book(model, properties, limits, stop_early)
    graph, result = _Graph(model, book), Result()
    open_: list[tuple[float, int]] = []
    depths: list[int] = []

    def rank(first: int) -> None:
        for index in range(first, len(graph.states)):
            parent = graph.parents[index]
            depths.append(1 if parent < 0 else depths[parent] + 1)
            heapq.heappush(open_, (-score(model.snapshot(graph.states[index])), index))

    result.generated += graph.begin(model)
    rank(0)
    expanded, too_deep = 0, False
    book.position = lambda: (len(graph.states), _queued(len(open_)))
    while open_ and not book.enough:
        index = heapq.heappop(open_)[1]
        if limits.depth_max is not None and depths[index] > limits.depth_max:
            too_deep = True
            continue
        stopped = book.out_of_bounds(len(graph.states)) if expanded % CHUNK == 0 else book.out_of_memory()
        if stopped:
            result.stopped = stopped
            break
        first = len(graph.states)
        result.generated += graph.expand(model, index)
        expanded += 1
        rank(first)
    result.depth = max(depths, default=0)
    if too_deep and not (book.enough or result.stopped):
        result.stopped, book.limit_reached = _depth_limit(limits.depth_max), "depth_max"
    return _finish(model, book, graph, result, expanded == len(graph.states), shorten_paths=True)


def _finish(
    model: Model, book: _Book, graph: _Graph, result: Result, exhausted: bool, shorten_paths: bool = False
) -> Result:
    result.states = len(graph.states)
    result.exhausted = exhausted
    if exhausted:
        book.end_of_search(graph.states)
    elif result.stopped and hasattr(model, "_piles_up") and any(map(model._piles_up, graph.states[-CHUNK:])):
        result._advice = msg("Copies of a message keep piling up. If they're retries, pass in_flight_max=2.")
    if exhausted or not book.enough:
        _find_livelocks(model, book, graph, result)
    _explain_in_real_states(model, book, graph)
    book.close(result, lambda index: _concrete(model, graph, index)[0])
    return _polished(model, book, result, shorten_paths)


def _explain_in_real_states(model: Model, book: _Book, graph: _Graph) -> None:
    """Under symmetry, a violation is found in a state with swapped names. Its reason must use the trace's names."""
    for p, _evaluator in book.single:
        status, _because, index = book.decided.get(p.name, (OPEN, "", None))
        if status != VIOLATED:
            continue
        state = _concrete(model, graph, index)[1]
        if state == graph.states[index]:
            continue
        holds, because = p.look(model.snapshot(state))
        if holds is not False:
            raise BrokenSymmetry("a property tells apart two states that the model calls the same")
        book.decided[p.name] = (VIOLATED, because, index)


def _find_livelocks(model: Model, book: _Book, graph: _Graph, result: Result) -> None:
    """Decide the `eventually` properties that a run can avoid forever, by the loop that was reached first."""
    blocked: dict[str, tuple[set[int], Component]] = {}

    def report(members: set[int], component: Component, name: str, status: str) -> None:
        start = _concrete(model, graph, min(members))[1]
        if start != component.start:
            component = graph.component(model, members, start)
        try:
            loop = result.loops[name] = component.loop()
        except LookupError as error:
            raise BrokenSymmetry("a loop among states that the model calls the same doesn't close") from error
        because = livelock(len(loop)) if status == VIOLATED else held_loop(_timer_bound(model, start))
        book.decided[name] = (status, because, min(members))

    candidates = sorted(components(graph.edges), key=min)
    for members in candidates:  # the list grows as it's read
        first = min(members)
        waiting = book.waiting(graph.bits[first])  # bits are never cleared, so they're the same all around a loop
        if not waiting:
            continue
        component = graph.component(model, members, graph.states[first])
        if not component.fair:
            book.need_fairness.update(p.name for p in waiting)
            # A timer that can fire somewhere in the component may still be held back all the way around a smaller loop.
            held = {index: graph.edges[index] for index in members if _timer_bound(model, graph.states[index])}
            if len(held) < len(members):
                candidates += components(held)
            continue
        for p in book.failing(graph.bits[first]):
            if component.blocked:
                blocked.setdefault(p.name, (members, component))
            else:
                report(members, component, p.name, VIOLATED)
    for name, (members, component) in blocked.items():
        if name not in book.decided:
            report(members, component, name, OPEN)


def _polished(model: Model, book: _Book, result: Result, shorten_paths: bool) -> Result:
    """Shorten the paths (rule 4), show the loop where a run doesn't end but repeats steps that change nothing, and
    explain an `eventually` by the end of its path."""
    findings = []
    for p, finding in zip(book.properties, result.findings, strict=True):
        if p.name in result.paths and p.name not in result.loops and finding.status != OPEN:
            if shorten_paths:
                result.paths[p.name] = shorten(model, result.paths[p.name], p)
            if p.kind == EVENTUALLY and (loop := _busy_loop(model, result.paths[p.name])):
                result.loops[p.name] = loop
                finding = replace(finding, because=livelock(len(loop)))
        if p.kind == EVENTUALLY and p.name in result.paths and hasattr(model, "_left_down"):
            finding = replace(finding, because=_explained(model, p, finding, _last_state(model, result.paths[p.name])))
        findings.append(finding)
    result.findings = tuple(findings)
    return result


def _last_state(model: Any, actions: Sequence[Action]) -> State:
    (last,) = model.initial()
    for action in actions:
        last = model.find(last, action)[1]  # unlike `play`, this tells equal messages of different classes apart
    return last


def _explained(model: Any, p: Property, finding: Finding, last: State) -> str:
    """The predicate's reason in the last state, how the run continues, and whether a node stays down."""
    reasons = [_returned_reason(p.look(model.snapshot(last))[1])] if finding.status == VIOLATED else []
    if finding.because != RUN_ENDED:
        reasons.append(finding.because)
    # A check sets its own budget, so its learner couldn't follow the advice to change it.
    if not in_check.get() and (down := model._left_down(last)):
        reasons.append(never_restarts(down[0]))
    reasons = [reason for reason in reasons if reason]
    return joined(reasons, "; ") if len(reasons) > 1 else next(iter(reasons), RUN_ENDED)


def _busy_loop(model: Any, actions: Sequence[Action]) -> list[Action]:
    """The fair loop that stays in the last state of a schedule, or []."""
    if not hasattr(model, "_is_busy"):
        return []
    last = _last_state(model, actions)
    if not any(model._is_busy(action) for action, after in model.successors(last) if after == last):
        return []
    component = Component(model, last, lambda state: False)
    return component.loop() if component.fair and not component.blocked else []


def _concrete(model: Model, graph: _Graph, index: int) -> tuple[list[Action], State]:
    """The actions that lead to a canonical state, and the real state that they reach: under symmetry each step is taken
    where it is really possible."""
    way = [graph.states[i] for i in graph.way(index)]
    state = next(s for s in model.initial() if model.canonical(s) == way[0])
    actions = []
    for wanted in way[1:]:
        steps = ((action, after) for action, after in model.successors(state) if model.canonical(after) == wanted)
        step = next(steps, None)
        if step is None:
            raise BrokenSymmetry("two states that the model calls the same have different successors")
        actions.append(step[0])
        state = step[1]
    return actions, state


def walks(
    model: Model,
    properties: Iterable[Property],
    *,
    count: int = 1000,
    steps_max: int = 200,
    seed: int = 1,
    seconds_max: float = 60.0,
    bounds: Bounds | None = None,
    stop_early: bool = True,
) -> Result:
    """Take `count` ways of at most `steps_max` random actions each (rule 3). Never exhausted.

    `bounds`, if given, takes the place of `seconds_max`, and its `depth_max` may make the ways shorter.
    """
    limits = bounds or Bounds(seconds_max=seconds_max)
    steps_max = steps_max if limits.depth_max is None else min(steps_max, limits.depth_max)
    book = _Book(model, properties, limits, stop_early)
    sampled = nmsg(
        "the model checker sampled {n} random run of up to {steps}",
        "the model checker sampled {n} random runs of up to {steps}",
        count,
        steps=step_count(steps_max),
    )
    result = Result(stopped=sampled)
    seen: set[State] = set()
    starts, held_before = list(model.initial()), 0
    for state in model.passed() if book.eventually else ():
        held_before = book.held(state, held_before, ())
    book.position = lambda: (len(seen), msg("run {number} of {count}", number=number + 1, count=count))
    for number in range(count):
        draw = Random(f"{seed}/walk/{number}")
        state, path, bits = draw.choice(starts), [], held_before
        for _step in range(steps_max + 1):
            if state not in seen:
                seen.add(state)
                book.look(state, tuple(path))
            bits = book.held(state, bits, tuple(path)) if book.eventually else 0
            moves = [(a, s) for a, s in model.successors(state) if s != state]
            if not any(model.must(a) for a, _s in moves):
                book.end_of_run(state, bits, tuple(path))
            if book.enough or not moves or len(path) == steps_max:
                break
            action, state = draw.choice(moves)
            path.append(action)
            result.generated += 1
        result.depth = max(result.depth, len(path) + 1)
        if book.enough:
            result.stopped = ""
            break
        if stopped := book.out_of_bounds(len(seen)):
            result.stopped = stopped
            break
    result.states = len(seen)
    return _polished(model, book, book.close(result, list), shorten_paths=True)


# Schedules


def play(model: Model, actions: Iterable[Action], strict: bool = True) -> list[State]:
    """The states along a schedule, the initial one first. An action that is not possible raises ValueError, or is left
    out if not `strict`."""
    states = [next(iter(model.initial()))]
    for action in actions:
        after = next((s for a, s in model.successors(states[-1]) if a == action), None)
        if after is not None:
            states.append(after)
        elif strict:
            raise ValueError(f"step {len(states)}: {action!r} isn't possible in this state")
    return states


def possible(model: Model, actions: Iterable[Action]) -> list[Action]:
    """The actions of a schedule without those that are not possible when it is their turn."""
    state = next(iter(model.initial()))
    kept = []
    for action in actions:
        after = next((s for a, s in model.successors(state) if a == action), None)
        if after is not None:
            kept.append(action)
            state = after
    return kept


def shorten(model: Model, actions: Sequence[Action], p: Property, seconds_max: float = 10.0) -> list[Action]:
    """A shorter schedule that decides `p` in the same way: no single action of it can be left out (rule 4)."""
    left_s = countdown(seconds_max)
    best = list(actions)
    size = max(1, len(best) // 2)
    while left_s() > 0:
        position, shorter = 0, False
        while position < len(best) and left_s() > 0:
            tried = possible(model, best[:position] + best[position + size :])
            if len(tried) < len(best) and _decides(model, tried, p):
                best, shorter = _up_to_the_decision(model, tried, p), True
            else:
                position += size
        if size == 1 and not shorter:
            break
        size = size if shorter else max(1, size // 2)
    return best


def _holds(model: Model, state: State, p: Property) -> bool | None:
    """None if the predicate raises, so that shortening can't turn a counterexample into an error."""
    return Evaluator(p, getattr(model, "_vocabulary", Vocabulary)).look(model.snapshot(state), None)[0]


def _decides(model: Model, actions: Sequence[Action], p: Property) -> bool:
    states = play(model, actions)
    holds = [_holds(model, state, p) for state in states]
    if p.kind == EVENTUALLY:
        last = states[-1]
        over = not any(model.must(a) for a, after in model.successors(last) if after != last)
        return over and not _stopping_bound(model, last) and all(answer is False for answer in holds)
    return False in holds if p.kind == ALWAYS else any(holds)


def _up_to_the_decision(model: Model, actions: list[Action], p: Property) -> list[Action]:
    """Nothing that happens after the violation belongs to it."""
    if p.kind == EVENTUALLY:
        return actions
    for length, state in enumerate(play(model, actions)):
        if _holds(model, state, p) == (p.kind == SOMETIMES):
            return actions[:length]
    return actions
