"""The throwaway server for untrusted SQL: its sessions, its reset, its privileges, its limits, and its cleanup."""

from __future__ import annotations

import os
import random
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from pathlib import Path

import psutil
import psycopg
import pytest

from faultlab.live import scratch_database
from faultlab.live.postgres import binaries, untrusted
from faultlab.live.postgres.untrusted import LimitExceeded, SchemaError, Status, connection, limits, protocol, throwaway
from faultlab.live.postgres.untrusted.limits import Limits
from faultlab.live.postgres.untrusted.throwaway import Database
from tests.servers import require

PATIENT = 30  # so that only the limit under test can trip
SCHEMA = """
    CREATE TABLE accounts (name text PRIMARY KEY);
    CREATE TABLE entries (id bigint GENERATED ALWAYS AS IDENTITY (START 5), account text REFERENCES accounts);
    CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'append only'; END $$;
    CREATE TRIGGER refuse BEFORE DELETE OR TRUNCATE ON entries EXECUTE FUNCTION refuse();
    REVOKE UPDATE, TRUNCATE ON entries FROM CURRENT_USER;
"""
FILL = "INSERT INTO accounts VALUES ('a'); INSERT INTO entries (account) VALUES ('a') RETURNING id, ctid"
STATE = """
    SELECT (SELECT array_agg((relname, reltuples, relacl)::text ORDER BY relname) FROM pg_class
                WHERE relowner = current_user::regrole AND relkind = 'r'),
           (SELECT count(*) FROM pg_attribute WHERE attrelid = 'accounts'::regclass),
           (SELECT count(*) FROM pg_db_role_setting WHERE setrole = current_user::regrole),
           (SELECT count(*) FROM pg_default_acl), (SELECT count(*) FROM pg_largeobject_metadata),
           (SELECT count(*) FROM pg_stats), (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'),
           (SELECT count(*) FROM pg_prepared_statements), (SELECT count(*) FROM pg_listening_channels()),
           current_setting('work_mem'), current_setting('search_path')
"""
STUBBORN = """DO $$ BEGIN LOOP BEGIN LOOP {}; END LOOP; EXCEPTION WHEN query_canceled THEN END; END LOOP; END $$"""


@pytest.fixture(scope="module")
def shared():
    require(binaries.programs)
    database = Database(Limits(disk_mib=48, memory_mib=64, traffic_mib=4))
    yield database
    database.close()


@pytest.fixture
def db(shared):
    shared.reset(SCHEMA, PATIENT)
    return shared


def ask(session, sql, *params):
    session.send(sql.encode(), params)
    return session.wait()


def rows(db, script):
    result = db.session().run(script)
    assert result.error is None
    return result.rows


def server_of(db):
    return db._server._guard.instance.server


def until(condition):
    end_s = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < end_s
        time.sleep(0.02)


def has_ended(process):
    try:
        return process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


# Sessions


def test_a_statement_returns_text_rows_or_an_error(db):
    session = db.session()
    session.send(b"SELECT $1 AS n, $2::text AS t, $3::text AS missing", [b"7", "é'%".encode(), None], [20])
    result = session.wait()
    assert result.columns == [("n", 20), ("t", 25), ("missing", 25)]
    assert (result.rows, result.rowcount) == ([("7", "é'%", None)], 1)
    assert (ask(session, "BEGIN").rowcount, session.status) == (-1, Status.IN_TRANSACTION)
    error = ask(session, "INSERT INTO accounts VALUES ('a'), ('a')").error
    assert (error.sqlstate, error.diagnostics["n"], session.status) == ("23505", "accounts_pkey", Status.FAILED)
    assert ask(db.session(), "SELECT 1; SELECT 2").error.sqlstate == "42601"
    assert ask(db.session(), "SELECT 1\0; SELECT 2").error.sqlstate == "22021"


