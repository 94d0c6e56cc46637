"""The language of the ledger's test cases, and the auditor's findings. Nothing here needs PostgreSQL."""

from __future__ import annotations

import random

import pytest

from faultlab.checks import judging
from faultlab.checks.exercises.ledger.audit import Entry, LedgerState, audit
from faultlab.checks.exercises.ledger.cases import Step, lines_of, parse
from faultlab.checks.exercises.ledger.model import Model, after_crash, after_race
from faultlab.checks.exercises.ledger.processor import Processor, Record
from faultlab.checks.exercises.ledger.runner import are_mirror_images
from faultlab.formatting import money
from faultlab.i18n import speaking

ALICE = 'account("alice", balance=100)'
BILL = Step("pay_bill", ("b", "alice", "gas", 30))
DEBIT = [Entry("b", "alice", -30), Entry("b", "processor", 30)]
REFUND = [Entry("b:refund", "alice", 30), Entry("b:refund", "processor", -30)]


def all_cases(seeds: int) -> list[list[str]]:
    checks = [judging.find(name) for name in judging.names("ledger")]
    hidden = [case for check in checks for seed in range(seeds) for case in check.hidden_cases(seed)]
    return [*(case for check in checks for case in check.examples), *hidden]


def test_every_case_is_valid_and_survives_a_snippet() -> None:
    for case in all_cases(seeds=20):
        assert lines_of("".join(f"    {line}\n" for line in case)) == case
        calls = [call for step in parse(case) for call in step.calls]
        assert parse([str(call) for call in calls]) == calls


def test_every_case_stays_within_the_contract() -> None:
    for case in all_cases(seeds=20):
        calls = [call for step in parse(case) for call in step.calls]
        requests = [call for call in calls if call.name in ("transfer", "pay_bill", "pending", "processor_has")]
        assert not any(":" in request.args[0] for request in requests)
        assert sum(abs(value) for call in calls for value in call.args if type(value) is int) < 2**63


def test_a_damaged_case_is_parsed_or_rejected_in_one_line() -> None:
    rng, cases, rejected = random.Random(0), all_cases(seeds=1), 0
    for _attempt in range(1500):
        text = "\n".join(rng.choice(cases))
        at = rng.randrange(len(text))
        try:
            lines_of(text[:at] + rng.choice(["", "(", ",", "*", "x=", '"', "-", "\0", "{[]}"]) + text[at + 1 :])
        except ValueError as error:
            rejected += 1
            assert "\n" not in str(error) and len(str(error)) < 200
    assert 500 < rejected < 1500


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("", "between 1 and 50 lines"),
        ("relay()\n" * 51, "between 1 and 50 lines"),
        ('transfer("k", "cash", "processor")', "isn't a valid step"),
        ('account("a", 1, balance=2)', "isn't a valid step"),
        ('crash(account("a"))', "isn't a valid step"),
        ("race(relay(), relay(), preemptions=9)", "isn't a valid step"),
        ("crash(relay(), after=[])", "isn't a valid step"),
        ("crash(relay(), after=1)\ncrash(relay())", "only one crash or race"),
        ("many(5000, relay())", "isn't a valid step"),
        ("many(2, crash(relay()))", "isn't a valid step"),
        ('payment_status("k" * 10000000000)', "isn't a valid step"),
        ('many(2, pending("b", "bob", "gas", 1))', "doesn't open"),
        ("crash(relay())\ncrash(relay())", "only one crash or race"),
        (f"{ALICE}\n{ALICE}", "Open each account once"),
        ('balance("bob")', "doesn't open"),
        ('payment_status("b", "bob")', "doesn't open"),
        ('processor_declines("b", "cash", "cash")', "isn't a valid step"),
    ],
)
def test_a_bad_case_says_what_is_wrong(text: str, problem: str) -> None:
    with pytest.raises(ValueError, match=problem):
        lines_of(text)


def test_dollars_are_exact_in_both_languages() -> None:
    with speaking("en"):
        assert [money(5), money(-(10**20) - 1)] == ["$0.05", "−$1,000,000,000,000,000,000.01"]
    with speaking("ru"):
        assert money(-123456) == "−1\xa0234,56\xa0$"


