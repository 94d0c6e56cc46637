"""Batches: hidden cases that are too costly to run for every seed, such as long runs and random fault schedules.

`judge` runs each of a check's batches once, after its ordinary cases. The batch's number is the first seed, which a
search finds in `Trial.seed`. Several checks can share a batch, so one mistake must not fail them all: a search returns
at most one finding, which names the checks that pay. It returns none if `play.all_pass` shows that other checks already
charge for the mistake.
"""

from collections.abc import Callable, Hashable, Iterable, Sequence
from typing import NamedTuple, TypeVar

from faultlab.checks.judging.results.card import Schedule
from faultlab.checks.judging.trial import Trial

Found = TypeVar("Found")


class Finding(NamedTuple):
    blamed: Sequence[str]  # the names of the checks that pay for it
    report: Callable[[Trial], float | None]  # fills in the card, and then fails the trial or returns partial credit


class Batch:
    checks: Sequence[str]  # the names of the checks that run this batch

    def cases(self, check: str, number: int) -> Iterable[Schedule]:
        """Return the cases to search, in order. By default, one empty case stands for the whole batch."""
        return [[]]

    def search(self, t: Trial, check: str, case: Schedule) -> Finding | None:
        raise NotImplementedError

    def run(self, t: Trial, check: str, case: Schedule) -> float | None:
        """Judge a check on one of `cases`."""
        finding = self.search(t, check, case)
        return finding.report(t) if finding is not None and check in finding.blamed else None

    def is_own(self, case: Schedule) -> bool:
        """Whether a stored or pasted case is in this batch's format, which the check's own function can't run."""
        return False

    def replay(self, t: Trial, check: str, case: Schedule) -> float | None:
        """Judge a check on a case that `is_own`."""
        return self.run(t, check, case)


class ScheduleBatch(Batch):
    """A batch whose failures are schedules of text lines, which a learner can paste into `check`."""

    def parse(self, text: str) -> Schedule:
        raise NotImplementedError


def once(t: Trial, key: Hashable, search: Callable[[], Found | None]) -> Found | None:
    """Search once for all the checks of the same code. If that loses the learner's process, only this check pays."""
    memo, full_key = t.subject.memo, (key, tuple(t.objects))
    if full_key not in memo:
        memo[full_key] = None
        memo[full_key] = search()
    found: Found | None = memo[full_key]
    return found
