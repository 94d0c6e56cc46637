"""PostgreSQL: a real server is destroyed and brought back, its standby takes over, and nothing of it stays behind.

Where no server can be started the real tests are skipped with one line, and fail when CI is set.
"""

from __future__ import annotations

import gc
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

import faultlab
from faultlab.live import (
    BankLedger,
    bank_ledger,
    postgres_failover,
    postgres_lab,
    postgres_stale_reads,
    recorded_failovers,
)
from faultlab.live.postgres import binaries, failover_play, folder, lab, recorded, recorder
from faultlab.live.postgres.failover import KEPT, LOST, save_failovers
from faultlab.live.postgres.recorded import RecordedLab
from faultlab.live.postgres.server import Server, last_words
from faultlab.live.postgres.steps import Interleaving, Step, table
from faultlab.live.programs import POSTGRESQL
from tests.initdb import initdb_once  # noqa: F401
from tests.servers import require

# ---------------------------------------------------------------- what is said, and what was recorded


def test_a_step_reads_like_a_terminal_and_of_many_rows_only_the_first():
    step = Step(
        "{name} is gone.", {"name": "east"}, ("kill -9 7",), 0.5, ("client", "cents"), ((None, 5), ("b" * 60, 12))
    )
    lines = repr(step).splitlines()
    assert lines[:2] == ["$ kill -9 7", f"client{' ' * 44}cents"]
    assert lines[3].endswith("    5") and lines[4].startswith("b" * 47 + "…")
    assert lines[5:] == ["east is gone.", "(0.5 s)"]
    assert "and 88 more rows" in repr(Step(columns=("n",), rows=tuple((n,) for n in range(100))))
    assert Step.from_data(step.to_data()) == step


def test_what_sessions_did_fits_a_narrow_window_and_is_recorded():
    error = "ERROR: could not serialize access due to read/write dependencies among transactions"
    rows = (("A", "UPDATE accounts SET balance = balance - 100 WHERE owner = 'ann'", "UPDATE 1"),
            ("B", "SELECT 1", "blocked by A"), ("B", "", "1"), ("B", "COMMIT", error))  # fmt: skip
    done = Interleaving(columns=("session", "statement", "answer"), rows=rows)
    lines = repr(done).splitlines()
    assert max(map(len, lines)) <= 65
    assert lines[4].split() == ["B", "SELECT", "1", "blocked", "by", "A"] and lines[5].split() == ["B", "…", "1"]
    assert " ".join(line.strip() for line in lines[7:]) == error
    # A table does the same: titles give way first, then texts.
    wide = table(("", "requests per second"), [("what everybody has been waiting for " * 2, 5), ("nothing", 12)])
    assert (
        max(map(len, wide)) <= 65 and wide[0].split() == ["requests", "per"] and wide[-1].split() == ["nothing", "12"]
    )
    assert repr(RecordedLab([[("interleave('x')", done.to_data())]]).interleave("x")) == repr(done)


def test_a_server_that_ends_is_asked_for_its_reason():
    log = """LOG:  starting
2026-12-20 [7] FATAL:  the database system is starting up
2026-12-20 [8] FATAL:  recovery ended before configured recovery target was reached
2026-12-20 [9] LOG:  shutting down"""
    assert last_words(log) == "recovery ended before configured recovery target was reached"
    assert "didn't log an error" in last_words("")


def test_the_recorded_runs_lose_confirmed_payments_only_where_nobody_waits_for_the_standby(tmp_path):
    one, both = recorded_failovers()
    assert (one.synchronous, both.synchronous) == (False, True)
    assert one.count(LOST) > 0 == both.count(LOST)
    for run in (one, both):
        assert sum(run.phases().values()) == pytest.approx(run.recovery_s)
        assert min(run.phases().values()) > 0
    save_failovers([one, both], tmp_path / "runs.json")
    assert recorded_failovers(tmp_path / "runs.json") == [one, both]


def test_a_recorded_laboratory_answers_the_same_call_in_the_order_of_its_session():
    def said(text):
        return Step(said=(text,)).to_data()

    first = [("now()", "12:00"), ("status()", said("a")), ("pay(3)", said("b")), ("status()", said("c"))]
    second = [("backup('x', since='y')", said("d")), ("status()", said("e"))]
    with RecordedLab([first, second]) as db:
        assert db.now() == "12:00"
        assert [db.status().said, db.pay(3).said, db.status().said] == [("a",), ("b",), ("c",)]
        assert "isn't in the recording" in repr(db.pay(4))
    assert RecordedLab([first, second]).backup("x", since="y").said == ("d",)
    assert repr(RecordedLab([second])) == "e"


