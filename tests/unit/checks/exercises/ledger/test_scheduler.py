"""Calls and crashes under the scheduler, in this process and across the sandbox."""

from __future__ import annotations

import inspect
import random
import threading
import time

import pytest

from autograder.judge import confined
from autograder.judge.runner import GuardedChannel
from faultlab.checks.exercises.ledger import lane
from faultlab.checks.exercises.ledger.scheduler import Call, QueryError
from faultlab.checks.exercises.ledger.steps import Statement
from faultlab.checks.judging.subject import Subject, SubjectError, SubjectLost
from faultlab.checks.judging.trial import Failed
from faultlab.checks.runtime import sql_service
from tests.services import Processor, Service, postgres, start  # noqa: F401

pytestmark = pytest.mark.usefixtures("postgres")

LOG = "SELECT n FROM log ORDER BY n"


class Writer(Service):
    def write(self):
        self.db.execute("INSERT INTO log VALUES (1)")
        with self.db.transaction():
            self.db.execute("INSERT INTO log VALUES (2)")
            self.processor.pay("k", "a", "b", amount=self.db.execute("SELECT 5::numeric").fetchone()[0])
        return self.db.execute("SELECT sum(n::bigint), 0.5 FROM log")

    def pay(self, *args):
        return self.processor.pay(*args)

    def payees(self):
        return [record.payee for record in self.processor.records()]


@pytest.mark.parametrize(("step", "rows", "payments"), [(1, 1, 0), (3, 1, 0), (4, 1, 0), (5, 1, 1), (6, 2, 1)])
def test_a_crash_comes_after_the_step_takes_effect(step: int, rows: int, payments: int) -> None:
    with start(Writer, processor := Processor()) as run:
        outcome = run.call(Call("write"), crash_after=step)
        assert (outcome.crashed, outcome.steps, run.events[-1].kind) == (True, step, "crash")
        assert (len(run.query(LOG)), len(processor.paid)) == (rows, payments)


def test_a_call_with_fewer_steps_returns_plain_data() -> None:
    with start(Writer, processor := Processor()) as run:
        outcome = run.call(Call("write"), crash_after=8)
    assert (outcome.ok, outcome.steps, repr(outcome.value)) == (True, 7, "[(3, 0.5)]")
    assert repr(processor.paid) == "[('k', 'a', 'b', 5, 'paid')]"


def test_the_processor_times_out_lists_records_and_checks_its_arguments() -> None:
    with start(Writer) as run:
        assert run.call(Call("pay", ("k", "a", "slow", 1))).error.type == "TimeoutError"
        assert run.call(Call("payees")).value == ["slow"]
        with pytest.raises(Failed, match=r"int amount, but got \('k', 'a', 'b', '1'\)"):
            run.call(Call("pay", ("k", "a", "b", "1")))
        longest = "x" * 1_200  # the contract's limit for an account, a key, or a payee
        assert run.call(Call("pay", (f"{longest}:{longest}", longest, longest, 1))).error is None
        with pytest.raises(Failed, match="exceed 5,000 characters"):
            run.call(Call("pay", ("k" * 5_000, "a", "b", 1)))


def test_a_result_up_to_the_limit_arrives_and_a_larger_one_fails() -> None:
    with start(Service) as run:
        assert run.call(Call("sql", ("SELECT repeat(chr(1), 1000000)",))).value == 1
        with pytest.raises(Failed, match="Your SQL was stopped: a SQL statement returned more than"):
            run.call(Call("sql", ("SELECT repeat('x', 2000000)",)))


def test_a_crashed_instance_has_no_effect_and_frees_its_locks_and_its_thread() -> None:
    ended = threading.Event()

    class Stubborn(Service):
        def write(self):
            try:
                self.db.execute("SELECT pg_advisory_lock(1)")
                while True:
                    try:
                        with self.db.cursor() as cursor:
                            cursor.execute("INSERT INTO log SELECT count(*) FROM log")
                    except BaseException:
                        continue
            finally:
                ended.set()
                self.processor.pay("k", "a", "b", 1)

    with start(Stubborn, processor := Processor()) as run:
        assert run.call(Call("write"), crash_after=2).crashed
        assert ended.wait(60)
        assert (run.query(LOG), processor.paid) == ([("0",)], [])
        assert run.query("SELECT pg_try_advisory_lock(1)") == [("t",)]


def test_a_crashed_instance_that_never_unwinds_is_left_behind() -> None:
    release = threading.Event()

    class Stuck(Service):
        def write(self):
            try:
                self.sql("SELECT 1")
            finally:
                release.wait()

    with start(Stuck) as run:
        assert run.call(Call("write"), crash_after=1).crashed
        assert run.call(Call("sql", ("SELECT 1",))).value == 1
    release.set()


def test_an_instance_lasts_until_a_crash_or_a_restart() -> None:
    class Counter(Service):
        calls = 0

        def count(self):
            self.calls += 1
            return self.calls * self.sql("SELECT 1")

    with start(Counter) as run:
        assert [run.call(Call("count"), instance=index).value for index in (0, 0, 1)] == [1, 2, 1]
        run.call(Call("count"), crash_after=1)
        assert [run.call(Call("count"), instance=index).value for index in (0, 1)] == [1, 2]
        run.restart()
        assert run.call(Call("count"), instance=1).value == 1


