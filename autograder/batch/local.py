"""Judges on this machine."""

from __future__ import annotations

import queue
from abc import ABC, abstractmethod
from concurrent.futures import Future, ThreadPoolExecutor

from autograder.batch.process import JudgeProcess
from autograder.judge.job import Job, Judged
from faultlab.i18n import _in_this_language


class Judges(ABC):
    """Whoever runs the jobs of submissions. `room` is how many submissions to hand over before the first is back."""

    @property
    @abstractmethod
    def room(self) -> int: ...

    @abstractmethod
    def submit(self, jobs: list[Job]) -> Future[list[Judged]]: ...

    def check(self) -> None:
        """Called while results are waited for; CourseError if none can come any more."""
        return

    def close(self) -> None:
        """Give up what is not finished."""
        return


class InPlace(Judges):
    """One at a time, in this process."""

    @property
    def room(self) -> int:
        return 1

    def submit(self, jobs: list[Job]) -> Future[list[Judged]]:
        future: Future[list[Judged]] = Future()
        future.set_result([job.run() for job in jobs])
        return future


class Processes(Judges):
    """So many at a time, each in a process of its own."""

    def __init__(self, count: int) -> None:
        self._all = [JudgeProcess(count) for _judge in range(count)]
        self._free: queue.SimpleQueue[JudgeProcess] = queue.SimpleQueue()
        for judge in self._all:
            self._free.put(judge)
        self._threads = ThreadPoolExecutor(count)

    @property
    def room(self) -> int:
        # A judge finds its next job waiting while its last result is recorded.
        return 2 * len(self._all)

    def submit(self, jobs: list[Job]) -> Future[list[Judged]]:
        return self._threads.submit(_in_this_language(self.run), jobs)

    def run(self, jobs: list[Job]) -> list[Judged]:
        """Wait for a judge, and for its results."""
        judge = self._free.get()
        try:
            return [judge.run(job) for job in jobs]
        finally:
            self._free.put(judge)

    def close(self) -> None:
        self._threads.shutdown(wait=False, cancel_futures=True)
        for judge in self._all:
            judge.close()
