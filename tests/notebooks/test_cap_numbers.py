"""What chapter 3.1 says is what its cells show."""

import ast
import re
from dataclasses import replace

import pytest
from psycopg.errors import SerializationFailure

from faultlab.live.postgres.lab import FIRST, SECOND, PostgresLab
from faultlab.models.cap_register import APRegister, CPRegister, NaiveRegister
from faultlab.models.pacelc import ONE_WAY_MS, SYSTEMS, Conditions, Design, one_way_ms, quantile, simulate_design
from faultlab.sim import Client, Node, partition, simulate
from faultlab.sim.history import causal_memory, linearizable
from faultlab.widgets import cash_machine_panel
from faultlab.widgets.two_worlds import REFUSED, RIGHT, SILENT, WRONG, two_worlds
from tests.notebooks.cells import _cells, defined, prose, required
from tests.notebooks.postgres import with_each_lab


@pytest.fixture(scope="module")
def cells():
    return defined("3.1-cap", "properties", "clients")


@pytest.mark.parametrize("register", [NaiveRegister, APRegister])
def test_a_store_that_always_answers_is_wrong_in_one_of_two_worlds_that_it_cannot_tell_apart(register):
    worlds = two_worlds(register)
    assert (worlds.quiet, worlds.written) == (("None", RIGHT), ("None", WRONG))
    assert worlds.node_sees_the_same


def test_a_store_that_asks_a_majority_refuses_in_both_worlds():
    worlds = two_worlds(CPRegister)
    assert worlds.quiet == worlds.written == (REFUSED, "")


def test_a_program_that_waits_for_the_others_answers_in_no_world():
    class Waits(Node):
        def on_request(self, ctx, request, call):
            if call[0] == "write":
                ctx.reply(request, None)

    assert two_worlds(Waits).quiet == two_worlds(Waits).written == (SILENT, "")


def test_no_order_of_events_shows_two_copies_of_a_majority_and_two_steps_show_them_otherwise(cells):
    found = cells["model_check"](CPRegister)
    assert found.exhausted and {finding.status for finding in found.findings} == {"ok"}
    assert len(cells["model_check"](APRegister, "AB").paths["one copy"]) == 2


def test_the_fallback_register_serves_stale_reads_with_any_timeout_and_none_without_the_fallback(cells):
    class Patient(cells["FallbackRegister"]):
        timeout_s = 3600.0

    class NeverAlone(cells["FallbackRegister"]):
        def on_timer(self, ctx, timer):
            pass

    assert "one copy" in cells["model_check"](Patient, "AB", timers=1).paths
    assert "one copy" not in cells["model_check"](NeverAlone, "AB", timers=1).paths


def test_the_waits_from_europe_are_round_trips_to_the_farthest_replica_of_a_quorum():
    trips = [0, *sorted(2 * ms for (start, _end), ms in ONE_WAY_MS.items() if start == "eu")]

    def wait(replicas, rounds=1):
        return f"{rounds * trips[replicas - 1]:g} ms" if replicas > 1 else "0"

    text = prose("3.1-cap")
    assert f"round trip to Asia takes at least {2 * ONE_WAY_MS['eu', 'asia']:g} ms" in text
    assert f"make Ann wait {wait(3, rounds=2)} for each write" in text
    bobs_read = f"{2 * one_way_ms('asia', 'eu'):g} ms"
    assert f"| No one | {wait(1)} |" in text
    assert f"| The US | {wait(2)} |" in text
    assert f"whichever is first | {wait(2)} |" in text and f"| Writes take {wait(3)} |" in text
    assert f"takes {2 * one_way_ms('eu', 'oce'):g} ms, the round trip to Oceania" in text
    assert f"each of his reads now makes the {bobs_read} trip" in text
    assert simulate_design(Design(w=4), Conditions(cut="oce")).refused("write") == 1


def test_abadis_table_is_that_of_the_model():
    rows = re.findall(r"\*\*In a partition, favors (\w+)\*\* \| ([^|]*) \| ([^|]*) \|", prose("3.1-cap"))
    assert [name for name, _fast, _consistent in rows] == ["availability", "consistency"]
    for (_name, fast, consistent), letter in zip(rows, "AC", strict=True):
        for systems, otherwise in ((fast, "L"), (consistent, "C")):
            assert set(systems.split(", ")) <= {s.split("/")[0] for s in SYSTEMS[f"P{letter}/E{otherwise}"]}


def test_the_quoted_latencies_match_the_chart():
    assert any("Conditions(jitter=0.2)" in cell.source for cell in _cells("3.1-cap", "en"))
    latencies = simulate_design(Design(w=4, r=1), Conditions(jitter=0.2)).latencies_ms("write")
    assert f"median write takes {quantile(latencies, 0.5):.0f} ms" in prose("3.1-cap")
    assert f"take more than {quantile(latencies, 0.99):.0f} ms" in prose("3.1-cap")


