"""Redis clients against three Raft nodes that share one event loop and an in-memory network."""

import asyncio
import os
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest
import redis
from redis.backoff import NoBackoff
from redis.exceptions import ResponseError, TryAgainError
from redis.retry import Retry

from faultlab.live.nodes import redis_front_end, store
from faultlab.live.nodes.disk import Disk
from faultlab.live.nodes.redis_front_end import RedisFrontEnd
from faultlab.live.nodes.runner import Runner
from faultlab.live.ports import free_ports
from faultlab.live.server import HOST
from faultlab.models.raft import Raft
from faultlab.sim import Node
from faultlab.sim.history import NOT_ALLOWED, Operation, linearizable
from tests.serving import PATIENCE_S, eventually


class Servers:
    def __init__(self, factory, names, timeout_s):
        self.ports = dict(zip(names, free_ports(len(names)), strict=True))
        self.runners, self.lose_replies, self.unhandled = {}, 0, []
        self._thread = threading.Thread(target=asyncio.run, args=[self._run(factory, names, timeout_s)])

    async def _run(self, factory, names, timeout_s):
        self._loop, self._stop = asyncio.get_running_loop(), asyncio.Event()
        self._loop.set_exception_handler(lambda _loop, context: self.unhandled.append(context))
        for name in names:
            runner = Runner(
                factory, name, names, disk=Disk(None), send=lambda to, frame, me=name: self._send(me, to, frame)
            )
            self.runners[name] = runner
            runner.start()
        front_end = RedisFrontEnd(self.ports, timeout_s)
        serving = asyncio.gather(*map(front_end, self.runners.values()), return_exceptions=True)
        await self._stop.wait()
        serving.cancel()

    def _send(self, sender, to, frame):
        if frame[0] == "reply" and self.lose_replies:
            self.lose_replies -= 1
        else:
            self._loop.call_soon(self.runners[to].receive, sender, frame)

    def __enter__(self):
        self._thread.start()
        for name in self.ports:
            assert eventually(lambda name=name: self.exchange(b"PING\n", name), OSError) == b"+PONG\r\n"
        return self

    def __exit__(self, *_error):
        unhandled = list(self.unhandled)
        self._loop.call_soon_threadsafe(self._stop.set)
        self._thread.join()
        assert not unhandled and not [runner.error for runner in self.runners.values() if runner.error]

    def client(self, name="A", **options):
        return redis.Redis(HOST, self.ports[name], socket_timeout=PATIENCE_S, retry=Retry(NoBackoff(), 0), **options)

    def connect(self, name="A"):
        return socket.create_connection((HOST, self.ports[name]), PATIENCE_S)

    def exchange(self, data, name="A"):
        """Send `data` and return everything that comes back."""
        with self.connect(name) as connection:
            connection.sendall(data)
            connection.shutdown(socket.SHUT_WR)
            return connection.makefile("rb").read()

    def follower(self):
        return eventually(lambda: [n for n, r in self.runners.items() if r.node.leader not in (None, n)])[0]


@pytest.fixture(scope="module")
def servers():
    with Servers(Raft, "ABC", PATIENCE_S) as started:
        yield started


@pytest.mark.parametrize("options", [{}, {"protocol": 2}, {"protocol": 3, "client_name": "ann"}], ids=str)
def test_redis_py_works_through_a_follower(servers, options):
    with servers.client(servers.follower(), **options) as client:
        key, value = b"\xff\r\n" + str(options).encode(), bytes(range(256))
        assert (client.ping(), client.echo(value)) == (True, value)
        assert client.client_getname() in ([b"ann", "ann"] if "client_name" in options else [None])
        assert (client.get(key), client.exists(key), client.delete(key)) == (None, 0, 0)
        assert (client.set(key, b"", nx=True), client.set(key, b"no", nx=True)) == (True, None)
        assert (client.get(key), client.exists(key), client.setnx(key, b"no")) == (b"", 1, False)
        assert (client.set(key, value), client.get(key), client.delete(key)) == (True, value, 1)
        assert (client.incr(key), client.incr(key, 10), client.decr(key), client.get(key)) == (1, 11, 10, b"10")
        pipeline = client.pipeline(transaction=False)
        assert pipeline.set(key, 1).incr(key).get(key).execute() == [True, 2, b"2"]


def test_info_and_role_tell_the_leader_from_the_followers(servers):
    def consistent():
        infos = {name: servers.client(name).info() for name in "ABC"}
        leaders = [name for name, info in infos.items() if (info["role"], info["raft_role"]) == ("master", "leader")]
        roles = {name: servers.client(name).role()[:3] for name in "ABC"}
        assert {(info["process_id"], info["tcp_port"]) for info in infos.values()} == {
            (os.getpid(), port) for port in servers.ports.values()
        }
        return len(leaders) == 1 and (
            roles.pop(leaders[0])[0] == b"master"
            and list(roles.values()) == [[b"slave", HOST.encode(), servers.ports[leaders[0]]]] * 2
        )

    eventually(consistent)
    assert list(servers.client().info("replication")) == ["role"]


