"""A depth-first search for a linearization, for any specification (Wing and Gong; Lowe).

The search extends an order one operation at a time and backtracks when the next response can't be explained.

1. It tries the operation that returns first, and moves others ahead of it only if that fails (Lowe's just-in-time
   linearization). Pending operations come last.
2. A query is never a choice. It changes nothing, so it goes in the first place where its result is allowed.
3. What can follow depends only on the state and on which operations are placed, so each such pair is explored once.
4. A pending operation is optional, so leaving it unused is never worse. The search skips a pair it has already
   reached with a subset of the pending operations, and it uses identical pending calls in one fixed order.
5. A wrong early choice can trap a depth-first search in every permutation of the later ones. So while it's stalled, it
   takes turns with a best-first search that stays close to the last state that a query confirmed. The two share what
   they've visited, so neither repeats the other's work.
"""

from bisect import insort
from collections.abc import Generator, Hashable
from heapq import heappop, heappush
from typing import Any

from faultlab.sim.history.specs import ANY, NOT_ALLOWED, Spec
from faultlab.sim.history.timeline import Search, Timeline, unwound
from faultlab.sim.history.verdict import OK, VIOLATED

# An operation's number, bit, call, result, and `previous`: the operation that it must follow, or -1. `Timeline` defines
# these terms. A candidate is skipped while its `previous` is still in flight (>= position) and isn't placed.
_Candidate = tuple[int, int, Any, Any, int]
# The queries, updates, and pending operations in flight at one position.
_Window = tuple[list[_Candidate], list[_Candidate], list[_Candidate]]
# A node of the search. It's a plain tuple for speed:
#   rank, serial    the best-first priority (rule 5, lowest first), and a tiebreaker
#   position        the next response to explain
#   placed, used    masks of the in-flight and the pending operations that are in the order
#   state, path     the object's state, and the order as a linked list
#   untried         iterators over the remaining (updates, pending operations), or None before the first visit
_Frame = tuple[int, int, int, int, int, Any, Any, Any]

TURN_STEPS = 512  # the length of each search's turn (rule 5)
SHARED_FRAMES = 64  # how much of the stack the best-first search gets at the start of its turn
# An update that no query has confirmed lowers an order's priority as much as going back this many responses.
UNCONFIRMED_PENALTY = 8


