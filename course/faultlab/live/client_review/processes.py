"""Starts the client's processes, and makes sure that none of them outlives the run."""

import contextlib
import os
import secrets
import signal
import subprocess
import tempfile
from pathlib import Path
from typing import Self

import psutil

from faultlab.live.server import HOST
from faultlab.live.watchdog import Watchdog

MARK = "FAULTLAB_CLIENT_RUN"


class Processes:
    """A context manager with a temporary `folder`. If this process is killed, a watchdog cleans up instead."""

    def __init__(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="faultlab-client-"))
        self._watchdog = Watchdog(self.folder)
        self._running: set[subprocess.Popen[bytes]] = set()
        # A proxy would take the client's requests off this machine.
        direct = ",".join(filter(None, (HOST, os.environ.get("no_proxy") or os.environ.get("NO_PROXY"))))
        self._environment = {**os.environ, "no_proxy": direct, "NO_PROXY": direct, MARK: secrets.token_hex()}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        for process in list(self._running):
            self.stop(process)
        self._kill_strays()
        self._watchdog.end()

    def start(self, command: list[str], errors: Path | None) -> subprocess.Popen[bytes]:
        with open(errors or os.devnull, "wb") as stderr:
            process = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=stderr,
                env=self._environment,
                start_new_session=True,
            )
        self._running.add(process)
        self._watchdog.watch(process.pid)
        return process

    def stop(self, process: subprocess.Popen[bytes]) -> None:
        # macOS reports PermissionError for a group that has only zombies.
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
        self._watchdog.forget(process.pid)
        self._running.discard(process)

    def _kill_strays(self) -> None:
        """Kill the descendants that have left their process groups, as `timeout` and daemons do."""
        killed: set[int] = set()
        while strays := {pid for pid in psutil.pids() if pid not in killed and self._is_ours(pid)}:
            for pid in strays:
                with contextlib.suppress(ProcessLookupError, PermissionError):
                    os.kill(pid, signal.SIGKILL)
            killed |= strays

    def _is_ours(self, pid: int) -> bool:
        try:
            return bool(psutil.Process(pid).environ().get(MARK) == self._environment[MARK])
        except psutil.Error, OSError:
            return False


def cpu_s(process: subprocess.Popen[bytes]) -> float:
    """Return the CPU time that a process and its descendants have used."""
    total_s = 0.0
    with contextlib.suppress(psutil.Error):
        root = psutil.Process(process.pid)
        for member in (root, *root.children(recursive=True)):
            total_s += sum(member.cpu_times()[:2])
    return total_s
