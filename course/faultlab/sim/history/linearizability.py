"""Linearizability: every operation takes effect at one instant between its call and its response.

A history is linearizable if the operations that took effect can be put in one order in which
1. an operation that returned before another was called comes first,
2. every result is the one that the sequential specification gives in that order.
A pending operation may take effect at any time after its call, or never.

Objects are searched separately (locality), by `backtracking` or, for a register with a long history, `register_sweep`.
The problem is NP-complete, so the searches have a budget. They run in rounds, with the same number of steps for each
object and twice as many in every round. One hard object therefore can't hide a violation in another, and the status
doesn't depend on the order of the list or the names of the objects.

A violation is blamed on the first response that no order of the operations called so far can explain, which doesn't
depend on how the search got there. Simultaneous responses count in the order of their calls. If several objects fail,
the verdict names the earliest failure of the first round that finds one.

Sources: M. Herlihy, J. Wing, ACM TOPLAS 12(3), 1990; J. Wing, C. Gong, "Testing and verifying concurrent objects",
JPDC 17, 1993; G. Lowe, "Testing for linearizability", CCPE 29(4), 2017; A. Horn, D. Kroening, FORTE 2015.
"""

from collections.abc import Hashable, Sequence

from faultlab.sim.history.backtracking import Backtracking
from faultlab.sim.history.merging import merged
from faultlab.sim.history.operations import History, Operation, in_call_order, moments, named
from faultlab.sim.history.register_sweep import RegisterSweep
from faultlab.sim.history.specs import REGISTER, Register, Spec, Together
from faultlab.sim.history.timeline import Search, Timeline
from faultlab.sim.history.verdict import BUDGET, OK, STEPS_MAX, UNKNOWN, VIOLATED, Verdict, order_found, out_of_steps
from faultlab.sim.messages import joined, msg

MODEL = "linearizable"
# Enough to finish every object of a short history, so its verdict names the earliest failure of all.
FIRST_ROUND_STEPS = 4_096
STEPS_PER_OPERATION = 200  # added to the default budget; also the sweep's allowance per response
TURN_STEPS = 1_024  # how long the sweep or backtracking runs before the other may take over
SHORT_HISTORY = 10  # up to this many operations, backtracking has less overhead and can't blow up


def linearizable(history: History, spec: Spec = REGISTER, steps_max: int | None = None) -> Verdict:
    """Whether `history` is linearizable with respect to `spec`.

    ok: `order` holds the operations in an order of taking effect. violated: `operations` holds the one whose response
    can't be explained, and `partial` a valid order of its object up to there. unknown: `steps_max` steps, over all
    objects, weren't enough. The default is a million, plus 200 for each operation.

    Raises ValueError for a malformed history (see `operations.checked`) or a call that `spec` doesn't support."""
    operations = tuple(history)
    if steps_max is None:
        steps_max = STEPS_MAX + STEPS_PER_OPERATION * len(operations)
    by_call = [index for index in in_call_order(operations) if not operations[index].failed]
    by_key: dict[Hashable, list[int]] = {}
    for index in by_call:
        by_key.setdefault(spec.key(operations[index].call), []).append(index)
    objects = [_ObjectSearch(operations, indices, spec) for indices in by_key.values()]
    tried = _run_in_rounds(objects, steps_max)
    if all(obj.search.status == OK for obj in objects):
        order, steps = merged(operations, [obj.search.order() for obj in objects], spec, steps_max - tried)
        tried += steps
        if order is None:  # tied timestamps defeated the merge, so search all the objects as one
            objects = [_ObjectSearch(operations, by_call, Together(spec, by_key))]
            tried += _run_in_rounds(objects, steps_max - tried)
            order = objects[0].search.order() if objects[0].search.status == OK else None
        if order is not None:
            return Verdict(MODEL, OK, order_found(len(order)), order=order, tried=tried)
    if violated := [obj for obj in objects if obj.search.status == VIOLATED]:
        earliest = min(violated, key=_ObjectSearch.failure_time)
        return _violation_verdict(operations, earliest.rerun_if_tied(steps_max - tried), earliest.spec, tried)
    longest = max((obj.search.order() for obj in objects), key=len)
    return Verdict(MODEL, UNKNOWN, out_of_steps(tried, len(longest)), tried=tried, pattern=BUDGET, partial=longest)


