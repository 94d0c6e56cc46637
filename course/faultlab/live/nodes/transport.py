"""Frames over stream sockets: a 4-byte length, followed by that much JSON.

Each direction between two nodes has its own TCP connection, whose first frame is [token, sender]. Sending never blocks.
If the receiver is too far behind, the frame is dropped, which a protocol must tolerate anyway.
"""

import asyncio
import json
import socket
from collections.abc import Callable, Collection
from hmac import compare_digest
from typing import Any, cast

from faultlab.live.nodes.runner import VALUE_BYTES_MAX, Frame, to_json
from faultlab.live.server import HOST

FRAME_BYTES_MAX = 2 * VALUE_BYTES_MAX + 2**20  # Quoting a value's JSON text can double it.
QUEUE_BYTES_MAX = 8 * 2**20
HELLO_BYTES_MAX = 1024  # the limit on the first frame, which arrives before the sender is authenticated
HELLO_TIMEOUT_S = 5.0
HEADER_BYTES = 4


def framed(frame: Frame) -> bytes:
    body = to_json(frame).encode()
    return len(body).to_bytes(HEADER_BYTES) + body


def reserve(port: int = 0) -> socket.socket:
    """Return a socket that keeps other programs off a loopback port. Call `listen` before any client connects."""
    sock = socket.socket()
    try:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        sock.bind((HOST, port))
    except OSError:
        sock.close()
        raise
    return sock


class Connection(asyncio.Protocol):
    """One end of a connection. It closes on malformed input, or if `on_frame` raises ValueError."""

    frame_bytes_max = FRAME_BYTES_MAX

    def __init__(self, on_frame: Callable[[Frame], None]) -> None:
        self.on_frame = on_frame
        self.closed: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._buffer = bytearray()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)

    def connection_lost(self, exc: Exception | None) -> None:
        if not self.closed.done():
            self.closed.set_result(None)

    def eof_received(self) -> None:
        self.transport.abort()

    def data_received(self, data: bytes) -> None:
        self._buffer += data
        try:
            while len(self._buffer) >= HEADER_BYTES:
                size = int.from_bytes(self._buffer[:HEADER_BYTES])
                if size > self.frame_bytes_max:
                    raise ValueError("the frame is too large")
                end = HEADER_BYTES + size
                if len(self._buffer) < end:
                    return
                frame = json.loads(self._buffer[HEADER_BYTES:end].decode())
                del self._buffer[:end]
                self.on_frame(frame)
        except ValueError, RecursionError:
            self.transport.abort()

    def send(self, frame: Frame) -> bool:
        """Queue a frame without blocking. Returns False if it was dropped."""
        if self.transport.is_closing() or self.transport.get_write_buffer_size() > QUEUE_BYTES_MAX:
            return False
        self.transport.write(framed(frame))
        return True


class Inbound(Connection):
    """A connection to a node's port. It must prove that it's from a peer before `receive` sees any of its frames."""

    frame_bytes_max = HELLO_BYTES_MAX

    def __init__(self, token: str, peers: Collection[str], receive: Callable[[str, Frame], None]) -> None:
        super().__init__(self._authenticate)
        self._token, self._peers, self._receive = token.encode(), peers, receive

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        super().connection_made(transport)
        self._timeout = asyncio.get_running_loop().call_later(HELLO_TIMEOUT_S, self.transport.abort)
        self.closed.add_done_callback(lambda _closed: self._timeout.cancel())

    def _authenticate(self, frame: Any) -> None:
        match frame:
            case [str(token), str(sender)] if compare_digest(token.encode(), self._token) and sender in self._peers:
                self._timeout.cancel()
                self.frame_bytes_max = FRAME_BYTES_MAX
                self.on_frame = lambda frame: self._receive(sender, frame)
            case _:
                raise ValueError("not a member of this cluster")


class Link:
    """The sending end of a connection to a peer. It connects when there's something to send."""

    def __init__(self, port: int, token: str, sender: str) -> None:
        self._port = port
        self._hello = framed([token, sender])
        self._connection: Connection | None = None
        self._connecting: asyncio.Task[None] | None = None
        self._queue = bytearray()

    def send(self, frame: Frame) -> None:
        if self._connection is not None and not self._connection.transport.is_closing():
            self._connection.send(frame)
            return
        if len(self._queue) <= QUEUE_BYTES_MAX:
            self._queue += framed(frame)
        if self._connecting is None:
            self._connecting = asyncio.create_task(self._connect())

    async def _connect(self) -> None:
        loop = asyncio.get_running_loop()
        try:
            # The peer never responds on this connection. asyncio sets TCP_NODELAY.
            connect = loop.create_connection(lambda: Connection(lambda _frame: None), HOST, self._port)
            transport, self._connection = await connect
            transport.write(self._hello + self._queue)
        except OSError:
            pass  # the peer is down or unreachable, so the queued frames are lost
        finally:
            self._connecting, self._queue = None, bytearray()
