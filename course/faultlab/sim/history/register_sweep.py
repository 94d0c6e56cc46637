"""A breadth-first search for a linearization of one register, suited to long histories with few concurrent clients.

To prove a violation, backtracking must revisit everything before it, once for each combination of pending writes. This
search instead moves from one response to the next with the *frontier* of all configurations that are still possible
(Lowe's just-in-time linearization). A configuration is the register's value and its *debt*, a mask with these bits:

- *owed*: an operation in flight that still has to be placed,
- *spent*: a write or cas that's already placed, so it can't explain another result.

Four rules keep the frontier small.

1. With the same value, less debt is never worse, so a configuration is dropped if another has a subset of its debt.
2. Placing a write *hides* the other writes in flight: they could have come just before it, unobserved. They're no
   longer owed, but they aren't spent. A pending write is simply one that's never owed.
3. A write is placed only when it returns or when another operation can observe it.
4. Values that no operation reads or expects are interchangeable.

When values repeat, many combinations of pending operations can explain the same results. So the search starts as a beam
search that keeps only those that spend the fewest. Any order it finds is valid. If it gets stuck after dropping a
configuration, it tries to prove the violation in a more permissive search, and then starts over with a wider beam.
"""

from collections.abc import Generator
from itertools import count
from operator import itemgetter
from typing import Any

from faultlab.sim.history.operations import moments
from faultlab.sim.history.register_flight import HIDDEN, InFlight, RegisterOperations
from faultlab.sim.history.registers import bits
from faultlab.sim.history.specs import Register
from faultlab.sim.history.timeline import Search, Timeline, unwound
from faultlab.sim.history.verdict import OK, VIOLATED

# For each value, the debts and the orders that led to them. An order is a linked list of moves, and a move is a
# position, an update's number (or None), and a mask of the queries that follow it (or HIDDEN).
Frontier = dict[int, list[tuple[int, Any]]]

COMPARISONS_PER_STEP = 32  # comparing this many debts costs one step of the budget


