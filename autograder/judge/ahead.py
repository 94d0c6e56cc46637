"""Judges test cells ahead of their turn, and then assembles the result that judging them in order would give.

A check always runs after exactly the learner's cells that are above it. What's skipped is the other checks, and a
built-in check's verdict depends on those only once its task has hung. `assemble` is the ordinary in-order
pass: it reuses the results that it's given, and judges everything else itself.
"""

from collections.abc import Mapping
from contextlib import ExitStack, suppress
from typing import NamedTuple

from autograder.judge import postgres, runner
from autograder.judge.job import Job, Judged, fewer_collections, versions
from autograder.judge.private import Private
from autograder.judge.runner import Cell, CellRun, Judgement
from autograder.sandbox import fair_time
from faultlab.checks.judging import GRADER_ERROR, Verdict
from faultlab.checks.judging.subject import SubjectLost
from faultlab.i18n import speaking
from faultlab.sim.audit import HASH_SEEDS

CellRuns = dict[tuple[int, str], tuple[CellRun, float]]  # a result and its duration, by position and source


class EarlyVerdict(NamedTuple):
    verdict: Verdict
    seconds: float
    is_final: bool  # False if judging in order might give another verdict


class _ReusingRunner(runner._CellRunner):
    """Reuses known results, but charges the submission for their time. It adds the cells that it runs to `runs`."""

    def __init__(self, job: Job, runs: CellRuns, verdicts: Mapping[int, EarlyVerdict]) -> None:
        start = job.settings.starter(job.files)
        super().__init__(start, job.settings.limits, Judgement(), HASH_SEEDS)
        self.sandbox_name: str = start.box_name
        self._runs, self._verdicts = runs, verdicts

    def execute(self, position: int, source: str) -> CellRun:
        if (position, source) in self._runs:
            run, seconds = self._runs[position, source]
            # If a worker is needed later, it gets this cell from the replay log.
            if run.lost or self._worker is None:
                self.deadline.spend(seconds)
                return run
        self.worker()  # starting it isn't part of this cell's duration
        started_s = fair_time.now_s()
        run = super().execute(position, source)
        if self.left_s > 0:  # otherwise, the cell may have been cut short
            self._runs[position, source] = (run, fair_time.now_s() - started_s)
        return run

    def judge(self, cell: Cell, position: int, *, private: Private, hidden: bool, python: str) -> Verdict:
        early = self._verdicts.get(position)
        if early is None or self.has_hung(early.verdict) or early.seconds >= self.left_s:
            return super().judge(cell, position, private=private, hidden=hidden, python=python)
        self.deadline.spend(early.seconds)
        return early.verdict

    def has_hung(self, verdict: Verdict) -> bool:
        return verdict.check.partition(".")[0] in self.hung_tasks


class EarlyJudge:
    """Judges a job's test cells in any order. Going back past one of the learner's cells takes a new sandbox."""

    def __init__(self, job: Job) -> None:
        self._job = job
        self._runs: CellRuns = {}
        self._runner = _ReusingRunner(job, self._runs, {})
        self._context = ExitStack()
        for context in (speaking(job.language), fewer_collections(), postgres.for_submission()):
            self._context.enter_context(context)

    def judge(self, position: int) -> EarlyVerdict:
        job = self._job
        self._move_to(position)
        started_s = fair_time.now_s()
        private = Private(job.settings.seeds)
        verdict = self._runner.judge(job.cells[position], position, private=private, hidden=True, python=job.python)
        is_final = verdict.status != GRADER_ERROR and not self._runner.has_hung(verdict) and self._runner.left_s > 0
        return EarlyVerdict(verdict, fair_time.now_s() - started_s, is_final)

    def cell_runs(self) -> CellRuns:
        """Return the cells' results. A judge at the last test runs the rest, so that `assemble` needs no sandbox."""
        cells = self._job.cells
        last_test = max(position for position, cell in enumerate(cells) if cell.grade_id is not None)
        if not self._unrun_cells(last_test):
            self._move_to(len(cells))
        return self._runs

    def close(self) -> None:
        with self._context:
            self._runner.drop()

    def _move_to(self, position: int) -> None:
        if max(self._runner.sources, default=-1) > position:
            self.cell_runs()  # no other judge may get this far
            self._runner.drop()
            self._runner = _ReusingRunner(self._job, self._runs, {})
        for earlier in self._unrun_cells(position):
            with suppress(SubjectLost):  # the worker keeps crashing, which the check will report
                self._runner.run(earlier, self._job.cells[earlier].source)

    def _unrun_cells(self, end: int) -> list[int]:
        cells = enumerate(self._job.cells[:end])
        return [position for position, cell in cells if cell.grade_id is None and position not in self._runner.sources]


def assemble(job: Job, runs: CellRuns, verdicts: Mapping[int, EarlyVerdict]) -> Judged:
    """Do what `job.run()` does, without repeating these cells, or the tests at these positions."""
    reusing = _ReusingRunner(job, runs, verdicts)
    with speaking(job.language), fewer_collections():
        private = Private(job.settings.seeds)
        judgement = runner._judge_in_order(job.cells, reusing, private=private, hidden=True, python=job.python)
    return Judged(judgement, reusing.sandbox_name, versions())
