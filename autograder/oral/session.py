"""Runs a submission in the sandbox up to one of its test cells, so that questions can be tried on it."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from random import Random
from typing import TypeVar

from autograder.judge import postgres
from autograder.judge.job import Job
from autograder.judge.runner import GuardedChannel, Judgement, _CellRunner, patience
from faultlab.checks.judging import Check, Schedule, Trial, Verdict
from faultlab.checks.judging.play import _shrink, play_once
from faultlab.checks.judging.subject import Subject, named

TrialType = TypeVar("TrialType", bound=Trial)
ANSWER_S = 2.0  # Code that passed its checks answers quickly, so a slow call means that a planted bug made it hang.


def new_seed(rng: Random) -> int:
    """Return a seed for a check's generator, far from the ones that grading uses."""
    return rng.randrange(10**9, 10**12)


@dataclass(frozen=True)
class Part:
    """A part of a task: the objects that a run of test cells checks, and the checks that earned points for them.

    `position` is the first of those cells. `passed` has only the checks that passed in full, and `failed` has
    those that lost points."""

    task: str
    position: int
    objects: tuple[str, ...]
    checks: list[Check] = field(default_factory=list)
    passed: list[Check] = field(default_factory=list)
    failed: list[Check] = field(default_factory=list)


def cells_above(job: Job, part: Part) -> dict[int, str]:
    return {position: cell.source for position, cell in enumerate(job.cells[: part.position]) if cell.grade_id is None}


class Session:
    """A sandbox for one part. `cells` maps the position of each non-test cell above the part's tests to its source."""

    def __init__(self, job: Job, part: Part) -> None:
        self._runner = _CellRunner(job.settings.starter(job.files), job.settings.limits, Judgement())
        self.part = part
        self.cells = cells_above(job, part)
        self.objects = [named(name) for name in part.objects]
        self._subject: Subject | None = None

    def run_cell(self, position: int, source: str) -> None:
        self._subject = None
        self._runner.run(position, source)

    def subject(self) -> Subject:
        """Return the proxy for the student's code. Its time limit starts over after each cell or restart."""
        if self._subject is None:
            limits = self._runner.limits
            slowdown = patience()
            until_s = min(self._runner.until, time.monotonic() + limits.check_s * slowdown)
            channel = GuardedChannel(self._runner.worker(), until_s, limits.messages_max, limits.bytes_max)
            answer_s = min(ANSWER_S, limits.call_s) * slowdown
            settle_s = limits.settle_s * slowdown
            self._subject = Subject(channel, answer_timeout_s=answer_s, settle_s=settle_s, patience=slowdown)
            self._subject.memo = self._runner.memo
        return self._subject

    def trial(self, trial_class: type[TrialType], seed: int) -> TrialType:
        subject = self.subject()
        subject.forget()
        return trial_class(subject, self.objects, seed, hidden=False)

    def play(self, check: Check, case: Schedule, seed: int) -> Verdict:
        verdict = play_once(check, self.subject(), self.objects, case, seed, hidden=False)
        if verdict.lost:
            self.restart()
        return verdict

    def shrink(self, check: Check, verdict: Verdict, runs_max: int) -> Verdict:
        """Shrink a failure. A limit on runs, unlike the shrinker's own time limit, doesn't depend on the CPU's load."""
        runs = 0

        def run(trial: Trial, case: Schedule) -> float | None:
            nonlocal runs
            runs += 1
            if runs > runs_max:
                return None  # With every remaining candidate passing, the shrinker runs out of things to try.
            return check.run(trial, case)

        return _shrink(replace(check, run=run), self.subject(), self.objects, verdict)

    def restart(self) -> None:
        """Stop the sandbox. If it's needed again, a new one starts and replays the cells so far."""
        self._subject = None
        self._runner.drop()


@contextmanager
def session_for(job: Job, part: Part) -> Iterator[Session]:
    """Run the cells above a part's tests in a new sandbox. Raises SubjectLost if its process keeps exiting."""
    session = Session(job, part)
    try:
        with postgres.deadline(session._runner.until):
            for position, source in session.cells.items():
                session.run_cell(position, source)
            yield session
    finally:
        session.restart()
