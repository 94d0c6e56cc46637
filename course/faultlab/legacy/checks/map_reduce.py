"""The released names of `map_reduce`, which the checks no longer use."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.quantities import brief
from faultlab.checks.judging.subject import SubjectError
from faultlab.i18n import _
from faultlab.legacy.checks import released

HIDDEN = 5
TEXTS = [["to be or", "not to be"], ["a a", "b", "a c", "c b a"], ["one"], ["x y", "", "y x x"], ["a b", "a b", "b"]]
LETTERS = list("abcdefghijkl")
PLACES, LENGTHS, WHOLE = "places", "lengths", "whole"
DONE = "done"  # the one key of the plainest job
Pairs = list[tuple[Any, Any]]
JOBS: dict[str, Callable[[str], Pairs]] = {
    PLACES: lambda part: [(word, place) for place, word in enumerate(part.split(), 1)],
    # The empty text has one word here: its key, its value and its result are all false.
    LENGTHS: lambda part: [(len(word), word) for word in part.split(" ")],
    WHOLE: lambda part: [(DONE, part)],
}


class _Workers:
    """The judge's workers: how many parts each still does before it dies, and what was asked of them."""

    def __init__(self, parts: list[str], last: dict[int, int], count: int, job: str = WHOLE) -> None:
        self.parts, self.left, self.count, self.job = parts, dict(last), count, job
        self.dead: set[int] = set()
        self.disturbed: int | None = None  # the first dead worker that was asked again

    def ask(self, worker: Any, part: Any) -> Pairs:
        if type(worker) is not int or not 0 <= worker < self.count:
            raise ValueError(f"there is no worker {worker!r}: they are numbered from 0 to {self.count - 1}")
        if part not in self.parts:
            raise ValueError(f"this is none of the parts: {part!r}")
        if worker in self.dead:
            self.disturbed = worker if self.disturbed is None else self.disturbed
            raise ConnectionError(f"worker {worker} is gone")
        if self.left.get(worker, 99) == 0:
            self.dead.add(worker)
            raise ConnectionError(f"worker {worker} is gone")
        self.left[worker] = self.left.get(worker, 99) - 1
        return JOBS[self.job](part)


def reduce_all(key: Any, values: Any) -> str:
    """Not commutative on purpose: the values in their order."""
    if key != DONE and not isinstance(values, list):
        raise TypeError(f"reduce takes a list of values, not {brief(values)}")
    return (f"{key}:" if key else "") + "-".join(map(str, values))


def wanted(parts: list[str], job: str = PLACES) -> dict[Any, str]:
    found: dict[Any, list[Any]] = {}
    for part in parts:
        for key, value in JOBS[job](part):
            found.setdefault(key, []).append(value)
    return {key: reduce_all(key, values) for key, values in found.items()}


def _play(t: Trial, parts: list[str], count: int, last: dict[int, int], job: str = PLACES) -> None:
    workers = _Workers(parts, last, count, job)
    outcome = t.attempt(t.objects[0], "", list(parts), count, workers.ask, reduce_all)
    if workers.disturbed is not None:
        t.fail(_("Worker {n} is dead, and was asked again.", n=workers.disturbed))
    if outcome.error is not None:
        if not outcome.error.is_a("RuntimeError"):
            raise SubjectError(outcome.error)
        t.traceback = outcome.error.traceback
        t.fail(_("Worker {n} is alive, but your code raised {error}.", n=min(set(range(count)) - workers.dead),
                 error=outcome.error))  # fmt: skip
    got, right = outcome.value, wanted(parts, job)
    if got == right:
        return
    # A long result is cut short on the card, perhaps before the place that matters.
    if isinstance(got, dict) and got.keys() == right.keys():
        key = next(key for key in right if got[key] != right[key])
        t.fail(_("For {parts} the result at key {key} should be {wanted}; it was {got}.", parts=brief(parts),
                 key=repr(key), wanted=repr(right[key]), got=brief(got[key])))  # fmt: skip
    t.fail(_("For {parts} the result should be {wanted}; it was {got}.", parts=brief(parts), wanted=right,
             got=brief(got)))  # fmt: skip


@released("map_reduce.result")
def result(t: Trial, schedule: Schedule) -> None:
    """The schedule: texts, and for each the number of workers, and perhaps a job. Nobody dies."""
    for parts, count, *job in schedule or [[TEXTS[0], 2]]:
        _play(t, parts, count, {}, *job)


@released("map_reduce.death")
def death(t: Trial, schedule: Schedule) -> None:
    """The schedule: texts, the number of workers, and which of them die after how many parts."""
    for parts, count, dying in schedule or [[LETTERS[:4], 2, [[0, 1]]]]:
        _play(t, parts, count, dict(dying), WHOLE)


@released("map_reduce.nobody_left")
def nobody_left(t: Trial, schedule: Schedule) -> None:
    _play(t, LETTERS[:4], 2, {0: 1}, WHOLE)  # who refuses everything refuses nothing
    for parts, count in schedule or [[TEXTS[1], 2]]:
        workers = _Workers(parts, dict.fromkeys(range(count), 1), count)
        outcome = t.attempt(t.objects[0], "", list(parts), count, workers.ask, reduce_all)
        refused = outcome.error is not None and outcome.error.is_a("RuntimeError")
        t.expect(refused, _("Every worker is dead; parts left: {n}. It should raise RuntimeError; it came to "
                            "{got}.", n=len(parts) - count, got=str(outcome)))  # fmt: skip