class Backtracking(Search):
    """Each call to the specification's `step` counts as one step of the budget."""

    def __init__(self, timeline: Timeline, spec: Spec) -> None:
        super().__init__(timeline)
        self._spec = spec
        self._is_query = getattr(spec, "is_query", None)
        self._best_path: Any = None  # the path that got to `reached`
        self._windows: list[_Window] = []
        self._latest_with_call: dict[Hashable, int] = {}
        self._twin: dict[int, int] = {}  # the bit of the identical pending call that must be used first (rule 4)

    def order(self) -> tuple[int, ...]:
        return tuple(self.timeline.indices[n] for n in unwound(self._best_path))

    def _run(self) -> Generator[None]:
        # This is the hot loop, so it's one function that works on local variables.
        step, windows = self._spec.step, self._windows
        bits, end = self.timeline.bits, self.timeline.completed
        seen: dict[tuple[int, int, Any], tuple[int, ...]] = {}  # (position, placed, state) -> its `used` masks
        steps = reached = most_placed = 0
        steps_max = self._steps_max
        stack: list[_Frame] = [(0, 0, 0, 0, 0, self._spec.initial(), None, None)]
        heap: list[_Frame] = []  # the best-first search's frames
        best_first, turn_end = False, TURN_STEPS
        while stack or heap:
            if steps > turn_end:  # rule 5
                best_first, turn_end = not best_first, steps + TURN_STEPS
                if best_first:
                    _share_frames(stack, heap)
            from_heap = (best_first and len(heap) > 0) or not stack
            frame = heappop(heap) if from_heap else stack.pop()
            rank, serial, position, placed, used, state, path, untried = frame
            if untried is None:  # a first visit: make the forced moves, then check whether the result is new
                rejected, progressed = 0, True
                while progressed:  # rule 2
                    while position < end and placed & bits[position]:  # pass the responses that are explained
                        placed ^= bits[position]
                        position += 1
                    if position == end:
                        self.status, self.steps = OK, steps
                        self.reached, self._best_path = end, path
                        return
                    while position >= len(windows):
                        self._add_window()
                    progressed = False
                    queries, updates, pending = windows[position]
                    for n, bit, call, result, previous in queries:
                        if (placed | rejected) & bit or (previous >= position and not placed & bits[previous]):
                            continue
                        while steps >= steps_max:
                            steps_max = yield from self._pause(steps)
                        steps += 1
                        if step(state, call, result) is NOT_ALLOWED:
                            rejected |= bit
                        else:
                            placed |= bit
                            path = path, n
                            rank = -position
                            progressed = True
                if position > reached or (position == reached and placed.bit_count() > most_placed):
                    if position > reached:
                        best_first = from_heap = False  # no longer stalled
                        turn_end = steps + TURN_STEPS
                    reached, most_placed = position, placed.bit_count()
                    self.reached, self._best_path = position, path
                key = position, placed, state
                used_masks = seen.get(key, ())
                if used_masks and _has_subset(used_masks, used):  # rules 3 and 4
                    continue
                seen[key] = (*used_masks, used)
                untried = iter(updates), iter(pending)
            untried_updates, untried_pending = untried
            for n, bit, call, result, previous in untried_updates:  # depth-first takes one; best-first takes all
                if placed & bit or (previous >= position and not placed & bits[previous]):
                    continue
                while steps >= steps_max:
                    steps_max = yield from self._pause(steps)
                steps += 1
                new_state = step(state, call, result)
                if new_state is NOT_ALLOWED:
                    continue
                # An update that changes nothing may be a query that the specification doesn't declare.
                new_rank = -position if new_state is state else rank + UNCONFIRMED_PENALTY
                child = new_rank, steps, position, placed | bit, used, new_state, (path, n), None
                if not from_heap:
                    stack += (rank, serial, position, placed, used, state, path, untried), child
                    break
                heappush(heap, child)
            else:  # no updates are left, so try the pending operations
                # All the alternatives are recorded before any is explored. Otherwise, the search would reach a state
                # through long chains of pending operations before it found the short one that makes them redundant.
                for n, bit, call, result, previous in untried_pending:
                    if used & bit or self._twin[n] & ~used or (previous >= position and not placed & bits[previous]):
                        continue
                    while steps >= steps_max:
                        steps_max = yield from self._pause(steps)
                    steps += 1
                    new_state = step(state, call, result)
                    if new_state is NOT_ALLOWED or new_state == state:
                        continue
                    key = ~position, placed, new_state  # `~` marks a pair whose queries aren't placed yet
                    used_masks = seen.get(key, ())
                    if not _has_subset(used_masks, used | bit):
                        seen[key] = (*used_masks, used | bit)
                        new_rank = rank + UNCONFIRMED_PENALTY
                        child = new_rank, steps, position, placed, used | bit, new_state, (path, n), None
                        if from_heap:
                            heappush(heap, child)
                        else:
                            stack.append(child)
        self.status, self.steps = VIOLATED, steps

    def _pause(self, steps: int) -> Generator[None, None, int]:
        self.steps = steps
        yield
        return self._steps_max

    def _add_window(self) -> None:
        timeline, position = self.timeline, len(self._windows)
        queries, updates, pending = self._windows[-1] if position else ([], [], [])
        # Windows share the lists that don't change. The operation that just returned is first in its list.
        if position and queries and queries[0][0] < position:
            queries = queries[1:]
        elif position:
            updates = updates[1:]
        if timeline.arrivals[position]:
            queries, updates = queries[:], updates[:]
        for n in timeline.arrivals[position]:
            call, result = timeline.operations[n].call, timeline.operations[n].result
            bit, previous = timeline.bits[n], timeline.waits_for.get(n, -1)
            if n < timeline.completed:
                is_query = self._is_query and self._is_query(call, result)
                insort(queries if is_query else updates, (n, bit, call, result, previous))
                continue
            pending = [*pending, (n, bit, call, ANY, previous)]
            call_key = call, repr(call)  # a specification may tell 1 from True
            self._twin[n] = self._latest_with_call.get(call_key, 0)
            if previous < 0:
                self._latest_with_call[call_key] = bit
        self._windows.append((queries, updates, pending))


def _share_frames(stack: list[_Frame], heap: list[_Frame]) -> None:
    """Offer the latest choices on the stack to the best-first search. Both copies draw on the same iterators."""
    for frame in stack[-SHARED_FRAMES:]:
        if frame[-1] is not None:  # `untried`: only a visited frame has iterators to share
            heappush(heap, frame)


def _has_subset(masks: tuple[int, ...], mask: int) -> bool:
    for candidate in masks:  # noqa: SIM110 (twice as fast as any())
        if candidate | mask == mask:
            return True
    return False
