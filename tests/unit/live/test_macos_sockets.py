"""Clusters and fault proxies work under macOS's rules for bound sockets. See `tests/macos_model/sitecustomize.py`."""

import os
import re
import signal
import subprocess
import sys

import pytest
import redis

from faultlab.authoring.build import ROOT, in_language, read_source
from faultlab.live.server import HOST
from tests.serving import Served, cell_with_id, eventually

pytestmark = pytest.mark.slow

RULES = """
import socket

def outcome(address):
    try:
        socket.create_connection(address, 0.3).close()
    except OSError as error:
        return type(error).__name__
    return "connected"

with socket.create_server(("127.0.0.1", 0), reuse_port=True) as listener, socket.socket() as newer:
    address = listener.getsockname()
    print(outcome(address))
    newer.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
    newer.bind(address)
    print(outcome(address))
    listener.close()
    print(outcome(address))
"""
CLUSTER = """
from faultlab.live import NodeCluster
from faultlab.models.raft import Raft

with NodeCluster(dict.fromkeys("ABC", Raft), record=False) as cluster:
    ann = cluster.client("ann", deadline_s=60)
    first = cluster.leader(60)
    ann.call(("write", "x", 1))
    cluster.kill(first)
    ann.call(("write", "x", 2))
    cluster.restart(first)
    cluster.kill("B" if first == "A" else "A")  # a quorum now needs the restarted node
    print(ann.call(("read", "x")))
"""


@pytest.fixture(autouse=True)
def macos(tmp_path, monkeypatch):
    (tmp_path / "sockets").mkdir()
    monkeypatch.setenv("MACOS_MODEL", str(tmp_path / "sockets"))
    monkeypatch.setenv("PYTHONPATH", str(ROOT / "tests" / "macos_model"), prepend=os.pathsep)


def run(code):
    done = subprocess.run([sys.executable, "-"], input=code, capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.split()


def test_the_newest_socket_gets_the_connection_and_drops_it_unless_it_listens():
    assert run(RULES) == ["connected", "TimeoutError", "TimeoutError"]


def test_a_cluster_elects_a_leader_and_survives_a_kill_and_a_restart():
    assert run(CLUSTER) == ["2"]


def test_serve_restarts_a_killed_node_and_leaves_no_socket_that_would_drop_a_client(tmp_path):
    with Served(tmp_path, "--reference") as served:
        port = served.port("A")
        eventually(lambda: redis.Redis(HOST, port).set("x", "kept"), redis.ResponseError)
        pid, start = redis.Redis(HOST, port).info()["process_id"], len(served.lines)
        os.kill(pid, signal.SIGKILL)
        served.expect("Node A is down", start)
        served.expect(rf"Node A is up: PID \d+, port {port}", start)
        assert eventually(lambda: redis.Redis(HOST, port).get("x"), redis.ResponseError) == b"kept"
        assert {file.read_text() for file in (tmp_path / "sockets").iterdir()} == {"listening"}


def test_the_reference_retry_passes_its_checks_against_real_servers():
    solution = in_language(read_source(ROOT / "solutions" / "3.2-resilience.md"), "en")
    answers = [cell_with_id(solution, name)["source"] for name in ("retry", "retry-classify", "retry-policies")]
    checks = [cell["source"] for cell in solution["cells"] if re.match(r'check\("retry\.\w+_server"', cell["source"])]
    assert len(checks) == 3
    run("\n".join(["from faultlab.checks import check", *answers, *checks]))