def test_random_values_survive_the_round_trip_however_the_response_is_split(db, monkeypatch):
    rng, session, feed = random.Random(1), db.session(), protocol.Response.feed

    def in_pieces(response, data):
        while data:
            size = rng.choice([1, 2, 5, 64, 5000])
            feed(response, data[:size])
            data = data[size:]

    monkeypatch.setattr(protocol.Response, "feed", in_pieces)
    for _case in range(100):
        sizes = rng.choices([None, 0, 1, 9, 3000], k=rng.randrange(6))
        values = tuple(None if size is None else "".join(rng.choices("DZ'\\\n\x01я😀", k=size)) for size in sizes)
        columns, count = ", ".join(f'${n + 1}::text AS "я{n}"' for n in range(len(values))), rng.randrange(4)
        params = (None if value is None else value.encode() for value in values)
        result = ask(session, f"SELECT {columns} FROM generate_series(1, {count})", *params)
        assert (result.rows, result.rowcount) == ([values] * count, count)
        assert result.columns == [(f"я{n}", 25) for n in range(len(values))]


def test_the_caller_sees_a_deadlock_and_picks_the_victim(db):
    first, second = db.session(), db.session()
    first.run("BEGIN; SELECT pg_advisory_xact_lock(1)")
    second.run("BEGIN; SELECT pg_advisory_xact_lock(2)")
    assert ask(first, "SELECT pg_sleep(0.02)").error is None  # slow isn't blocked
    assert ask(first, "SELECT pg_advisory_xact_lock(2)") is None
    assert ask(second, "SELECT pg_advisory_xact_lock(1)") is None
    assert (first.blockers(), second.blockers()) == ([second], [first])
    assert first.cancel().error.sqlstate == "57014"
    assert second.wait().rowcount == 1


def test_releasing_a_session_rolls_back_and_frees_its_locks_even_if_it_catches_cancels(db):
    holder, waiter, other = db.session(), db.session(), db.session()
    holder.run("BEGIN; INSERT INTO accounts VALUES ('a'); SELECT pg_advisory_lock(1)")
    waiter.run("SELECT pg_advisory_lock(2)")
    assert ask(waiter, STUBBORN.format("PERFORM pg_advisory_lock(1)")) is None
    waiter.release()
    holder.release()
    query = "SELECT pg_try_advisory_lock(1), pg_try_advisory_lock(2), count(*) FROM accounts"
    assert ask(other, query).rows == [("t", "t", "0")]
    with pytest.raises(RuntimeError, match="released"):
        holder.send(b"SELECT 1")


# Reset


@pytest.mark.parametrize(
    "change",
    [
        "SELECT nextval('entries_id_seq')",
        "BEGIN; LOCK entries; SELECT pg_advisory_lock(1)",
        "SET work_mem = '1GB'; SET search_path = ''; PREPARE p AS SELECT 1; LISTEN x",
        "CREATE TEMP TABLE accounts (name int)",
        "ALTER TABLE accounts ADD extra int",
        "GRANT UPDATE ON entries TO CURRENT_USER",
        "EXPLAIN ANALYZE CREATE TABLE extra AS SELECT 1",
        "ALTER ROLE CURRENT_USER SET work_mem = '1GB'",
        "ALTER ROLE CURRENT_USER IN DATABASE postgres SET search_path = ''",
        "ALTER ROLE CURRENT_USER PASSWORD 'secret'",
        "ALTER DEFAULT PRIVILEGES REVOKE ALL ON TABLES FROM CURRENT_USER",
        "SELECT lo_from_bytea(0, 'x')",
        "ANALYZE",
        "DROP OWNED BY CURRENT_USER",
    ],
)
def test_a_reset_undoes_whatever_the_role_did(db, change):
    before = rows(db, STATE)
    rows(db, FILL)
    rows(db, change)
    db.session(), db.session()  # A new login picks up the role's settings.
    db.reset(SCHEMA, PATIENT)
    assert [rows(db, STATE) for _session in range(5)] == [before] * 5
    assert rows(db, FILL) == [("5", "(0,1)")]
    assert server_of(db).ask("SELECT rolpassword FROM pg_authid WHERE rolname = 'learner'") is None


def test_a_reset_keeps_the_tables_if_only_rows_changed(db):
    table = rows(db, "SELECT 'entries'::regclass::oid")
    for _reset in range(throwaway.RESETS_PER_CHECKPOINT + 1):
        assert rows(db, FILL) == [("5", "(0,1)")]
        db.reset(SCHEMA, PATIENT)
    assert rows(db, "SELECT 'entries'::regclass::oid") == table


