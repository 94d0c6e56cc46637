"""What stands for servers where Python runs in a browser, which starts no programs and opens no sockets.

1. A real PostgreSQL, etcd or Redis is a recorded run there, and `say_recorded` tells so in one line.
2. An `HTTPServer` answers all the same, in the page itself. `Wire` takes the place of the socket between it and its
   client, so that urllib3 and `http.client` do there what they always do: wait, read a status, try again.
3. Workers take turns in the one process that there is (`turns.py`).
"""

from __future__ import annotations

import itertools
import socket
import sys
from collections.abc import Callable
from io import BytesIO
from typing import Any

from faultlab.i18n import _
from faultlab.sim.ticks import NEEDED as IN_BROWSER

__all__ = ["IN_BROWSER", "Wire", "close", "open_in_page", "say_recorded"]

# From a client's request to the answer, which may break off with an exception.
Answer = Callable[[bytes], tuple[bytes, Exception | None]]

_open: dict[int, Answer] = {}
_ports = itertools.count(49_152)


def say_recorded(program: str) -> None:
    """Tell a reader in a browser that this is a recording, and where the program itself runs."""
    print(
        _(
            "{program} can't run in a browser, so this output is from a recorded run. To run it live, install the "
            "course or open it on Binder.",
            program=program,
        )
    )


class _Broken(BytesIO):
    """An answer that ends with an error."""

    def __init__(self, data: bytes, error: Exception) -> None:
        super().__init__(data)
        self._error = error

    def readinto(self, buffer: Any) -> int:
        return super().readinto(buffer) or self._fail()

    def read(self, size: int | None = -1) -> bytes:
        data = super().read(size)
        return data if len(data) == size else self._fail()

    def readline(self, size: int | None = -1) -> bytes:
        return super().readline(size) or self._fail()

    def _fail(self) -> Any:
        raise self._error


class Wire:
    """The client's end of a connection to a server in the same page: as much of a socket as HTTP clients use."""

    def __init__(self, answer: Answer) -> None:
        self._answer, self._sent = answer, b""

    def sendall(self, data: bytes) -> None:
        self._sent += data

    def makefile(self, *_mode: Any, **_how: Any) -> BytesIO:
        data, error = self._answer(self._sent)
        return BytesIO(data) if error is None else _Broken(data, error)

    def settimeout(self, _timeout_s: float | None) -> None:
        """An answer is there at once, or never."""

    def setsockopt(self, *_option: Any) -> None:
        """Nothing to set."""

    def shutdown(self, _how: int) -> None:
        """Nothing is open."""

    def close(self) -> None:
        """Nothing is open."""


def _connect(address: tuple[str, int], *_how: Any, **_more: Any) -> Wire:
    if address[1] not in _open:
        raise ConnectionRefusedError(f"Connection refused: no server is listening on port {address[1]}.")
    return Wire(_open[address[1]])


def _tell_urllib3() -> None:
    """In a browser urllib3 has the browser fetch everything, which knows nothing of this page's servers."""
    # Whoever asks has imported it; the course itself does without.
    connection, connectionpool = sys.modules["urllib3.connection"], sys.modules["urllib3.connectionpool"]
    pool: Any = connectionpool.HTTPConnectionPool
    fetches = pool.ConnectionCls

    def connected(*place: Any, **how: Any) -> Any:
        return (connectionpool.HTTPConnection if how.get("port") in _open else fetches)(*place, **how)

    if not getattr(fetches, "knows_this_page", False):
        connected.knows_this_page = True  # type: ignore[attr-defined]
        pool.ConnectionCls = staticmethod(connected)
        connection.connection.create_connection = _connect


def open_in_page(answer: Answer) -> int:
    """Let `answer` reply to all HTTP clients that connect to the port that comes back, until it is closed."""
    port = next(_ports)
    _open[port] = answer
    socket.create_connection = _connect  # type: ignore[assignment]
    if "urllib3" in sys.modules:
        _tell_urllib3()
    return port


def close(port: int) -> None:
    """Nobody listens there any more."""
    _open.pop(port, None)
