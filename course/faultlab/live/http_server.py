"""An HTTP server that fails on command.

The plan has one step per request:

    "ok" or 200, 404, 500 ...   respond with this status
    (503, 7)                    also send `Retry-After: 7` (503: RFC 9110, 10.2.3; 429: RFC 6585, 4)
    "reset"                     send the headers and half of the body, then reset the connection
    "hang"                      read the request and never respond
    ("slow", 0.1)               respond with 200 after this many seconds

Not supported: keep-alive, pipelining, chunked transfer, and redirects.
"""

import asyncio
import http.client
import time
from collections.abc import Iterable
from contextlib import closing, suppress
from datetime import UTC
from email.utils import parsedate_to_datetime
from typing import Any

from faultlab.errors import HTTPError
from faultlab.live.browser import IN_BROWSER, close, open_in_page
from faultlab.live.server import HOST, LoopService, Step, are_retry_after, is_number, reset

BODY = b'{"balance": 100}\n'


def parse_retry_after(value: str | None, now_s: float) -> float | None:
    """Convert a `Retry-After` header to seconds from the Unix time `now_s`. None if it's missing or invalid."""
    if not value:
        return None
    if value.strip().isdecimal():  # The header has either seconds or a date.
        return float(value)
    try:
        retry_at = parsedate_to_datetime(value)
    except ValueError:
        return None
    if retry_at.tzinfo is None:  # HTTP dates are GMT, even in the oldest format, which has no zone (RFC 9110, 5.6.7).
        retry_at = retry_at.replace(tzinfo=UTC)
    return max(0.0, retry_at.timestamp() - now_s)


class HTTPServer(LoopService):
    """An HTTP/1.1 server on a loopback port. `requests` has the (method, path) of each request that it received."""

    def __init__(self, plan: Iterable[Any] = (), then: Any = "ok") -> None:
        super().__init__(plan, then)
        self.requests: list[tuple[str, str]] = []

    @staticmethod
    def knows(step: Step) -> bool:
        match step:
            case ("ok" | "reset" | "hang",):
                return True
            case ("slow", delay_s):
                return is_number(delay_s)
            case (int(status), *retry_after):
                return 200 <= status <= 599 and are_retry_after(retry_after)
        return False

    def start(self) -> None:
        if IN_BROWSER:
            self.port = open_in_page(self._answer_in_page)
        else:
            super().start()

    def stop(self) -> None:
        close(self.port)
        super().stop()

    def _answer_in_page(self, request: bytes) -> tuple[bytes, Exception | None]:
        """The browser's version of `_answer`. It never waits, so a hang times out immediately."""
        method, path, _remainder = request.decode("latin-1").split(" ", 2)
        self.requests.append((method, path))
        step = self.plan.take()
        errors = {"hang": TimeoutError("timed out"), "reset": ConnectionResetError("connection reset by peer")}
        return _response_for(step), errors.get(step[0])

    async def _open(self) -> None:
        self._server = await asyncio.start_server(self._handle, HOST, 0)
        self.port = self._server.sockets[0].getsockname()[1]

    async def _close(self) -> None:
        self._server.close()

    async def _handle(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        # The client may disconnect, or the server may be stopping.
        with closing(writer), suppress(ConnectionError, asyncio.IncompleteReadError, asyncio.CancelledError):
            await self._answer(reader, writer)

    async def _answer(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            self.requests.append(await self._read_request(reader))
        except ValueError, asyncio.LimitOverrunError:  # not HTTP, or more than 64 KiB of headers
            writer.write(_response(400))
            return
        step = self.plan.take()
        if step[0] == "hang":
            await reader.read()  # ends when the client gives up
            return
        if step[0] == "slow":
            await asyncio.sleep(step[1])
        writer.write(_response_for(step))
        await writer.drain()
        if step[0] == "reset":
            reset(writer.get_extra_info("socket"))

    async def _read_request(self, reader: asyncio.StreamReader) -> tuple[str, str]:
        head = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1")
        method, path, _remainder = head.split(" ", 2)
        headers = dict(line.lower().split(":", 1) for line in head.split("\r\n")[1:] if ":" in line)
        await reader.readexactly(int(headers.get("content-length", 0)))
        return method, path

    def operation(self, path: str = "/", *, via: Any = None, timeout_s: float | None = None) -> int:
        """GET `path` and return the status. Raises HTTPError (400 and above), ConnectionError, or TimeoutError."""
        with self._exchange(via, timeout_s) as (host, port, wait_s):
            try:
                with closing(http.client.HTTPConnection(host, port, timeout=wait_s)) as client:
                    client.request("GET", path)
                    response = client.getresponse()
                    response.read()
            except http.client.HTTPException as error:  # no status line, or a truncated body
                if isinstance(error, ConnectionError):  # `RemoteDisconnected` is both.
                    raise
                raise ConnectionResetError(f"Connection closed before the response was complete: {error!r}") from error
            if response.status >= 400:
                raise HTTPError(response.status, parse_retry_after(response.headers["Retry-After"], time.time()))
            return response.status


def _response_for(step: Step) -> bytes:
    match step:
        case ("hang",):
            return b""
        case ("reset",):
            return _response(200)[: -len(BODY) // 2]  # without the second half of the body
        case (int(status), *retry_after):
            return _response(status, *retry_after)
    return _response(200)


def _response(status: int, retry_after_s: float | None = None) -> bytes:
    body = b"" if status in (204, 304) else BODY  # These two statuses never have a body.
    head = f"HTTP/1.1 {status} {http.client.responses.get(status, 'Unknown')}\r\n"
    head += f"Content-Type: application/json\r\nConnection: close\r\nContent-Length: {len(body)}\r\n"
    if retry_after_s is not None:
        head += f"Retry-After: {retry_after_s:.0f}\r\n"
    return f"{head}\r\n".encode() + body