class RegisterSweep(Search):
    """Carrying a configuration past a response, or extending it, counts as one step of the budget."""

    def __init__(self, timeline: Timeline, spec: Register) -> None:
        super().__init__(timeline)
        self._operations = RegisterOperations(timeline, spec)
        self._initial: Frontier = {self._operations.initial: [(0, None)]}
        self._best_path: Any = None
        self._dropped = False  # whether the beam has dropped a configuration, so that getting stuck proves nothing

    def _run(self) -> Generator[None]:
        for beam in (2**n for n in count()):
            self._dropped = False
            steps_before = self.steps
            stuck_at = yield from self._sweep(self._initial, range(self.timeline.completed), beam)
            if stuck_at is None:
                self.status = OK
                return
            if not self._dropped or (yield from self._refute(self.steps - steps_before)):
                self.status = VIOLATED
                return

    def _refute(self, effort: int) -> Generator[None, None, bool]:
        """Whether the response at `reached` is impossible even in a search that allows more than the beam dropped.

        The first attempts cover only the last few operations, starting with every value and no debt, and take
        about `effort` steps. The last covers them all, but merges configurations with `_forgive_pending`."""
        length, steps_max = 4, self.steps + effort
        while length < self.reached and self.steps < steps_max:
            start, end = self.reached - length, self.reached + 1
            unconstrained: Frontier = {value: [(0, None)] for value in self._operations.values_observed(start, end)}
            if (yield from self._sweep(unconstrained, range(start, end), beam=None, steps_max=steps_max)) is not None:
                return True
            length *= 2
        return (yield from self._sweep(self._initial, range(self.reached + 1), beam=None, forgiving=True)) is not None

    def _sweep(
        self, frontier: Frontier, span: range, beam: int | None, steps_max: int | None = None, forgiving: bool = False
    ) -> Generator[None, None, int | None]:
        """Return the first position in `span` that no configuration gets past, or None at its end or `steps_max`."""
        flight = InFlight(self._operations, span.start)
        for position in span:
            arrived = flight.move_to(position)
            next_frontier = yield from self._respond(frontier, flight, arrived, beam)
            if not next_frontier:
                return position
            if steps_max is not None and self.steps > steps_max:
                break
            frontier = self._forgive_pending(next_frontier) if forgiving else next_frontier
            if position >= self.reached and beam:
                self.reached = position + 1
                _debt, self._best_path = min([entries[0] for entries in frontier.values()], key=itemgetter(0))
        return None

    def _forgive_pending(self, frontier: Frontier) -> Frontier:
        """Merge the configurations that differ only in their pending operations, keeping their common debt."""
        in_flight = (1 << 2 * self.timeline.width) - 1
        merged: Frontier = {}
        for value, entries in frontier.items():
            common_debt: dict[int, int] = {}
            for debt, _ in entries:
                common_debt[debt & in_flight] = common_debt.get(debt & in_flight, debt) & debt
            merged[value] = [(debt, None) for debt in common_debt.values()]
        return merged

    def _charge(self, steps: int) -> Generator[None]:
        """Count other work as steps, so that the budget also limits the time."""
        while self.steps + steps > self._steps_max:
            steps -= self._steps_max - self.steps
            self.steps = self._steps_max
            yield
        self.steps += steps

    def _respond(
        self, frontier: Frontier, flight: InFlight, arrived: int, beam: int | None
    ) -> Generator[None, None, Frontier]:
        """Advance the frontier past one response, by placing the operation that returns there in every possible way."""
        position, width = flight.position, self.timeline.width
        owed = self.timeline.bits[position]
        spent = owed << width
        keep = ~(owed | spent)  # clears this operation's bits for reuse
        is_update = self._operations.is_update(position)
        done: list[tuple[int, int, Any]] = []  # (value, debt, path), with the operation placed
        to_extend: list[tuple[int, int, Any, bool]] = []  # configurations to extend, and whether a write may come next
        for value, entries in frontier.items():
            for debt, path in entries:
                while self.steps >= self._steps_max:
                    yield
                self.steps += 1
                debt |= arrived
                if queries := flight.answered(value, debt):
                    debt, path = debt ^ queries, (path, (position, None, queries))
                if debt & owed:
                    to_extend.append((value, debt, path, True))
                elif is_update and not debt & spent:  # a hidden write can stay hidden or be placed now (rule 2)
                    done.append((value, debt, (path, (position, position, HIDDEN))))
                    to_extend.append((value, debt, path, True))
                else:
                    done.append((value, debt & keep, path))

        pending_shift = 2 * width
        placed_bits = spent if is_update else 0  # its owed and spent bits, once it's placed
        pending_max = len(self.timeline.bits)  # how many pending operations a configuration may spend
        if beam and flight.has_pending:
            pending_max = min([(debt >> pending_shift).bit_count() + beam for _, debt, _ in done], default=pending_max)
        visited: dict[int, list[int]] = {}
        for value, debt, path, may_write in to_extend:  # grows as it's read, so shorter extensions come first
            for n, new_value, new_debt, queries, may_write_next in flight.moves(value, debt, may_write):
                while self.steps >= self._steps_max:
                    yield
                self.steps += 1
                pending_used = (new_debt >> pending_shift).bit_count()
                if pending_used > pending_max:
                    self._dropped = True
                    continue
                extended = path, (position, n, queries)
                if new_debt & (owed | placed_bits) == placed_bits:  # the returning operation is placed
                    done.append((new_value, new_debt & keep, extended))
                    if beam:
                        pending_max = min(pending_max, pending_used + beam)
                    continue
                visited_debts = visited.setdefault(new_value, [])
                if len(visited_debts) >= COMPARISONS_PER_STEP:
                    yield from self._charge(len(visited_debts) // COMPARISONS_PER_STEP)
                for visited_debt in visited_debts:
                    if visited_debt | new_debt == new_debt and queries != HIDDEN:  # rule 1
                        break
                else:
                    visited_debts.append(new_debt)
                    to_extend.append((new_value, new_debt, extended, may_write_next))
        frontier = self._prune(done, beam, pending_max)
        if len(done) >= COMPARISONS_PER_STEP:
            yield from self._charge(sum([len(frontier.get(value, ())) for value, _, _ in done]) // COMPARISONS_PER_STEP)
        return frontier

    def _prune(self, configurations: list[tuple[int, int, Any]], beam: int | None, pending_max: int) -> Frontier:
        """Apply rule 1. With a `beam`, also drop a configuration that spends more than `pending_max` pending
        operations, or that's no better than more than `beam` others if pending operations are ignored."""
        pending_shift = 2 * self.timeline.width
        in_flight = (1 << pending_shift) - 1
        if len(configurations) > 1:  # subsets first
            configurations.sort(key=lambda entry: ((entry[1] >> pending_shift).bit_count(), entry[1]))
        frontier: Frontier = {}
        for value, debt, path in configurations:
            entries, no_worse = frontier.get(value, ()), 0
            for kept_debt, _ in entries:
                if kept_debt | debt == debt:  # a subset
                    break
                if not kept_debt & ~debt & in_flight:  # a subset, except for pending operations
                    no_worse += 1
            else:
                if beam and (no_worse > beam or (debt >> pending_shift).bit_count() > pending_max):
                    self._dropped = True
                else:
                    frontier.setdefault(value, []).append((debt, path))
        return frontier

    def order(self) -> tuple[int, ...]:
        timeline = self.timeline
        holder: dict[int, int] = {}  # bit -> the operation that currently has it
        next_position = 0
        # Each run starts with a write. Hidden writes go at the end of the run before the latest one.
        runs: list[list[int]] = [[]]
        for position, n, queries in unwound(self._best_path):
            for numbers in timeline.arrivals[next_position : position + 1]:
                holder.update((timeline.bits[number], number) for number in numbers if number < timeline.completed)
            next_position = position + 1
            if queries == HIDDEN:
                runs[-2].append(timeline.indices[n])
                continue
            if n is not None:
                if self._operations.is_write(n):
                    runs.append([])
                runs[-1].append(timeline.indices[n])
            answered = [holder[1 << bit] for bit in bits(queries)]
            answered.sort(key=lambda number: (moments(timeline.operations[number]), timeline.indices[number]))
            runs[-1] += [timeline.indices[number] for number in answered]
        return tuple(index for run in runs for index in run)
