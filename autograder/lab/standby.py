"""The sandboxes that a judge starts between clicks.

The next edit is usually in the same cell as the last one, or below it. So one sandbox runs the cells above that cell
ahead of time, and waits. It's used only if those cells haven't changed, and only once.
"""

from contextlib import suppress
from dataclasses import replace

from autograder.judge.ahead import CellRuns, HeadStart
from autograder.judge.confined import ConfinedWorker
from autograder.judge.job import Job
from autograder.judge.runner import WorkerFailed
from autograder.sandbox import NoSandbox, ProcessEnded, fair_time
from faultlab.i18n import speaking

SPARES = 2  # one for the learner's step, and one for going back to the tasks above it


class Standby:
    def __init__(self) -> None:
        self._top: Job | None = None  # a job with only the cells that the waiting worker has passed
        self._worker: ConfinedWorker | None = None
        self._runs: CellRuns = {}

    def prepare(self, top: Job) -> None:
        """Get ready for a job that begins with the cells of `top`, and is otherwise the same."""
        if top != self._top:
            self.close()
        with suppress(NoSandbox, WorkerFailed, ProcessEnded), speaking(top.language):
            start = top.settings.starter(top.files)
            if start._start_spares(SPARES - bool(self._worker)) and top.cells and not self._worker:
                self._top, self._worker = top, start()
                if not self._run_cells(top, self._worker):
                    self.close()

    def _run_cells(self, top: Job, worker: ConfinedWorker) -> bool:
        """Return whether the worker can wait. A thread or a process that the cells leave running would get ahead."""
        self._runs, idle_tasks = {}, worker.warm_up()
        for position, cell in enumerate(top.cells):
            if cell.grade_id is None:
                started_s = fair_time.now_s()
                run = worker.run_cell(cell.source, top.settings.limits.cell_s)
                if run.lost or run.stopped:
                    return False
                self._runs[position, cell.source] = (run, fair_time.now_s() - started_s)
        worker.park()
        return worker.count_tasks() <= idle_tasks

    def take(self, job: Job, position: int) -> HeadStart | None:
        """Hand over the waiting worker, if it's on the way to this position in this job."""
        top, worker = self._top, self._worker
        if not (top and worker) or replace(job, cells=job.cells[: min(position, len(top.cells))]) != top:
            return None
        self._worker = None
        if worker.resume():
            return HeadStart(worker, self._runs)
        worker.close()
        return None

    def close(self) -> None:
        worker, self._worker = self._worker, None
        if worker:
            worker.close()