# ---------------------------------------------------------------- where no server can be started


@pytest.fixture
def nowhere(monkeypatch, no_downloads):
    """A machine without PostgreSQL, for as long as the test does not put one there."""
    candidates: list[Path] = []
    monkeypatch.setattr(binaries, "_candidates", lambda: candidates)
    monkeypatch.setattr(binaries, "account", dict)  # `nobody` can't access tmp_path
    binaries.programs.cache_clear()
    yield candidates
    binaries.programs.cache_clear()


def fake(folder: Path, says: str) -> Path:
    """Programs that say this, whatever they are asked."""
    folder.mkdir(parents=True)
    for name in binaries.NEEDED:
        (folder / name).write_text(f"#!/bin/sh\n{says}\n")
        (folder / name).chmod(0o755)
    return folder


@pytest.mark.parametrize(
    ("says", "why"),
    [
        (None, "PostgreSQL isn't installed, and downloads are off"),
        ("echo 'no libssl here' >&2; exit 127", "`postgres --version` failed: no libssl here"),
        ("echo hello", "expected a version number, but got 'hello'"),
    ],
)
def test_without_a_postgresql_that_will_do_one_line_says_why_and_a_recording_answers(
    nowhere, tmp_path, capsys, says, why
):
    nowhere += [fake(tmp_path / "old", "echo 'postgres (PostgreSQL) 15.8'"), fake(tmp_path / "broken", "exit 1")]
    if says:
        fake(POSTGRESQL.folder, says)
    assert isinstance(postgres_lab(), RecordedLab)
    assert postgres_failover(synchronous=True) == recorded_failovers()[1]
    lines = capsys.readouterr().out.splitlines()
    assert len(lines) == 2 and all(why in line and "you're seeing a recorded run" in line for line in lines)


def test_of_several_installations_the_first_that_will_do_is_taken(nowhere, tmp_path):
    nowhere += [fake(tmp_path / str(n), f"echo 'postgres (PostgreSQL) {n}.1'") for n in (15, 18, 17)]
    assert binaries.programs().name == "18"


def hold_to_what_is_told(run: BankLedger) -> None:
    """What every run of the bank shows, on any machine."""
    naive, asynchronous, synchronous = run.banks
    # Half a transfer changes the sum. A whole one that is lost does not, and somebody has its money for nothing.
    assert naive.after_usd < naive.before_usd == 1_000_000 and naive.twice > 0
    assert asynchronous.lost > 0 and asynchronous.unbooked_usd > 0
    assert synchronous.confirmed > 0 == synchronous.lost == synchronous.unbooked_usd
    for bank in (asynchronous, synchronous):
        assert bank.before_usd == bank.after_usd == 1_000_000
        assert bank.repeated > 0 == bank.twice
    answers = run.refused.said[1::2]
    rules = ("permission denied", "permission denied", "debit and credit of mine differ", "never_below_zero")
    assert all(rule in answer for rule, answer in zip(rules, answers, strict=True))


def test_the_recorded_bank_answers_where_none_can_be_started_and_shows_the_same(nowhere, tmp_path):
    run = bank_ledger()
    assert run.recorded
    hold_to_what_is_told(run)
    run.save(tmp_path / "run.json")
    assert BankLedger.load(tmp_path / "run.json") == run
    with pytest.raises(ValueError, match="stuck_s must be a number of seconds from 0 to 5, but it's -1"):
        bank_ledger(stuck_s=-1)


CHAPTERS = Path(faultlab.__file__).parents[1] / "en"


@pytest.mark.slow
@pytest.mark.parametrize("chapter", ["3.3-backup", "3.4-disaster-recovery"])
def test_the_recording_answers_every_call_of_its_chapter(nowhere, monkeypatch, capsys, chapter):
    answer, answers = RecordedLab._replay, []
    monkeypatch.setattr(
        RecordedLab, "_replay", lambda self, call: answers.append((call, answer(self, call))) or answers[-1][1]
    )
    recorder.run(CHAPTERS / f"{chapter}.ipynb")
    assert "you're seeing a recorded run" in capsys.readouterr().out
    missing = [call for call, said in answers if "isn't in the recording" in repr(said)]
    assert answers and not missing, f"{missing}: {recorded.__doc__}"


# ---------------------------------------------------------------- the real thing


