"""Exploring a race finds the anomalies of racy code, and every sound way to handle concurrency survives it."""

from __future__ import annotations

import contextlib
import logging
import threading
import time

import pytest
from psycopg import IsolationLevel, Rollback, errors

from faultlab.checks.exercises.ledger.interleavings import explore
from faultlab.checks.exercises.ledger.scheduler import Call, Race
from faultlab.checks.judging.trial import Failed
from tests.services import Service, postgres, start  # noqa: F401

pytestmark = pytest.mark.usefixtures("postgres")

READ = "SELECT balance FROM accounts WHERE name = 'a'"
OPEN = "INSERT INTO accounts VALUES ('a', 0), ('b', 0)"
APPEND = "INSERT INTO entries SELECT 1 WHERE NOT EXISTS (SELECT FROM entries)"


class Counter(Service):
    """Each method adds 1 to account a, in at most three attempts."""

    schema = f"""{Service.schema}
        CREATE TABLE entries (n int);
        CREATE FUNCTION append() RETURNS void LANGUAGE plpgsql AS $$ BEGIN {APPEND}; END $$;
        CREATE FUNCTION try_lock() RETURNS text RETURN CASE WHEN pg_try_advisory_xact_lock(1) THEN 'locked' END;
    """

    def add(self, method):
        for _attempt in range(3):
            done = False
            with contextlib.suppress(errors.SerializationFailure, errors.DeadlockDetected, errors.LockNotAvailable):
                self.db.isolation_level = IsolationLevel.SERIALIZABLE if method == "serializable" else None
                with self.db.transaction():
                    done = getattr(self, method)()
                if done:
                    return
            time.sleep(0.001)
        raise RuntimeError("out of attempts")

    def racy(self, lock=""):
        return self.sql(f"UPDATE accounts SET balance = {self.read(lock) + 1} WHERE name = 'a'")

    serializable = racy

    def read(self, lock=""):
        return self.db.execute(f"{READ} {lock}").fetchone()[0]

    def reads_twice(self):
        self.read()
        return self.racy()

    def checks_twice(self):
        if not self.sql("SELECT FROM entries") and not self.sql("SELECT FROM entries"):
            self.sql("INSERT INTO entries VALUES (1)", "UPDATE accounts SET balance = balance + 1")
        return True

    def row_lock(self):
        return self.racy("FOR UPDATE")

    def nowait(self):
        return self.racy("FOR UPDATE NOWAIT")

    def upgrade(self):
        return self.racy("FOR SHARE")

    def skip_locked(self):
        return self.sql(f"{READ} FOR UPDATE SKIP LOCKED") and self.racy()

    def try_lock(self):
        return self.db.execute("SELECT pg_try_advisory_xact_lock(1)").fetchone()[0] and self.racy()

    def function(self):
        return self.db.execute("SELECT try_lock()").fetchone()[0] == "locked" and self.racy()

    def version(self):
        old = self.read()
        if not self.sql(f"UPDATE accounts SET balance = {old + 1} WHERE name = 'a' AND balance = {old}"):
            raise Rollback
        return True


def results(cls: type, first: Call, second: Call, query: str = READ) -> dict[tuple, list[int]]:
    """Each distinct result of a race (its errors, then the query's rows), with the first schedule that produces it."""
    found: dict[tuple, list[int]] = {}

    def attempt(schedule: list[int]) -> Race:
        with start(cls) as run:
            run.query(OPEN)
            race = run.race(first, second, schedule)
            raised = [outcome.error.type for outcome in race.outcomes if outcome.error]
            found.setdefault((*raised, *(row[0] for row in run.query(query))), schedule)
            return race

    explore(attempt, symmetric=first == second)
    return found


@pytest.mark.parametrize(
    "method", ["row_lock", "nowait", "upgrade", "skip_locked", "try_lock", "function", "version", "serializable"]
)
def test_three_attempts_are_always_enough(method: str) -> None:
    assert results(Counter, *[Call("add", (method,))] * 2) == {("2",): [0]}


@pytest.mark.parametrize(("method", "turn"), [("racy", 2), ("reads_twice", 3)])
def test_a_lost_update_is_found_with_one_preemption(method: str, turn: int) -> None:
    assert results(Counter, *[Call("add", (method,))] * 2) == {("2",): [0], ("1",): [0, turn]}


def test_checking_a_condition_twice_is_not_mistaken_for_a_retry() -> None:
    assert list(results(Counter, *[Call("add", ("checks_twice",))] * 2)) == [("1",), ("2",)]


