"""Judges test cells ahead of their turn, and then assembles the result that judging them in order would give.

A check always runs after exactly the learner's cells that are above it. What's skipped is the other checks, and a
built-in check's verdict depends on those only after a hang. `assemble` is the ordinary in-order pass: it reuses the
results that it's given, and judges everything else itself.
"""

from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from typing import NamedTuple

from autograder.judge import postgres, runner
from autograder.judge.job import Job, Judged, fewer_collections, versions
from autograder.judge.private import Private
from autograder.judge.runner import Cell, CellRun, Judgement, Worker
from autograder.sandbox import fair_time
from faultlab.checks.judging import GRADER_ERROR, Verdict
from faultlab.checks.judging.reuse import is_repeatable
from faultlab.checks.judging.subject import SubjectLost
from faultlab.i18n import speaking
from faultlab.sim.audit import HASH_SEEDS

CellRuns = dict[tuple[int, str], tuple[CellRun, float]]  # a result and its duration, by position and source


class EarlyVerdict(NamedTuple):
    verdict: Verdict
    seconds: float
    is_final: bool  # False if judging in order might give another verdict


class HeadStart(NamedTuple):
    """A worker that has already run a job's first cells, and their results."""

    worker: Worker
    runs: CellRuns


@dataclass
class Results:
    """What's known about a job's cells. `verdicts` is keyed by position."""

    runs: CellRuns = field(default_factory=dict)
    verdicts: dict[int, EarlyVerdict] = field(default_factory=dict)

    def __or__(self, other: Results) -> Results:
        return Results(self.runs | other.runs, self.verdicts | other.verdicts)

    @property
    def end(self) -> int:
        return max([*(position for position, _source in self.runs), *self.verdicts], default=-1) + 1

    def above(self, end: int) -> Results:
        runs = {(position, source): run for (position, source), run in self.runs.items() if position < end}
        return Results(runs, {position: early for position, early in self.verdicts.items() if position < end})


class _ReusingRunner(runner._CellRunner):
    """Reuses known results, but charges the submission for their time. It adds what it runs to `known`."""

    def __init__(self, job: Job, known: Results) -> None:
        start = job.settings.starter(job.files)
        super().__init__(start, job.settings.limits, Judgement(), HASH_SEEDS)
        self.sandbox_name: str = start.box_name
        self._job, self._known = job, known

    def continue_from(self, head_start: HeadStart) -> None:
        self.drop()
        self._known.runs |= head_start.runs
        for position, source in head_start.runs:
            self.run(position, source)  # without a worker, this only records the known result
        self._worker = head_start.worker

    def execute(self, position: int, source: str) -> CellRun:
        if (position, source) in self._known.runs:
            run, seconds = self._known.runs[position, source]
            # If a worker is needed later, it gets this cell from the replay log.
            if run.lost or self._worker is None:
                self.deadline.spend(seconds)
                return run
        self.worker()  # starting it isn't part of this cell's duration
        started_s = fair_time.now_s()
        run = super().execute(position, source)
        if self.left_s > 0:  # otherwise, the cell may have been cut short
            self._known.runs[position, source] = (run, fair_time.now_s() - started_s)
        return run

    def judge_afresh(self, position: int, hidden: bool) -> EarlyVerdict:
        job, started_s = self._job, fair_time.now_s()
        private = Private(job.settings.seeds)
        verdict = super().judge(job.cells[position], position, private=private, hidden=hidden, python=job.python)
        is_final = verdict.status != GRADER_ERROR and not self.has_seen_hang and self.left_s > 0
        return EarlyVerdict(verdict, fair_time.now_s() - started_s, is_final)

    def judge(self, cell: Cell, position: int, *, private: Private, hidden: bool, python: str) -> Verdict:
        early = self._known.verdicts.get(position)
        if early is None or self.has_seen_hang or early.seconds >= self.left_s:
            early = self._known.verdicts[position] = self.judge_afresh(position, hidden)
        else:
            self.deadline.spend(early.seconds)
        return early.verdict


class EarlyJudge:
    """Judges a job's test cells in any order. Going back past one of the learner's cells takes a new sandbox."""

    def __init__(self, job: Job, find_head_start: Callable[[Job, int], HeadStart | None] | None = None) -> None:
        self._job, self._find_head_start = job, find_head_start
        self._known = Results()
        self._runner = _ReusingRunner(job, self._known)
        self._context = ExitStack()
        for context in (speaking(job.language), fewer_collections(), postgres.for_submission()):
            self._context.enter_context(context)

    def judge(self, position: int, hidden: bool = True) -> EarlyVerdict:
        self._move_to(position)
        return self._runner.judge_afresh(position, hidden)

    def cell_runs(self) -> CellRuns:
        """Return the cells' results. A judge at the last test runs the rest, so that `assemble` needs no sandbox."""
        cells = self._job.cells
        last_test = max(position for position, cell in enumerate(cells) if cell.grade_id is not None)
        if not self._unrun_cells(last_test):
            self._move_to(len(cells))
        return self._known.runs

    def close(self) -> None:
        with self._context:
            self._runner.drop()

    def _move_to(self, position: int) -> None:
        if max(self._runner.sources, default=-1) > position:
            self.cell_runs()  # no other judge may get this far
            self._runner.drop()
            self._runner = _ReusingRunner(self._job, self._known)
        is_new = not self._runner.sources
        if is_new and self._find_head_start and (head_start := self._find_head_start(self._job, position)):
            self._runner.continue_from(head_start)
        for earlier in self._unrun_cells(position):
            with suppress(SubjectLost):  # the worker keeps crashing, which the check will report
                self._runner.run(earlier, self._job.cells[earlier].source)

    def _unrun_cells(self, end: int) -> list[int]:
        cells = enumerate(self._job.cells[:end])
        return [position for position, cell in cells if cell.grade_id is None and position not in self._runner.sources]


def assemble(job: Job, known: Results) -> tuple[Judged, Results]:
    """Do what `job.run()` does, without repeating what's `known`. Also return the results that will stay valid."""
    reusing = _ReusingRunner(job, known)
    with speaking(job.language), fewer_collections():
        private = Private(job.settings.seeds)
        judgement = runner._judge_in_order(job.cells, reusing, private=private, hidden=True, python=job.python)

    def is_lasting(position: int, cell: Cell) -> bool:
        if cell.grade_id is None:
            run, _seconds = known.runs.get((position, cell.source), (None, 0))
            return run is not None and not (run.lost or run.stopped)
        early = known.verdicts.get(position)
        return early is not None and early.is_final and is_repeatable(early.verdict)

    end = next((position for position, cell in enumerate(job.cells) if not is_lasting(position, cell)), len(job.cells))
    return Judged(judgement, reusing.sandbox_name, versions()), known.above(end)
