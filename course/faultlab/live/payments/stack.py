"""The processes of one run: the service, the processor, the primary, and the standby."""

import contextlib
import pickle
import subprocess
from pathlib import Path
from typing import Any

import psycopg

from faultlab.live.child import PythonChild, child_environment
from faultlab.live.payments.processor import JOURNAL
from faultlab.live.postgres import connections, failover_play, lab
from faultlab.live.watchdog import Watchdog

ROLE = "bank"
# With the default timeout of a second, a service that retries its deadlocks would spend the short drill waiting.
SETUP = f"""
DROP TABLE payments;
CREATE ROLE {ROLE} LOGIN;
ALTER SCHEMA public OWNER TO {ROLE};
ALTER ROLE {ROLE} SET deadlock_timeout = '50ms';
"""


class Program:
    """A restartable `python -m module`, which reads its pickled settings from standard input."""

    def __init__(self, module: str, settings: dict[str, Any], reaper: Watchdog) -> None:
        self._module = f"{__package__}.{module}"
        self._settings = settings
        self._watchdog = reaper
        self._log: Path = settings["folder"] / f"{module}.log"
        self._process: PythonChild | None = None

    def start(self) -> None:
        """Start the program without waiting for it to be ready."""
        arguments = ["-P", "-m", self._module]
        with self._log.open("wb") as log:
            self._process = PythonChild(
                *arguments, watchdog=self._watchdog, stdout=subprocess.DEVNULL, stderr=log, env=child_environment()
            )
        with contextlib.suppress(BrokenPipeError), self._process.stdin as stdin:
            stdin.write(pickle.dumps(self._settings))

    def kill(self) -> None:
        if self._process is not None:
            self._process.stop()
            self._process = None

    @property
    def crashed(self) -> bool:
        return self._process is not None and self._process.poll() is not None

    def last_error(self) -> str:
        return self._log.read_text(encoding="utf-8", errors="replace").strip().rpartition("\n")[2]


class Stack:
    """Starts everything, and leaves stopping it to `cleanup`. `code` is the shipped class."""

    def __init__(self, code: bytes, synchronous: bool, seed: int, cleanup: contextlib.ExitStack) -> None:
        self._synchronous = synchronous
        self.lab = cleanup.enter_context(lab.PostgresLab(payments=0, summarize_wal=False))
        self._primary = self.lab.server(lab.FIRST)  # until the failover
        self._administer(lab.FIRST, SETUP)
        step = self.lab.standby(lab.SECOND, synchronous=synchronous)
        if not step.told:  # A step that failed has no summary, only PostgreSQL's output in `said`.
            raise OSError(" ".join(step.said))
        self.folder = self.lab.room.path / "drill"
        self.folder.mkdir(mode=0o700)
        (self.folder / JOURNAL).touch()
        watchdog = Watchdog(self.folder)
        cleanup.callback(watchdog.end)
        self._database = {**failover_play.address(self.lab, ROLE), "connect_timeout": 10}
        self.service = Program("worker", {"folder": self.folder, "code": code, "database": self._database}, watchdog)
        self.processor = Program("processor", {"folder": self.folder, "seed": seed}, watchdog)
        for program in (self.service, self.processor):
            cleanup.callback(program.kill)
            program.start()

    def streaming(self) -> bool:
        """Return whether the standby has caught up and is in the right replication mode."""
        query = "SELECT count(*) > 0 FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = %s"
        if not self._primary.ask(query, "sync" if self._synchronous else "async"):
            return False
        # Commits that waited for the standby resume at its next report. Without new WAL, that can take ten seconds.
        self._primary.ask("SELECT pg_logical_emit_message(false, 'drill', '', flush => true)")
        return True

    def wal_position(self) -> str:
        return self._primary.ask("SELECT pg_current_wal_lsn()::text")

    def standby_has(self, position: str) -> bool:
        query = "SELECT count(*) > 0 FROM pg_stat_replication WHERE flush_lsn >= %s::pg_lsn"
        return self._primary.ask(query, position)

    def stall_replication(self) -> None:
        """Disconnect the standby, which takes effect once `replicating` is false."""
        self._administer(lab.SECOND, "ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()")

    def replicating(self) -> bool:
        return self._primary.ask("SELECT count(*) > 0 FROM pg_stat_replication")

    def connect(self, timeout_s: float) -> psycopg.Connection[Any]:
        """Return a connection to the current primary as the service's role, with a time limit for each statement."""
        return connections.connect(**self._database, options=f"-c statement_timeout={round(1000 * timeout_s)}")

    def _administer(self, server: str, *commands: str) -> None:
        with self.lab.server(server).connect() as connection:
            for command in commands:
                connection.execute(command)
