"""Minimizes a failing schedule. The budget counts handler calls, not seconds, so every machine gets the same result."""

from collections.abc import Sequence
from typing import NamedTuple

from faultlab.checks.judging._swarm.lines import InvalidStep, Lines, simpler, with_plainer_key
from faultlab.checks.judging._swarm.simulation import Simulation, Violation
from faultlab.checks.judging.trial import Trial

HANDLERS_MAX = 25_000


class Failure(NamedTuple):
    schedule: Lines
    violation: Violation


def shrink(simulation: type[Simulation], t: Trial, failure: Failure) -> Failure:
    """Return a shorter schedule that breaks the same rule."""
    shrinker = _Shrinker(simulation, t, failure)
    before = None
    while before != shrinker.best.schedule:
        before = shrinker.best.schedule
        shrinker.delete_lines()
        shrinker.simplify_lines()
        shrinker.simplify_key()
    return shrinker.best


class _Shrinker:
    def __init__(self, simulation: type[Simulation], t: Trial, failure: Failure) -> None:
        self._simulation, self._t = simulation, t
        self._handlers_left = 0 if failure.violation.is_hang else HANDLERS_MAX  # each hang would cost a timeout
        self._tried: set[tuple[str, ...]] = set()
        self._nodes: Sequence[str] = ()
        self.best = _truncated(failure)

    def delete_lines(self) -> None:
        """Delete ever smaller chunks. The first line builds the cluster, so it stays."""
        size = len(self.best.schedule) // 2
        while size >= 1:
            start = 1
            while start < len(self.best.schedule):
                lines = self.best.schedule
                if not self._accept([*lines[:start], *lines[start + size :]]):
                    start += size if size > 2 else 1  # two lines often only make sense together
            size //= 2

    def simplify_lines(self) -> None:
        position = 0
        while position < len(self.best.schedule):
            lines = self.best.schedule
            for replacement in simpler(self._simulation, lines[position], self._nodes):
                if self._accept([*lines[:position], replacement, *lines[position + 1 :]]):
                    break
            position += 1

    def simplify_key(self) -> None:
        """An odd key that has nothing to do with the failure would mislead the learner."""
        for schedule in with_plainer_key(self._simulation, self.best.schedule):
            if self._accept(schedule):
                return

    def _accept(self, schedule: Lines) -> bool:
        if self._handlers_left <= 0 or tuple(schedule) in self._tried:
            return False
        self._tried.add(tuple(schedule))
        run = self._simulation(self._t)
        try:
            violation = run.run(schedule)
        except InvalidStep:
            return False
        self._handlers_left -= run.handlers
        self._nodes = run.world.names
        if violation is not None and violation.is_hang:
            self._handlers_left = 0
        if violation is None or violation.rule != self.best.violation.rule:
            return False
        self.best = _truncated(Failure(schedule, violation))
        return True


def _truncated(failure: Failure) -> Failure:
    return failure._replace(schedule=failure.schedule[: failure.violation.line + 1])