@pytest.mark.parametrize(
    ("more", "query", "expected"),
    [
        ("INSERT INTO accounts VALUES ('seed')", "SELECT name FROM accounts", "seed"),
        ("CREATE SEQUENCE s; SELECT setval('s', 9)", "SELECT nextval('s')", "10"),
        ("CREATE SEQUENCE s; ALTER SEQUENCE s RESTART 9", "SELECT nextval('s')", "9"),
        ("ALTER TABLE entries ENABLE ALWAYS TRIGGER refuse", FILL, "5"),
        ("ALTER ROLE CURRENT_USER SET work_mem = '9MB'", "SHOW work_mem", "9MB"),
        ('CREATE TABLE "a; ""b" (n serial)', 'INSERT INTO "a; ""b" DEFAULT VALUES RETURNING n', "1"),
    ],
)
def test_a_reset_restores_what_the_script_set_up(shared, more, query, expected):
    for _reset in range(3):
        shared.reset(SCHEMA + more, PATIENT)
        assert [row[0] for row in rows(shared, query)] == [expected]


def test_a_reset_runs_none_of_the_roles_code_as_the_superuser(shared):
    # An exception would only make the reset start a new server, which is why the test compares servers.
    script = """
        CREATE FUNCTION trap() RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
            IF session_user = 'postgres' THEN RAISE 'superuser'; END IF; RETURN 1; END $$;
        CREATE TABLE t (n int);
        CREATE INDEX ON t ((n + trap())) WHERE n > trap();
        CREATE FUNCTION pg_relation_size(oid) RETURNS bigint LANGUAGE sql AS 'SELECT public.trap()';
        CREATE VIEW pg_class AS SELECT trap();
    """
    shared.reset(script, PATIENT)
    server = server_of(shared)
    for following in (script, SCHEMA):
        rows(shared, "INSERT INTO t VALUES (2)")
        shared.reset(following, PATIENT)
    assert server_of(shared) is server


@pytest.mark.parametrize(("script", "message"), [("CREATE TABEL t ()", "syntax error"), ("BEGIN", "doesn't commit")])
def test_a_bad_script_is_reported_every_time(shared, script, message):
    for _reset in range(2):
        with pytest.raises(SchemaError, match=message):
            shared.reset(script, PATIENT)


def test_a_snapshot_restores_rows_in_order_and_sequences_even_on_another_server(shared):
    script = f"""{SCHEMA}
        CREATE TYPE mood AS ENUM ('up');
        CREATE TABLE "o'dd %s" (t text, "%L" jsonb, m mood[],
            f float8, twice float8 GENERATED ALWAYS AS (2 * f) STORED);
        CREATE TRIGGER refuse AFTER INSERT ON accounts WHEN (session_user <> 'learner') EXECUTE FUNCTION refuse();
    """
    everything = """SELECT t::text FROM "o'dd %s" t UNION ALL SELECT a::text FROM accounts a"""
    shared.reset(script, PATIENT)
    rows(
        shared,
        FILL
        + r""";
        INSERT INTO "o'dd %s" VALUES ('я''\"$$', 'null', '{up}', 0.1::float8 + 0.2), ('', NULL, '{}', NULL),
            (NULL, NULL, NULL, NULL);
        UPDATE "o'dd %s" SET f = 1 WHERE t = '';
    """,
    )
    before, snapshot = rows(shared, everything), shared.snapshot()
    shared.reset(SCHEMA, PATIENT)
    assert not shared.restore(snapshot)
    shared.close()
    for _reset in range(2):
        shared.reset(script, PATIENT)
        assert shared.restore(snapshot) and not shared.restore(snapshot)
        assert rows(shared, everything) == before
        assert rows(shared, "INSERT INTO entries (account) VALUES ('a') RETURNING id") == [("6",)]


@pytest.mark.parametrize(
    ("more", "change"),
    [
        ("", "CREATE TABLE extra ()"),
        ("", "INSERT INTO accounts SELECT generate_series(1, 30000)"),
        ("INSERT INTO accounts VALUES ('seed')", ""),
        ("ALTER TABLE accounts ENABLE ROW LEVEL SECURITY", ""),
        ("CREATE FUNCTION ok() RETURNS bool RETURN true; ALTER TABLE accounts ADD CHECK (ok())", ""),
    ],
)
def test_there_is_no_snapshot_unless_it_would_be_exact_and_small(shared, more, change):
    shared.reset(SCHEMA + more, PATIENT)
    rows(shared, change)
    assert shared.snapshot() is None


