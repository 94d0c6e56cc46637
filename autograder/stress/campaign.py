"""Shares the cores among a notebook's tasks until the time is up or one of them fails."""

import time
from collections.abc import Callable, Collection, Mapping
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from autograder.batch.process import JudgeProcess, NotJudged
from autograder.judge.cores import usable_cores
from autograder.stress.search import Search, cells_for
from autograder.workflow import check
from autograder.workflow.course import Course, CourseError
from faultlab.checks.judging import custom
from faultlab.checks.judging.stress import Findings
from faultlab.i18n import _in_this_language, language

PROGRESS_S = 0.5


class Running(NamedTuple):
    task: str
    process: JudgeProcess
    started_s: float


class Campaign:
    """`tasks` has each task's check names, by title. A task without any that take fresh seeds is left out."""

    def __init__(self, course: Course, path: Path, tasks: Mapping[str, Collection[str]]) -> None:
        notebook, files = check._load(course, path)
        custom_checks = custom.read(check.original_of(course, path).parent / custom.BESIDE_NOTEBOOK)
        self._searches: dict[str, Search] = {}
        for title, checks in tasks.items():
            if cells := cells_for(checks, check.cells_of(notebook)):
                self._searches[title] = Search(cells, files, custom_checks, language())
        self.by_task = {title: Findings() for title in self._searches}
        self.total = Findings()
        self._unstarted = list(self._searches)
        self._spent_s = dict.fromkeys(self._searches, 0.0)

    def run(self, seconds: float, on_progress: Callable[[float], None]) -> None:
        """Call `on_progress` regularly with the elapsed seconds. The findings so far stay valid after an interrupt.

        Every task gets at least one round. A round that has started also finishes, since it may be minimizing a
        failure, so this takes a little longer than `seconds`."""
        cores = usable_cores()
        processes = [JudgeProcess(cores) for _core in range(cores)]
        idle = list(processes)
        running: dict[Future[Findings], Running] = {}
        start_s = time.monotonic()
        with ThreadPoolExecutor(cores) as threads:
            try:
                while self.total.failure is None:
                    elapsed_s = time.monotonic() - start_s
                    on_progress(elapsed_s)
                    while idle and (task := self._next_task(has_time=elapsed_s < seconds)) is not None:
                        process = idle.pop()
                        future = threads.submit(_in_this_language(process.run), self._searches[task])
                        running[future] = Running(task, process, time.monotonic())
                    if not running:
                        break
                    for future in wait(running, PROGRESS_S, FIRST_COMPLETED).done:
                        finished = running.pop(future)
                        self._record(finished, future.result())
                        idle.append(finished.process)
            except NotJudged as error:
                raise CourseError(str(error)) from error
            finally:
                for process in processes:
                    process.close()

    def _next_task(self, has_time: bool) -> str | None:
        if self._unstarted:
            return self._unstarted.pop(0)
        return min(self._spent_s, key=self._spent_s.__getitem__, default=None) if has_time else None

    def _record(self, finished: Running, findings: Findings) -> None:
        self._spent_s[finished.task] += time.monotonic() - finished.started_s
        self.by_task[finished.task].add(findings)
        self.total.add(findings)
        self._searches[finished.task] = replace(self._searches[finished.task], with_examples=False)
