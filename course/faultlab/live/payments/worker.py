"""The service's processes. Each worker has its own instance of the learner's class and its own connection.

A call is [method, *arguments]. The response is [OK, value], [ERROR, one line], or [DOWN, one line] if the database is
to blame.
"""

import contextlib
import linecache
import os
import pickle
import socket
import sys
import traceback
from pathlib import Path
from typing import Any

import psycopg

from faultlab.live.payments import processor, wire
from faultlab.live.postgres import connections

# The relay and the drill's own calls have separate workers, so that a slow one never holds up the clients.
API, RELAY, ADMIN = "api", "relay", "admin"
WORKERS = {API: 4, RELAY: 1, ADMIN: 1}
OK, ERROR, DOWN = "ok", "error", "down"
INSTALL, PING = "schema", "ping"
LINE_CHARS_MAX = 200


class Worker:
    def __init__(self, service: Any, database: dict[str, Any], folder: Path) -> None:
        self._service_class, self._database = service, database
        self._processor = processor.ProcessorClient(folder)
        self._db: psycopg.Connection[Any] | None = None
        self._instance: Any = None

    def serve(self, listener: socket.socket) -> None:
        while True:
            with listener.accept()[0] as connection, contextlib.suppress(ConnectionError):
                connection.sendall(wire.encode(self._respond(*wire.receive(connection))))

    def _respond(self, method: str, *arguments: Any) -> tuple[str, Any]:
        if method == PING:
            return OK, None
        try:
            return OK, self._call(method, arguments)
        except BaseException as error:
            status = DOWN if self._db is None or self._db.broken else ERROR
            if self._db is not None:
                self._db.close()  # rolls back whatever the call left unfinished
            return status, describe(error)
        finally:
            if self._db is not None and self._db.closed:
                self._db = self._instance = None

    def _call(self, method: str, arguments: tuple[Any, ...]) -> Any:
        if self._db is None:
            self._db = connections.connect(**self._database)
        if method == INSTALL:
            self._db.execute(self._service_class.schema)
            return None
        if self._instance is None:
            self._instance = self._service_class(self._db, self._processor)
        value = getattr(self._instance, method)(*arguments)
        if method == "balance":  # PostgreSQL's sum() returns a Decimal, which JSON can't carry.
            with contextlib.suppress(TypeError, ValueError, ArithmeticError):
                if value == int(value):
                    return int(value)
        return value if isinstance(value, str) and len(value) <= LINE_CHARS_MAX else repr(value)[:LINE_CHARS_MAX]


def describe(error: BaseException) -> str:
    """Describe an exception in one line, with the last line of the learner's code that it passed through."""
    message = " ".join(str(error).strip().partition("\n")[0].split())[:LINE_CHARS_MAX]
    text = type(error).__name__ + (f": {message}" if message else "")
    libraries = (str(Path(psycopg.__file__).parent), str(Path(os.__file__).parent), str(Path(__file__).parent))
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if not frame.filename.startswith(libraries)]
    if frames and frames[-1].line:
        text += f" ({frames[-1].name}: `{frames[-1].line[:LINE_CHARS_MAX]}`)"
    return text


def main() -> None:
    settings = pickle.load(sys.stdin.buffer)
    classes, _front_end, sources, _spare = pickle.loads(settings["code"])
    linecache.cache.update(sources)
    listeners = {name: wire.listen(settings["folder"] / name) for name in WORKERS}
    os.ftruncate(sys.stderr.fileno(), 0)  # the log is only for a failed start
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stderr.fileno())
    for name, count in WORKERS.items():
        for _worker in range(count):
            if os.fork() == 0:
                try:
                    Worker(classes["service"], settings["database"], settings["folder"]).serve(listeners[name])
                finally:
                    os._exit(1)
    os.wait()  # workers never exit, so the drill treats this process's exit as a crash


if __name__ == "__main__":
    main()
