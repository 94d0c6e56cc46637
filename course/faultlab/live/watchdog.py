"""Stop child processes and delete their files when this process exits, even if it's killed with SIGKILL.

A killed process can't clean up after itself, so a small shell script does it. The shell reads requests from a pipe that
only this process holds open. However this process exits, the OS closes the pipe, and the shell then:

1. Signals the server that it started, if any, and waits for it to exit.
2. Kills the process groups that it was asked to watch.
3. Deletes the folder that it was given, if any.

The shell runs in its own session, so interrupting a notebook's kernel doesn't reach it or its server. The script sticks
to what `sh` offers on both Linux and macOS.
"""

import contextlib
import os
import subprocess
import weakref
from collections.abc import Sequence
from pathlib import Path
from typing import Any

# Each request is a line: "start" (answered with the server's PID, `$!`), "watch GROUP..." (which replaces the list), or
# "end [SIGNAL]". The arguments after the first four are the server's command.
SCRIPT = """
folder=$1 parent=$2 log=$3 signal=$4 groups=
shift 4
trap : PIPE  # The owner may die before it has read the server's PID.

stop_server() {
    [ -n "$!" ] || return
    kill -"$signal" $!
    kill -CONT $!  # A paused server can't handle the signal.
    wait
}

while read -r request argument; do
    case $request in
        start) stop_server; "$@" >> "$log" 2>&1 < /dev/null & echo $! ;;
        watch) groups=$argument ;;
        end) signal=${argument:-$signal}; break ;;
    esac
done

stop_server
for group in $groups; do kill -s KILL -- "-$group"; done
# Retry for about 10 s, because a process that's still exiting may create more files.
tries=0
while [ -e "$folder" ] && [ $tries -lt 50 ]; do rm -rf "$folder" || sleep 0.2; tries=$((tries + 1)); done
[ -z "$parent" ] || rmdir "$parent"
"""


class Watchdog:
    """A shell that cleans up when `end` is called, this object is garbage-collected, or this process exits.

    `server` is the command that `start_server` runs. Its output goes to `log`, by default a file in `folder`.
    With `remove_parent`, the folder's parent is deleted too once it's empty, so several watchdogs can share one.
    `options`, such as `env` and `user`, go to `Popen`, and the server inherits them."""

    def __init__(
        self,
        folder: Path | None = None,
        *,
        server: Sequence[str | Path] = (),
        log: Path | None = None,
        stop_signal: str = "KILL",
        remove_parent: bool = False,
        **options: Any,
    ) -> None:
        self._log = log or (folder / "log" if folder else Path(os.devnull))
        self._groups: set[int] = set()
        parent = folder.parent if folder and remove_parent else ""
        self._shell = subprocess.Popen(
            ["sh", "-c", SCRIPT, "sh", folder or "", parent, self._log, stop_signal, *server],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            bufsize=0,
            start_new_session=True,
            **options,
        )
        assert self._shell.stdin is not None and self._shell.stdout is not None
        self._requests, self._pids = self._shell.stdin, self._shell.stdout
        # `subprocess` holds on to a dropped `Popen` while it's running, which would keep the pipe open.
        weakref.finalize(self, self._requests.close).atexit = False
        _watchdogs.add(self)

    def start_server(self) -> int:
        """Start the server, stopping any earlier one, and return its PID. It may not be accepting connections yet."""
        self._send("start")
        return int(self._pids.readline())

    def read_log(self) -> str:
        return self._log.read_text(encoding="utf-8", errors="replace") if self._log.exists() else ""

    def watch(self, group: int) -> None:
        self._groups.add(group)
        self._send("watch", *self._groups)

    def forget(self, group: int) -> None:
        """Stop watching a group that has exited, before its ID can be reused."""
        self._groups.discard(group)
        self._send("watch", *self._groups)

    def end(self, stop_signal: str = "", timeout_s: float | None = None) -> None:
        """Clean up now, optionally with a different signal for the server. Raises `subprocess.TimeoutExpired`."""
        if not self._requests.closed:
            self._send("end", stop_signal)
            self._shell.communicate(timeout=timeout_s)

    def _send(self, *words: object) -> None:
        with contextlib.suppress(BrokenPipeError, ValueError):  # The shell has exited, or we've closed the pipe.
            self._requests.write(" ".join(map(str, words)).encode() + b"\n")


def is_alive(pid: int) -> bool:
    """Whether a process is still running. A server that has exited may stay a zombie until its shell reaps it."""
    import psutil  # not available in a browser, which imports this module

    try:
        return bool(psutil.Process(pid).status() != psutil.STATUS_ZOMBIE)
    except psutil.NoSuchProcess:
        return False


def _close_inherited_pipes() -> None:
    """Close the pipes in a fork. Otherwise, it would keep the shells waiting after this process is gone."""
    for watchdog in _watchdogs:
        watchdog._requests.close()


_watchdogs: weakref.WeakSet[Watchdog] = weakref.WeakSet()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_close_inherited_pipes)
