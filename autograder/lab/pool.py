"""Judges what has changed in a notebook on every usable core, starting with the learner's current step.

This process is one of the judges. If any judge fails, the final in-order pass (`judge/ahead.py`) does its work.
"""

import contextvars
import threading
import time
from collections.abc import Callable, Collection, Sequence
from contextlib import closing, suppress
from dataclasses import replace

from autograder.batch.process import END_S
from autograder.judge import ahead, progress
from autograder.judge.cores import usable_cores
from autograder.judge.job import Job, Judged, Settings
from autograder.judge.runner import Cell
from autograder.lab.history import History
from autograder.lab.remote_judge import RemoteJudge
from autograder.lab.scheduler import LOCAL, Scheduler, items_of
from autograder.lab.standby import Standby
from faultlab.checks.judging import custom

JUDGES_MAX = 8  # an exercise has only about this many slow parts, so more judges would just take memory


class JudgePool:
    def __init__(self) -> None:
        self._remotes: list[RemoteJudge] = []
        self._history = History()
        self._standby = Standby()
        self._top: Job | None = None  # how the next job will probably begin

    def warm_up(self, settings: Settings, test_sources: Sequence[str]) -> None:
        """Start any missing judges, and have them all load these checks. This doesn't wait for them."""
        self._top = Job([], {}, "en", "", settings)
        items = items_of([Cell(source, "") for source in test_sources], settings)
        self._start_judges(len(items))
        for remote in self._remotes:
            _in_background(remote.warm_up, settings, test_sources)

    def run(self, job: Job, first: Collection[str] = ()) -> Judged:
        """Do what `job.run()` does, but begin with the test cells whose grade IDs are in `first`."""
        started_s = time.monotonic()
        custom.load(job.settings.checks)  # this also unloads any that have been deleted
        items = items_of(job.cells, job.settings)
        if not items:
            self._top = replace(job, cells=[])
            return job.run()
        known = self._history.still_valid_for(job)
        if not self._top or known.end <= items[-1].position:  # or else nothing that's checked has changed
            self._top = replace(job, cells=job.cells[: known.end])
        scheduler = Scheduler([item for item in items if item.position not in known.verdicts], first)
        with closing(ahead.EarlyJudge(job, self._standby.take)) as local:
            self._start_judges(len(items))
            for number, remote in enumerate(self._remotes, LOCAL + 1):
                _in_background(_work_remotely, scheduler, number, remote, job, self._top)
            for item in items:
                if item.position in known.verdicts:
                    progress.report(item.grade_id, known.verdicts[item.position].verdict)
            _work(scheduler, LOCAL, local)
        judged, lasting = ahead.assemble(job, scheduler.results() | known)
        self._history.keep(job, lasting)
        judged.judgement.seconds = time.monotonic() - started_s
        return judged

    def start_spares(self) -> None:
        """Start this judge's sandboxes for the next job. The other judges do that on their own."""
        if self._top:
            self._standby.prepare(self._top)

    def close(self) -> None:
        """Stop the other judges and their sandboxes, even in the middle of a job."""
        self._standby.close()
        while self._remotes:
            self._remotes.pop().process.stop(grace_s=END_S)

    def _start_judges(self, tests: int) -> None:
        for crashed in [remote for remote in self._remotes if remote.process.poll() is not None]:
            self._remotes.remove(crashed)
            crashed.process.stop()
        with suppress(OSError):  # the account may be out of processes
            for _missing in range(min(usable_cores(), JUDGES_MAX, tests) - 1 - len(self._remotes)):
                self._remotes.append(RemoteJudge())


POOL = JudgePool()


def _in_background(function: Callable[..., None], *args: object) -> None:
    # The context has the language, and the listener for verdicts.
    threading.Thread(target=contextvars.copy_context().run, args=(function, *args), daemon=True).start()


def _work_remotely(scheduler: Scheduler, number: int, remote: RemoteJudge, job: Job, top: Job) -> None:
    with remote.lock, suppress(ConnectionError), closing(remote.open(job, top)):
        _work(scheduler, number, remote)


def _work(scheduler: Scheduler, number: int, judge: ahead.EarlyJudge | RemoteJudge) -> None:
    runs: ahead.CellRuns = {}
    with suppress(Exception):  # if the error happens again in the in-order pass, that pass reports it
        while item := scheduler.take(number):
            early = judge.judge(item.position, hidden=not item.examples_only)
            scheduler.record(item, early)
            progress.report(item.grade_id, early.verdict, item.examples_only)
        runs = judge.cell_runs()
    scheduler.leave(number, runs)
