"""Tasks, and the workers that carry them out: at most once, at least once, and why nobody can promise exactly once.

A controller has a queue of tasks. Each has an effect that others see: a mail that is sent, a card that is charged.

1. A free worker is handed the first task of the queue. It works, makes the effect, and reports.
2. *Acknowledged early*, the queue forgets a task when it hands it out. A worker that dies takes its task along: each
   effect happens at most once.
3. *Acknowledged late*, the queue forgets a task when the worker reports. If no report has come after `patience_s`, it
   hands the task out again: each effect happens at least once.
4. The queue cannot tell a dead worker from a slow one, or from one whose report is lost. So patience shorter than the
   work makes everything twice: what waits in the queue again is carried out, even if the report comes meanwhile.
5. A task has a key, and an *idempotent* effect is one that recognises the key: the second time it does nothing. At
   least once and idempotent together look like exactly once.

Left out: priorities, workers that fetch several tasks ahead, a queue that fails itself.

Sources: Celery 5.6 documentation, `task_acks_late`, `task_reject_on_worker_lost` and `visibility_timeout`; J. Gray, A.
Reuter, "Transaction Processing", 1993, on testable actions.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from faultlab.sim.loop import Loop

DONE, DIED, UNHEARD, REPEATED = "done", "died", "unheard", "repeated"


@dataclass(frozen=True)
class Work:
    """What there is to do, and what goes wrong. `dies_s` and `back_s` say when a worker dies and starts again;
    `unheard` are the tasks whose first report is lost."""

    tasks_s: Sequence[float] = (2.0,) * 9
    workers: int = 3
    late: bool = True
    patience_s: float = 5.0
    idempotent: bool = False
    dies_s: Mapping[int, float] = field(default_factory=dict)
    back_s: Mapping[int, float] = field(default_factory=dict)
    unheard: Sequence[int] = ()
    until_s: float = 60.0


@dataclass(frozen=True)
class Attempt:
    """One worker at one task. `end` is "done", "died" (no effect), "unheard" (the effect is there, the report is lost)
    or "repeated" (the effect was there already, and was recognised)."""

    task: int
    worker: int
    begin_s: float
    end_s: float
    end: str


@dataclass(frozen=True)
class Outcome:
    """What came of the work: all attempts, and how often each task had its effect."""

    attempts: tuple[Attempt, ...]
    effects: Mapping[int, int]

    @property
    def lost(self) -> list[int]:
        """Tasks that never had their effect."""
        return [task for task, times in self.effects.items() if not times]

    @property
    def doubled(self) -> list[int]:
        """Tasks that had their effect more than once."""
        return [task for task, times in self.effects.items() if times > 1]

    @property
    def end_s(self) -> float:
        """When the last attempt ended."""
        return max((attempt.end_s for attempt in self.attempts), default=0.0)


class _Controller:
    def __init__(self, work: Work) -> None:
        self.work, self.loop = work, Loop()
        self.waiting = deque(range(len(work.tasks_s)))
        self.free = deque(range(work.workers))
        self.busy: dict[int, tuple[int, float, int]] = {}  # worker: task, since when, and the number of its end
        self.reported: set[int] = set()
        self.attempts: list[Attempt] = []
        self.effects: Counter[int] = Counter()
        self.silent = set(work.unheard)

    def run(self) -> Outcome:
        for worker, at_s in self.work.dies_s.items():
            self.loop.at(at_s, self.die, worker)
            if worker in self.work.back_s:
                self.loop.at(max(self.work.back_s[worker], at_s), self.ready, worker)
        self.hand_out()
        self.loop.run(self.work.until_s)
        attempts = tuple(sorted(self.attempts, key=lambda attempt: (attempt.begin_s, attempt.worker)))
        return Outcome(attempts, {task: self.effects[task] for task in range(len(self.work.tasks_s))})

    def hand_out(self) -> None:
        while self.free and self.waiting:
            worker, task = self.free.popleft(), self.waiting.popleft()
            number = self.loop.after(self.work.tasks_s[task], self.finish, worker, task)
            self.busy[worker] = task, self.loop.now_s, number
            if self.work.late:
                self.loop.after(self.work.patience_s, self.lose_patience, task)

    def lose_patience(self, task: int) -> None:
        if task not in self.reported:
            self.waiting.append(task)
            self.hand_out()

    def ready(self, worker: int) -> None:
        self.free.append(worker)
        self.hand_out()

    def note(self, worker: int, end: str) -> int:
        task, begin_s, number = self.busy.pop(worker)
        self.attempts.append(Attempt(task, worker, begin_s, self.loop.now_s, end))
        return number

    def die(self, worker: int) -> None:
        if worker in self.busy:
            self.loop.cancel(self.note(worker, DIED))
        elif worker in self.free:
            self.free.remove(worker)

    def finish(self, worker: int, task: int) -> None:
        again = self.effects[task] > 0 and self.work.idempotent
        if not again:
            self.effects[task] += 1
        if task in self.silent:
            self.silent.discard(task)
            self.note(worker, UNHEARD)
        else:
            self.reported.add(task)
            self.note(worker, REPEATED if again else DONE)
        self.ready(worker)


def carry_out(work: Work) -> Outcome:
    """Have the workers carry out the tasks, up to `until_s`. ValueError if there is nobody to work, or no time for a
    task: it would be handed out for ever."""
    if work.workers < 1 or work.patience_s <= 0 or min(work.tasks_s, default=1.0) <= 0:
        raise ValueError("workers, patience_s, and every duration in tasks_s must be greater than 0.")
    return _Controller(work).run()