# Privileges and limits


def test_the_role_has_no_files_programs_extensions_or_other_databases(db):
    own = server_of(db).data
    denied = [
        f"SELECT pg_read_file('{own}/PG_VERSION')",
        f"SELECT pg_ls_dir('{own}')",
        f"SELECT lo_import('{own}/PG_VERSION')",
        f"SELECT lo_export(lo_create(0), '{own}/out')",
        f"COPY accounts FROM '{own}/PG_VERSION'",
        f"COPY accounts TO '{own}/out'",
        "COPY accounts TO PROGRAM 'true'",
        "LOAD 'plpgsql'",
        "CREATE FUNCTION f() RETURNS int LANGUAGE c AS 'plpgsql'",
        "CREATE EXTENSION pgcrypto",
        "CREATE DATABASE other",
        "CREATE SCHEMA other",
        "CREATE ROLE other",
        "SET ROLE postgres",
        "SET ROLE janitor",
        "SET SESSION AUTHORIZATION postgres",
        "ALTER SYSTEM SET fsync = on",
        "ALTER DATABASE postgres SET work_mem = '1GB'",
        "SET deadlock_timeout = 1",
        "SET log_min_messages = debug5",
        "SELECT setval('faultlab.ddl', 1)",
        "SELECT rolpassword FROM pg_authid",
        f"SELECT pg_terminate_backend({db._server.pool.admin.pid})",
    ]
    session = db.session()
    assert {sql: ask(session, sql).error.sqlstate for sql in denied} == dict.fromkeys(denied, "42501")
    settings = "current_setting('listen_addresses'), current_setting('server_encoding'), datcollate"
    assert server_of(db).ask(f"SELECT array_agg(({settings})::text) FROM pg_database") == ['("",UTF8,C)']


WIDE = "SELECT repeat('x', 1000) FROM generate_series(1, 1000)"
FOREVER = "DO $$ BEGIN LOOP {}; END LOOP; END $$"
VIOLATIONS = {
    "row": ("SELECT repeat('x', 5000000)", "returned more than 1 MiB"),
    "rows": ("SELECT generate_series(1, 1000000000)", "returned more than 1 MiB"),
    "notices": (FOREVER.format("RAISE NOTICE '%', repeat('x', 9999)"), "returned more than 1 MiB"),
    "statement": ("SELECT 1" + " " * 2**20, "exceeded 1 MiB"),
    "table": ("CREATE TABLE big AS SELECT repeat('x', 1000), generate_series(1, 1000000000)", "48 MiB of disk"),
    "temp": ("SET work_mem = 64; SELECT FROM repeat('x', 999) r, generate_series(1, 1e9) n ORDER BY r, n", "disk"),
    "memory": ("SET work_mem = '10GB'; SELECT array_agg(repeat(n::text, 9999)) FROM generate_series(1, 9999) n", "64"),
    "copy in": ("COPY accounts FROM STDIN", "use INSERT or SELECT"),
    "copy out": ("COPY accounts TO STDOUT", "use INSERT or SELECT"),
    "suicide": ("SELECT pg_terminate_backend(pg_backend_pid())", "closed the connection: terminating"),
}


@pytest.mark.parametrize("name", VIOLATIONS)
def test_a_violation_destroys_the_server(db, name):
    if name == "memory" and sys.platform != "linux":
        pytest.skip("needs RLIMIT_DATA")
    (sql, message), server = VIOLATIONS[name], server_of(db)
    with pytest.raises(LimitExceeded, match=message):
        db.session().run(sql)
    assert not server.running and not server.room.exists()


def test_many_small_results_add_up(db):
    session = db.session()
    with pytest.raises(LimitExceeded, match="one test case exceeded 4 MiB"):
        for _statement in range(5):
            session.run(WIDE)


@pytest.mark.parametrize("body", ["NULL", "PERFORM pg_sleep(1)"])
def test_the_time_limit_holds_without_a_timeout_and_with_cancels_caught(db, body):
    session = db.session()
    session.run("SET statement_timeout = 0")
    db._server._guard.patience = 0.05
    with pytest.raises(LimitExceeded, match="ran for more than 2 s"):
        ask(session, STUBBORN.format(body))


