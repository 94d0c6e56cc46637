"""Released names of `faultlab.models.failover`."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

from faultlab.models.failover import Step

if TYPE_CHECKING:
    pass


def percentile(totals: Sequence[float], percent: float) -> float:
    """The value that so many percent of the sorted `totals` do not exceed."""
    return totals[min(len(totals) - 1, int(len(totals) * percent / 100))]


def without(steps: Iterable[Step], name: str) -> tuple[Step, ...]:
    """The steps without one: what came after it comes after what it came after."""
    gone = next(step for step in steps if step.name == name)
    left = []
    for step in steps:
        if step.name != name:
            after = dict.fromkeys(a for before in step.after for a in (gone.after if before == name else (before,)))
            left.append(Step(step.name, step.minutes, tuple(after), step.owner, step.best, step.worst))
    return tuple(left)
