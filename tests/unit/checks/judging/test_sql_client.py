"""The proxy that checks pass as `db` behaves like a real psycopg connection."""

from __future__ import annotations

import datetime
import inspect
import subprocess
import sys
import time
import uuid
from collections.abc import Callable
from decimal import Decimal

import psycopg
import pytest
from psycopg import rows, sql
from psycopg.types.json import Jsonb

from autograder.judge import confined
from autograder.judge.runner import GuardedChannel
from faultlab.checks.exercises.ledger.scheduler import Call
from faultlab.checks.judging.subject import Subject
from faultlab.checks.judging.trial import Failed
from faultlab.live.postgres.untrusted import scratch_database
from tests.services import Service, postgres, start  # noqa: F401

pytestmark = pytest.mark.usefixtures("postgres")

INSERT = "INSERT INTO accounts VALUES (%s, %s)"
VALUES = [
    *(None, True, 0, -7, 40_000, 2**40, 2**70, 1.5, float("inf"), Decimal("1.10"), "", "o'h %s $1 \\ ё", "a\0b"),
    *(b"\0\xff", [1, 2], ["a", None, "b,c"], [], (1, "a"), {"a": 1}, Jsonb({"a": [1]}), uuid.UUID(int=5), object),
    *(datetime.date(2024, 2, 29), datetime.datetime(2024, 1, 1, 12), datetime.timedelta(days=1, seconds=2)),
]


def attempt(work: Callable[[], object]) -> object:
    try:
        return work()
    except psycopg.Error as error:
        diag = error.diag
        return type(error), error.sqlstate, diag.constraint_name, diag.message_primary, diag.message_detail
    except (TypeError, AttributeError) as error:
        return type(error)


def values(db):
    for value in VALUES:
        yield attempt(lambda value=value: db.execute("SELECT %s", [value]).fetchone())
    yield db.execute("SELECT '2024-01-01 12:00+03'::timestamptz").fetchone()[0].timestamp()
    yield db.execute("SELECT sum(n), array_agg(n), ROW(1, 'a') FROM generate_series(1::bigint, 3) n").fetchall()


def placeholders(db):
    yield db.execute("SELECT %(a)s, %(b)s, %(a)s, '%%'", {"a": 1, "b": "x", "unused": 0}).fetchall()
    yield db.execute("SELECT '%s', 5 % 2").fetchall()
    yield db.execute("SELECT 'a' = ANY(%s), %b", [["a"], 3]).fetchall()
    for query, params in [("%s", []), ("%s", "a"), ("%(a)s", {}), ("%d", [1]), ("1 IN %s", [(1, 2)]), ("?", [1])]:
        yield attempt(lambda query=query, params=params: db.execute(f"SELECT {query}", params))
    composed = sql.SQL("SELECT {} AS {}, %s").format(sql.Literal("it's"), sql.Identifier('a"b'))
    yield composed.as_string(db), db.cursor(row_factory=rows.dict_row).execute(composed, [1]).fetchall()


def cursors(db):
    with db.cursor() as cursor:
        yield cursor.rowcount, cursor.description, attempt(cursor.fetchone)
        cursor.execute("SELECT generate_series(1, 6) AS n")
        yield cursor.rowcount, cursor.statusmessage, [(c.name, c[0], c.type_code) for c in cursor.description]
        yield cursor.fetchone(), cursor.fetchmany(), cursor.fetchmany(2), list(cursor), cursor.fetchone()
        yield cursor.execute(INSERT, ["a", 1]).rowcount, cursor.description, attempt(cursor.fetchall)
        yield cursor.execute("SELECT FROM accounts").fetchall(), cursor.description, cursor.execute("").rowcount
    yield attempt(cursor.fetchall), attempt(lambda: cursor.execute("SELECT 1")), attempt(lambda: db.fetchone())
    for db.row_factory in rows.dict_row, rows.namedtuple_row, rows.scalar_row, rows.kwargs_row(dict):
        yield db.execute("SELECT * FROM accounts").fetchall()
    db.row_factory = rows.tuple_row


def batches(db):
    cursor = db.cursor()
    yield cursor.executemany(INSERT, [("a", 1), ("b", 2)]), cursor.rowcount, attempt(cursor.fetchall)
    yield attempt(lambda: cursor.executemany(INSERT, [("c", 1), ("d", -1)]))
    yield cursor.executemany(INSERT, []), cursor.rowcount
    cursor.executemany(INSERT + " RETURNING name", [("e", 1), ("f", 2)], returning=True)
    yield cursor.fetchall(), cursor.nextset(), cursor.fetchall(), cursor.nextset()
    yield attempt(lambda: db.executemany(INSERT, []))


def errors(db):
    db.execute(INSERT, ["a", 1])
    for query in (
        "INSERT INTO accounts VALUES ('a', 1)",
        "UPDATE accounts SET balance = -1",
        "SELEC",
        "LOCK accounts",
        "DO $$ BEGIN RAISE 'mine' USING ERRCODE = '22ZZZ'; END $$",
    ):
        yield attempt(lambda query=query: db.execute(query))