@pytest.mark.parametrize(
    "statement", [APPEND, "SELECT append()", "VALUES (append())", "; SELECT append()", f"DO $$ BEGIN {APPEND}; END $$"]
)
def test_a_single_statement_can_be_preempted_before_it_commits(statement: str) -> None:
    call = Call("sql", (statement,))
    assert results(Counter, call, call, "SELECT count(*) FROM entries") == {("1",): [0], ("2",): [0, 1]}


def test_a_procedure_cant_hide_a_race_by_committing_inside() -> None:
    commits = Call("sql", (f"DO $$ BEGIN {APPEND}; COMMIT; END $$",))
    with pytest.raises(Failed, match="Remove COMMIT"):
        results(Counter, commits, commits)


def test_splitting_the_commit_does_not_change_what_a_statement_means() -> None:
    deferred = Call("sql", ("INSERT INTO log VALUES (1)",))
    assert list(results(Counter, deferred, deferred, "SELECT n FROM log")) == [("UniqueViolation", "1")]


def locking(*names: str, first: str = "BEGIN") -> Call:
    updates = [f"UPDATE accounts SET balance = balance + 1 WHERE name = '{name}'" for name in names]
    return Call("sql", (first, "BEGIN", *updates, "COMMIT"))


def test_the_first_to_wait_is_the_deadlock_victim() -> None:
    with start(Counter) as run:
        run.query(OPEN)
        survivor, victim = run.race(locking("a", "b"), locking("b", "a"), [0, 3]).outcomes
        assert survivor.ok and victim.error.types[0] == "DeadlockDetected" and victim.left_open
        assert [event.lane for event in run.events if event.kind == "blocked"] == [1, 0]
        assert run.query("SELECT balance FROM accounts") == [("1",), ("1",)]


def test_a_lock_timeout_does_not_fire_while_the_other_lane_is_paused() -> None:
    class Slow(Counter):
        def hold(self):
            with self.db.transaction():
                self.sql("LOCK accounts", "SELECT pg_sleep(0.05)")

    with start(Slow) as run:
        race = run.race(Call("hold"), locking("a", first="SET lock_timeout = 1"), [0, 2])
        assert race.outcomes[1].ok and "blocked" in [event.kind for event in run.events]


def test_a_lock_that_outlives_its_call_is_reported() -> None:
    call = Call("sql", ("SELECT pg_advisory_lock(1)",))
    with start(Service) as run:
        with pytest.raises(Failed, match="still holds after its call returned"):
            run.race(call, call, [0])
        with pytest.raises(Failed, match="still holds after its call returned"):
            run.call(call, instance=1)


LOCKS = {"a": threading.RLock()}


class Locking(Counter):
    lock = threading.Lock()
    semaphore = threading.Semaphore()

    def __init__(self, db, processor):
        super().__init__(db, processor)
        self.own, self.logger = threading.Lock(), logging.getLogger(__name__)

    def locked(self, name):
        with LOCKS.get(name) or getattr(self, name):
            self.racy()


@pytest.mark.parametrize("name", ["lock", "semaphore", "a", "own"])
def test_a_python_lock_doesnt_stop_another_instance(name: str) -> None:
    assert list(results(Locking, *[Call("locked", (name,))] * 2)) == [("2",), ("1",)]


def orders(first: Call, second: Call, **options: int) -> list[str]:
    """For each schedule, the lanes in the order of their SELECTs."""
    found = []
    with start(Service) as run:

        def attempt(schedule: list[int]) -> Race:
            run.events.clear()
            race = run.race(first, second, schedule)
            found.append("".join(str(e.lane) for e in run.events if e.kind == "sql" and e.text.startswith("SELECT")))
            return race

        assert explore(attempt, **options) == len(found)
    return found


def test_each_interleaving_runs_once_with_the_fewest_preemptions_first() -> None:
    call = Call("sql", ("SET work_mem = 64", "SELECT 1", "RESET work_mem", "SELECT 2"))
    assert orders(call, call) == ["0011", "1100", "0110", "1001", "0101", "1010"]
    assert orders(call, call, preemptions=1) == ["0011", "1100", "0110", "1001"]


def test_past_the_limit_the_sample_covers_both_lanes() -> None:
    call = Call("sql", ("SELECT 1", "SELECT 2", "SELECT 3"))
    assert orders(call, call, runs_max=8)[6:] == ["010011", "101100"]
