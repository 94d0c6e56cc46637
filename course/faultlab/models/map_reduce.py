"""MapReduce: a computation split into tasks that can safely fail, run late, or run twice.

1. `split` divides the input into parts. A *map* task turns one part into (key, value) pairs.
2. The *shuffle* groups the values by key, in input order. A *reduce* task combines a key's values into one result.
3. Reducing starts after the last map task ends, so one slow worker, a *straggler*, delays the whole job.
4. A task depends only on its input, so it's safe to rerun or duplicate. *Speculative execution* beats stragglers by
   starting backup copies of the last tasks and using whichever finishes first.
5. A map task's output is on its worker's local disk. If that worker crashes before the job ends, the task must run
   again, and no reduce task can start until it has.
6. Reducing in completion order is correct only if order doesn't matter, as in a sum but not a concatenation.

`map_reduce` computes a result, and `run` simulates the scheduling.

Left out: reduce tasks that fetch their input early, and controller failures.

Source: J. Dean, S. Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters", 2004, sections 3.3 and 3.6.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import pairwise
from typing import Any, NamedTuple, TypeVar

from faultlab.sim import Loop, stream
from faultlab.sim.error_text import error_text

Item = TypeVar("Item")
_Task = tuple[str, int]  # (MAP or REDUCE, index)
MAP, REDUCE = "map", "reduce"
DONE, DIED, BEATEN, WASTED = "done", "died", "beaten", "wasted"


def split(data: Sequence[Item], parts: int) -> list[Sequence[Item]]:
    """Split `data` into at most `parts` consecutive slices, whose lengths differ by at most one."""
    count = max(1, min(parts, len(data)))
    edges = [round(len(data) * i / count) for i in range(count + 1)]
    return [data[start:end] for start, end in pairwise(edges)]


def shuffle(mapped: Iterable[Iterable[tuple[Any, Any]]]) -> dict[Any, list[Any]]:
    groups: dict[Any, list[Any]] = {}
    for pairs in mapped:
        for key, value in pairs:
            groups.setdefault(key, []).append(value)
    return groups


def map_reduce(
    parts: Iterable[Item], mapper: Callable[[Item], Iterable[tuple[Any, Any]]], reducer: Callable[[Any, list[Any]], Any]
) -> dict[Any, Any]:
    return {key: reducer(key, values) for key, values in shuffle(map(mapper, parts)).items()}


def text_by_rule(words: int = 50_000, seed: int = 1) -> str:
    """Generate random text that follows Zipf's law: the word "w7" is a seventh as frequent as "w1"."""
    ranks = range(1, 1001)
    frequencies = [1 / rank for rank in ranks]
    names = [f"w{rank}" for rank in ranks]
    return " ".join(stream(seed, "text").choices(names, frequencies, k=words))


@dataclass(frozen=True)
class Job:
    """Task durations at speed 1, and faults: `speeds` and `dies_s` map a worker to its speed and its crash time.

    The controller takes `notice_s` to detect a crash."""

    maps_s: Sequence[float] = (4.0,) * 12
    reduces_s: Sequence[float] = (6.0,) * 4
    workers: int = 4
    speculative: bool = False
    speeds: Mapping[int, float] = field(default_factory=dict)
    dies_s: Mapping[int, float] = field(default_factory=dict)
    notice_s: float = 2.0


@dataclass(frozen=True)
class Bar:
    """One attempt at a task, as a bar in a Gantt chart.

    `end` is "done", "died", "beaten" (canceled because another copy or the whole job finished), or "wasted" (finished,
    but its output was lost in a crash)."""

    kind: str
    task: int
    worker: int
    begin_s: float
    end_s: float
    end: str


class _Attempt(NamedTuple):
    begin_s: float
    task: _Task
    finish_event: int


