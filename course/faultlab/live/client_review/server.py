"""An HTTP/1.1 server that plays one scenario for one caller, and records the caller's attempts.

A client may send several requests in a call, as when it fetches a token first. Only one of them, the `Target`, meets
the faults. The others always succeed.
"""

import asyncio
import hashlib
import math
import re
import time
from contextlib import closing, suppress
from dataclasses import dataclass
from email.utils import formatdate
from http import HTTPStatus
from typing import NamedTuple

import h11

from faultlab.live.client_review.observations import Attempt, Key
from faultlab.live.client_review.options import Options
from faultlab.live.client_review.scenarios import LONG_WAIT_S, SHORT_WAIT_S, Answer, Scenario
from faultlab.live.server import HOST, LoopThread, reset

DRIP_EVERY_S = 0.1  # more often than any read timeout in practical use
DRIP_BYTES = 20_000  # outlasts the longest deadline
# A client that retries without waiting would take the CPU from the others, so the server slows down.
FAST_ATTEMPTS, SLOW_RESPONSE_S = 12, 0.25
STATUSES = {
    Answer.WAIT_SECONDS: HTTPStatus.TOO_MANY_REQUESTS,
    Answer.WAIT_DATE: HTTPStatus.SERVICE_UNAVAILABLE,
    Answer.WAIT_LONG: HTTPStatus.SERVICE_UNAVAILABLE,
    Answer.BAD_REQUEST: HTTPStatus.BAD_REQUEST,
    Answer.UNAVAILABLE: HTTPStatus.SERVICE_UNAVAILABLE,
}
KEY_LIKE_HEADER = re.compile(r"idempot|dedup|(request|operation|client)-?(id|key|token)")


@dataclass(frozen=True)
class Request:
    at: float  # on the monotonic clock
    method: str
    path: str
    headers: dict[str, str]
    body_digest: bytes

    @property
    def route(self) -> str:
        """The method and path, without the segments that may be IDs, which differ from call to call."""
        return f"{self.method} {re.sub(r'[^/]*\d[^/]*', '*', self.path)}"


class Target(NamedTuple):
    """The first attempt is the request to `route` that follows `skipped` others. Any later one is a retry."""

    route: str
    skipped: int


class ScenarioServer(LoopThread):
    def __init__(self, scenario: Scenario, target: Target | None, options: Options) -> None:
        self.port = 0
        self.requests: list[Request] = []
        self.attempts: list[Attempt] = []
        self.first_attempt: Request | None = None
        self.likely_key_header = ""
        self.protocol_error = ""
        self._scenario = scenario
        self._target = target
        self._key_header = options.key_header.lower()
        self._body = options.body.encode(errors="surrogateescape")
        self._skipped = 0
        self._keys: set[str] = set()
        self._has_read = False

    @property
    def url(self) -> str:
        # With the slash, appending either "charges" or "/charges" gives a URL of this server.
        return f"http://{HOST}:{self.port}/"

    async def _open(self) -> None:
        self._server = await asyncio.start_server(self._serve, HOST, 0)
        self.port = self._server.sockets[0].getsockname()[1]

    async def _close(self) -> None:
        self._server.close()

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        connection = _Connection(reader, writer)
        # The client may disconnect, or the server may be stopping.
        with closing(writer), suppress(OSError, asyncio.CancelledError):
            try:
                while request := await connection.receive():
                    await self._answer(request, connection)
            except h11.RemoteProtocolError as error:
                self.protocol_error = str(error)

    async def _answer(self, request: Request, connection: _Connection) -> None:
        answer = self._choose(request, connection.is_reused)
        asked_wait_s, retry_after = _retry_after(answer)
        self._record(request, answer, asked_wait_s)
        if answer and len(self.attempts) > FAST_ATTEMPTS:
            await asyncio.sleep(SLOW_RESPONSE_S)
        match answer:
            case None | Answer.OK:
                await connection.respond(HTTPStatus.OK, self._body)
            case Answer.LOSE_REPLY:
                pass  # Without a response, the connection can't take another request, so it closes.
            case Answer.RESET:
                connection.reset()
            case Answer.HANG:
                await connection.hang()
            case Answer.DRIP:
                await connection.drip()
            case _:
                status = STATUSES[answer]
                await connection.respond(status, f'{{"error": "{status.phrase}"}}'.encode(), retry_after)

    def _choose(self, request: Request, is_reused: bool) -> Answer | None:
        """Return the scenario's answer to an attempt, or None for any other request."""
        if self._target is None or request.route != self._target.route:
            return None
        if self._skipped < self._target.skipped:
            self._skipped += 1
            return None
        if self.attempts:
            return self._scenario.retries
        if self._scenario.first is Answer.RESET and not is_reused:
            return Answer.OK
        return self._scenario.first

    def _record(self, request: Request, answer: Answer | None, asked_wait_s: float) -> None:
        self.requests.append(request)
        key = self._classify_key(request)
        if answer is None:
            self._has_read |= request.method == "GET" and bool(self.attempts)
            return
        first = self.first_attempt = self.first_attempt or request
        if len(self.attempts) == 1:
            repeated = (name for name, value in request.headers.items() if first.headers.get(name) == value)
            self.likely_key_header = next(filter(KEY_LIKE_HEADER.search, repeated), "")
        is_changed = request.body_digest != first.body_digest
        self.attempts.append(Attempt(request.at - first.at, answer, key, asked_wait_s, is_changed, self._has_read))
        self._has_read = False

    def _classify_key(self, request: Request) -> Key:
        key = request.headers.get(self._key_header)
        if not key:
            return Key.MISSING
        if key in self._keys:
            return Key.REPEATED
        self._keys.add(key)
        return Key.NEW


