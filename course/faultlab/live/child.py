"""Python child processes that end when their parent does.

A child runs in its own session, so Ctrl-C reaches only the parent. It reads pickled messages from standard input, and
there are two ways to tie its life to the parent's:

1. A child that answers requests reads them through `Parent`, which notices when the pipe closes.
2. A child that may be paused or stuck is given a `Watchdog`, which kills its process group. Such a child must do
   nothing until it has read its first message, because the watchdog may not know about it before then.
"""

import contextlib
import os
import pickle
import queue
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from typing import IO, Any

from faultlab.i18n import language
from faultlab.live.watchdog import Watchdog


def child_environment() -> dict[str, str]:
    """Return an environment that gives a child this process's import path and language."""
    path = os.pathsep.join(map(os.path.abspath, sys.path))
    return {**os.environ, "PYTHONPATH": path, "FAULTLAB_LANGUAGE": language()}


class PythonChild(subprocess.Popen[bytes]):
    """Run `python *arguments`, with pipes for standard input and, by default, output. `options` go to `Popen`."""

    stdin: IO[bytes]

    def __init__(self, *arguments: str, watchdog: Watchdog | None = None, **options: Any) -> None:
        options.setdefault("stdout", subprocess.PIPE)
        super().__init__([sys.executable, *arguments], stdin=subprocess.PIPE, start_new_session=True, **options)
        self._watchdog = watchdog
        if watchdog is not None:
            watchdog.watch(self.pid)

    def call(self, request: Any) -> Any:
        """Send a request and return the response. Raises ConnectionError if the child exits or is stopped first."""
        assert self.stdout is not None
        try:
            _send(self.stdin, request)
            return pickle.load(self.stdout)
        except (OSError, EOFError, ValueError, pickle.UnpicklingError) as error:  # ValueError: `stop` closed a pipe
            raise ConnectionError("the child process exited") from error

    def stop(self, grace_s: float = 0.0) -> None:
        """Kill the child and close its pipes. With `grace_s`, first close its input and give it that long to exit."""
        if grace_s:
            with contextlib.suppress(OSError):
                self.stdin.close()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.wait(grace_s)
        self.kill_group()
        self.kill()  # `kill_group` does nothing for a child without a watchdog.
        self.wait()
        for pipe in filter(None, (self.stdin, self.stdout)):
            with contextlib.suppress(OSError):
                pipe.close()

    def kill_group(self) -> None:
        """Kill a watched child and anything that it started, and then tell the watchdog to forget it."""
        if self._watchdog is not None:
            # macOS reports PermissionError for a group that has only zombies.
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.killpg(self.pid, signal.SIGKILL)
            self._watchdog.forget(self.pid)
            self._watchdog = None


class Parent:
    """The child's end of `PythonChild.call`.

    A background thread reads the requests, so that it can call `on_disconnect` even while the main thread is busy."""

    def __init__(self, on_disconnect: Callable[[], object]) -> None:
        self._responses = os.fdopen(os.dup(1), "wb")
        os.dup2(2, 1)  # Send whatever the child prints to stderr, where it can't corrupt a response.
        self._requests: queue.SimpleQueue[Any] = queue.SimpleQueue()

        def listen() -> None:
            with contextlib.suppress(Exception), os.fdopen(os.dup(0), "rb") as pipe:
                while True:
                    self._requests.put(pickle.load(pipe))
            on_disconnect()

        threading.Thread(target=listen, daemon=True).start()

    def receive(self) -> Any:
        return self._requests.get()

    def respond(self, response: Any) -> None:
        with contextlib.suppress(BrokenPipeError):  # `on_disconnect` deals with this
            _send(self._responses, response)


def _send(pipe: IO[bytes], message: Any) -> None:
    pickle.dump(message, pipe)
    pipe.flush()
