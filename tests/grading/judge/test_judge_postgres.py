"""How the grader treats PostgreSQL: a sandboxed server per submission, and no zero if there isn't one."""

import os
import socket
import subprocess
import tempfile
from pathlib import Path

import psycopg
import pytest

from autograder.judge import confined, postgres
from autograder.judge.runner import Cell, Limits, judge_cells
from autograder.sandbox import backends
from faultlab.checks.judging import GRADER_ERROR, RIGHT, WRONG, registry
from faultlab.checks.judging.results.card import NOT_HERE
from faultlab.checks.judging.trial import NotHere
from faultlab.live.postgres import binaries, untrusted
from faultlab.live.postgres.untrusted.instance import PORT, Instance
from tests.commands import faultlab
from tests.servers import require

pytestmark = pytest.mark.sandbox

CELLS = [Cell("x = 1"), Cell('check("ledger.probe", x)', "first"), Cell('check("ledger.probe", x)', "second")]


@pytest.fixture
def judge(monkeypatch):
    """Judge a submission with two test cells that both run `probe`."""

    def run(probe, **options):
        monkeypatch.setitem(registry.CHECKS, "ledger.probe", registry.Check("ledger.probe", "probe", probe, [[]]))
        return list(judge_cells(CELLS, confined.starter(unsafe=True), **options).verdicts.values())

    return run


def test_each_submission_gets_its_own_server_which_is_gone_afterward(judge):
    require(binaries.programs)
    servers = []

    def probe(trial, _case):
        untrusted.database().reset("", trial.subject.patience)
        servers.append(untrusted.database()._server._guard.instance.server)

    assert [verdict.status for _submission in range(2) for verdict in judge(probe)] == [RIGHT] * 4
    assert servers[0] is servers[1] is not servers[2]
    assert not any(server.running or server.room.exists() for server in servers)


def test_the_checks_time_limit_covers_sql(judge):
    require(binaries.programs)

    def probe(trial, _case):
        try:
            untrusted.database().reset("SELECT pg_sleep(999)", 100)
        except untrusted.LimitExceeded as error:
            trial.fail(str(error))

    verdict = judge(probe, limits=Limits(check_s=0.1))[0]
    assert (verdict.status, verdict.message) == (WRONG, "the check timed out")


@pytest.mark.parametrize(("hidden", "status"), [(True, GRADER_ERROR), (False, NOT_HERE)])
def test_a_missing_server_is_never_a_zero_and_is_looked_for_once(judge, hidden, status):
    attempts = []

    def probe(_trial, _case):
        attempts.append(1)
        raise NotHere("no PostgreSQL")

    verdicts = judge(probe, hidden=hidden)
    assert [(verdict.status, "no PostgreSQL" in verdict.message) for verdict in verdicts] == [(status, True)] * 2
    assert len(attempts) == 1


def test_grading_doesnt_start_without_postgresql(tmp_path, tiny_class, empty_gradebook, monkeypatch):
    def missing():
        raise OSError("the download\nfailed")

    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    monkeypatch.setattr(binaries, "programs", missing)
    course = tiny_class(tmp_path, empty_gradebook)
    course.hand_in("ann", course.filled())
    with monkeypatch.context() as patch:
        patch.setattr(postgres, "TOPICS", {"counter"})
        told = faultlab("grade", "counter", ok=False)
    assert told.splitlines()[-1].endswith("needs PostgreSQL, which isn't available: the download failed")
    assert not (tmp_path / "grading" / "autograded").exists()
    assert "[1/1] ann" in faultlab("grade", "counter")


@pytest.mark.parametrize(("prefix", "warnings"), [((), 1), (("env",), 0)])
def test_grading_warns_if_it_cant_confine_the_server(
    tmp_path, tiny_class, empty_gradebook, monkeypatch, prefix, warnings
):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    monkeypatch.setattr(postgres, "TOPICS", {"counter"})
    monkeypatch.setattr(postgres, "problem", lambda: "")
    monkeypatch.setattr(postgres, "launcher", lambda: prefix)
    course = tiny_class(tmp_path, empty_gradebook)
    course.hand_in("ann", course.filled())
    assert faultlab("grade", "counter").count("can't sandbox PostgreSQL") == warnings


@pytest.fixture
def confined_launcher():
    require(binaries.programs)
    if not backends.probe("landlock").works:
        pytest.skip("needs Landlock")
    assert postgres.launcher()
    return postgres.launcher()


def test_even_the_superuser_cant_reach_files_outside_the_servers_folder(confined_launcher):
    with tempfile.TemporaryDirectory(dir="/tmp") as folder, postgres.for_submission():
        os.chmod(folder, 0o777)
        secret = Path(folder, "gradebook")
        secret.write_text("grades")
        secret.chmod(0o666)
        untrusted.database().reset("", 30)
        server = untrusted.database()._server._guard.instance.server
        assert server.ask("SELECT pg_read_file('PG_VERSION')").strip().isdecimal()
        for sql in (f"SELECT pg_read_file('{secret}')", f"COPY (SELECT 1) TO '{secret}'"):
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                server.ask(sql)
        assert secret.read_text() == "grades"


def test_the_servers_sandbox_cant_connect_to_another_server(confined_launcher):
    def connects(prefix, host, port, **account):
        command = [*prefix, binaries.programs() / "pg_isready", "-h", host, "-p", str(port), "-U", "postgres"]
        done = subprocess.run(command, cwd=binaries.programs(), capture_output=True, text=True, timeout=90, **account)
        assert str(port) in done.stdout
        return done.returncode == 0

    other = Instance({})
    try:
        assert connects((), other.room.path, PORT, **binaries.account())
        assert not connects(confined_launcher, other.room.path, PORT)
    finally:
        other.destroy()
    with socket.create_server(("127.0.0.1", 0)) as listener:
        connects(confined_launcher, *listener.getsockname())
        listener.setblocking(False)
        with pytest.raises(BlockingIOError):
            listener.accept()
