"""A node's port accepts only its peers, survives any input, and never queues without bound."""

import asyncio
import contextlib
import random
import socket

import pytest

from faultlab.live.nodes import transport
from faultlab.live.nodes.transport import Inbound, Link, framed, reserve

HELLO = framed(["token", "B"])


@contextlib.asynccontextmanager
async def node_port():
    received = asyncio.Queue()
    server = await asyncio.get_running_loop().create_server(
        lambda: Inbound("token", {"B"}, lambda *message: received.put_nowait(message)), sock=reserve()
    )
    try:
        async with asyncio.timeout(60):
            yield server.sockets[0].getsockname(), received
    finally:
        server.close()


async def closed_after(address, data):
    reader, writer = await asyncio.open_connection(*address)
    writer.write(data)
    with contextlib.closing(writer), contextlib.suppress(ConnectionError):
        await reader.read()


@pytest.mark.parametrize(
    "data",
    [
        b"GET / HTTP/1.1\r\n\r\n",
        framed(["wrong", "B"]) + framed(["x"]),
        framed(["tökén\ud800", "B"]),
        framed(["token", "Z"]) + framed(["x"]),
        framed(["token", ["B"]]),
        (2000).to_bytes(4),
        HELLO + b"\xff\xff\xff\xff",
        HELLO + (2).to_bytes(4) + b"\xff{" + framed(["x"]),
        HELLO + (10**5).to_bytes(4) + b"[" * 10**5,
    ],
    ids=range(9),
)
def test_bad_input_closes_only_its_own_connection(data):
    async def main():
        async with node_port() as (address, received):
            _reader, peer = await asyncio.open_connection(*address)
            peer.write(HELLO)
            await closed_after(address, data)
            peer.write(framed(["still here"]))
            assert await received.get() == ("B", ["still here"])
            peer.close()

    asyncio.run(main())


def test_a_silent_or_random_connection_is_closed(monkeypatch):
    monkeypatch.setattr(transport, "HELLO_TIMEOUT_S", 0.02)
    draw = random.Random(1)

    async def main():
        async with node_port() as (address, received):
            noise = [draw.randrange(40).to_bytes(4) + draw.randbytes(draw.randrange(60)) for _ in range(50)]
            await asyncio.gather(*(closed_after(address, data) for data in [b"", *noise]))
            assert received.empty()

    asyncio.run(main())


@pytest.mark.parametrize("seed", range(10))
def test_frames_survive_any_split(seed):
    draw = random.Random(seed)
    frames = [["ж\n" * draw.randrange(50), number] for number in range(30)]

    async def main():
        received, data = [], b"".join(map(framed, frames))
        connection = transport.Connection(received.append)
        while data:
            size = draw.randrange(1, 400)
            connection.data_received(data[:size])
            data = data[size:]
        return received

    assert asyncio.run(main()) == frames


def test_a_link_to_a_stalled_peer_drops_frames_instead_of_growing(monkeypatch):
    monkeypatch.setattr(transport, "QUEUE_BYTES_MAX", 2**20)
    frame = ["x" * 2**18]

    async def main():
        with reserve() as listener:
            listener.listen()
            link = Link(listener.getsockname()[1], "token", "B")
            for _ in range(20):
                link.send(frame)
            assert len(link._queue) < 2**21
            await link._connecting
            for _ in range(100):
                link.send(frame)
            stream = link._connection.transport
            assert 0 < stream.get_write_buffer_size() < 2**21
            assert stream.get_extra_info("socket").getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY)
            stream.abort()

    asyncio.run(main())
