"""Run tasks on worker processes, and optionally kill a worker partway through.

    run = run_on_workers(count_words, parts, workers=3, kill_after=4)
    run.results        one result per part, in the same order

1. The controller sends each worker process the function and one part of the input, and waits for the result.
2. When a worker dies, its pipe closes. Its task goes back on the queue for another worker, so tasks run at least once.
3. Functions defined in a notebook are sent by value with cloudpickle, because a worker can't import them.
"""

import os
import pickle
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from faultlab.i18n import _, ngettext, number
from faultlab.live.browser import IN_BROWSER
from faultlab.live.child import Parent, PythonChild
from faultlab.live.postgres.steps import OneLine, table
from faultlab.live.turns import take_turns

DONE, DIED = "done", "the worker died"
WORKER = "from faultlab.live.workers import main; main()"


class NoWorkerLeft(OneLine, RuntimeError):
    """Every worker died before all the tasks were done."""


class TaskFailed(OneLine, RuntimeError):
    """The function raised an exception or couldn't be pickled, so retrying wouldn't help."""


@dataclass(frozen=True)
class Attempt:
    """One worker's attempt at one part. `at_s` counts from the start of the run, and `end` is DONE or DIED."""

    part: int
    worker: int
    at_s: float
    took_s: float
    end: str


@dataclass(frozen=True, repr=False)
class WorkerRun:
    """The results in input order, and the attempts by start time. Its table numbers parts and workers from 1."""

    results: list[Any]
    attempts: tuple[Attempt, ...]

    def __repr__(self) -> str:
        status = {DONE: _("completed"), DIED: _("worker crashed")}
        rows = [
            (a.part + 1, a.worker + 1, number(a.at_s, 2), number(a.took_s, 2), status[a.end]) for a in self.attempts
        ]
        return "\n".join(table((_("Part"), _("Worker"), _("Start (s)"), _("Duration (s)"), _("Status")), rows))


class _Controller:
    """Feeds tasks to the worker processes, with one thread per worker. `condition` guards the shared state."""

    def __init__(self, function: Callable[[Any], Any], parts: Sequence[Any], workers: int, kill_after: int | None):
        self.function = function
        self.parts = parts
        self.kill_after = kill_after
        self.pending_parts = deque(range(len(parts)))
        self.results: dict[int, Any] = {}
        self.failure = ""  # the error message of a task that raised an exception
        self.attempts: list[Attempt] = []
        self.dispatched = 0
        self.condition = threading.Condition()
        self.processes = [PythonChild("-c", WORKER) for _worker in range(workers)]
        self.start_s = time.perf_counter()

    def run(self) -> WorkerRun:
        threads = [threading.Thread(target=self.serve, args=(n,), daemon=True) for n in range(len(self.processes))]
        try:
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
        finally:
            for process in self.processes:
                process.stop()
        if self.failure:
            raise TaskFailed(self.failure)
        return _completed_run(self.results, len(self.parts), sorted(self.attempts, key=lambda attempt: attempt.at_s))

    def take_task(self) -> tuple[int, bool] | None:
        """Return the next part and whether to kill its worker, or None once the run is over."""
        with self.condition:
            # An empty queue isn't the end, because a busy worker may still die and give its part back.
            while not self.pending_parts and len(self.results) < len(self.parts) and not self.failure:
                self.condition.wait()
            if not self.pending_parts or self.failure:
                return None
            self.dispatched += 1
            return self.pending_parts.popleft(), self.dispatched == self.kill_after

    def serve(self, worker: int) -> None:
        import cloudpickle

        process = self.processes[worker]
        outcome = DONE
        while outcome != DIED and (task := self.take_task()):
            part, should_kill = task
            at_s = time.perf_counter() - self.start_s
            if should_kill:  # Kill it first, because a short task would finish before the signal arrived.
                process.stop()
            try:
                result, failure = pickle.loads(process.call(cloudpickle.dumps((self.function, self.parts[part]))))
            except ConnectionError:
                outcome = DIED
            except Exception as error:  # The function, the part, or the result couldn't be transferred.
                result, failure = None, _describe(error)
            with self.condition:
                took_s = time.perf_counter() - self.start_s - at_s
                self.attempts.append(Attempt(part, worker, at_s, took_s, outcome))
                if outcome == DIED:
                    self.pending_parts.appendleft(part)
                elif failure:
                    self.failure = failure
                else:
                    self.results[part] = result
                self.condition.notify_all()


def _completed_run(results: Mapping[int, Any], part_count: int, attempts: Sequence[Attempt]) -> WorkerRun:
    if len(results) < part_count:
        message = ngettext(
            "All workers crashed with {n} part still unfinished. Run the job again with more workers.",
            "All workers crashed with {n} parts still unfinished. Run the job again with more workers.",
            part_count - len(results),
        )
        raise NoWorkerLeft(message)
    return WorkerRun([results[part] for part in range(part_count)], tuple(attempts))


def run_on_workers(
    function: Callable[[Any], Any], parts: Sequence[Any], workers: int = 3, kill_after: int | None = None
) -> WorkerRun:
    """Compute `function(part)` for each part in worker processes, killing the worker that gets task `kill_after`.

    Tasks are counted from 1. Raises RuntimeError if the function fails or can't be pickled, or if every worker dies."""
    if workers < 1:
        raise ValueError(_("workers must be at least 1, but got {value}.", value=workers))
    if not IN_BROWSER:
        return _Controller(function, parts, workers, kill_after).run()
    try:
        results, turns = take_turns(function, parts, workers, kill_after)
    except Exception as error:
        raise TaskFailed(_describe(error)) from error
    attempts = [Attempt(part, worker, at_s, took_s, DONE if ok else DIED) for part, worker, at_s, took_s, ok in turns]
    return _completed_run(results, len(parts), attempts)


def main() -> None:
    """Run a worker, which answers each task with (result, error message) until the controller disconnects."""
    import cloudpickle

    controller = Parent(on_disconnect=lambda: os._exit(0))
    sys.stdout = sys.stderr  # line-buffered, so a task's output isn't lost when the worker is killed
    while True:
        task = controller.receive()
        try:
            function, part = pickle.loads(task)
            response = cloudpickle.dumps((function(part), ""))
        except BaseException as error:  # A task that calls exit() must not take down one worker after another.
            response = cloudpickle.dumps((None, _describe(error)))
        controller.respond(response)


def _describe(error: BaseException) -> str:
    return f"{type(error).__name__}: {error}"
