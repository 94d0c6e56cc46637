"""What the ledger checks tell a learner. The mutation tests cover which answers pass."""

from __future__ import annotations

import importlib.util
import json
import sys
import threading
from dataclasses import replace
from typing import Any

import pytest

from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks import check, demo, judging
from faultlab.checks.exercises.ledger.checks import RULES
from faultlab.checks.judging import CheckFailed, Verdict, cell
from faultlab.checks.judging.results.card import NOT_HERE
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import speaking
from tests.services import postgres  # noqa: F401

pytestmark = pytest.mark.usefixtures("postgres")

BANK_LOST = 'The bank lost $30.00: the processor paid $30.00 for "b1", but the ledger charged "alice" $0.00.'


@pytest.fixture(scope="module")
def classes() -> dict[str, Any]:
    """The naive classes and the reference solution."""
    notebook = build.in_language(build.read_source(build.ROOT / ASSIGNMENTS / "capstone-ledger.md"), "en")
    names: dict[str, Any] = {"__name__": "__main__", "demo": lambda *args: None}
    for one in notebook["cells"]:
        if one["cell_type"] == "code" and "\nclass " in f"\n{one['source']}":
            exec(one["source"], names)
    return names


@pytest.fixture
def shown(monkeypatch: pytest.MonkeyPatch) -> list[Verdict]:
    cards: list[Verdict] = []
    monkeypatch.setattr("IPython.display.display", cards.append)
    monkeypatch.setattr(cell, "LATEST", {})
    return cards


def judge(rule: str, cls: type, hidden: bool = False, **options: Any) -> Verdict:
    subject = Subject(LocalChannel({"Service": cls}), answer_timeout_s=60, patience=10)
    with speaking("en"):
        return judging.judge(judging.find(f"ledger.{rule}"), subject, [named("Service")], hidden=hidden, **options)


@pytest.mark.parametrize(
    ("rule", "name", "message"),
    [
        ("atomic", "NaiveLedger", "$30.00 vanished: the balances add up to −$30.00 instead of $0.00."),
        ("retry_race", "NaiveRetries", '"t1" was posted more than once: "alice" paid $60.00 instead of $30.00.'),
        (
            "overdraft",
            "NaiveTransactions",
            '"alice" is overdrawn: the balance is −$50.00 instead of $20.00, and the credit limit is $0.00.',
        ),
        ("timeouts", "NaivePayments", BANK_LOST),
        ("reconcile", "NaiveService", BANK_LOST),
    ],
)
def test_each_demo_shows_a_loss_of_money(classes: dict, shown: list, rule: str, name: str, message: str) -> None:
    with speaking("en"):
        demo(f"ledger.{rule}", classes[name])
    (card,) = shown
    assert (card.message, card.snippet, cell.LATEST) == (message, "", {})
    assert card.side_by_side["table"][card.side_by_side["wrong"][0]][0] == "alice"


def test_a_race_is_shown_with_the_fewest_switches_and_its_snippet_reproduces_it(classes: dict, shown: list) -> None:
    verdict = judge("overdraft", classes["NaiveTransactions"])
    columns = "".join(str(row["column"]) for row in verdict.side_by_side["rows"])
    assert columns.startswith("0") and columns.count("01") == columns.count("10") == 1
    assert verdict.side_by_side["setup"] == '"alice" has $100.00.'
    with speaking("en"), pytest.raises(CheckFailed):
        exec(verdict.snippet, {"check": check, "Service": classes["NaiveTransactions"]})
    assert json.dumps(shown[0].side_by_side) == json.dumps(verdict.side_by_side)


def test_joining_the_caller_and_the_key_is_explained(classes: dict[str, Any]) -> None:
    class Joined(classes["IdempotentLedger"]):
        def once(self, key, caller, request, work):
            return super().once(caller + key, "", request, work)

    definition = judging.find("ledger.key_reuse")
    subject = Subject(LocalChannel({"Service": Joined}), answer_timeout_s=60, patience=10)
    with speaking("en"):
        verdict = judging.judge(definition, subject, [named("Service")], shorten=False)
    assert 'can look like the earlier one from "aa" with the key "a"' in verdict.message


