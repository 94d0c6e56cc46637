"""One PostgreSQL server: a data directory, a process of its own, and a unix socket that nobody else reaches.

1. Nothing listens on a network. The socket lies in the laboratory's folder, and its number tells the servers apart.
2. `kill` is what a power cut does: every process of the server gets SIGKILL at once, and no farewell is written. What
   was on the disk stays, and the next `start` recovers from the write-ahead log.
3. A shell stands between this process and the server. It reads from a pipe, and when the pipe ends, because this
   process ended, however it did, the shell stops the server.
"""

from __future__ import annotations

import contextlib
import re
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import psutil
import psycopg

from faultlab.i18n import _
from faultlab.live.postgres.binaries import _ENVIRONMENT, account
from faultlab.live.postgres.steps import ServerFailed

START_LIMIT_S = 30.0
POLL_S = 0.01
USER = "postgres"
FAST, AT_ONCE, GONE = "INT", "QUIT", "KILL"  # signals by which PostgreSQL shuts down in order, or does not

KEEPER = """
"$@" >> "$FAULTLAB_LOG" 2>&1 < /dev/null &
echo $!
read -r how
kill -"${how:-QUIT}" $! 2> /dev/null
kill -CONT $! 2> /dev/null  # in case its owner died halfway through `_kill_family`
wait $!
"""

SETTINGS = {
    "listen_addresses": "''",
    "archive_mode": "on",
    "wal_log_hints": "on",
    "shared_buffers": "16MB",
    "max_connections": "40",
    # The default, POSIX shared memory, would stay in /dev/shm after a kill.
    "dynamic_shared_memory_type": "mmap",
    "min_wal_size": "32MB",
    "max_wal_size": "256MB",
    # A standby that is promoted while it looks for more log does so only after this time, which is 5 s by default.
    "wal_retrieve_retry_interval": "100ms",
    "log_min_messages": "log",
    "lc_messages": "'C'",
}


class Server:
    """The server `name` on the data directory of that name; `programs` is where `postgres` lies."""

    def __init__(self, name: str, room: Path, port: int, programs: Path) -> None:
        self.name, self.room, self.port, self.programs = name, room, port, programs
        self.data = room / name
        self._keeper: subprocess.Popen[str] | None = None
        self.pid: int | None = None
        self.launcher: list[str] = []  # a command prefix that must exec its arguments, for example to set limits
        self.account = account()

    @property
    def running(self) -> bool:
        return self.pid is not None and _alive(self.pid)

    # -------- its life

    def configure(self, **settings: str) -> None:
        """Write settings behind those that are there; the last one counts."""
        lines = [f"{name} = {value}\n" for name, value in settings.items()]
        with (self.data / "postgresql.auto.conf").open("a", encoding="utf-8") as file:
            file.writelines(lines)

    def start(self) -> None:
        """Start the server and wait until it answers; OSError with its own last words if it does not."""
        if self.running:
            return
        self.stop()  # ends the shell of a server that died by itself
        log = self.room / f"{self.name}.log"
        began = log.stat().st_size if log.exists() else 0
        self._keeper = subprocess.Popen(
            ["sh", "-c", KEEPER, "sh", *self.launcher, self.programs / "postgres", "-D", self.data,
             "-p", str(self.port), "-k", self.room, "-c", f"cluster_name={self.name}"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, bufsize=1,
            env={**_ENVIRONMENT, "FAULTLAB_LOG": str(log)}, cwd=self.room,
            start_new_session=True,  # an interrupt of the notebook's kernel must not reach the server
            **self.account,
        )  # fmt: skip
        assert self._keeper.stdout is not None
        self.pid = int(self._keeper.stdout.readline())
        end_s = time.monotonic() + START_LIMIT_S
        while True:
            with contextlib.suppress(psycopg.OperationalError), self.connect():
                return
            if not self.running or time.monotonic() > end_s:
                said = log.read_text(encoding="utf-8", errors="replace")[began:]
                self.stop(AT_ONCE)
                raise ServerFailed(last_words(said))
            time.sleep(POLL_S)

    def stop(self, how: str = FAST) -> None:
        """Shut down: in order, at once without a checkpoint, or as a power cut does."""
        keeper, pid = self._keeper, self.pid
        if keeper is None:
            return
        if how == GONE and pid is not None:
            _kill_family(pid)
        self._keeper = self.pid = None  # only now, so that `stop` still works after an interrupted kill
        try:
            keeper.communicate(f"{how}\n", timeout=START_LIMIT_S)
        except BrokenPipeError:
            pass
        except subprocess.TimeoutExpired:  # in good order a primary waits for its standbys, also for one that hangs
            if pid is not None:
                _kill_family(pid)
        if how == GONE:
            self._forget_memory()

    def kill(self) -> None:
        """SIGKILL for every process of the server at once."""
        self.stop(GONE)

    def _forget_memory(self) -> None:
        """Remove what a killed server leaves behind outside of its folder: its lock file tells the segment's number."""
        lock = self.data / "postmaster.pid"
        with contextlib.suppress(OSError, IndexError):
            segment = lock.read_text(encoding="utf-8").splitlines()[6].split()[1]
            subprocess.run(["ipcrm", "-m", segment], capture_output=True, check=False, timeout=10)
        lock.unlink(missing_ok=True)

    # -------- talking to it

    def connect(self, **options: Any) -> psycopg.Connection[Any]:
        """A new connection, in autocommit; psycopg.OperationalError if nobody is there."""
        settings = {"dbname": USER, "connect_timeout": 5, **options}
        return psycopg.connect(host=str(self.room), port=self.port, user=USER, autocommit=True, **settings)

    def ask(self, question: str, *values: Any) -> Any:
        """The first value of the first row that `question` gives."""
        with self.connect() as connection:
            row = connection.execute(question, values or None).fetchone()
        return row[0] if row else None


def last_words(log: str) -> str:
    """The reason for an end, out of a server's log: its last ERROR, FATAL or PANIC."""
    reason = remark = ""
    for line in log.splitlines():
        found = re.search(r"\b(LOG|ERROR|FATAL|PANIC):  (.*)", line)
        # What a client was told while the server came up is no reason.
        if found is None or "the database system is" in line or "not yet accepting" in line:
            continue
        if found[1] == "LOG":
            remark = found[2]
        else:  # what is wrong in a file of settings stands in the line before
            reason = remark if found[2].startswith("configuration file") else found[2]
    return reason or _("PostgreSQL failed to start and didn't log an error")


def _alive(pid: int) -> bool:
    try:
        return psutil.Process(pid).status() != psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return False


def _family(pid: int) -> Iterator[psutil.Process]:
    with contextlib.suppress(psutil.NoSuchProcess):
        parent = psutil.Process(pid)
        parent.send_signal(signal.SIGSTOP)  # or it would start new ones for those that die
        yield from parent.children(recursive=True)
        yield parent


def _kill_family(pid: int) -> None:
    for process in _family(pid):
        with contextlib.suppress(psutil.NoSuchProcess):
            process.kill()
