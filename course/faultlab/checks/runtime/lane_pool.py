"""Runs one test case's overlapping calls. It reuses their threads, because starting one costs more than most calls do.

No thread serves two cases, so thread-local data can't leak between them. This file is copied into the sandbox.
"""

from collections.abc import Callable
from time import monotonic, sleep  # bound now, because the learner's code may replace them
from typing import Any

from faultlab.sim import lanes

NO_THREAD_S = 1.0  # how long to keep trying if a thread can't be started
Outcome = tuple[object, BaseException | None]  # a value and an error


class LanePool:
    def __init__(self) -> None:
        # Each lane has a `lanes.Queue` of jobs, in which None means "exit".
        self._inboxes: list[Any] = []
        self._idle: list[Any] = []
        self._reuses_lanes = not lanes.are_stacks()  # a browser counts a waiting lane as unfinished work

    def submit(self, function: Callable[[], object], on_done: Callable[[Outcome], None]) -> None:
        inbox = self._idle.pop() if self._idle and self._reuses_lanes else lanes.Queue()
        inbox.put((function, on_done))
        if inbox not in self._inboxes:
            self._inboxes.append(inbox)
            start_lane(lambda: self._serve(inbox), name="test case")

    def close(self) -> None:
        """Have each lane exit after its current call. This doesn't wait, because a call may never return."""
        self._reuses_lanes = False
        for inbox in self._inboxes:
            inbox.put(None)

    def _serve(self, inbox: Any) -> None:
        while job := inbox.get():
            function, on_done = job
            try:
                outcome: Outcome = (function(), None)
            except BaseException as error:
                outcome = (None, error)
            # This comes first, so that which lane gets the next call doesn't depend on timing.
            self._idle.append(inbox)
            on_done(outcome)
            if not self._reuses_lanes:
                return


def start_lane(function: Callable[[], None], name: str) -> None:
    deadline_s = monotonic() + NO_THREAD_S
    while True:
        try:
            lanes.start(function, name=name)
            return
        except RuntimeError:  # another sandbox may have used up a shared limit on threads
            if lanes.are_stacks() or monotonic() > deadline_s:
                raise
            sleep(0.01)