@pytest.mark.parametrize(
    ("command", "error"),
    [
        ("SET kept new EX 10", "ERR SET doesn't support 'EX'"),
        ("SET kept new NX GET", "ERR SET doesn't support 'GET'"),
        ("SET kept", "ERR wrong number of arguments for 'set' command"),
        ("DEL kept other", "ERR DEL takes only one key"),
        ("EXISTS kept other", "ERR EXISTS takes only one key"),
        ("INCR kept", "ERR increment or decrement would overflow"),
        ("INCRBY kept -01", "ERR value is not an integer"),
        ("FLUSHALL", "ERR unknown command 'FLUSHALL'. This server supports GET, SET,"),
        ('"\\x1b[2J\\r\\n{0}"', "ERR unknown command '\\x1b[2J\\r\\n{0}'"),
        ("SELECT 1", "ERR DB index is out of range"),
        ("HELLO 4", "NOPROTO"),
        ("HELLO 3 AUTH ann secret", "ERR HELLO doesn't support 'AUTH'"),
        ("CLIENT TRACKING ON", "ERR CLIENT doesn't support 'TRACKING ON'"),
    ],
)
def test_what_is_not_supported_gets_an_error_and_changes_nothing(servers, command, error):
    largest = str(2**63 - 1)
    replies = servers.exchange(f"SET kept {largest}\n{command}\nGET kept\nQUIT\nPING\n".encode()).decode().splitlines()
    assert replies.pop(1).startswith(f"-{error}")
    assert replies == ["+OK", "$19", largest, "+OK"]


def test_no_part_of_a_transaction_runs(servers):
    with servers.client() as client:
        with pytest.raises(ResponseError, match=r"pipeline\(transaction=False\)"):
            client.pipeline().set("multi", 1).incr("multi").execute()
        assert client.get("multi") is None


def test_bad_clients_do_not_disturb_a_good_one(servers):
    with servers.client() as client, servers.connect() as stalled:
        stalled.sendall(b"*3\r\n$3\r\nSET\r\n$4\r\nhttp\r\n$5\r\nab")
        assert servers.exchange(b"PING\n*1\r\n$x\r\nPING\n") == b"+PONG\r\n-ERR Protocol error: invalid bulk length\r\n"
        with servers.connect() as browser, pytest.raises((ConnectionResetError, EOFError)):
            browser.sendall(b"POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET http 1\r\n")
            if not browser.recv(1):
                raise EOFError
        with servers.client() as greedy, pytest.raises(ResponseError, match="the limit is 65536"):
            greedy.set("http", bytes(1_000_000))
        assert client.get("http") is None


def test_connections_and_unread_replies_are_limited(monkeypatch):
    monkeypatch.setattr(redis_front_end, "CLIENTS_MAX", 1)
    monkeypatch.setattr(redis_front_end, "OUTPUT_TIMEOUT_S", 0.05)
    with Servers(Node, "A", PATIENCE_S) as servers:

        def admitted():
            connection = servers.connect()
            connection.sendall(b"PING\n")
            return connection if connection.recv(7) == b"+PONG\r\n" else connection.close()

        with eventually(admitted, OSError) as deaf:
            with servers.connect() as extra:
                assert extra.makefile("rb").read() == b"-ERR max number of clients reached\r\n"
            with pytest.raises(ConnectionError):
                for _ in range(10_000):
                    deaf.sendall(b"ECHO %b\n" % (b"x" * 60_000))
        eventually(admitted, OSError).close()


class Rejecting(Node):
    def on_request(self, ctx, request, call):
        ctx.refuse(request)


def test_without_a_quorum_the_error_says_whether_the_write_may_apply():
    with Servers(Node, "A", 0.05) as silent, silent.client() as client:
        with pytest.raises(ResponseError, match=r"^TIMEOUT .* may be applied later"):
            # On a slow machine, the deadline can pass before the write is even submitted.
            eventually(lambda: client.set("x", 1), TryAgainError)
        # INCR never got past its read.
        with pytest.raises(TryAgainError, match="had no effect"):
            client.incr("x")
    with Servers(Rejecting, "A", 0.05) as leaderless, pytest.raises(TryAgainError, match="had no effect"):
        leaderless.client().set("x", 1)


def test_a_lost_reply_does_not_apply_a_command_twice(servers):
    with servers.client(servers.follower()) as client:
        servers.lose_replies = 1
        assert client.setnx("once", 1) is True
        servers.lose_replies = 0


class RedisKey:
    """The specification of one key that holds an integer."""

    def initial(self):
        return None

    def key(self, call):
        return None

    def step(self, state, call, result):
        after, expected = {
            "GET": (state, None if state is None else str(state)),
            "SET": (call[-1], True),
            "SETNX": (call[-1] if state is None else state, state is None),
            "DEL": (None, int(state is not None)),
            "EXISTS": (state, int(state is not None)),
            "INCR": ((state or 0) + 1, (state or 0) + 1),
        }[call[0]]
        return after if result == expected else NOT_ALLOWED


def test_concurrent_commands_on_all_nodes_are_linearizable(servers):
    def work(seed):
        rng, history = Random(seed), []
        with servers.client("ABC"[seed % 3], decode_responses=True) as client:
            for _ in range(20):
                name = rng.choice(["GET", "SET", "SETNX", "DEL", "DEL", "EXISTS", "INCR", "INCR"])
                call = (name, "shared", *([100 * rng.randrange(9)] if name.startswith("SET") else []))
                start_s, result = time.monotonic(), client.execute_command(*call)
                history.append(Operation(f"c{seed}", call, result, start_s, time.monotonic()))
        return history

    with ThreadPoolExecutor(6) as pool:
        history = [operation for part in pool.map(work, range(6)) for operation in part]
    assert linearizable(history, RedisKey()).ok


def test_sessions_do_not_grow_with_connections_or_repeat_after_a_restart(servers):
    def sessions():
        return {name for runner in servers.runners.values() for name in list(runner.node.machine["sessions"])}

    servers.exchange(b"GET x\n")
    before = sessions()
    for _ in range(2 * store.SESSIONS_MAX):
        servers.exchange(b"GET x\n")
    assert sessions() == before
    restarted = store.Store(servers.runners["A"], PATIENCE_S)
    asyncio.run_coroutine_threadsafe(restarted.write("restart", "new"), servers._loop).result()
    assert servers.exchange(b"GET restart\n") == b"$3\r\nnew\r\n"