@pytest.mark.parametrize(
    ("rule", "name", "message"),
    [
        ("key_reuse", "IdempotentLedger", '"bob" has used the key "rent-may" too, but each caller has its own keys.'),
        ("outbox", "Payments", "takes 2 positional arguments but 3 were given"),
        ("declined", "Payments", 'The processor got the key "b1", which matches no client\'s payment.'),
    ],
)
def test_one_set_of_keys_for_all_callers_is_explained(rule: str, name: str, message: str) -> None:
    cells = json.loads((build.ROOT / "tests/compatibility/61bdc56/solved.json").read_text("utf-8"))["capstone-ledger"]
    names: dict[str, Any] = {"__name__": "__main__"}
    exec("\n".join(one["source"] for one in cells if one["metadata"].get("nbgrader", {}).get("solution")), names)
    definition = judging.find(f"ledger.{rule}")
    definition = replace(definition, examples=[*definition.examples[:2], definition.examples[-1]])
    subject = Subject(LocalChannel(names), answer_timeout_s=60, patience=10)
    with speaking("en"):
        verdict = judging.judge(definition, subject, [named(name)], shorten=False)
    assert verdict.status == judging.WRONG and message in verdict.message


def test_a_deadlock_shows_both_waits(classes: dict) -> None:
    class Unordered(classes["IdempotentLedger"]):
        def post(self, key, source, target, amount):
            for name in (source, target):
                self.db.execute("SELECT FROM accounts WHERE name = %s FOR UPDATE", [name])
            return super().post(key, source, target, amount)

    verdict = judge("deadlock", Unordered, shorten=False)
    assert "DeadlockDetected" in verdict.message
    assert sorted(row["column"] for row in verdict.side_by_side["rows"] if row["kind"] == "wait") == [0, 1]


@pytest.mark.parametrize("rule", RULES[RULES.index("retry") :])
def test_a_class_that_only_inherits_fails(classes: dict, rule: str) -> None:
    bases = {"retry": "Ledger", "overdraft": "IdempotentLedger", "outbox": "ConcurrentLedger", "reconcile": "Payments"}
    base = [name for first, name in bases.items() if RULES.index(first) <= RULES.index(rule)][-1]
    assert judge(rule, type("Idle", (classes[base],), {}), shorten=False).status == judging.WRONG


@pytest.mark.parametrize(("name", "status"), [("Ledger", judging.RIGHT), ("ConcurrentLedger", judging.WRONG)])
def test_a_mistake_is_charged_in_the_step_that_made_it(classes: dict, name: str, status: str) -> None:
    class NoCredit:
        def open_account(self, name, credit_limit):
            super().open_account(name, credit_limit and 0)

    ledger = type("Ledger", (NoCredit, classes["Ledger"]) if name == "Ledger" else (classes["Ledger"],), {})
    bases = (ledger,) if name == "Ledger" else (NoCredit, ledger)
    service = type("ConcurrentLedger", (*bases[:-1], classes["ConcurrentLedger"], bases[-1]), {})
    assert judge("overdraft", service, hidden=True, shorten=False).status == status


def not_written(self: Any, *args: Any) -> None:
    raise NotImplementedError


@pytest.mark.parametrize(
    ("members", "message"),
    [
        ({"schema": "CREATE TABEL x ()"}, "PostgreSQL rejected your schema: syntax error"),
        ({"schema": "CREATE TABLE entries (key text)", "open_account": print, "transfer": print}, 'column "account"'),
        ({"schema": "", "open_account": print, "transfer": print}, 'relation "entries" does not exist'),
        ({"balance": lambda self, account: "0"}, 'balance("cash") should return whole cents as an int'),
        ({"statement": lambda self, account: [{"key": "k"}]}, "should return (key, amount, balance_after) rows"),
        ({"transfer": lambda self, *args: "posted"}, "`transfer` responded without touching the database"),
        ({"schema": "-- Your tables", "open_account": not_written}, "still raises NotImplementedError"),
        ({"schema": "", "open_account": lambda self, *args: self.db.execute("TABLE accounts")}, "does not exist"),
        ({"statement": lambda self, account: [("k", 10**40, 0)]}, 'got "k" for $100,000,000,000,000,000,000,000,'),
        ({"statement": lambda self, account: [("\ud800\x9b", 1, 1)]}, 'got "\ufffd\ufffd"'),
        ({"schema": "DO $$ BEGIN RAISE '\x1b[2J\n'; END $$"}, "rejected your schema: \ufffd[2J"),
    ],
)
def test_a_basic_mistake_gets_one_line(classes: dict, members: dict, message: str) -> None:
    verdict = judge("statements", type("Service", (classes["Ledger"],), members))
    assert message in verdict.message and "\n" not in verdict.message and not verdict.traceback
    assert verdict.status == (judging.NOT_ATTEMPTED if "NotImplemented" in message else judging.WRONG)


