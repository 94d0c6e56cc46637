"""Judges what the service's methods return or raise."""

import itertools
import re
from collections.abc import Sequence
from typing import Any

from faultlab.checks.exercises.ledger.audit import Entry, Finding
from faultlab.checks.exercises.ledger.cases import Step, literal
from faultlab.checks.exercises.ledger.scheduler import Outcome
from faultlab.checks.judging.trial import TOO_SLOW, Failed
from faultlab.formatting import brief, money
from faultlab.i18n import N_, _
from faultlab.live.postgres.untrusted import LimitExceeded

# The causes that mean a call returned the wrong value, even though it may have moved the right money.
RETURN_VALUES = ("response", "status", "restored")
ERROR_CHARS_MAX = 200
WHOLE_NUMBER = re.compile(r"(-?\d{1,30})(\.0*)?", re.ASCII)


def first_line(text: str) -> str:
    return " ".join(text.strip().partition("\n")[0][:ERROR_CHARS_MAX].rstrip(".").split())


def failure(call: Step, outcome: Outcome, may_reject: bool) -> Finding | None:
    """Judge how a call ended, regardless of its value. With `may_reject`, ValueError counts as a response."""
    error = outcome.error
    if error and error.is_a("AttributeError") and error.message.endswith(f"object has no attribute '{call.name}'"):
        return Finding("method", _("Your class has no `{name}` method.", name=call.name))
    if error and not (may_reject and error.is_a("ValueError")):
        values = {"call": call, "error": first_line(str(error))}
        if may_reject:
            return Finding("error", _("{call} should raise ValueError, but it raised {error}.", **values))
        message = _("{call} raised {error}.", **values)
        if error.is_a("DeadlockDetected") or error.is_a("SerializationFailure"):
            message += " " + _("The service must prevent this error or retry the transaction.")
        return Finding("error", message)
    if outcome.left_open:
        return Finding("open", _("{call} left its transaction open, so nothing in it was committed.", call=call))
    return None


def stop_reason(failure: Failed) -> Finding:
    """Explain why the service was stopped. Exceeding a limit takes seconds, so TOO_SLOW ends the search early."""
    cause = TOO_SLOW if isinstance(failure.__context__, LimitExceeded) else "refused"
    return Finding(cause, str(failure))


def traceback(outcome: Outcome) -> str:
    """Return where the learner's code raised. A database error needs no traceback: the card marks its statement."""
    return outcome.error.traceback if outcome.error and not outcome.error.is_a("DatabaseError") else ""


def mismatches(
    calls: Sequence[Step], outcomes: Sequence[Outcome], expected: Sequence[Any], waived: frozenset[str]
) -> list[Finding]:
    findings = map(_mismatch, calls, outcomes, expected)
    return [finding for finding in findings if finding and finding.cause not in waived]


def _mismatch(call: Step, outcome: Outcome, expected: Any) -> Finding | None:
    value = outcome.value
    if outcome.error:
        if expected is ValueError:
            return None
        return Finding("response", _("{call} raised {error}.", call=call, error=first_line(str(outcome.error))))
    if expected is ValueError:
        message = _("{call} should raise ValueError, but it returned {actual}.", call=call, actual=literal(value))
        return Finding("response", message)
    if call.name == "statement":
        return _statement_mismatch(call, value, expected)
    if call.name == "balance" and type(value) is not int:
        return not_an_amount(call, value)
    if call.name == "reconcile" and isinstance(value, list | tuple | set) and all(type(key) is str for key in value):
        value = sorted(value)
    return None if call.name == "relay" or value == expected else wrong_value(call, value, expected)


def _statement_mismatch(call: Step, rows: Any, expected: list[tuple[str, int, int]]) -> Finding | None:
    if not isinstance(rows, list | tuple) or not all(map(_is_statement_row, rows)):
        text = N_(
            "{call} should return (key, amount, balance_after) rows, with amounts in whole cents, but it returned "
            "{actual}."
        )
        return Finding("type", _(text, call=call, actual=brief(rows)))
    for number, (actual, wanted) in enumerate(itertools.zip_longest(map(tuple, rows), expected), start=1):
        if actual != wanted:
            values = {"call": call, "number": number, "expected": _format_row(wanted), "actual": _format_row(actual)}
            return Finding("statement", _("Row {number} of {call}: expected {expected}, got {actual}.", **values))
    return None


def _is_statement_row(row: Any) -> bool:
    return isinstance(row, list | tuple) and [type(value) for value in row] == [str, int, int]


def _format_row(row: Sequence[Any] | None) -> str:
    if row is None:
        return _("no such row")
    key, amount, balance = literal(row[0]), money(row[1]), money(row[2])
    return _("{key} for {amount} with a balance of {balance}", key=key, amount=amount, balance=balance)


def wrong_value(call: Step, actual: Any, expected: Any) -> Finding:
    values = {"call": call, "actual": literal(actual), "expected": literal(expected)}
    cause = {"payment_status": "status", "reconcile": "restored"}.get(call.name, "response")
    return Finding(cause, _("{call} returned {actual} instead of {expected}.", **values))


def not_an_amount(call: Step, value: Any) -> Finding:
    text = N_("{call} should return whole cents as an int, but it returned {actual}.")
    return Finding("type", _(text, call=call, actual=brief(value)))


def sent_by_reconcile(key: str) -> Finding:
    message = _("reconcile() sent {key} to the processor, but only relay() may do that.", key=literal(key))
    return Finding("sent", message)


def hint(calls: Sequence[Step], outcomes: Sequence[Outcome]) -> str:
    """Return a hint if a request got its response without any SQL, which means that it came from Python's memory."""
    for call, outcome in zip(calls, outcomes, strict=False):
        is_request = call.name in ("transfer", "pay_bill")
        if is_request and outcome.steps == 0 and outcome.value in ("posted", "insufficient_funds"):
            return _(
                "`{name}` responded without touching the database. Every run starts with an empty database, so keep "
                "keys and balances there, not in Python variables.",
                name=call.name,
            )
    return ""


def _shared_key_hint(key: str, other_caller: str) -> str:
    text = N_("{account} has used the key {key} too, but each caller has its own keys.")
    return _(text, account=literal(other_caller), key=literal(key))


def _lookalike_hint(key: str, caller: str) -> str:
    text = N_(
        "This request is new. But if you join the caller and the key into one string, it can look like the earlier one "
        "from {account} with the key {key}."
    )
    return _(text, account=literal(key), key=literal(caller))


def entry(row: Sequence[str | None]) -> Entry | None:
    key, account, amount = row
    number = WHOLE_NUMBER.fullmatch(amount or "")
    if key is None or account is None or number is None:
        return None
    return Entry(key, account, int(number[1]))


def invalid_entry(row: Sequence[str | None]) -> Finding:
    message = _("Every entry needs a key, an account, and an amount in whole cents, but one is {row}.", row=brief(row))
    return Finding("entry", message)


def unreadable_entries(error: str) -> str:
    return _(
        "The auditor needs a table `entries` with the columns `key`, `account`, and `amount`, but PostgreSQL says: "
        "{error}.",
        error=first_line(error),
    )