def test_a_transaction_left_open_is_reported_and_rolled_back() -> None:
    with start(Service) as run:
        assert run.call(Call("sql", ("BEGIN", "INSERT INTO log VALUES (1)"))).left_open
        assert not run.call(Call("sql", ("COMMIT",))).left_open
        assert run.query(LOG) == []


def test_the_auditor_is_unprivileged_and_can_roll_back() -> None:
    with start(Service) as run:
        assert run.query("INSERT INTO log VALUES ($1) RETURNING n", [7], rollback=True) == [("7",)]
        assert run.query(LOG) == []
        with pytest.raises(QueryError, match="permission denied"):
            run.query("SELECT * FROM pg_authid")


def test_an_endless_loop_of_statements_is_stopped(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lane, "STEPS_MAX", 3)
    with start(Service) as run:
        assert run.call(Call("sql", ("SELECT 1",) * 3)).ok
        with pytest.raises(Failed, match="didn't finish within 3 SQL statements"):
            run.call(Call("sql", ("SELECT 1",) * 4))


@pytest.mark.parametrize(
    ("members", "error", "message"),
    [
        ({"schema": None}, Failed, "must be a string of SQL, but it's None"),
        ({"schema": "CREATE TABEL t ()"}, Failed, 'rejected your schema: syntax error at or near "TABEL"'),
        ({"schema": "CREATE TABLE ёж ()\n  CREATE TABLE u ()"}, Failed, "right after this: CREATE TABLE ёж"),
        ({"__init__": lambda self, db: None}, SubjectError, "TypeError"),
        ({"__init__": lambda self, db, processor: db.execute("BEGIN").close()}, Failed, "starts a transaction"),
        ({"sql": lambda self: self.db._ask("sql", "SELECT $1", [1], [-1])}, SubjectLost, "invalid response"),
    ],
)
def test_a_broken_class_gets_one_line(members: dict, error: type[BaseException], message: str) -> None:
    with pytest.raises(error, match=message), start(type("Broken", (Service,), members)) as run:
        run.call(Call("sql"))


def test_a_statement_is_shown_on_one_line_with_its_parameters() -> None:
    statement = Statement("/* a */ -- it's $1\n (select $1,\n $2, $3, '$1', $9)", ("o'h", "5", None), (0, 21, 0))
    assert (statement.keyword, str(statement)) == ("SELECT", "(select 'o''h', 5, NULL, '$1', $9)")


def test_comments_and_parameters_never_change_how_a_statement_is_read() -> None:
    rng = random.Random(0)
    for _case in range(300):
        text = "".join(rng.choices(["'", "$1", "--", "/* ", "%s", "BEGIN", "\\", "ё"], k=rng.randrange(6)))
        prefix = "".join(rng.choices([" ", "\n", f"-- {text}\n", f"/* {text} */"], k=rng.randrange(4)))
        statement = Statement(f"{prefix}Select $1", (text,), (0,))
        quoted = text.replace("'", "''")
        assert (statement.keyword, str(statement)) == ("SELECT", f"Select '{quoted}'")


@pytest.mark.sandbox
def test_the_sandbox_gives_the_same_events() -> None:
    def events(service: type | Subject) -> list:
        with start(service) as run:
            run.race(Call("write"), Call("write"), [0, 1])
            run.call(Call("sql", ("BEGIN", "SELECT 1")), crash_after=2)
            run.call(Call("payees"))
            return run.events

    worker = confined.starter()()
    try:
        source = f"{inspect.getsource(Service)}\n{inspect.getsource(Writer)}\nService = Writer"
        assert worker.run_cell(source, 60.0).error == ""
        there = events(Subject(GuardedChannel(worker, time.monotonic() + 120, 1_000), answer_timeout_s=60))
    finally:
        worker.close()
    assert there == events(Writer)
    assert {event.kind for event in there} == {"call", "sql", "processor", "blocked", "commit", "crash", "return"}


@pytest.mark.parametrize("backoff", ["time.sleep(3600)", "sleep(3600)"])
def test_a_backoff_doesnt_use_up_the_time_limit(backoff: str, monkeypatch: pytest.MonkeyPatch) -> None:
    slept: list[float] = []

    def sleep(seconds: float) -> None:
        slept.append(seconds)
        threading.Event().wait(0.001)

    monkeypatch.setattr(sql_service, "_real_sleep", sleep)
    monkeypatch.setattr(time, "sleep", sleep)
    names = {"Service": Service}
    exec(f"import time\nfrom time import sleep\nclass Patient(Service):\n    def wait(self): {backoff}", names)
    with start(names["Patient"]) as run:
        assert run.call(Call("wait")).ok
    assert 3600 not in slept and sql_service.SLEEP_MAX_S in slept
    eval(backoff, names)
    assert 3600 in slept