@pytest.fixture(scope="module")
def postgres():
    require(binaries.programs)


def payments(db, server="east"):
    return db.sql("SELECT count(*) FROM payments", on=server).value


@pytest.mark.slow
def test_copy_back_waits_for_a_slow_standby(postgres):
    with postgres_lab(payments=5) as db:
        db.standby("west")
        db.backup("sunday")
        db.restore("sunday")
        db.sql("ALTER SYSTEM SET recovery_min_apply_delay = '1s'", on="west")
        db.sql("SELECT pg_reload_conf()", on="west")
        db.sql("DELETE FROM payments WHERE id > 2", on="restored")
        db.sql("DROP TABLE payments")
        db.copy_back("payments")
        assert payments(db, "west") == 2


@pytest.mark.slow
def test_a_dropped_table_comes_back_as_it_was_the_moment_before(postgres):
    with postgres_lab(payments=50) as db:
        db.backup("sunday")
        db.pay(3)
        db.backup("monday", since="sunday")
        db.pay(2)
        moment = db.now()
        db.sql("DROP TABLE payments")
        assert 'relation "payments" does not exist' in repr(db.pay())
        assert db.chain("monday") == ["sunday", "monday"]
        assert "'restored' is running" in repr(db.restore("monday", until=moment))
        db.copy_back("payments")
        assert payments(db) == payments(db, "restored") == 55
        # One bit of the first link: nobody notices before it is asked for.
        db.damage("sunday")
        assert "checksum mismatch" in repr(db.verify("sunday"))
        assert "successfully verified" in repr(db.verify("monday"))
        db.sql("DROP TABLE payments")
        db.backup("empty")
        for refused, why in (
            (lambda: db.restore("tuesday"), "no backup named"),
            (lambda: db.backup("sunday"), "already in use"),
            (lambda: db.kill("north"), "no server named"),
            (lambda: db.restore("sunday", until="noon"), "isn't a valid timestamp"),
            (lambda: db.promote("east"), "already a primary"),
            (lambda: db.rewind("east", to="east"), "its own standby"),
            (lambda: db.damage("empty"), "no payments"),
        ):
            with pytest.raises(ValueError, match=why):
                refused()


@pytest.mark.slow
def test_a_corrupt_link_stays_corrupt_whatever_the_server_does_while_the_reader_pauses(postgres, monkeypatch):
    monkeypatch.setitem(lab.SETTINGS, "autovacuum_naptime", "1s")  # A pause of minutes takes seconds.
    with postgres_lab() as db:
        db.backup("sunday")
        db.restore("sunday")
        db.sql("DROP TABLE payments")
        db.copy_back("payments")
        db.backup("monday", since="sunday")
        db.pay(50)
        db.backup("tuesday", since="monday")
        time.sleep(3)
        db.sql("CHECKPOINT")
        db.status()  # Reading a row can set its hint bits.
        db.damage("monday")
        db.restore("tuesday")
        assert "invalid page" in repr(db.sql("SELECT sum(cents) FROM payments", on="restored"))


@pytest.mark.slow
def test_the_lab_ignores_the_users_own_postgresql_settings(postgres, monkeypatch, tmp_path, capfd):
    theirs = {"PGTZ": "Asia/Tokyo", "PGSERVICE": "work", "PGCHANNELBINDING": "require", "HOME": str(tmp_path)}
    theirs["PGOPTIONS"] = "-c default_transaction_read_only=on"
    for name, value in theirs.items():
        monkeypatch.setenv(name, value)
    (tmp_path / ".pgpass").touch()
    (tmp_path / ".pgpass").chmod(0o644)  # libpq warns about this
    with postgres_lab(payments=10) as db:
        db.backup("sunday")
        db.pay(2)
        moment = db.now()
        db.sql("DROP TABLE payments")
        db.restore("sunday", until=moment)
        db.copy_back("payments")
        assert payments(db) == 12
    assert "pgpass" not in capfd.readouterr().err
    assert {name: os.environ[name] for name in theirs} == theirs


ACCOUNTS = "CREATE TABLE accounts (owner text, balance int); INSERT INTO accounts VALUES ('ann', 500), ('bob', 500)"
WITHDRAWALS = """
    A  {begin}
    B  {begin}
    A  SELECT balance FROM accounts WHERE owner = 'ann' {lock}
    B  SELECT balance FROM accounts WHERE owner = 'ann' {lock}
    A  UPDATE accounts SET balance = 400 WHERE owner = 'ann'
    B  UPDATE accounts SET balance = 400 WHERE owner = 'ann'
    A  COMMIT  -- each has paid out 100
    B  COMMIT
"""


