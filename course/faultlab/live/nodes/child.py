"""A child process of the cluster, as the parent sees it.

It reads its pickled settings from standard input, and then exchanges frames with the parent over a socket pair. It has
its own session, so interrupting a notebook's kernel doesn't reach it.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import os
import pickle
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Callable
from typing import Any

from faultlab.i18n import language
from faultlab.live.keeper import Reaper
from faultlab.live.nodes.runner import Frame
from faultlab.live.nodes.transport import Connection

UP, PAUSED, CRASHED = "up", "paused", "crashed"
LINE_BYTES_MAX = 2000


class Child:
    """`python -m module`. `on_status` reports every stop, continuation, and exit, whoever caused it.

    `on_line` gets the output from another thread. Everything else happens on the event loop.
    """

    def __init__(
        self, on_frame: Callable[[Frame], None], on_status: Callable[[str], None], on_line: Callable[[str], None]
    ) -> None:
        self._on_frame, self._on_status, self._on_line = on_frame, on_status, on_line
        self._loop = asyncio.get_running_loop()
        self._questions: dict[int, asyncio.Future[Any]] = {}
        self._numbers = itertools.count()
        self._process: subprocess.Popen[bytes] | None = None
        self._threads: list[threading.Thread] = []
        self.connection = Connection(self._receive)
        self.last_line = ""
        self.exit_code: int | None = None  # negative for a signal, as in `subprocess`

    async def spawn(self, module: str, title: str, settings: dict[str, Any], reaper: Reaper) -> None:
        """Start the process. `title` identifies it in `ps`. It inherits any descriptor in `settings["listener"]`."""
        ours, theirs = socket.socketpair()
        with theirs:
            await self._loop.create_connection(lambda: self.connection, sock=ours)
            environment = {
                **os.environ,
                "PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path)),
                "PYTHONIOENCODING": "utf-8:backslashreplace",
                "FAULTLAB_LANGUAGE": language(),
            }
            self._process = process = subprocess.Popen(
                [sys.executable, "-P", "-u", "-m", module, title],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=environment,
                pass_fds=[theirs.fileno(), settings.get("listener", theirs.fileno())], start_new_session=True,
            )  # fmt: skip
            data = pickle.dumps({**settings, "control": theirs.fileno()})
        # The child does nothing before it has its settings, so it can't escape the reaper.
        self.pid = process.pid
        reaper.watch(self.pid)
        reaped = self._loop.create_future()
        self._ended = asyncio.create_task(self._end(reaped, reaper))
        for target, argument in ((self._wait, reaped), (self._pipe, data)):
            self._threads.append(threading.Thread(target=target, args=(argument,), name="faultlab-child", daemon=True))
            self._threads[-1].start()

    async def ask(self, *question: Any) -> Any:
        """The child's answer. Raises ConnectionError if it exits first, or if it's too far behind to be asked."""
        number = next(self._numbers)
        self._questions[number] = answer = self._loop.create_future()
        try:
            if not self.connection.send(["ask", number, *question]):
                raise ConnectionError
            return await answer
        finally:
            del self._questions[number]

    def signal(self, number: int) -> None:
        if self._process is not None and self.exit_code is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, number)

    async def kill(self) -> None:
        """Send SIGKILL, and wait until the process is gone."""
        if self._process is not None:
            self.signal(signal.SIGKILL)
            await asyncio.shield(self._ended)

    def _receive(self, frame: Frame) -> None:
        if frame[0] != "answer":
            self._on_frame(frame)
        elif (answer := self._questions.get(frame[1])) and not answer.done():
            answer.set_result(frame[2])

    def _wait(self, reaped: asyncio.Future[None]) -> None:
        assert self._process is not None
        status = 0
        with contextlib.suppress(ChildProcessError):  # the parent ignores SIGCHLD
            while True:
                _pid, status = os.waitpid(self.pid, os.WUNTRACED | os.WCONTINUED)
                if os.WIFEXITED(status) or os.WIFSIGNALED(status):
                    break
                self._loop.call_soon_threadsafe(self._on_status, PAUSED if os.WIFSTOPPED(status) else UP)
        self._process.returncode = self.exit_code = os.waitstatus_to_exitcode(status)
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(self.pid, signal.SIGKILL)  # anything that a handler started
        self._loop.call_soon_threadsafe(reaped.set_result, None)

    def _pipe(self, settings: bytes) -> None:
        assert self._process is not None and self._process.stdin is not None and self._process.stdout is not None
        with contextlib.suppress(BrokenPipeError), self._process.stdin as stdin:
            stdin.write(settings)
        with self._process.stdout as stdout:
            while line := stdout.readline(LINE_BYTES_MAX):
                self.last_line = line.decode(errors="replace").rstrip()
                self._on_line(self.last_line)

    async def _end(self, reaped: asyncio.Future[None], reaper: Reaper) -> None:
        await reaped
        reaper.forget(self.pid)
        # Its last frames and lines may still be unread. The timeouts cover a descendant that left the process group.
        await asyncio.wait([self.connection.closed], timeout=1)
        self.connection.transport.abort()
        for thread in self._threads:
            await asyncio.to_thread(thread.join, 1)
        self._on_status(CRASHED)
        for answer in self._questions.values():
            if not answer.done():
                answer.set_exception(ConnectionError())