def transactions(db):
    with db.transaction() as outer:
        db.execute(INSERT, ["kept", 1])
        with pytest.raises(psycopg.errors.CheckViolation), db.transaction():
            db.execute(INSERT, ["negative", -1])
        with db.transaction("named"):
            db.execute(INSERT, ["undone", 1])
            raise psycopg.Rollback
        yield attempt(db.commit), attempt(db.rollback), attempt(lambda: db.set_isolation_level(None))
    with db.transaction() as outer, db.transaction():
        db.execute(INSERT, ["outer", 1])
        raise psycopg.Rollback(outer)
    with db.transaction(force_rollback=True):
        db.execute(INSERT, ["forced", 1])
    with db.transaction():
        db.execute(INSERT, ["aborted", 1])
        yield attempt(lambda: db.execute("SELECT 1 / 0")), attempt(lambda: db.execute("SELECT 1"))
        yield db.info.transaction_status
    with pytest.raises(psycopg.errors.UniqueViolation), db.transaction():
        db.execute("INSERT INTO log VALUES (1), (1)")
    yield db.info.transaction_status


def modes(db):
    db.isolation_level = psycopg.IsolationLevel.SERIALIZABLE
    yield db.execute("SHOW transaction_isolation").fetchone()
    with db.transaction():
        yield db.execute("SHOW transaction_isolation").fetchone()
    for name, end in ("a", db.commit), ("b", db.rollback):
        db.execute("BEGIN")
        db.execute(INSERT, [name, 1])
        end()
    db.autocommit = False
    db.execute(INSERT, ["c", 1])
    yield db.info.transaction_status, db.rollback()
    db.autocommit = True


def error_text(db):
    try:
        db.execute("DO $$ BEGIN RAISE 'no' USING DETAIL = 'why', HINT = 'how'; END $$")
    except psycopg.Error as error:
        yield str(error)


@pytest.mark.parametrize("case", [error_text, values, placeholders, cursors, batches, errors, transactions, modes])
def test_the_proxy_matches_a_real_connection(case) -> None:
    def observe(db) -> list[str]:
        return [*map(repr, case(db)), repr(db.execute("SELECT * FROM accounts ORDER BY name").fetchall())]

    class Observer(Service):
        def observe(self):
            return observe(self.db)

    with scratch_database(Service.schema) as real, start(Observer) as run:
        outcome = run.call(Call("observe"))
        assert outcome.error is None, outcome.error.traceback
        assert outcome.value == observe(real)


class Echo(Service):
    def changed(self):
        blob, text = bytes(range(256)), "it's \\ \\x ё"
        return [
            repr(value)
            for value in (blob, bytearray(blob), memoryview(blob), [blob], text, [text])
            if self.db.execute("SELECT %s::" + type_of(value), [value]).fetchone() != (value,)
            or self.db.execute(sql.SQL("SELECT {}::" + type_of(value)).format(value)).fetchone() != (value,)
        ]


def type_of(value) -> str:
    return type_of(value[0]) + "[]" if isinstance(value, list) else "text" if isinstance(value, str) else "bytea"


@pytest.mark.sandbox
def test_escaping_works_in_a_process_that_has_never_connected() -> None:
    """Without a connection, libpq escapes according to whichever connection the process opened last."""
    source = "\n".join(["from psycopg import sql", *map(inspect.getsource, (Service, Echo, type_of)), "Service = Echo"])
    worker = confined.starter()()
    try:
        assert worker.run_cell(source, 60.0).error == ""
        with start(Subject(GuardedChannel(worker, time.monotonic() + 120, 1_000), answer_timeout_s=60)) as run:
            outcome = run.call(Call("changed"))
    finally:
        worker.close()
    assert (outcome.error, outcome.value) == (None, [])


@pytest.mark.parametrize(
    ("use", "message"),
    [
        (lambda db: db.pipeline(), "don't support `db.pipeline`"),
        (lambda db: db.cursor().copy("COPY log FROM STDIN"), "don't support `cursor.copy`"),
        (lambda db: db.cursor("portal"), "don't support `db.cursor.name.`"),
        (lambda db: db.info.backend_pid, "don't support `db.info.backend_pid`"),
        (lambda db: db.transaction().__enter__().status, "don't support `transaction.status`"),
        (lambda db: db.__enter__(), "don't support `with db`"),
        (lambda db: db.execute("SELECT 1; SELECT 2"), "one SQL statement at a time"),
    ],
)
def test_an_unsupported_feature_is_named_even_if_the_service_catches_errors(use, message: str) -> None:
    class User(Service):
        def use(self):
            try:
                use(self.db)
            except Exception:
                return

    with start(User) as run, pytest.raises(Failed, match=message):
        run.call(Call("use"))


def test_importing_the_scheduler_does_not_import_psycopg() -> None:
    code = "import sys, faultlab.checks.exercises.ledger.scheduler; assert 'psycopg' not in sys.modules"
    subprocess.run([sys.executable, "-c", code], check=True)
