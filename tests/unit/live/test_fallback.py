"""Installed servers that report a good version and then can't start. The stand-ins wrap conda-forge's real programs."""

import os
import re
import shlex
import tempfile
from pathlib import Path

import pytest

from autograder.judge import postgres as judge_postgres
from faultlab.authoring.build import ROOT, read_source
from faultlab.live import EtcdCluster, RedisServer, conda, payment_drill, postgres_lab, sentinel_failover
from faultlab.live.etcd_cluster import etcd_program
from faultlab.live.postgres import binaries, untrusted
from faultlab.live.postgres.recorded import RecordedLab
from faultlab.live.programs import ETCD, POSTGRESQL, VALKEY, fallback, find_redis
from faultlab.live.programs.__main__ import main
from tests.servers import require

pytestmark = pytest.mark.slow

MULTITHREADED = "postmaster became multithreaded during startup"
# Only the postmaster gets a socket folder. `--version`, initdb, and single-user mode work.
AS_SERVER = f'case " $* " in *" -k "*) echo "FATAL:  {MULTITHREADED}" >&2; exit 1;; esac'
WITHOUT_LOCALE = f'if [ -z "$LC_ALL" ]; then {AS_SERVER}; fi'
UNLESS_VERSION = '[ "$1" = --version ] || { echo "missing library" >&2; exit 1; }'
REPLACED = "Using conda-forge's build instead."


@pytest.fixture
def installed(monkeypatch):
    """A folder at the front of PATH. PostgreSQL's user can't enter pytest's own."""
    monkeypatch.setenv(fallback._SKIPPED, "")
    monkeypatch.setattr(binaries, "INSTALLED", ())
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        folder = Path(name).resolve()
        folder.chmod(0o755)
        monkeypatch.setenv("PATH", f"{folder}:{os.environ['PATH']}")
        monkeypatch.setattr("shutil.which", lambda name: str(folder / name) if (folder / name).exists() else None)
        forget_postgres()
        yield folder
        forget_postgres()


def forget_postgres():
    untrusted.discard()
    binaries.programs.cache_clear()
    judge_postgres.launcher.cache_clear()


def stand_in(path, real, first=""):
    path.write_text(f'#!/bin/sh\n{first}\nexec {shlex.quote(str(real))} "$@"\n')
    path.chmod(0o755)


def install_postgres(folder, **first):
    real = require(POSTGRESQL.install)
    for name in binaries.NEEDED:
        stand_in(folder / name, real / name, first.get(name, ""))


def use_lab():
    with postgres_lab(payments=1) as db:
        assert db.sql("SELECT count(*) FROM payments").rows == ((1,),)


def use_checks():
    database = untrusted.database()
    database.reset("CREATE TABLE t (n int)")
    assert database.session().run("INSERT INTO t VALUES (1)").error is None


def use_grader():
    assert judge_postgres.problem() == ""
    with judge_postgres.for_submission():
        use_checks()


def use_drill():
    cells = read_source(ROOT / "solutions" / "capstone-ledger.md").notebook.cells
    names = {"__name__": "notebook"}
    exec("\n".join(c.source for c in cells if c.cell_type == "code" and re.search("^class ", c.source, re.M)), names)
    report = payment_drill(names["PaymentService"], seconds=1)
    assert (report.problem, len(report.runs)) == ("", 2)


DRILL = pytest.param(use_drill, marks=pytest.mark.thorough)


@pytest.mark.parametrize("use", [use_lab, use_checks, DRILL])
def test_a_postgresql_that_needs_a_locale_gets_one(installed, capsys, use):
    install_postgres(installed, postgres=WITHOUT_LOCALE)
    use()
    assert binaries.programs() == installed
    assert capsys.readouterr() == ("", "")


@pytest.mark.parametrize(
    ("use", "broken", "why"),
    [
        (use_lab, {"initdb": UNLESS_VERSION}, "missing library"),
        (use_grader, {"postgres": AS_SERVER}, MULTITHREADED),
        pytest.param(use_lab, {"postgres": AS_SERVER}, MULTITHREADED, marks=pytest.mark.thorough),
        pytest.param(use_checks, {"initdb": UNLESS_VERSION}, "missing library", marks=pytest.mark.thorough),
        pytest.param(use_checks, {"postgres": AS_SERVER}, MULTITHREADED, marks=pytest.mark.thorough),
        pytest.param(use_drill, {"postgres": AS_SERVER}, MULTITHREADED, marks=pytest.mark.thorough),
    ],
)
def test_a_postgresql_that_cannot_start_is_replaced(installed, capsys, use, broken, why):
    install_postgres(installed, **broken)
    use()
    assert binaries.programs() == POSTGRESQL.folder
    assert capsys.readouterr() == ("", f"{installed / 'postgres'} can't start ({why}). {REPLACED}\n")


