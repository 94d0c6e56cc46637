"""`faultlab serve` from the outside: real processes, the real redis-cli, and redis-py."""

import contextlib
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
from functools import partial

import pytest
import redis

from autograder.workflow.course import CourseError
from autograder.workflow.serving import supervisor
from autograder.workflow.serving.loading import load_class
from faultlab.authoring.build import ROOT
from faultlab.live.programs import redis_program
from faultlab.live.server import HOST
from tests.commands import faultlab
from tests.servers import require
from tests.serving import ASSIGNMENT, PATIENCE_S, Served, eventually, released_notebook, save, solved_notebook

pytestmark = pytest.mark.slow

ANSWERS = ROOT / "autograder" / "calibration" / "answers" / ASSIGNMENT / "raft"
# One node that needs no election, for the tests that aren't about Raft.
SOLO = """
from faultlab.models import registers
from faultlab.sim import Node

class Solo(Node):
    def on_request(self, ctx, request, call):
        ctx.reply(request, registers.execute(ctx.disk, call))
"""


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE_S).stdout


def type_into(command, text):
    """What a command prints to a terminal when it's given one line of input."""
    import pty

    ours, theirs = pty.openpty()
    environment = {**os.environ, "TERM": "dumb", "REDISCLI_HISTFILE": os.devnull}
    with subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs, env=environment):
        os.close(theirs)
        os.write(ours, f"{text}\nquit\n".encode())
        shown = b""
        with contextlib.suppress(OSError):
            while data := os.read(ours, 1000):
                shown += data
    os.close(ours)
    return shown.decode()


def test_a_learners_raft_survives_kill_9_of_its_leader(tmp_path):
    require(redis_program)
    save(released_notebook(), tmp_path / "exercises" / "en" / ASSIGNMENT / f"{ASSIGNMENT}.ipynb")
    save(solved_notebook("ru"), tmp_path / "work" / ASSIGNMENT / f"{ASSIGNMENT}.ipynb")
    with Served(tmp_path) as served:
        paste = shlex.split(*served.expect("(.* SET greeting hello)"))
        eventually(lambda: output_of(*paste) == "OK\n")
        leader, pid = served.expect(r"Node (\w) is the leader.*kill -9 (\d+)")
        start = max(index for index, line in enumerate(served.lines) if line.endswith(f"kill -9 {pid}\n")) + 1
        port, survivor = served.port(leader), served.port("B" if leader == "A" else "A")
        assert redis.Redis(HOST, port).info()["process_id"] == int(pid)

        os.kill(int(pid), signal.SIGKILL)
        eventually(lambda: output_of(paste[0], "-p", str(survivor), "GET", "greeting") == "hello\n")
        eventually(lambda: '"hello"' in type_into([paste[0], "-3", "-p", str(survivor)], "GET greeting"))
        served.expect(f"Node {leader} is down", start)
        served.expect(r"Node \w is the leader", start)

        assert served.expect(rf"Node {leader} is up: PID (\d+), port {port}\.", start) != (pid,)
        assert eventually(lambda: redis.Redis(HOST, port).get("greeting"), redis.ResponseError) == b"hello"
        assert served.stop(signal.SIGINT) == 0
    assert "Traceback" not in "".join(served.lines)


def test_the_suggested_commands_use_a_followers_port(tmp_path):
    role = '    def on_start(self, ctx):\n        self.role = "leader" if ctx.name == "A" else "follower"\n'
    (tmp_path / "solo.py").write_text(SOLO + role)
    with Served(tmp_path, "solo.py", "--nodes", "2") as served:
        assert served.expect(r"-p (\d+) GET greeting") == (str(served.port("B")),)


@pytest.mark.thorough
@pytest.mark.parametrize("answer", sorted(ANSWERS.glob("*.py")), ids=lambda path: path.stem)
def test_every_alternative_solution_keeps_its_data_when_all_nodes_are_killed(answer, tmp_path):
    with Served(tmp_path, answer, "--data", "data") as served:
        for name in "ABC":
            client = redis.Redis(HOST, served.port(name))
            eventually(partial(client.set, name, b"\xff"), redis.ResponseError)
        served.stop(signal.SIGKILL)
    with Served(tmp_path, answer, "--data", "data") as served:
        client = redis.Redis(HOST, served.port("B"))
        assert [eventually(partial(client.get, name), redis.ResponseError) for name in "ABC"] == [b"\xff"] * 3
        assert served.stop(signal.SIGTERM) == 0


