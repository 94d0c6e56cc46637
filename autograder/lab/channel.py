"""The worker's connection to the server: JSON lines on stdin and stdout.

The end of stdin tells the worker to exit, whether the learner canceled or the server died. It exits only inside
`interruptible`, so a submission or a grade is never left half written.
"""

import contextlib
import json
import os
import queue
import signal
import sys
import threading
from collections.abc import Iterator
from typing import Any


class Channel:
    def __init__(self) -> None:
        self._output = os.fdopen(os.dup(1), "w", encoding="ascii")
        self._output_lock = threading.Lock()  # each judge reports from its own thread
        os.dup2(2, 1)  # Redirect stdout to stderr, so that a print() in an instructor's check can't corrupt an event.
        self._requests: queue.SimpleQueue[dict[str, Any] | None] = queue.SimpleQueue()
        self._is_closed = self._is_interruptible = False
        signal.signal(signal.SIGTERM, lambda _number, _frame: self._close())
        threading.Thread(target=self._read_requests, daemon=True).start()

    def requests(self) -> Iterator[dict[str, Any]]:
        while not self._is_closed and (request := self._requests.get()):
            yield request

    @property
    def is_idle(self) -> bool:
        return not self._is_closed and self._requests.empty()

    def send(self, **event: Any) -> None:
        with contextlib.suppress(BrokenPipeError), self._output_lock:
            print(json.dumps(event), file=self._output, flush=True)

    @contextlib.contextmanager
    def interruptible(self) -> Iterator[None]:
        """Run a block that the server may cancel, which raises SystemExit inside it."""
        self._is_interruptible = True
        try:
            if self._is_closed:
                sys.exit()
            yield
        finally:
            self._is_interruptible = False

    def _close(self) -> None:
        self._is_closed = True
        self._requests.put(None)
        if self._is_interruptible:
            self._is_interruptible = False  # a second signal mustn't interrupt the judge's cleanup
            sys.exit()

    def _read_requests(self) -> None:
        with os.fdopen(os.dup(0), "rb") as pipe:
            for line in pipe:
                self._requests.put(json.loads(line))
        # A signal that arrives just before the main thread blocks on the queue wouldn't wake it.
        self._requests.put(None)
        # Only a signal can interrupt the main thread in the middle of a job.
        signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGTERM)
