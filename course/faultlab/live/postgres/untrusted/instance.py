"""A new server in its own folder, copied from a data directory that's initialized once per process."""

import atexit
import subprocess
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path

from faultlab.live.postgres import binaries, steps
from faultlab.live.postgres.folder import Room
from faultlab.live.postgres.server import AT_ONCE, USER, Server
from faultlab.live.programs import fallback

LEARNER = "learner"
DATABASE = "postgres"
DATA = "data"
PORT = 5432  # only part of the socket's file name
FIRST_USER_OID = 16384  # PostgreSQL reserves lower OIDs for its own objects.
SETUP_LIMIT_S = 120

SETTINGS = {
    "listen_addresses": "''",
    "unix_socket_permissions": "0700",
    "fsync": "off",
    "synchronous_commit": "on",  # Otherwise, hint bits and row placement would depend on timing.
    "full_page_writes": "off",
    "wal_level": "minimal",
    "max_wal_senders": "0",
    "min_wal_size": "4MB",
    "max_wal_size": "16MB",
    "checkpoint_completion_target": "0",
    "shared_buffers": "16MB",
    "dynamic_shared_memory_type": "mmap",  # inside the data directory, so nothing can be left in /dev/shm
    # Without statistics, workers, or JIT, a query always gets the same plan and runs in one process.
    "autovacuum": "off",
    "track_counts": "off",
    "max_worker_processes": "0",
    "max_parallel_workers_per_gather": "0",
    "jit": "off",
    "timezone": "UTC",
    "log_min_messages": "fatal",
    "log_min_error_statement": "panic",
}

# Single-user mode ends a statement at each newline, so there are no semicolons.
# Without CREATE on the database, the role can't install even trusted extensions.
SETUP = f"""
CREATE ROLE {LEARNER} LOGIN
GRANT CREATE ON SCHEMA public TO PUBLIC
ALTER ROLE {USER} SET search_path = pg_catalog, pg_temp
UPDATE pg_database SET datistemplate = false
DROP DATABASE template0
DROP DATABASE template1
"""


class Instance:
    """A running server. `settings` add to the defaults above, and `ulimits` are arguments for the shell's `ulimit`.

    `sandbox` is a command prefix. It runs as our own user, so it must drop root privileges itself."""

    def __init__(self, settings: Mapping[str, str], ulimits: Sequence[str] = (), sandbox: Sequence[str] = ()) -> None:
        template = _template()
        self.room = Room()
        self.server = Server(DATA, self.room.path, PORT, binaries.programs())
        script = "".join(f"ulimit {limit}; " for limit in ulimits) + 'exec "$@"'
        self.server.launcher = ["sh", "-c", script, "sh", *sandbox]
        if sandbox:
            self.server.account = {}
        self.socket = self.room.path / f".s.PGSQL.{PORT}"
        try:
            _run(self.room, "cp", "-Rp", template.path / DATA, DATA)
            self.server.configure(**SETTINGS, **settings)
            self.server.start()
        except BaseException:
            self.destroy()
            raise

    def destroy(self) -> None:
        """Stop the server and delete its folder. SQL can't catch or delay an immediate shutdown."""
        self.server.stop(AT_ONCE)
        self.room.remove()


def _template() -> Room:
    return binaries._start_first_working(_initialize)


@cache
def _initialize(folder: Path) -> Room:
    initdb, postgres = folder / "initdb", folder / "postgres"
    room = Room()
    try:
        options = ["-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync", "--wal-segsize=1"]
        _run(room, initdb, "-D", DATA, "-U", USER, *options)
        _run(room, postgres, "--single", "-F", "-D", DATA, "-c", "exit_on_error=on", DATABASE, stdin=SETUP)
        if not fallback.is_downloaded(postgres):
            _start_once(Server(DATA, room.path, PORT, folder))
    except BaseException:
        room.remove()
        raise
    atexit.register(room.remove)
    return room


def _start_once(server: Server) -> None:
    """Some builds work in single-user mode but fail as a server. Find that out before a check depends on it."""
    config_file = server.data / "postgresql.auto.conf"
    original = config_file.read_bytes()
    server.configure(**SETTINGS)
    try:
        server.start()
    finally:
        server.stop()
    config_file.write_bytes(original)


def _run(room: Room, *command: str | Path, stdin: str = "") -> None:
    name = Path(command[0]).name
    try:
        result = binaries._run_unprivileged(
            *command, input=stdin, errors="replace", cwd=room.path, env=binaries._ENVIRONMENT, timeout=SETUP_LIMIT_S
        )
    except subprocess.TimeoutExpired as error:
        raise steps.ServerFailed(f"{name} timed out") from error
    if result.returncode:
        raise steps.ServerFailed((result.stderr.strip() or f"{name} failed").splitlines()[0])
