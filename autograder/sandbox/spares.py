"""Workers that are started ahead of time. A spare has run none of the learner's code, and is used only once."""

from collections.abc import Callable
from contextlib import suppress

from autograder.sandbox.process import Limits, SandboxedProcess


class Spares:
    def __init__(self) -> None:
        self._workers: list[SandboxedProcess] = []

    def fill(self, count: int, limits: Limits, start: Callable[[Limits], SandboxedProcess]) -> None:
        if any(worker.limits != limits for worker in self._workers):
            self.close()
        while len(self._workers) < count:
            worker = start(limits)
            worker.send({"op": "preload"})
            worker._park()
            self._workers.append(worker)

    def take(self, limits: Limits) -> SandboxedProcess | None:
        """Return a live worker with these limits, if there is one. Any others that come up are discarded."""
        with suppress(IndexError):
            while worker := self._workers.pop():
                if worker.limits == limits and worker._resume():
                    return worker
                worker.kill()
        return None

    def close(self) -> None:
        while self._workers:
            self._workers.pop().kill()