def test_a_distant_replica_costs_a_trip_per_commit_and_a_distant_primary_one_per_call():
    text = prose("3.1-cap")
    figures = re.search(r"makes (\d+) database calls.* takes ([\d.]+) ms locally and (\d+) ms", text)
    calls, near_ms, far_ms = map(float, figures.groups())
    assert f"nearby, the page waits {calls * near_ms:g} ms" in text
    assert f"only at commit, so the page waits {calls * near_ms + far_ms:g} ms" in text
    assert f"it waits {calls * far_ms / 1000:g} s" in text


def test_a_linearizable_register_gives_one_username_to_two_clients_and_the_node_name_breaks_the_tie():
    clients = [*defined("3.1-cap", "claims")["claims"], Client("later", [("read", "ace")], "C", 1.0)]
    history = simulate(dict.fromkeys("ABC", CPRegister), clients=clients).history()
    assert [op.result for op in history if op.call[0] == "read"] == [None, None, "bob"]
    assert all(op.returned_s is not None and not op.failed for op in history) and linearizable(history)


def test_three_offline_atms_overdraw_the_account_by_less_than_their_limits():
    panel = cash_machine_panel()
    assert (panel.params["machines"], panel.params["limit"]) == (3, "2000")
    assert panel.view["answers"]["deep"]["because"].endswith(
        "6,000 \u2212 5,000 approved \u2212 6,000 paid offline = \u22125,000."
    )
    assert re.search(
        "holds 6,000 .* pays out its 2,000, .* another 5,000, .* ends up 5,000 overdrawn", prose("3.1-cap")
    )


@pytest.mark.parametrize(("reads_at", "status"), [("A", "ok"), ("C", "violated")])
def test_an_available_store_is_causal_in_a_partition_only_if_the_client_sticks_to_its_replica(reads_at, status):
    clients = [Client("post", [("write", "x", 1)], "A", 1.0), Client("reload", [("read", "x")], reads_at, 2.0)]
    trace = simulate(dict.fromkeys("ABC", APRegister), 3.0, clients=clients, faults=partition("A B | C", 0.5))
    assert causal_memory([replace(op, client="ann") for op in trace.history()]).status == status


@with_each_lab
def test_the_sql_cells_show_what_the_text_says(lab):
    code = "\n".join(cell.source for cell in required("3.1-cap", "en") if cell.cell_type == "code")
    calls = [ast.unparse(statement) for statement in ast.parse(code).body]
    with lab(payments=0) as db:
        steps = [eval(call, {"db": db}) for call in calls if call.startswith(("db.sql", "db.interleave"))]
    outputs = [" ".join(repr(step).split()) for step in steps]
    _created, lost_update, skew, serializable = outputs
    assert lost_update.endswith("'ann' 400") and "ERROR" not in lost_update
    assert skew.count("FROM accounts 700") == 2 and skew.endswith("FROM accounts 300") and "ERROR" not in skew
    assert serializable.count("FROM accounts 700") == 2 and serializable.endswith("FROM accounts 500")
    assert "A COMMIT COMMIT B COMMIT ERROR: could not serialize access" in serializable


@pytest.fixture(scope="module")
def postgres():
    with PostgresLab(payments=0) as db:
        yield db


@pytest.fixture
def sessions(postgres):
    """Two autocommit connections to a database with one account, which holds 500."""
    postgres.sql("DROP TABLE IF EXISTS accounts; CREATE TABLE accounts AS SELECT 500 AS balance")
    server = postgres._running(FIRST)
    with server.connect() as one, server.connect() as other:
        yield one, other


@pytest.fixture(scope="module")
def run_serializable():
    """The helper from "Going deeper", which is the same in both languages."""
    (snippet,) = {
        code
        for language in ("en", "ru")
        for cell in _cells("3.1-cap", language)
        for code in re.findall(r"```python\n(.*?)```", cell.source, re.DOTALL)
    }
    names = {}
    exec(snippet, names)
    return names["run_serializable"]


def balance(conn):
    return conn.execute("SELECT balance FROM accounts").fetchone()[0]


def pay(conn, meanwhile=lambda: None):
    """Subtract 100 with a read-modify-write, and call `meanwhile` between the read and the write."""
    before = balance(conn)
    meanwhile()
    conn.execute("UPDATE accounts SET balance = %s", (before - 100,))
    return before - 100


def test_the_retry_helper_keeps_both_of_two_concurrent_payments(sessions, run_serializable):
    one, other = sessions
    rivals = iter([lambda: run_serializable(other, pay), lambda: None])
    assert run_serializable(one, lambda conn: pay(conn, next(rivals))) == balance(other) == 300


def test_the_retry_helper_gives_up_after_its_last_attempt(sessions, run_serializable):
    one, other = sessions
    with pytest.raises(SerializationFailure):
        run_serializable(one, lambda conn: pay(conn, lambda: pay(other)), max_attempts=3)
    assert balance(one) == 200  # only the rival's three payments


def test_a_read_committed_transaction_can_overwrite_a_serializable_one(sessions, run_serializable):
    one, other = sessions
    with one.transaction():
        pay(one, lambda: run_serializable(other, pay))
    assert balance(one) == 400