@pytest.mark.parametrize("sleep_s", [0.3, 999])
def test_a_backend_that_waits_for_a_cpu_gets_more_time_but_not_forever(db, monkeypatch, sleep_s):
    monkeypatch.setattr(connection, "_is_runnable", lambda _pid: True)
    session = db.session()
    db._server._guard.patience = 0.1
    with pytest.raises(LimitExceeded, match="ran for more than 2 s") if sleep_s > 1 else nullcontext():
        assert session.run(f"SELECT pg_sleep({sleep_s})").error is None


def test_a_statement_that_nobody_waits_for_is_stopped_too(db):
    session, server = db.session(), server_of(db)
    db._server._guard.patience = 0.05
    session.send(STUBBORN.format("NULL").encode())
    until(lambda: not server.room.exists())
    with pytest.raises(LimitExceeded, match="ran for more than 2 s"):
        session.wait()


def test_the_checks_deadline_stops_a_statement(db):
    session, token = db.session(), limits.DEADLINE_S.set(time.monotonic() + 0.05)
    try:
        with pytest.raises(LimitExceeded, match="the check timed out"):
            ask(session, "SELECT pg_sleep(999)")
    finally:
        limits.DEADLINE_S.reset(token)


def test_a_server_that_dies_isnt_blamed_on_the_sql(db):
    session = db.session()
    assert ask(session, "DO $$ BEGIN RAISE disk_full; END $$").error.sqlstate == "53100"
    server_of(db).kill()
    with pytest.raises(OSError, match="stopped unexpectedly"):
        ask(session, "SELECT 1")


@pytest.mark.parametrize("reads", range(4))
def test_a_reset_works_after_an_interrupt(db, monkeypatch, reads):
    feed, left = protocol.Response.feed, iter(range(reads))

    def interrupt(response, data):
        if next(left, None) is None:
            raise KeyboardInterrupt
        feed(response, data)

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(protocol.Response, "feed", interrupt)
        rows(db, FILL)
        db.reset(SCHEMA, PATIENT)
        rows(db, FILL)
    db.reset(SCHEMA, PATIENT)
    assert rows(db, FILL) == [("5", "(0,1)")]


# Lifetime


def test_threads_dont_share_a_database(shared):
    def use():
        try:
            assert untrusted.database() is untrusted.database()
            return untrusted.database()
        finally:
            untrusted.discard()

    mine = untrusted.database()
    with ThreadPoolExecutor(1) as pool:
        assert pool.submit(use).result() is not mine
    assert untrusted.database() is mine


OWNER = f"""
from faultlab.live.postgres.untrusted import database, instance
database().reset("", {PATIENT})
database().session().send({STUBBORN.format("NULL").encode()})
server = database()._server._guard.instance.server
print(server.pid, server.room, instance._template().path, flush=True)
input()
"""


def test_nothing_is_left_when_the_owner_is_killed(shared):
    with subprocess.Popen([sys.executable, "-c", OWNER], stdin=-1, stdout=-1, text=True) as owner:
        pid, room, template = owner.stdout.readline().split()
        processes = [psutil.Process(int(pid)), *psutil.Process(owner.pid).children(recursive=True)]
        segment = Path(room, "data", "postmaster.pid").read_text().splitlines()[6].split()[1]
        owner.kill()
    until(lambda: all(map(has_ended, processes)))
    assert not os.path.exists(room) and not os.path.exists(template)
    if sys.platform == "linux":
        assert segment not in [line.split()[1] for line in Path("/proc/sysvipc/shm").read_text().splitlines()]


def test_scratch_databases_are_separate_and_dropped_once_unused(shared, monkeypatch):
    monkeypatch.setenv("PGSERVICE", "work")  # the learner's setting for another database
    with scratch_database(SCHEMA) as first, psycopg.connect(first.info.dsn, autocommit=True) as same:
        first.execute(FILL)
        with scratch_database(SCHEMA) as second:
            assert second.execute("SELECT count(*) FROM entries").fetchone() == (0,)
        assert same.execute("SELECT id FROM entries").fetchall() == [(5,)]
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            first.execute("UPDATE entries SET account = NULL")

    def only_one_is_left():
        with scratch_database() as db:
            return db.execute("SELECT count(*) FROM pg_database WHERE datname LIKE 'scratch%'").fetchone() == (1,)

    until(only_one_is_left)
    with pytest.raises(TypeError, match="must be a string"):
        scratch_database(Database)
