"""Makes a failing test case shorter and simpler. The caller says what counts as the same failure, and when to stop."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Any

from faultlab.checks.judging.results.card import Schedule


class OutOfBudget(Exception):
    """Raised by an attempt to end the shrinking."""


def halves(length: int) -> Iterator[int]:
    """Yield ever smaller chunk sizes, ending with 2 and 1."""
    while (length := length // 2) > 2:
        yield length
    yield from (2, 1)


class Shrinker:
    """`attempt` runs a candidate. If that fails the same way, it returns the part that the failure needs, or else None.

    The first `keep` steps are never deleted."""

    def __init__(
        self, case: Schedule, attempt: Callable[[Schedule], Schedule | None], *, runs_max: int, keep: int = 0
    ) -> None:
        self._case, self._attempt, self._runs_left, self._keep = case, attempt, runs_max, keep
        self._tried: set[str] = set()

    def shrink(
        self,
        *,
        sizes: Callable[[int], Iterable[int]] = halves,
        simpler_steps: Callable[[Any], Iterable[Any]] = lambda step: (),
        simpler_cases: Callable[[Schedule], Iterable[Schedule]] = lambda case: (),
        repeat: bool = True,
    ) -> Schedule:
        """Delete chunks of these `sizes`, and then simplify what's left. With `repeat`, go on until nothing changes."""
        with suppress(OutOfBudget):
            while True:
                before = self._case
                for size in sizes(len(self._case)):
                    self._delete_chunks(size)
                self._simplify_steps(simpler_steps)
                while any(map(self._accept, simpler_cases(self._case))):
                    pass
                if self._case == before or not repeat:
                    break
        return self._case

    def _delete_chunks(self, size: int) -> None:
        """Start from the end, because later steps depend on earlier ones."""
        start = len(self._case) - size
        while start >= self._keep:
            is_deleted = self._accept([*self._case[:start], *self._case[start + size :]])
            # Two steps often only make sense together, such as a crash and a restart, so try every pair of neighbors.
            start = min(start, len(self._case)) - (1 if size == 2 and not is_deleted else size)

    def _simplify_steps(self, simpler: Callable[[Any], Iterable[Any]]) -> None:
        position = 0
        while position < len(self._case):
            before, (step, *after) = self._case[:position], self._case[position:]
            if not any(self._accept([*before, replacement, *after]) for replacement in simpler(step)):
                position += 1

    def _accept(self, candidate: Schedule) -> bool:
        if (key := repr(candidate)) in self._tried:
            return False
        if self._runs_left <= 0:
            raise OutOfBudget
        self._tried.add(key)
        self._runs_left -= 1
        failing = self._attempt(candidate)
        if failing is not None:
            self._case = failing
        return failing is not None