def test_data_outlives_the_command_and_processes_do_not(tmp_path):
    (tmp_path / "solo.py").write_text(SOLO)
    arguments = ["solo.py", "--nodes", "1", "--data", "data"]
    with Served(tmp_path, *arguments) as served:
        port = served.port("A")
        assert eventually(lambda: redis.Redis(HOST, port).set("x", "kept"), redis.ResponseError)
        assert served.stop(signal.SIGKILL) == -signal.SIGKILL
    with Served(tmp_path, *arguments, "--port", str(port)) as served:
        assert served.port("A") == port
        assert eventually(lambda: redis.Redis(HOST, port).get("x"), redis.ResponseError) == b"kept"
        assert served.stop(signal.SIGTERM) == 0
    error = faultlab("serve", "--reference", "--data", str(tmp_path / "data"), ok=False)
    assert error.endswith("data contains data from a 1-node cluster. Use --nodes 1, or choose another folder.\n")


def test_a_node_that_keeps_crashing_shows_its_error_and_stays_down(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(supervisor, "RESTART_DELAY_S", 0)
    monkeypatch.setattr(supervisor, "FAILURES_MAX", 2)
    monkeypatch.setattr(sys, "path", list(sys.path))
    (tmp_path / "solo.py").write_text(SOLO + "    def on_start(self, ctx):\n        self.term += 1\n")
    lines = []
    with pytest.raises(CourseError, match="Too few nodes are left"):
        supervisor.supervise(load_class(tmp_path / "solo.py"), "A", None, None, lines.append)
    assert lines[-2:] == ["Node A is down. It will restart in 0 s.", "Node A keeps crashing, so it won't be restarted."]
    assert capsys.readouterr().err.count("no attribute 'term' [solo.py:9: self.term += 1]") == 2


def test_bad_options_get_one_line():
    with socket.create_server((HOST, 0)) as taken:
        port = taken.getsockname()[1]
        error = faultlab("serve", "--reference", "--nodes", "1", "--port", str(port), ok=False)
    assert re.fullmatch(rf"Error: Can't use port {port}: .*Choose another --port.*\n", error)
    assert "Choose a lower --port" in faultlab("serve", "--reference", "--port", "65535", ok=False)
    assert "can't be combined with FILE" in faultlab("serve", "--reference", "mine.py", ok=False)
    assert "can't be combined with --nodes" in faultlab("serve", "--maelstrom", "--nodes", "3", ok=False)


@pytest.mark.parametrize("value", ["0", "-1", "500", "nan", "inf", "150ms", "0.15-0.3", ""])
def test_a_bad_election_timeout_gets_one_line(value):
    error = faultlab("serve", "--reference", "--election-timeout", value, ok=False)
    assert error == f"Error: --election-timeout must be a number of seconds from 0.01 to 60, not {value!r}.\n"


def test_an_answer_runs_alone_with_another_election_timeout_and_keeps_its_data(tmp_path):
    arguments = [ANSWERS / "typed_with_enums_and_tuples.py", "--nodes", "1", "--data", "data", "--election-timeout"]
    with Served(tmp_path, *arguments, "0.05") as served:
        served.expect("gets two simulated followers")
        served.expect("Node A is the leader")
        assert redis.Redis(HOST, served.port("A")).incr("x") == 1
        served.stop(signal.SIGKILL)
    with Served(tmp_path, *arguments, "0.02") as served:
        served.expect("Node A is the leader")
        assert redis.Redis(HOST, served.port("A")).incr("x") == 2


def test_damaged_nodes_stay_down_until_no_quorum_is_left(tmp_path):
    def files(name):
        return {path: path.read_bytes() for path in (tmp_path / "data").glob(f"node-{name}/*")}

    arguments = ["--reference", "--data", "data"]
    with Served(tmp_path, *arguments) as served:
        eventually(lambda: redis.Redis(HOST, served.port("A")).set("paid", "yes"), redis.ResponseError)
        served.stop(signal.SIGKILL)
    os.truncate(tmp_path / "data" / "node-A" / "disk.log", 20)
    damaged = files("A")
    with Served(tmp_path, *arguments) as served:
        served.expect(r"Node A couldn't start: .*disk\.log is truncated")
        served.expect("can help elect a leader that lacks acknowledged writes")
        client = redis.Redis(HOST, int(*served.expect(r"-p (\d+) GET greeting")))
        assert eventually(lambda: client.get("paid"), redis.ResponseError) == b"yes"

        shutil.rmtree(tmp_path / "data" / "node-B")
        os.kill(int(*served.expect(r"Node B is up: PID (\d+)")), signal.SIGKILL)
        assert served.process.wait(PATIENCE_S) == 1
    assert served.lines[-1].startswith("Error: There's no quorum of intact disks (1 of 3)")
    assert "Node A is up" not in "".join(served.lines)

    for watermark in (tmp_path / "data").glob("synced-*"):  # as in a folder from an earlier release
        watermark.unlink()
    intact = files("C")
    error = faultlab("serve", "--reference", "--data", str(tmp_path / "data"), ok=False)
    assert "node-B/disk.log is missing" in error and "no quorum of intact disks (1 of 3)" in error
    assert (files("A"), files("C")) == (damaged, intact) and not (tmp_path / "data" / "node-B").exists()
