"""Servers of other programs that end when this process does, however it ends.

    kept = Kept(["redis-server", "--port", "7000"], folder)
    os.kill(kept.pid, signal.SIGKILL)
    kept.again()                                         # the same command, on what the dead one left behind
    kept.end()

1. A shell starts the server, says its process id, and starts it anew for each line that it reads.
2. The shell's input is a pipe that this process holds open. When it ends, at the latest because this process is gone,
   the shell kills the server and removes its folder, and the folder above when that is empty.
3. The shell has a session of its own: an interrupt of a notebook's kernel must not reach the server.

`Reaper` does the same cleanup for processes that the caller starts and waits for itself.
"""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess
import weakref
from collections.abc import Mapping, Sequence
from pathlib import Path

from faultlab.live.server import HOST

KEEPER = """
begin() { "$@" >> "$FAULTLAB_FOLDER/log" 2>&1 & echo $!; }
begin "$@"
while read -r _; do kill -9 $! 2> /dev/null; wait; begin "$@"; done
exec > /dev/null 2>&1
kill -9 $!; wait; rm -rf "$FAULTLAB_FOLDER"; rmdir "${FAULTLAB_FOLDER%/*}"
"""
# Each line lists the process groups that are alive. The second `rm` covers a file that a dying process created.
REAPER = """
groups=
while read -r line && [ "$line" != end ]; do groups=$line; done
for group in $groups; do kill -s KILL -- "-$group"; done
rm -rf "$1" || { sleep 1; rm -rf "$1"; }
"""


class Kept:
    """A server and its shell. `pid` is the server's process id; what it says goes to the file `log` in its folder."""

    def __init__(self, command: Sequence[str], folder: Path, environment: Mapping[str, str] = os.environ) -> None:
        self._shell = subprocess.Popen(
            ["sh", "-c", KEEPER, "sh", *command],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, bufsize=1,
            env={**environment, "FAULTLAB_FOLDER": str(folder)}, start_new_session=True,
        )  # fmt: skip
        self.pid = self._said()

    def _said(self) -> int:
        assert self._shell.stdout is not None
        return int(self._shell.stdout.readline())

    def _has_exited(self) -> bool:
        import psutil  # not available in a browser, which imports this module

        try:
            return bool(psutil.Process(self.pid).status() == psutil.STATUS_ZOMBIE)
        except psutil.NoSuchProcess:
            return True

    def again(self) -> None:
        """Start the server anew; returns before it answers."""
        assert self._shell.stdin is not None
        self._shell.stdin.write("again\n")
        self.pid = self._said()

    def end(self) -> None:
        """End the server, and remove its folder."""
        self._shell.communicate(timeout=10)


class Reaper:
    """A shell that kills the watched process groups and removes `folder` when this process ends, even by SIGKILL."""

    def __init__(self, folder: Path) -> None:
        self._groups: set[int] = set()
        self._shell = subprocess.Popen(
            ["sh", "-c", REAPER, "sh", str(folder)],
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, bufsize=0,
            start_new_session=True,
        )  # fmt: skip
        _reapers.add(self)

    def watch(self, group: int) -> None:
        self._groups.add(group)
        self._write(" ".join(map(str, self._groups)))

    def forget(self, group: int) -> None:
        """Stop watching a group that has ended, before its ID can be reused."""
        self._groups.discard(group)
        self._write(" ".join(map(str, self._groups)))

    def end(self) -> None:
        """Clean up now."""
        self._write("end")
        self._shell.communicate()

    def _write(self, line: str) -> None:
        assert self._shell.stdin is not None
        with contextlib.suppress(BrokenPipeError):
            self._shell.stdin.write(f"{line}\n".encode())


def _close_inherited_pipes() -> None:
    """A forked worker that held a reaper's pipe would keep it waiting after this process is gone."""
    for reaper in _reapers:
        assert reaper._shell.stdin is not None
        reaper._shell.stdin.close()


_reapers: weakref.WeakSet[Reaper] = weakref.WeakSet()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_close_inherited_pipes)


def free_ports(count: int) -> list[int]:
    """Free ports of the loopback, all different."""
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.socket()) for _port in range(count)]
        for sock in sockets:
            sock.bind((HOST, 0))
        return [sock.getsockname()[1] for sock in sockets]
