"""A child process of the cluster, as the parent sees it.

It reads its pickled settings from standard input, and then exchanges frames with the parent over a socket pair. It has
its own session, so interrupting a notebook's kernel doesn't reach it.

Watching it takes no threads. Each would reserve tens of megabytes of address space, which may be limited.
"""

import asyncio
import contextlib
import io
import itertools
import os
import pickle
import signal
import socket
import subprocess
from collections.abc import Callable
from typing import Any

from faultlab.live.child import PythonChild, child_environment
from faultlab.live.nodes.runner import Frame
from faultlab.live.nodes.transport import Connection
from faultlab.live.watchdog import Watchdog

UP, PAUSED, CRASHED = "up", "paused", "crashed"
LINE_BYTES_MAX = 2000
_POLL_S, _EXIT_POLL_S = 0.02, 0.001


class Child:
    """A `python -m module` process, whose callbacks all run on the event loop.

    `on_status` reports stops, continuations, and the exit, but may miss a brief stop. `on_line` gets the output."""

    def __init__(
        self, on_frame: Callable[[Frame], None], on_status: Callable[[str], None], on_line: Callable[[str], None]
    ) -> None:
        self._on_frame, self._on_status, self._on_line = on_frame, on_status, on_line
        self._loop = asyncio.get_running_loop()
        self._questions: dict[int, asyncio.Future[Any]] = {}
        self._question_numbers = itertools.count()
        self._process: PythonChild | None = None
        self.connection = Connection(self._receive)
        self.last_line = ""
        self.exit_code: int | None = None  # negative for a signal, as in `subprocess`

    async def spawn(self, module: str, title: str, settings: dict[str, Any], reaper: Watchdog) -> None:
        """Start the process. `title` identifies it in `ps`. It inherits any descriptor in `settings["listener"]`."""
        parent_end, child_end = socket.socketpair()
        with child_end, contextlib.ExitStack() as on_failure:
            transport, _protocol = await self._loop.create_connection(lambda: self.connection, sock=parent_end)
            on_failure.callback(transport.abort)
            pickled = pickle.dumps({**settings, "control": child_end.fileno()})
            environment = {
                **child_environment(),
                "PYTHONIOENCODING": "utf-8:backslashreplace",
                "MALLOC_ARENA_MAX": "1",  # otherwise, glibc reserves 64 MiB for each thread
            }
            descriptors = {child_end.fileno(), settings.get("listener", child_end.fileno())}
            arguments = ["-P", "-u", "-m", module, title]
            self._process = PythonChild(
                *arguments, watchdog=reaper, stderr=subprocess.STDOUT, env=environment, pass_fds=descriptors
            )
            on_failure.pop_all()
        self.pid = self._process.pid
        self._watcher = asyncio.create_task(self._watch(self._process, pickled))

    async def ask(self, *question: Any) -> Any:
        """Return the child's answer. Raises ConnectionError if it exits first, or if its input queue is full."""
        number = next(self._question_numbers)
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
        if self._process is not None:
            self.signal(signal.SIGKILL)
            await asyncio.shield(self._watcher)

    def _receive(self, frame: Frame) -> None:
        if frame[0] != "answer":
            self._on_frame(frame)
        elif (answer := self._questions.get(frame[1])) and not answer.done():
            answer.set_result(frame[2])

    def _record_line(self, line: bytes) -> None:
        self.last_line = line.decode(errors="replace").rstrip()
        self._on_line(self.last_line)

    async def _watch(self, process: PythonChild, pickled: bytes) -> None:
        stdout, lines = await self._loop.connect_read_pipe(lambda: _Lines(self._record_line), process.stdout)
        stdin, _protocol = await self._loop.connect_write_pipe(asyncio.Protocol, process.stdin)
        stdin.write(pickled)
        stdin.close()
        process.returncode = self.exit_code = await self._wait_for_exit()  # We reap it, so `Popen` must be told.
        process.kill_group()  # anything that a handler started
        # Its last frames and lines may still be unread. The timeout covers a descendant that left the process group.
        await asyncio.wait([self.connection.closed, lines.closed], timeout=1)
        self.connection.transport.abort()
        stdout.close()
        self._on_status(CRASHED)
        for answer in self._questions.values():
            if not answer.done():
                answer.set_exception(ConnectionError())

    async def _wait_for_exit(self) -> int:
        """Report stops and continuations until the process exits, and return its exit code."""
        while True:
            try:
                changed_pid, status = os.waitpid(self.pid, os.WNOHANG | os.WUNTRACED | os.WCONTINUED)
            except ChildProcessError:  # the parent ignores SIGCHLD
                return 0
            if changed_pid and (os.WIFEXITED(status) or os.WIFSIGNALED(status)):
                return os.waitstatus_to_exitcode(status)
            if changed_pid:
                self._on_status(PAUSED if os.WIFSTOPPED(status) else UP)
            elif self.connection.closed.done():  # it's about to exit
                await asyncio.sleep(_EXIT_POLL_S)
            else:
                await asyncio.wait([self.connection.closed], timeout=_POLL_S)


class _Lines(asyncio.Protocol):
    """Splits a pipe's output into lines of at most LINE_BYTES_MAX bytes."""

    def __init__(self, on_line: Callable[[bytes], None]) -> None:
        self.closed: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._on_line = on_line
        self._unfinished = b""

    def data_received(self, data: bytes) -> None:
        buffer = io.BytesIO(self._unfinished + data)
        self._unfinished = b""
        while line := buffer.readline(LINE_BYTES_MAX):
            if line.endswith(b"\n") or len(line) == LINE_BYTES_MAX:
                self._on_line(line)
            else:
                self._unfinished = line

    def connection_lost(self, exc: Exception | None) -> None:
        if self._unfinished:
            self._on_line(self._unfinished)
        self.closed.set_result(None)