def test_the_starter_code_needs_no_server(classes: dict, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr("faultlab.live.postgres.untrusted.database")
    starter = type("Service", (classes["Ledger"],), {"schema": "-- Your tables", "open_account": not_written})
    assert {judge(rule, starter).status for rule in RULES} == {judging.NOT_ATTEMPTED}


def test_a_limit_that_a_snapshot_exceeds_isnt_a_grader_error(classes: dict) -> None:
    class Bloated(classes["Ledger"]):
        schema = classes["Ledger"].schema + "CREATE TABLE junk (filler text);"

        def open_account(self, name, credit_limit):
            super().open_account(name, credit_limit)
            self.db.execute("INSERT INTO junk SELECT repeat('x', 15000000)")

    verdict = judge("atomic", Bloated)
    # Only Linux enforces the memory limit.
    assert verdict.status == (judging.WRONG if sys.platform == "linux" else judging.RIGHT), verdict.message


def test_a_missing_method_needs_no_evidence(classes: dict) -> None:
    verdict = judge("statements", classes["NaiveLedger"], shorten=False)
    assert (verdict.message, verdict.side_by_side) == ("Your class has no `statement` method.", None)


def test_without_postgresql_a_check_says_where_to_run_it(classes: dict, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(importlib.util, "find_spec", lambda name: None)
    verdict = judge("postings", classes["Ledger"])
    assert verdict.status == NOT_HERE and "Binder" in verdict.message


@pytest.mark.parametrize(
    ("rerun", "is_outdated"),
    [("class Base(Ledger): pass", True), ("class Child(Child): pass", False), ("Base = 1", False)],
)
def test_a_check_notices_an_outdated_base_class(classes: dict, shown: list, rerun: str, is_outdated: bool) -> None:
    cells = ["class Base(Ledger): pass", "class Child(Base): pass", rerun]
    with speaking("en"):
        exec(
            "\n".join([*cells, "check('ledger.postings', Child, case='switch_instance()')"]),
            {**classes, "check": check},
        )
    assert shown[0].message.startswith("`Child` still extends an old version of `Base`.") == is_outdated


def test_a_wrong_status_costs_one_check_and_hides_no_loss_of_money(classes: dict) -> None:
    class WrongStatus(classes["Payments"]):
        def payment_status(self, key, account):
            return str(super().payment_status(key, account)).upper()

    class AlsoRefundsTwice(WrongStatus):
        def settle(self, key, account, status):
            query = "UPDATE outbox SET status = %s WHERE key = %s AND account = %s RETURNING account, amount"
            payment = self.db.execute(query, [status, key, account]).fetchone()
            if status == "declined":
                self.append(f"{key}:refund", "processor", *payment)

    assert [bool(judge(rule, WrongStatus, shorten=False)) for rule in ("outbox", "declined")] == [False, True]
    assert "refunded more than once" in judge("relay_race", AlsoRefundsTwice, shorten=False).message


def test_an_unrelated_earlier_mistake_excuses_nothing(classes: dict) -> None:
    class Ledger(classes["Ledger"]):
        def open_account(self, name, credit_limit):
            self.db.execute(f"INSERT INTO accounts VALUES ('{name}', %s)", [credit_limit])

    class ForgetsRejections(classes["IdempotentLedger"], Ledger):
        def transfer(self, *request):
            self.db.execute("DELETE FROM requests WHERE response <> 'posted'")
            return super().transfer(*request)

    assert judge("postings", Ledger, shorten=False).cause == "error"
    assert judge("retry", ForgetsRejections, shorten=False).cause == "decision"


def test_a_relay_may_work_in_batches_and_hold_a_python_lock(classes: dict) -> None:
    class Batched(classes["Payments"]):
        mutex = threading.Lock()

        def relay(self):
            query = "SELECT * FROM outbox WHERE status = 'pending' AND key > %s ORDER BY key LIMIT 150"
            last = ""
            with self.mutex:
                while batch := self.db.execute(query, [last]).fetchall():
                    for last, account, payee, amount, _status in batch:
                        status = self.processor.pay(f"{account}:{last}", account, payee, amount)
                        self.atomically(self.settle, last, account, status)

    case = ['account("a", balance=500)', 'many(2, pending("b", "a", "gas", 1))', "relay()"]
    race = [*case[:1], 'pending("b", "a", "gas", 1)', "race(relay(), relay())"]
    subject = Subject(LocalChannel({"Service": Batched}), answer_timeout_s=60, patience=10)
    assert judging.judge(replace(judging.find("ledger.outbox"), examples=[case, race]), subject, [named("Service")])
    assert 151 in subject.memo.values()


def test_skipping_repeated_work_changes_no_card(classes: dict, monkeypatch: pytest.MonkeyPatch) -> None:
    cards = []
    for _with_snapshots in (True, False):
        cards.append(judge("lost_update", classes["NaiveTransactions"], shorten=False).to_text())
        monkeypatch.setattr("faultlab.live.postgres.untrusted.throwaway.Database.snapshot", lambda self: None)
    assert cards[0] == cards[1] and "vanished" in cards[0]