@pytest.mark.slow
def test_sessions_take_turns_and_each_answer_comes_when_its_lock_is_free(postgres):
    def answers(script, session="B"):
        return [answer for name, _statement, answer in db.interleave(script).rows if name == session]

    with postgres_lab(payments=1) as db:
        db.sql(ACCOUNTS)
        waited = ["blocked by A", "UPDATE 1"]
        assert answers(WITHDRAWALS.format(begin="BEGIN", lock="")) == ["BEGIN", "500", *waited, "COMMIT"]
        # What B has to do after its wait comes after it.
        locked = answers(WITHDRAWALS.format(begin="BEGIN", lock="FOR UPDATE"))
        assert locked == ["BEGIN", "blocked by A", "400", "UPDATE 1", "COMMIT"]
        refused = answers(WITHDRAWALS.format(begin="BEGIN ISOLATION LEVEL SERIALIZABLE", lock=""))
        assert refused[-2:] == ["ERROR: could not serialize access due to concurrent update", "ROLLBACK"]
        # A client that is gone leaves what it had not committed, and its lock.
        take = "UPDATE accounts SET balance = balance - 100"
        assert answers(f"A BEGIN\nA {take}\nB {take}")[-1] == "UPDATE 2"
        assert db.sql("SELECT sum(balance) FROM accounts").value == 700
        circle = [
            f"{who} {take} WHERE owner = '{whose}'"
            for who, whose in zip("ABAB", ("ann", "bob", "bob", "ann"), strict=True)
        ]
        # Whoever has waited for a second looks for a circle, and gives up its own transaction.
        ended = db.interleave("\n".join(["A BEGIN", "B BEGIN", *circle])).rows
        assert [answer for _name, _statement, answer in ended].count("ERROR: deadlock detected") == 1
        for script, why in (
            ("\n SELECT 1", "Line 2 has no session name. Add one at the start, as in 'A  SELECT 1'"),
            ("A", "Line 1 has no statement"),
            ("-- nothing", "script is empty"),
        ):
            with pytest.raises(ValueError, match=why):
                db.interleave(script)


@pytest.mark.slow
def test_two_primaries_are_made_one_again_and_their_archive_goes_on(postgres):
    with postgres_lab(payments=50) as db:
        db.standby()
        db.kill("east")
        db.promote("west")
        db.start("east")
        db.pay(3, on="east")
        db.pay(2, on="west")
        assert [row[1:] for row in db.status().rows] == [("primary", 1, 53), ("primary", 2, 52)]
        db.fence("east")
        db.start("east")
        assert "read-only" in repr(db.pay(on="east"))
        db.rewind("east", to="west")
        assert [row[1:] for row in db.status().rows] == [("standby", 2, 52), ("primary", 2, 52)]
        db.switch_over("east")
        db.backup("after")
        db.pay(4)
        moment = db.now()
        db.pay(1)
        db.restore("after", until=moment)
        assert [row[1:] for row in db.status().rows] == [("primary", 3, 57), ("standby", 3, 57), ("primary", 4, 56)]


@pytest.mark.slow
@pytest.mark.parametrize("synchronous", [False, True])
def test_a_killed_primary_takes_confirmed_payments_along_unless_they_waited_for_the_standby(
    postgres, monkeypatch, synchronous
):
    monkeypatch.setattr(failover_play, "CALM_S", 0.3)
    monkeypatch.setattr(failover_play, "FSYNC", False)
    run = postgres_failover(synchronous, stuck_s=0.3)
    assert not run.recorded
    assert (run.count(LOST) == 0) is synchronous
    assert any(payment.outcome == KEPT and payment.server == "west" for payment in run.payments)
    assert list(run.phases()) == ["detection", "decision", "promotion", "first write"]
    assert min(run.phases().values()) >= 0


@pytest.mark.slow
def test_a_server_that_does_not_start_says_why_and_leaves_nothing(postgres, monkeypatch, capsys):
    monkeypatch.setitem(lab.SETTINGS, "shared_buffers", "'a lot'")
    rooms = []
    start = Server.start
    monkeypatch.setattr(Server, "start", lambda self: (rooms.append(self.room), start(self)))
    assert isinstance(postgres_lab(), RecordedLab)
    assert 'invalid value for parameter "shared_buffers"' in capsys.readouterr().out
    assert not rooms[0].exists()