def test_without_a_replacement_one_line_gives_both_reasons(installed, capsys, request):
    install_postgres(installed, initdb=UNLESS_VERSION)
    request.getfixturevalue("no_downloads")
    assert isinstance(postgres_lab(), RecordedLab)
    (line,) = capsys.readouterr().out.splitlines()
    for text in (line, judge_postgres.problem()):
        assert "can't start (missing library)" in text and "downloads are off" in text
    assert binaries.programs() == installed, "the next attempt starts over"


@pytest.mark.thorough
def test_an_etcd_that_cannot_start_is_replaced(installed, capsys):
    stand_in(installed / "etcd", require(ETCD.install) / "etcd", UNLESS_VERSION)
    with EtcdCluster(1) as cluster:
        assert cluster.wait_for_leader()
    assert etcd_program() == ETCD.folder / "etcd"
    (line,) = capsys.readouterr().err.splitlines()
    assert "missing library" in line and line.endswith(REPLACED)


def test_a_redis_that_cannot_start_is_replaced_in_checks(installed, capsys):
    stand_in(installed / "redis-server", require(VALKEY.install) / "valkey-server", UNLESS_VERSION)
    for _case in range(2):
        with RedisServer() as server:
            assert server.kind.startswith("valkey-server") and server.operation()
    (line,) = capsys.readouterr().err.splitlines()
    assert "missing library" in line and line.endswith(REPLACED)


def test_checks_use_the_emulator_rather_than_download_a_replacement(installed, capsys, request):
    stand_in(installed / "redis-server", require(VALKEY.install) / "valkey-server", UNLESS_VERSION)
    request.getfixturevalue("no_downloads")
    for _case in range(2):
        with RedisServer() as server:
            assert server.kind.startswith("fakeredis") and server.operation()
    (line,) = capsys.readouterr().err.splitlines()
    assert "missing library" in line and line.endswith("Using a Redis emulator instead.")


@pytest.mark.thorough
def test_a_redis_without_sentinel_is_replaced(installed, capsys):
    no_sentinel = 'case " $* " in *" --sentinel "*) echo "unknown option"; exit 1;; esac'
    stand_in(installed / "redis-server", require(VALKEY.install) / "valkey-server", no_sentinel)
    assert not sentinel_failover().recorded
    (line,) = capsys.readouterr().err.splitlines()
    assert "unknown option" in line and line.endswith(REPLACED)


@pytest.mark.parametrize(("version", "is_used"), [("5.0.14", False), ("6.0.16", True), ("10.0.1", True)])
def test_a_redis_older_than_6_is_passed_over(installed, no_downloads, version, is_used):
    stand_in(installed / "redis-server", "true", f"echo 'Redis server v={version} sha=00000000:0 bits=64'")
    assert find_redis() == (installed / "redis-server" if is_used else None)


@pytest.mark.thorough
def test_the_sentinel_lab_works_with_redis_6(installed):
    real = require(lambda: conda.install("Redis", ["redis-server 6.*"]))
    stand_in(installed / "redis-server", real / "redis-server")
    run = sentinel_failover()
    assert run.software.startswith("redis-server 6.") and not run.recorded
    assert 0 < run.lost == run.extra


@pytest.mark.thorough
def test_the_command_installs_replacements_ahead_of_time(installed, capsys):
    install_postgres(installed, postgres=AS_SERVER)
    stand_in(installed / "etcd", require(ETCD.install) / "etcd", UNLESS_VERSION)
    stand_in(installed / "redis-server", require(VALKEY.install) / "valkey-server", UNLESS_VERSION)
    assert main([]) == 0
    output = capsys.readouterr()
    assert [Path(line).parent for line in output.out.splitlines()] == [POSTGRESQL.folder, ETCD.folder, VALKEY.folder]
    assert output.err.count(REPLACED) == 3