def billed(status: str | None, settled: bool = False) -> Model:
    """Alice has a credit limit of 50 cents and has paid a bill of 30."""
    model = Model(Processor())
    model.limits["alice"] = 50
    model.apply(BILL)
    if status:
        model.processor.decided["alice:b"] = Record("alice:b", *BILL.args[1:], status)
    if settled:
        model.apply(Step("relay"))
    return model


@pytest.mark.parametrize(
    ("model", "entries", "cause"),
    [
        (billed(None), DEBIT, None),
        (billed("declined"), DEBIT, None),
        (billed("declined"), DEBIT + REFUND, None),
        (billed("declined", settled=True), DEBIT + REFUND, None),
        (billed("declined", settled=True), DEBIT, "refund"),
        (billed("declined", settled=True), DEBIT + REFUND * 2, "duplicate"),
        (billed("paid"), DEBIT + REFUND, "unbilled"),
        (billed(None), DEBIT + REFUND, "extra"),
        (billed(None), DEBIT[:1], "conservation"),
        (billed(None), [], "missing"),
        (billed(None), [*DEBIT, Entry("x", "alice", -30), Entry("x", "cash", 30)], "overdraft"),
        (billed(None, settled=True), DEBIT, "unsent"),
    ],
)
def test_the_auditor_names_the_most_telling_difference(model: Model, entries: list[Entry], cause: str | None) -> None:
    balances = {name: sum(entry.amount for entry in entries if entry.account == name) for name in model.limits}
    findings = audit(model, LedgerState(entries, balances), {"alice:b"})
    assert next((finding.cause for finding in findings), None) == cause


BOBS_DEBIT = [Entry("b", "bob", -30), Entry("b", "processor", 30)]


@pytest.mark.parametrize(
    ("entries", "cause"),
    [
        (DEBIT + BOBS_DEBIT, None),
        (DEBIT + BOBS_DEBIT + REFUND, None),
        (DEBIT, "missing"),
        (DEBIT * 2, "duplicate"),
        (DEBIT + BOBS_DEBIT + REFUND * 2, "duplicate"),
        (DEBIT + BOBS_DEBIT + [Entry("b:refund", "bob", 30), REFUND[1]], "extra"),
        (DEBIT + [entry._replace(key="bob:b") for entry in BOBS_DEBIT], "key"),
    ],
)
def test_the_auditor_tells_apart_the_entries_of_two_callers_with_one_key(entries: list, cause: str | None) -> None:
    model = Model(Processor())
    for account in ("bob", "alice"):
        model.limits[account] = None
        assert model.apply(Step("pay_bill", ("b", account, "gas", 30))) == "posted"
    model.processor.decided["alice:b"] = Record("alice:b", "alice", "gas", 30, "declined")
    balances = {name: sum(entry.amount for entry in entries if entry.account == name) for name in model.limits}
    findings = audit(model, LedgerState(entries, balances), set(model.bills))
    assert next((finding.cause for finding in findings), None) == cause


def test_the_model_allows_either_order_of_a_race_and_either_side_of_a_crash() -> None:
    first, second = (Step("transfer", (key, "alice", "cash", 15)) for key in "xy")
    assert [responses for _model, responses in after_race(billed(None), [first, second])] == [
        ["posted", "insufficient_funds"],
        ["insufficient_funds", "posted"],
    ]
    assert [model.balance("alice") for model, _responses in after_crash(billed(None), first)] == [-30, -45]


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        (("t1", "alice", "bob", 1), ("t2", "bob", "alice", 2), True),
        (("t1", "alice", "cash", 1), ("t2", "alice", "cash", 2), True),
        (("t1", "alice", "cash", 1), ("t2", "cash", "alice", 1), False),
        (("t1", "alice", "bob", 1), ("t2", "bob", "carol", 1), False),
    ],
)
def test_both_calls_get_to_start_unless_they_mirror_each_other(first, second, expected):
    assert are_mirror_images(Step("transfer", first), Step("transfer", second)) == expected