class _Scheduler:
    def __init__(self, job: Job) -> None:
        self.job = job
        self.loop = Loop()
        self.durations_s = {MAP: job.maps_s, REDUCE: job.reduces_s}
        self.waiting = {kind: list(range(len(durations_s))) for kind, durations_s in self.durations_s.items()}
        self.idle = list(range(job.workers))
        self.busy: dict[int, _Attempt] = {}
        self.bars: list[Bar] = []
        self.outputs: dict[str, dict[int, int]] = {MAP: {}, REDUCE: {}}  # task index -> the worker with its output

    def run(self) -> list[Bar]:
        for worker, at_s in self.job.dies_s.items():
            self.loop.at(at_s, self.crash, worker)
        self.assign_tasks()
        self.loop.run()
        return sorted(self.bars, key=lambda bar: (bar.begin_s, bar.worker))

    @property
    def is_done(self) -> bool:
        return bool(self.outputs[REDUCE]) and len(self.outputs[REDUCE]) == len(self.job.reduces_s)

    def can_start(self, kind: str) -> bool:
        return kind == MAP or len(self.outputs[MAP]) == len(self.job.maps_s)  # rule 3

    def take_task(self) -> _Task | None:
        """Dequeue the next task that can start, or else pick a running one to back up."""
        if self.is_done:
            return None
        for kind in (MAP, REDUCE):
            if self.waiting[kind] and self.can_start(kind):
                return kind, self.waiting[kind].pop(0)
        if self.job.speculative:
            # Rule 4: back up the longest-running task that has only one copy.
            running = [attempt.task for attempt in sorted(self.busy.values())]
            for kind, index in running:
                if running.count((kind, index)) == 1 and self.can_start(kind):
                    return kind, index
        return None

    def assign_tasks(self) -> None:
        while self.idle and (task := self.take_task()):
            worker = self.idle.pop(0)
            kind, index = task
            duration_s = self.durations_s[kind][index] / self.job.speeds.get(worker, 1.0)
            self.busy[worker] = _Attempt(self.loop.now_s, task, self.loop.after(duration_s, self.finish, worker))

    def end_attempt(self, worker: int, end: str) -> _Task:
        """End the worker's attempt, record it as a bar unless it took no time, and return its task."""
        attempt = self.busy.pop(worker)
        if end != DONE:
            self.loop.cancel(attempt.finish_event)
        if self.loop.now_s > attempt.begin_s:
            self.bars.append(Bar(*attempt.task, worker, attempt.begin_s, self.loop.now_s, end))
        return attempt.task

    def finish(self, worker: int) -> None:
        kind, index = self.end_attempt(worker, DONE)
        self.outputs[kind][index] = worker
        self.idle.append(worker)
        for rival, attempt in list(self.busy.items()):
            if self.is_done or attempt.task == (kind, index):
                self.end_attempt(rival, BEATEN)
                self.idle.append(rival)
        self.idle.sort()
        self.assign_tasks()

    def crash(self, worker: int) -> None:
        lost: list[_Task] = []
        if worker in self.busy:
            lost.append(self.end_attempt(worker, DIED))
        elif worker in self.idle:
            self.idle.remove(worker)
        if not self.is_done:  # rule 5
            lost += [(MAP, index) for index, owner in self.outputs[MAP].items() if owner == worker]
            self.outputs[MAP] = {index: owner for index, owner in self.outputs[MAP].items() if owner != worker}
            for position, bar in enumerate(self.bars):
                if (bar.kind, bar.worker, bar.end) == (MAP, worker, DONE):
                    self.bars[position] = replace(bar, end=WASTED)
        self.loop.after(self.job.notice_s, self.requeue, lost)

    def requeue(self, lost: list[_Task]) -> None:
        running = [attempt.task for attempt in self.busy.values()]
        for kind, index in lost:
            is_queued_or_done = index in self.waiting[kind] or index in self.outputs[kind]
            if (kind, index) not in running and not is_queued_or_done:
                self.waiting[kind].append(index)
        self.assign_tasks()


def run(job: Job) -> list[Bar]:
    """Simulate the job and return its bars, by start time. Raises ValueError if all of the workers crash."""
    if set(job.dies_s) >= set(range(job.workers)):
        message = error_text("Every worker crashes, so the job can't finish. Leave at least one worker out of dies_s.")
        raise ValueError(message)
    return _Scheduler(job).run()