def _retry_after(answer: Answer | None) -> tuple[float, str]:
    """Return the wait that an answer asks for, and the header that says so."""
    if answer is Answer.WAIT_DATE:
        now = time.time()
        retry_at = math.ceil(now + SHORT_WAIT_S)
        return retry_at - now, formatdate(retry_at, usegmt=True)
    if answer is Answer.WAIT_SECONDS:
        return SHORT_WAIT_S, str(SHORT_WAIT_S)
    if answer is Answer.WAIT_LONG:
        return LONG_WAIT_S, str(LONG_WAIT_S)
    return 0.0, ""


class _Connection:
    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.is_reused = False
        self._reader = reader
        self._writer = writer
        self._http = h11.Connection(h11.SERVER)
        self._is_head = False

    async def receive(self) -> Request | None:
        """Read the next request in full. Return None if there won't be one."""
        if self._http.our_state is h11.DONE and self._http.their_state is h11.DONE:
            self._http.start_next_cycle()
            self.is_reused = True
        if self._http.our_state is not h11.IDLE:
            return None
        head = await self._next_event()
        if not isinstance(head, h11.Request):
            return None
        if head.http_version >= b"2":
            raise h11.RemoteProtocolError("HTTP/2")
        if self._http.they_are_waiting_for_100_continue:
            await self._send(h11.InformationalResponse(status_code=HTTPStatus.CONTINUE, headers=[]))
        body = hashlib.sha256()
        while isinstance(chunk := await self._next_event(), h11.Data):
            body.update(chunk.data)
        self._is_head = head.method == b"HEAD"
        path = re.sub("/+", "/", head.target.decode("latin-1").partition("?")[0])
        headers = {name.decode(): value.decode("latin-1") for name, value in head.headers}
        return Request(time.monotonic(), head.method.decode(), path, headers, body.digest())

    async def respond(self, status: HTTPStatus, body: bytes, retry_after: str = "") -> None:
        content = [] if self._is_head else [h11.Data(data=body)]
        await self._send(_head(status, len(body), retry_after), *content, h11.EndOfMessage())

    async def drip(self) -> None:
        if self._is_head:
            return await self.respond(HTTPStatus.OK, b"")
        await self._send(_head(HTTPStatus.OK, DRIP_BYTES))
        for _byte in range(DRIP_BYTES):
            await self._send(h11.Data(data=b" "))
            await asyncio.sleep(DRIP_EVERY_S)

    async def hang(self) -> None:
        while await self._reader.read(65_536):  # until the client gives up
            pass

    def reset(self) -> None:
        reset(self._writer.get_extra_info("socket"))

    async def _next_event(self) -> object:
        while (event := self._http.next_event()) is h11.NEED_DATA:
            self._http.receive_data(await self._reader.read(65_536))
        return event

    async def _send(self, *events: h11.Event) -> None:
        self._writer.write(b"".join(self._http.send(event) for event in events))
        await self._writer.drain()


def _head(status: HTTPStatus, length: int, retry_after: str = "") -> h11.Response:
    headers = [("Content-Type", "application/json"), ("Content-Length", str(length)), ("Date", formatdate(usegmt=True))]
    if retry_after:
        headers.append(("Retry-After", retry_after))
    return h11.Response(status_code=status, reason=status.phrase, headers=headers)
