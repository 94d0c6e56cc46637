"""One PostgreSQL server, with its own data directory and a private Unix socket.

1. The server doesn't listen on the network. Its socket is in the lab's folder, and the port only names the socket.
2. `kill` simulates a crash: every server process gets SIGKILL, so there's no shutdown checkpoint. The next `start`
   recovers from the write-ahead log (WAL).
3. The server runs under a watchdog, which requests an immediate shutdown if this process exits.
"""

import contextlib
import re
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

import psutil
import psycopg

from faultlab.i18n import _
from faultlab.live.postgres import binaries, connections, steps
from faultlab.live.watchdog import Watchdog, is_alive

START_LIMIT_S = 30.0
POLL_S = 0.01
USER = "postgres"
# The signals for a fast shutdown (with a checkpoint), an immediate shutdown (without one), and a crash.
FAST, AT_ONCE, GONE = "INT", "QUIT", "KILL"

SETTINGS = {
    "listen_addresses": "''",
    "archive_mode": "on",
    "wal_log_hints": "on",
    # Autovacuum rewrites pages about a minute after they change, so a result would depend on how fast the reader is.
    # For example, its WAL would repair the page that `PostgresLab.damage` corrupts.
    "autovacuum": "off",
    "wal_summary_keep_time": "0",  # An incremental backup needs every summary since its parent, however old that is.
    "shared_buffers": "16MB",
    "max_connections": "40",
    # The default, POSIX shared memory, would stay in /dev/shm after a kill.
    "dynamic_shared_memory_type": "mmap",
    "min_wal_size": "32MB",
    "max_wal_size": "256MB",
    # Promoting a standby that's waiting for more WAL can take this long. The default is 5 s.
    "wal_retrieve_retry_interval": "100ms",
    "log_min_messages": "log",
    "lc_messages": "'C'",
}


class Server:
    """A server whose data directory is `room / name`. `programs` is the folder that contains `postgres`."""

    def __init__(self, name: str, room: Path, port: int, programs: Path) -> None:
        self.name = name
        self.room = room
        self.port = port
        self.programs = programs
        self.data = room / name
        self.pid: int | None = None
        self.launcher: list[str] = []  # a command prefix that must exec its arguments, for example to set limits
        self.account = binaries.account()
        self._watchdog: Watchdog | None = None

    @property
    def running(self) -> bool:
        return self.pid is not None and is_alive(self.pid)

    def configure(self, **settings: str) -> None:
        """Append settings to `postgresql.auto.conf`, where they override earlier values."""
        with (self.data / "postgresql.auto.conf").open("a", encoding="utf-8") as file:
            file.writelines(f"{name} = {value}\n" for name, value in settings.items())

    def start(self) -> None:
        """Start the server and wait until it accepts connections. Raises ServerFailed with the error from its log."""
        if self.running:
            return
        self.stop()  # A server that crashed still has a watchdog.
        options = ["-D", str(self.data), "-p", str(self.port), "-k", str(self.room), "-c", f"cluster_name={self.name}"]
        self._watchdog = watchdog = Watchdog(
            server=[*self.launcher, self.programs / "postgres", *options],
            log=self.room / f"{self.name}.log",
            stop_signal=AT_ONCE,
            env=binaries._ENVIRONMENT,
            cwd=self.room,
            **self.account,
        )
        log_start = len(watchdog.read_log())
        self.pid = watchdog.start_server()
        deadline_s = time.monotonic() + START_LIMIT_S
        while True:
            with contextlib.suppress(psycopg.OperationalError), self.connect():
                return
            if not self.running or time.monotonic() > deadline_s:
                log = watchdog.read_log()[log_start:]
                self.stop(AT_ONCE)
                raise steps.ServerFailed(last_words(log))
            time.sleep(POLL_S)

    def stop(self, how: str = FAST) -> None:
        """Stop the server with a fast shutdown (FAST), an immediate shutdown (AT_ONCE), or a crash (GONE)."""
        watchdog, pid = self._watchdog, self.pid
        if watchdog is None:
            return
        if how == GONE and pid is not None:
            _kill_process_tree(pid)
        self._watchdog = self.pid = None  # Cleared after the kill, so that an interrupted kill can be retried.
        try:
            watchdog.end(how, timeout_s=START_LIMIT_S)
        except subprocess.TimeoutExpired:  # In a fast shutdown, a primary waits for its standbys, even a hung one.
            if pid is not None:
                _kill_process_tree(pid)
        if how == GONE:
            self._remove_shared_memory()

    def kill(self) -> None:
        self.stop(GONE)

    def _remove_shared_memory(self) -> None:
        """Remove the System V segment that a killed server leaks. Line 7 of its lock file has the key and the ID."""
        lock_file = self.data / "postmaster.pid"
        with contextlib.suppress(OSError, IndexError):
            segment_id = lock_file.read_text(encoding="utf-8").splitlines()[6].split()[1]
            subprocess.run(["ipcrm", "-m", segment_id], capture_output=True, check=False, timeout=10)
        lock_file.unlink(missing_ok=True)

    def connect(self, **options: Any) -> psycopg.Connection[Any]:
        """Open an autocommit connection as the superuser. Raises psycopg.OperationalError if the server is down."""
        settings = {"dbname": USER, "connect_timeout": 5, **options}
        return connections.connect(host=str(self.room), port=self.port, user=USER, autocommit=True, **settings)

    def ask(self, question: str, *values: Any) -> Any:
        """Run a query and return the first value of its first row, or None if there are no rows."""
        with self.connect() as connection:
            row = connection.execute(question, values or None).fetchone()
        return row[0] if row else None


def last_words(log: str) -> str:
    """Return the message of the last ERROR, FATAL, or PANIC in a server's log."""
    reason = last_info = ""
    for line in log.splitlines():
        match = re.search(r"\b(LOG|ERROR|FATAL|PANIC):  (.*)", line)
        # Connections that were rejected during startup are logged as FATAL too.
        if match is None or "the database system is" in line or "not yet accepting" in line:
            continue
        severity, message = match.groups()
        if severity == "LOG":
            last_info = message
        elif message.startswith("configuration file"):  # The invalid setting is named in the preceding LOG line.
            reason = last_info
        else:
            reason = message
    return reason or _("PostgreSQL failed to start and didn't log an error")


def _kill_process_tree(pid: int) -> None:
    with contextlib.suppress(psutil.NoSuchProcess):
        postmaster = psutil.Process(pid)
        postmaster.send_signal(signal.SIGSTOP)  # Otherwise, it would replace its children as they die.
        for process in [*postmaster.children(recursive=True), postmaster]:
            with contextlib.suppress(psutil.NoSuchProcess):
                process.kill()
