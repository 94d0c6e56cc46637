"""Measures the points that each mutant loses, to show whether penalties are in proportion.

In each exercise, at most one in ten single mistakes may cost more than half of its task. The limit doesn't apply to
safety violations, lazy answers, or tasks with one or two checks, where any failed check costs about half.

A mutant runs on every check of its task. Checks without a specification get fewer hidden seeds than in grading, so the
loss on those is a lower bound.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from autograder.calibration.harness import Bench
from autograder.calibration.loading import EVERY, LAZY, SAFETY, Candidate, Task
from faultlab.checks import judging
from faultlab.checks.judging import _money

SEEDS_MAX = 2
CHECKS_MIN = 3
HARSH_RATE_MAX = 0.1
BUCKETS = ("0-25%", "25-50%", "50-75%", "75-100%")
BAR_CHARS = 40


@dataclass(frozen=True)
class Penalty:
    """The points that one mutant loses, out of its task's `points`. `errors` lists the checks that crashed."""

    name: str
    kind: str
    lost: float
    points: float
    checks: int
    errors: tuple[str, ...] = ()

    @property
    def share(self) -> float:
        # Rounded so that float error can't push exactly half over the line.
        return round(self.lost / self.points, 9) if self.points else 0.0

    @property
    def is_limited(self) -> bool:
        return not self.kind and self.checks >= CHECKS_MIN and self.points > 0

    @property
    def is_harsh(self) -> bool:
        return self.is_limited and self.share > 0.5

    def __str__(self) -> str:
        return f"loses {self.lost:5.2f} of {self.points:g} {'harsh' if self.is_harsh else self.kind:6}"


def measure(task: Task, mutant: Candidate, seeds: int = SEEDS_MAX) -> Penalty:
    """Run every check of the task, and weight each result by its cell's points."""
    bench = Bench(task, mutant)
    verdicts = {}
    for name in task.points:
        check = judging.find(name)
        is_cheap = bool(check.pool)  # a specification's checks share their test cases
        verdict = bench.judge(check, range(check.hidden if is_cheap else min(seeds, SEEDS_MAX, check.hidden)))
        if verdict and mutant.meant in (name, EVERY):  # a later seed catches it
            verdict = bench.judge(check, range(check.hidden))
        verdicts[name] = verdict
    lost, errors = 0.0, []
    for name, verdict in _money.with_penalties(verdicts).items():
        if verdict.status == judging.GRADER_ERROR:
            errors.append(f"{name}: {verdict.message}")
        else:
            lost += task.points[name] * (1 - verdict.fraction)
    return Penalty(mutant.name, mutant.kind, lost, sum(task.points.values()), len(task.points), tuple(errors))


def in_proportion(measured: Sequence[Penalty]) -> bool:
    """Whether an exercise's mutants stay within the limit."""
    limited = [one for one in measured if one.is_limited]
    return not limited or sum(one.is_harsh for one in limited) / len(limited) <= HARSH_RATE_MAX


def report(measured: Sequence[Penalty]) -> Iterator[str]:
    """The distribution for a task or an exercise, line by line. Tasks that are worth no points are left out."""
    measured = [one for one in measured if one.points]
    if single := [one for one in measured if not one.kind]:
        yield "  penalties     single mistakes by percentage of the task's points lost"
        counts = Counter(BUCKETS[max(0, math.ceil(one.share * len(BUCKETS)) - 1)] for one in single)
        for bucket in BUCKETS:
            bar = "#" * math.ceil(BAR_CHARS * counts[bucket] / len(single))
            yield f"    {bucket:>10}  {counts[bucket]:3} {bar}".rstrip()
        harsh, limited = sum(one.is_harsh for one in single), sum(one.is_limited for one in single)
        exempt = f" ({len(single) - limited} more are in tasks with one or two checks)" if limited < len(single) else ""
        yield f"  harsh         {harsh} of {limited} single mistakes cost more than half{exempt}"
    if unsafe := [one for one in measured if one.kind == SAFETY]:
        least = min(unsafe, key=lambda one: one.share)
        yield f"  safety        {len(unsafe)} labeled; each loses at least {least.share:.0%} of its task ({least.name})"
    if lazy := [one for one in measured if one.kind == LAZY]:
        best = min(lazy, key=lambda one: one.share)
        yield f"  lazy answers  {len(lazy)} labeled; each earns at most {1 - best.share:.0%} of its task ({best.name})"
