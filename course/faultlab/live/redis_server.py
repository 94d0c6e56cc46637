"""A Redis server: a real Redis or Valkey if this machine has one that starts, or else fakeredis. `kind` says which.

This module never downloads a server, because checks use it under a time limit and during grading.

The real server runs without persistence on a free port of the loopback. It lives as long as a pipe that this process
holds open, so that it ends with this process, however that ends.

Redis has no plan of its own: the fault proxy breaks the connection, and answers in its place where an error reply is
wanted:

    FaultProxy(redis, plan=[error_reply("LOADING"), "pass"])

`operation()` sets one key and returns True, or raises `RedisError(prefix)` for an error reply, `ConnectionError` or
`TimeoutError`. SET is idempotent: the same SET twice leaves the same value. `sets` counts how many reached the
server.
"""

from __future__ import annotations

import re
import tempfile
import threading
import time
from pathlib import Path
from typing import Any

from faultlab.errors import RedisError
from faultlab.i18n import _
from faultlab.live.ports import free_ports
from faultlab.live.programs import fallback, find_redis
from faultlab.live.progress import ProgressLine
from faultlab.live.server import HOST, PATIENCE_S, Service, caused_by
from faultlab.live.watchdog import Watchdog, is_alive

PORTS_TRIED = 5

# What a real server says, by the first word of its reply.
REPLIES = {
    "LOADING": "LOADING Redis is loading the dataset in memory",
    "BUSY": "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
    "READONLY": "READONLY You can't write against a read only replica.",
    "OOM": "OOM command not allowed when used memory > 'maxmemory'.",
    "NOAUTH": "NOAUTH Authentication required.",
    "WRONGTYPE": "WRONGTYPE Operation against a key holding the wrong kind of value",
    "ERR": "ERR syntax error",
}


def error_reply(prefix: str) -> tuple[str, str]:
    """The step of a fault proxy's plan that answers with this Redis error; KeyError if `prefix` is unknown."""
    return ("answer", f"-{REPLIES[prefix]}\r\n")