class _ObjectSearch:
    """The searches on one object. `search` is the one that has a verdict, or else the one that got furthest."""

    def __init__(self, history: History, indices: list[int], spec: Spec, as_listed: bool = False) -> None:
        self._history, self._indices, self.spec = history, indices, spec
        timeline = Timeline(history, indices, as_listed)
        self._backtracking = Backtracking(timeline, spec)
        self._sweep = None
        # A subclass of Register may change the rules that the sweep relies on.
        if type(spec) is Register and len(indices) > SHORT_HISTORY:
            self._sweep = RegisterSweep(timeline, spec)
        self.search: Search = self._sweep or self._backtracking
        # A turn carries over between rounds, so the steps that an object needs don't depend on the other objects.
        self._running, self._turn_steps_left = self.search, 0

    def advance(self, steps: int) -> int:
        sweep, backtracking = self._sweep, self._backtracking
        if sweep is None:
            return backtracking.advance(steps)
        taken = 0
        while taken < steps and self.search.status == UNKNOWN:
            # With dozens of concurrent clients, the frontier explodes, but backtracking may still find an order. It
            # gets as many steps as the sweep has taken beyond its allowance.
            if self._turn_steps_left <= 0:
                overrun = sweep.steps - STEPS_PER_OPERATION * sweep.reached
                self._running = backtracking if overrun > backtracking.steps else sweep
                self._turn_steps_left = TURN_STEPS
            advanced = self._running.advance(min(steps - taken, self._turn_steps_left))
            taken += advanced
            self._turn_steps_left -= advanced
            if self._running.status != UNKNOWN or self._running.reached > self.search.reached:
                self.search = self._running
        return taken

    def close(self) -> None:
        self._backtracking.close()
        if self._sweep:
            self._sweep.close()

    def failure_time(self) -> tuple[float, float, int]:
        """Return the return time, call time, and index of the operation that can't be linearized."""
        index = self.search.timeline.indices[self.search.reached]
        called_s, returned_s = moments(self._history[index])
        return returned_s, called_s, index

    def rerun_if_tied(self, steps_left: int) -> Search:
        """Return the failed search, rerunning it in list order if the blamed operation ties with another.

        List order decides between operations with identical timestamps, but the first search ignores it."""
        returned_s, called_s, _ = self.failure_time()
        tied = [i for i in self._indices if moments(self._history[i]) == (called_s, returned_s)]
        if len(tied) == 1:
            return self.search
        rerun = _ObjectSearch(self._history, self._indices, self.spec, as_listed=True)
        _run_in_rounds([rerun], steps_left)
        return rerun.search if rerun.search.status == VIOLATED else self.search


def _run_in_rounds(objects: list[_ObjectSearch], steps_max: int) -> int:
    """Return the steps taken. A round always runs to its end: stopping halfway would favor the first objects."""
    unfinished = objects
    round_steps, taken = FIRST_ROUND_STEPS, 0
    while unfinished:
        steps_each = max(0, min(round_steps, (steps_max - taken) // len(unfinished)))
        taken += sum(obj.advance(steps_each) for obj in unfinished)
        if not steps_each or any(obj.search.status == VIOLATED for obj in unfinished):
            break
        unfinished = [obj for obj in unfinished if obj.search.status == UNKNOWN]
        round_steps *= 2
    for obj in objects:
        obj.close()
    return taken


def _violation_verdict(operations: Sequence[Operation], search: Search, spec: Spec, tried: int) -> Verdict:
    indices = search.timeline.indices
    blamed = indices[search.reached]
    because = msg(
        "operation {operation} completed at {seconds} s with a result that no valid order of operations can produce",
        **_cite(operations, blamed),
    )
    # In a long history, a lost write is hard to spot, so point it out.
    is_long = isinstance(spec, Register) and len(indices) > SHORT_HISTORY
    if is_long and (write := _last_write_before(operations, indices, blamed)) is not None:
        values = _cite(operations, write)
        context = msg("the latest write acknowledged before it started was {operation}, at {seconds} s", **values)
        because = joined([because, context], "; ")
    return Verdict(MODEL, VIOLATED, because, (blamed,), tried=tried, partial=search.order())


def _cite(operations: Sequence[Operation], index: int) -> dict[str, object]:
    return {"operation": named(operations, index), "seconds": float(moments(operations[index])[1])}


def _last_write_before(operations: Sequence[Operation], indices: Sequence[int], blamed: int) -> int | None:
    """Return the most recently called write that was acknowledged before `blamed` was called."""
    earlier = [index for index in indices if moments(operations[index])[1] < operations[blamed].called_s]
    writes = [index for index in earlier if not REGISTER.is_query(operations[index].call, operations[index].result)]
    return max(writes, key=lambda index: moments(operations[index]), default=None)