# ---------------------------------------------------------------- nothing stays behind


KERNEL = """
import time
from faultlab.live import postgres_lab
db = postgres_lab(payments=1)
print(db.server("east").pid, db.room.path, flush=True)
time.sleep(60)
"""


def gone(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return True
    return False


def wait_until(done):
    end_s = time.monotonic() + 20
    while not done():
        assert time.monotonic() < end_s
        time.sleep(0.02)


@pytest.mark.slow
def test_the_server_and_its_folder_go_when_the_kernel_is_killed(postgres):
    kernel = subprocess.Popen([sys.executable, "-c", KERNEL], stdout=subprocess.PIPE, text=True)
    pid, room = kernel.stdout.readline().split()
    assert Path(room, "east", "base").is_dir() and not gone(int(pid))
    kernel.send_signal(signal.SIGKILL)
    kernel.communicate()
    wait_until(lambda: not Path(room).exists() and gone(int(pid)))


def test_what_a_stopped_machine_left_behind_is_swept_and_what_is_in_use_is_not(monkeypatch, tmp_path):
    monkeypatch.setattr(folder, "_socket_safe_temp_dir", lambda: str(tmp_path))
    left, used = (tmp_path / f"{folder.PREFIX}{name}" for name in ("left", "used"))
    for room in (left, used):
        (room / "east").mkdir(parents=True)
        (room / "alive").touch()
    held = folder.hold(used)
    new = folder.Room()
    assert [path.exists() for path in (left, used, new.path)] == [False, True, True]
    new.remove()
    held.close()
    assert list(tmp_path.iterdir()) == [used]


@pytest.mark.slow
def test_a_laboratory_that_nobody_knows_any_more_goes_and_what_was_interrupted_is_begun_again(postgres):
    db = postgres_lab(payments=1)
    pid, room = db.server("east").pid, db.room.path
    for left in ("west", "backups/sunday"):
        (room / left).mkdir()
        (room / left / "PG_VERSION").touch()
    said = [db.backup("sunday").told, db.standby().told]
    assert all(said)
    del db
    gc.collect()
    wait_until(lambda: not room.exists() and gone(pid))


@pytest.mark.slow
@pytest.mark.skipif(os.geteuid() != 0, reason="only root's server runs as somebody else")
def test_roots_server_runs_as_nobody_and_can_read_the_time_zones(postgres):
    with postgres_lab(payments=1) as db:
        assert db.room.path.owner() == binaries.ORDINARY_USER
        assert db.sql("SELECT extract(hour FROM to_timestamp(0) AT TIME ZONE 'Asia/Tokyo')::int").rows == ((9,),)


@pytest.mark.skipif(os.geteuid() != 0, reason="only root's server runs as somebody else")
def test_root_is_told_when_nobody_cannot_access_the_programs(nowhere, monkeypatch, tmp_path):
    monkeypatch.setattr(binaries, "account", folder.account)  # the real one
    tmp_path.chmod(0o700)
    nowhere.append(fake(tmp_path / "installed", "echo 'postgres (PostgreSQL) 18.1'"))
    downloaded = fake(POSTGRESQL.folder, "echo 'postgres (PostgreSQL) 18.1'")
    with pytest.raises(OSError, match=f"can't access {downloaded.parent}. Set FAULTLAB_PROGRAMS"):
        binaries.programs()


@pytest.mark.slow
def test_a_page_read_at_once_from_the_standby_shows_the_old_name_and_one_that_waits_does_not(postgres):
    found = postgres_stale_reads(30)
    assert not found.recorded and [way.old for way in found.ways[1:]] == [0, 0, 0]
    # How often depends on the machine; that it happens at all is the point.
    assert found["at once"].old > 0


@pytest.mark.slow
def test_a_bank_loses_confirmed_transfers_while_its_books_balance_unless_it_waited_for_the_standby(postgres):
    run = bank_ledger(stuck_s=0.3)
    assert not run.recorded
    hold_to_what_is_told(run)


@pytest.mark.slow
def test_an_unknown_source_server_leaves_no_backup_or_standby_behind(postgres):
    with postgres_lab(payments=5) as db:
        with pytest.raises(ValueError, match="no server named"):
            db.backup("sunday", on="north")
        with pytest.raises(ValueError, match="no server named"):
            db.standby("west", of="north")
        assert db.backup("sunday").told
        assert len(db.status().rows) == 1
