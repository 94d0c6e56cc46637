"""What a scenario's server sends and records."""

import contextlib
import http.client
import socket
import time

import pytest

from faultlab.live.client_review.observations import Key
from faultlab.live.client_review.options import Options
from faultlab.live.client_review.scenarios import SCENARIOS, Answer
from faultlab.live.client_review.server import ScenarioServer, Target
from faultlab.live.http_server import parse_retry_after

CHARGE = Target("POST /charge", 0)


@contextlib.contextmanager
def serving(scenario, target=CHARGE):
    server = ScenarioServer(SCENARIOS[scenario], target, Options(10, "My-Key", "{}"))
    server.start()
    try:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.port, timeout=30)) as connection:
            yield server, connection
    finally:
        server.stop()


def send(connection, method="POST", path="/charge", body=None, **headers):
    connection.request(method, path, body, {name.replace("_", "-"): value for name, value in headers.items()})
    response = connection.getresponse()
    response.read()
    return response


@pytest.mark.parametrize(
    ("scenario", "status", "low_s", "high_s"),
    [("retry_after_seconds", 429, 4, 4), ("retry_after_date", 503, 4, 5.5), ("retry_after_hour", 503, 3600, 3600)],
)
def test_the_recorded_wait_is_the_one_in_the_header(scenario, status, low_s, high_s):
    with serving(scenario) as (server, connection):
        before = time.time()
        response = send(connection)
        passed_s = time.time() - before
    asked_s = parse_retry_after(response.headers["Retry-After"], before)
    assert response.status == status and low_s <= asked_s <= high_s + passed_s
    assert server.attempts[0].asked_wait_s == pytest.approx(asked_s, abs=passed_s + 0.01)


def test_only_a_reused_connection_is_reset():
    with serving("reset_on_reuse") as (server, connection):
        assert send(connection).status == 200 and server.attempts[0].answer is Answer.OK
    with serving("reset_on_reuse", Target("POST /charge", 1)) as (server, connection):
        send(connection)
        with pytest.raises(ConnectionResetError):
            send(connection)


def test_only_the_target_meets_the_fault_whatever_its_id_or_query():
    with serving("permanent_error", Target("POST /orders/*", 1)) as (server, connection):
        paths = ["/token", "/orders/1", "//orders/a7?x=1", "/token", "/orders/3"]
        assert [send(connection, path=path).status for path in paths] == [200, 200, 400, 200, 400]
    assert len(server.attempts) == 2


def test_an_attempt_records_its_key_its_body_and_a_read_before_it():
    with serving("outage") as (server, connection):
        send(connection, body=b"ab", my_key="1", X_Request_ID="7")
        send(connection, body=iter([b"a", b"b"]), MY_KEY="1", X_Request_ID="7")
        send(connection, "GET")
        send(connection, body=b"c", My_Key="2")
        send(connection, body=b"ab", My_Key="", Idempotency_Key="1")
    assert [attempt.key for attempt in server.attempts] == [Key.NEW, Key.REPEATED, Key.NEW, Key.MISSING]
    assert [attempt.is_changed for attempt in server.attempts] == [False, False, True, False]
    assert [attempt.follows_read for attempt in server.attempts] == [False, False, True, False]
    assert server.likely_key_header == "x-request-id"


@pytest.mark.parametrize(("scenario", "status"), [("drip", 200), ("outage", 503)])
def test_a_head_request_gets_no_body(scenario, status):
    with serving(scenario, Target("HEAD /", 0)) as (_server, connection):
        assert [send(connection, "HEAD", "/").status for _ in range(2)] == [status] * 2


@pytest.mark.parametrize(
    ("sent", "reply"),
    [
        (b"POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 5\r\n\r\n", b"HTTP/1.1 100"),
        (b"GET / HTTP/1.0\r\n\r\n", b"HTTP/1.1 200"),
        (b"GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n", b"HTTP/1.1 200"),
        (b"\x16\x03\x01\x02\x00\x01", b""),
        (b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", b""),
    ],
)
def test_unusual_requests(sent, reply):
    with serving("outage") as (server, _connection), socket.create_connection(("127.0.0.1", server.port), 30) as sock:
        sock.sendall(sent)
        assert sock.recv(12) == reply
    assert bool(server.protocol_error) == (not reply)