class RedisServer(Service):
    """A Redis server on the loopback; `kind` is such as "redis-server 7.0.15" or "fakeredis 2.40.0"."""

    protocol = "redis"
    kind = ""

    def __init__(self, *, fake: bool = False) -> None:
        super().__init__()
        self._program = None if fake else find_redis()
        self._fake = self._program is None
        self._server: Any = None

    def start(self) -> None:
        if self._server:
            raise RuntimeError("RedisServer is already running. Call stop() before starting it again.")
        if not self._fake and (program := self._program):
            try:
                fallback.start_first_working(self._find, self._start_real)
            except OSError as error:
                ProgressLine("").finish(_("{problem}. Using a Redis emulator instead.", problem=error))
                fallback.skip(program)  # or every test case would try it and repeat the notice
                self._fake = True
        if self._fake:
            self._start_fake()

    def _find(self) -> Path:
        if self._program is not None and fallback.is_skipped(self._program):
            self._program = find_redis()
        if self._program is None:
            raise OSError(_("no other Redis or Valkey is installed"))
        return self._program

    def stop(self) -> None:
        server, self._server = self._server, None
        if server is None:
            return
        if self._fake:
            server.shutdown()
            self._thread.join()
            server.server_close()  # joins the threads of its connections
        else:
            server.end(timeout_s=5)

    def _start_real(self, program: Path) -> None:
        for _attempt in range(PORTS_TRIED):
            self.port = free_ports(1)[0]
            options = ["--port", str(self.port), "--bind", HOST, "--save", "", "--appendonly", "no", "--databases", "1"]
            server = Watchdog(Path(tempfile.mkdtemp(prefix="faultlab-redis-")), server=[program, *options])
            pid = server.start_server()
            while is_alive(pid):
                log = server.read_log()
                if "eady to accept connections" in log:
                    self._server = server
                    version = re.search(r"(?:version=| v=)([\d.]+\d)", log)
                    self.kind = f"{program.name} {version[1] if version else ''}".strip()
                    return
                time.sleep(0.002)
            lines = server.read_log().splitlines()
            server.end()
        raise OSError(_("Redis exited during startup: {log}", log=" ".join(" ".join(lines[-2:]).split())))

    def _start_fake(self) -> None:
        import importlib.metadata

        import fakeredis

        self._server = fakeredis.TcpFakeServer((HOST, 0))
        self._server.RequestHandlerClass = _counting(self._server.RequestHandlerClass, self)
        self._fake_sets = 0
        self.port = self._server.server_address[1]
        self.kind = f"fakeredis {importlib.metadata.version('fakeredis')}"
        self._thread = threading.Thread(
            target=self._server.serve_forever, args=(0.02,), name="faultlab-RedisServer", daemon=True
        )
        self._thread.start()

    @property
    def sets(self) -> int:
        """How many SET commands reached the server."""
        if self._fake:
            return self._fake_sets
        statistics = self.command("INFO", "commandstats")
        return statistics.get("cmdstat_set", {}).get("calls", 0)

    def get(self, key: str) -> str | None:
        """The value of `key`, asked of the server itself."""
        return self.command("GET", key)

    def command(self, *words: str) -> Any:
        """Any command, straight to the server, for what `operation` does not do."""
        client = self._client(HOST, self.port, PATIENCE_S)
        try:
            return client.execute_command(*words)
        finally:
            client.close()

    @staticmethod
    def _client(host: str, port: int, wait_s: float) -> Any:
        import redis
        from redis.backoff import NoBackoff
        from redis.retry import Retry

        # One attempt, and no handshake but the connection itself: the client's own retries would multiply the policy's.
        client = redis.Redis(
            host, port, socket_timeout=wait_s, socket_connect_timeout=wait_s, retry=Retry(NoBackoff(), 0), protocol=2,
            driver_info=None, decode_responses=True,
        )  # fmt: skip

        class Once(redis.Connection):
            def can_read(self, *args: Any, **how: Any) -> bool:
                """The pool asks this of a new connection, and connects again if it was reset in the meantime."""
                return False

        client.connection_pool.connection_class = Once
        return client

    def operation(
        self, key: str = "balance:42", value: str = "100", *, via: Any = None, timeout_s: float | None = None
    ) -> bool:
        """SET `key` to `value` and return True; RedisError, ConnectionError or TimeoutError if that fails."""
        import redis

        with self._exchange(via, timeout_s) as (host, port, wait_s):
            client = self._client(host, port, wait_s)
            try:
                return bool(client.set(key, value))
            except redis.TimeoutError as error:
                raise TimeoutError(str(error)) from error
            except redis.RedisError as error:
                raise _translated(error) from error
            finally:
                client.close()


def _translated(error: Any) -> Exception:
    """The course's exception for one of redis-py's.

    redis-py takes the first word off a reply that it has a class for, and keeps it as `status_code`; LOADING and
    NOAUTH even arrive as kinds of ConnectionError there.
    """
    import redis

    prefix = getattr(error, "status_code", None)
    if prefix:
        return RedisError(prefix)
    if isinstance(error, redis.ConnectionError):
        kind = ConnectionRefusedError if caused_by(error, ConnectionRefusedError) else ConnectionResetError
        return kind(str(error))
    word = str(error).partition(" ")[0]
    return RedisError(word if word.isupper() else "ERR")


def _counting(handler: type, server: RedisServer) -> type:
    """fakeredis's connection handler, which counts the SET commands that it reads: fakeredis keeps no statistics."""

    class Lines:
        def __init__(self, file: Any) -> None:
            self.file = file

        def readline(self) -> bytes:
            line = self.file.readline()
            if line.upper() == b"SET\r\n":
                server._fake_sets += 1
            return line

        def __getattr__(self, name: str) -> Any:
            return getattr(self.file, name)

    class Counting(handler):
        def setup(self) -> None:
            super().setup()
            self.rfile = Lines(self.rfile)

    return Counting