@pytest.mark.parametrize("level", ["repeatable read", "serializable"])
def test_the_stricter_default_levels_abort_a_lost_update_with_40001(sessions, level):
    one, other = sessions
    one.execute(f"SET default_transaction_isolation = '{level}'")
    with pytest.raises(SerializationFailure) as caught, one.transaction():
        pay(one, lambda: pay(other))
    assert caught.value.sqlstate == "40001"


def test_locking_the_existing_orders_misses_a_phantom(postgres):
    postgres.sql("DROP TABLE IF EXISTS orders; CREATE TABLE orders (amount) AS VALUES (300), (400)")
    lock, insert = "SELECT amount FROM orders FOR UPDATE", "INSERT INTO orders VALUES (200)"
    steps = ["A BEGIN", "B BEGIN", f"A {lock}", f"B {lock}", f"A {insert}", "A COMMIT", f"B {insert}", "B COMMIT"]
    output = " ".join(repr(postgres.interleave("\n".join(steps))).split())
    assert "blocked by A" in output and output.count("300 400") == 2 and "400 200" not in output
    total = postgres._running(FIRST).ask("SELECT sum(amount) FROM orders")
    assert f"for a total of {total:,}" in prose("3.1-cap")


LOCK_OWN = "SELECT 1 FROM pair WHERE id = {id} FOR UPDATE"
LOCK_ALL = "SELECT 1 FROM pair ORDER BY id FOR UPDATE"
LOCK_PARENT = "SELECT 1 FROM pair WHERE id = 1 FOR UPDATE"
WITHDRAW = "UPDATE pair SET n = n - 1 WHERE id = {id} AND (SELECT sum(n) FROM pair) > 1"
WITHDRAW_SAME = "UPDATE pair SET n = n - 1 WHERE id = 1 AND n > 0"
CLAIM = "INSERT INTO claims SELECT 'ace' WHERE NOT EXISTS (SELECT FROM claims)"
LOCK_ORDERS = "SELECT 1 FROM orders FOR UPDATE"
ORDER = "INSERT INTO orders SELECT 200 WHERE (SELECT sum(amount) FROM orders) + 200 <= 1000"
LOCK_CLAIM = "SELECT 1 FROM claims FOR UPDATE"
UNIQUE = "CREATE UNIQUE INDEX IF NOT EXISTS one_owner ON claims (name)"


@pytest.mark.parametrize(
    ("level", "setup", "lock", "write", "winners"),
    [
        ("READ COMMITTED", "", "SELECT 1", WITHDRAW_SAME, 1),
        ("READ COMMITTED", "", LOCK_OWN, WITHDRAW, 2),
        ("READ COMMITTED", "", LOCK_ALL, WITHDRAW, 1),
        ("REPEATABLE READ", "", LOCK_ALL, WITHDRAW, 1),
        ("READ COMMITTED", "", LOCK_CLAIM, CLAIM, 2),
        ("READ COMMITTED", "", LOCK_PARENT, CLAIM, 1),
        ("REPEATABLE READ", "", LOCK_CLAIM, CLAIM, 2),
        ("READ COMMITTED", UNIQUE, "SELECT 1", CLAIM, 1),
        ("REPEATABLE READ", UNIQUE, "SELECT 1", CLAIM, 1),
        ("SERIALIZABLE", "", "SELECT 1", CLAIM, 1),
        ("SERIALIZABLE", "", LOCK_ORDERS, ORDER, 1),
        ("READ COMMITTED", "", LOCK_PARENT, ORDER, 1),
        ("REPEATABLE READ", "", LOCK_PARENT, ORDER, 2),
    ],
)
def test_only_the_recommended_fixes_let_just_one_of_two_competing_writes_win(
    postgres, level, setup, lock, write, winners
):
    postgres.sql(
        "DROP TABLE IF EXISTS pair, claims, orders; CREATE TABLE pair AS SELECT generate_series(1, 2) AS id, 1 AS n; "
        "CREATE TABLE orders (amount) AS VALUES (300), (400); "
        f"CREATE TABLE claims (name text); {setup}"
    )
    steps = [f"BEGIN ISOLATION LEVEL {level}", lock, write, "COMMIT"]
    postgres.interleave("\n".join(f"{name} {step.format(id=n)}" for step in steps for n, name in enumerate("AB", 1)))
    inserted = "(SELECT count(*) FROM claims) + (SELECT count(*) - 2 FROM orders)"
    assert postgres._running(FIRST).ask(f"SELECT 2 - sum(n) + {inserted} FROM pair") == winners


def test_only_the_primary_is_out_of_recovery_and_by_default_its_commits_wait_for_no_replica(postgres, sessions):
    postgres.standby()
    assert [postgres._running(name).ask("SELECT pg_is_in_recovery()") for name in (FIRST, SECOND)] == [False, True]
    postgres.kill(SECOND)
    assert pay(sessions[0]) == balance(sessions[1]) == 400
