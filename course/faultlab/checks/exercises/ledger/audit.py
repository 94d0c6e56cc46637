"""The auditor, which compares the entries, the balances, and the processor's records with a model."""

from collections import Counter, defaultdict
from collections.abc import Container, Iterator, Mapping, Sequence
from typing import NamedTuple

from faultlab.checks.exercises.ledger.cases import Step, literal
from faultlab.checks.exercises.ledger.model import Model, Posting, _posting, refund_key
from faultlab.checks.exercises.ledger.processor import _client_key
from faultlab.formatting import first_few, money
from faultlab.i18n import N_, _

# The causes that put money in the wrong place. They're more informative than a wrong response, so they come first.
MONEY_LOSSES = ("wrong_key", "conservation", "unbilled", "duplicate", "overdraft")


class Entry(NamedTuple):
    key: str
    account: str
    amount: int


class LedgerState(NamedTuple):
    entries: Sequence[Entry]
    balances: Mapping[str, int]  # what the service's `balance()` returned


class Finding(NamedTuple):
    cause: str  # the kind of symptom, such as "duplicate"; `checks.py` compares these to recognize a repeated mistake
    message: str


def expected_postings(model: Model, ledger: LedgerState) -> dict[str, Posting]:
    """Return the model's postings, plus the refunds that the service was free to post early and did."""
    return _expected_postings(model, _group_entries(model, ledger.entries))


def _expected_postings(model: Model, keys: Container[str]) -> dict[str, Posting]:
    refunded = (key for key in model.bills if "declined" in model.statuses(key) and model._refund_id(key) in keys)
    postings = model.postings | {model._refund_id(key): model.refund(key) for key in refunded}
    # Reconciliation may record a lost decline without any entries, and a client's retry then adds none.
    for key, record in model.lost.items():
        if record.status == "declined" and key not in keys:
            postings.pop(key, None)
            postings.pop(model._refund_id(key), None)
    return postings


def _group_entries(model: Model, entries: Sequence[Entry]) -> dict[str, list[Entry]]:
    """Group the entries by their ID in the model. An entry doesn't name its caller, so a shared key must be split."""
    by_key: dict[str, list[Entry]] = defaultdict(list)
    for entry in entries:
        by_key[entry.key].append(entry)
    candidates: dict[str, dict[str, Posting]] = defaultdict(dict)
    for posting_id, posting in _possible_postings(model):
        candidates[posting.key].setdefault(posting_id, posting)
    by_id: dict[str, list[Entry]] = {}
    for key, group in by_key.items():
        # The NUL keeps a key that no posting has from being taken for an ID.
        by_id |= _split(group, candidates[key]) if key in candidates else {f"\0{key}": group}
    return by_id


def _possible_postings(model: Model) -> Iterator[tuple[str, Posting]]:
    """Yield the IDs and postings that the ledger must have, and then those that it could have."""
    yield from model.postings.items()
    lost = {request_id: model._bill(record) for request_id, record in model.lost.items()}
    for request_id, bill in (lost | model.bills).items():
        key, source, target, amount = debit = _posting(bill)
        yield request_id, debit
        yield model._refund_id(request_id), Posting(refund_key(key), target, source, amount)


def _split(entries: list[Entry], postings: Mapping[str, Posting]) -> dict[str, list[Entry]]:
    """Divide the entries under one key among the postings that have it. Leftovers go where they fit best."""
    if len(postings) == 1:
        return dict.fromkeys(postings, entries)
    remaining = Counter(entries)
    groups: dict[str, list[Entry]] = defaultdict(list)
    for posting_id, posting in postings.items():
        pair = _entries_of(posting)
        while all(remaining[entry] for entry in pair):
            groups[posting_id] += pair
            remaining.subtract(pair)
    for entry in remaining.elements():
        unmatched_first = sorted(postings, key=lambda posting_id: posting_id in groups)
        fitting = (posting_id for posting_id in unmatched_first if entry in _entries_of(postings[posting_id]))
        groups[next(fitting, unmatched_first[0])].append(entry)
    return groups


def _entries_of(posting: Posting) -> list[Entry]:
    key, source, target, amount = posting
    return [Entry(key, source, -amount), Entry(key, target, amount)]


def expected_balances(model: Model, ledger: LedgerState) -> dict[str, int]:
    balances = dict.fromkeys(model.limits, 0)
    for _key, source, target, amount in expected_postings(model, ledger).values():
        balances[source] -= amount
        balances[target] += amount
    return balances


def audit(model: Model, ledger: LedgerState, client_keys: set[str]) -> list[Finding]:
    """Return the differences between the ledger and the model, most informative first."""
    by_key = _group_entries(model, ledger.entries)
    findings = [
        *_check_conservation(ledger),
        *_check_payouts(model, by_key, client_keys),
        *_check_postings(model, by_key),
        *_check_balances(model, ledger),
        *_check_unsent(model),
    ]
    rank = {cause: index for index, cause in enumerate([*MONEY_LOSSES, "refund", "key"])}
    return sorted(findings, key=lambda finding: rank.get(finding.cause, len(rank)))


def _total(entries: Sequence[Entry], account: str) -> int:
    return sum(entry.amount for entry in entries if entry.account == account)


def _check_conservation(ledger: LedgerState) -> Iterator[Finding]:
    total, source = sum(ledger.balances.values()), _("the balances")
    if not total:
        total, source = sum(entry.amount for entry in ledger.entries), _("the entries")
    values = {"amount": money(abs(total)), "what": source, "total": money(total), "zero": money(0)}
    if total < 0:
        yield Finding("conservation", _("{amount} vanished: {what} add up to {total} instead of {zero}.", **values))
    elif total > 0:
        message = _("{amount} appeared from nowhere: {what} add up to {total} instead of {zero}.", **values)
        yield Finding("conservation", message)


def _check_payouts(model: Model, by_key: Mapping[str, list[Entry]], client_keys: set[str]) -> Iterator[Finding]:
    for key, record in model.processor.decided.items():
        request = model._bill(record)
        if key not in client_keys:
            text = N_("The processor got the key {key}, which matches no client's payment. Pass it `{expected}`.")
            yield Finding("wrong_key", _(text, key=literal(key), expected='f"{account}:{key}"'))
        elif model.bills.get(key, request) != request:
            sent, expected = Step("pay", record[:4]), Step("pay", (key, *model.bills[key].args[1:]))
            yield Finding("payment", _("The processor got {sent} instead of {expected}.", sent=sent, expected=expected))
        elif record.status == "paid" and key not in model.unrestored():
            debited = -_total([*by_key.get(key, []), *by_key.get(model._refund_id(key), [])], record.account)
            if debited < record.amount:
                message = _(
                    "The bank lost {loss}: the processor paid {amount} for {key}, but the ledger charged {account} "
                    "{actual}.",
                    loss=money(record.amount - debited),
                    amount=money(record.amount),
                    key=literal(_client_key(key)),
                    account=literal(record.account),
                    actual=money(debited),
                )
                yield Finding("unbilled", message)


def _check_postings(model: Model, by_key: Mapping[str, list[Entry]]) -> Iterator[Finding]:
    expected = _expected_postings(model, by_key)
    for key, posting in expected.items():
        refunded_key = posting.key.removesuffix(":refund") if ":" in posting.key else None
        yield from _check_posting(posting, by_key.get(key, []), refunded_key)
    extra = {key: entries for key, entries in by_key.items() if key not in expected}
    for key, record in model.lost.items():
        if record.status == "declined" and key not in model.bills:  # it may be restored, but only with its refund
            entries = [*extra.pop(key, []), *extra.pop(model._refund_id(key), [])]
            if change := _total(entries, record.account):
                text = N_(
                    "The processor declined {key}, so it should change the balance of {account} by {zero}, "
                    "not {actual}."
                )
                names = {"key": literal(_client_key(key)), "account": literal(record.account)}
                yield Finding("extra", _(text, zero=money(0), actual=money(change), **names))
    missing_key = next((posting.key for key, posting in expected.items() if key not in by_key), None)
    for key, entries in extra.items():
        yield _explain_extra(model, key, entries, missing_key)


def _explain_extra(model: Model, posting_id: str, entries: Sequence[Entry], missing_key: str | None) -> Finding:
    """Explain entries under a key that should have none. `missing_key` is an expected key that has no entries."""
    key = entries[0].key
    if missing_key and missing_key != key:
        text = N_("Entries should have the key {expected}, not {actual}.")
        return Finding("key", _(text, expected=literal(missing_key), actual=literal(key)))
    if bill := next((bill for bill_id, bill in model.bills.items() if model._refund_id(bill_id) == posting_id), None):
        bill_key, account = bill.args[:2]
        text = N_("The processor didn't decline {key}, but {account} got back {actual} instead of {zero}.")
        refund = money(_total(entries, account))
        return Finding("extra", _(text, key=literal(bill_key), account=literal(account), actual=refund, zero=money(0)))
    text = N_("There should be no entries for {key}, but the ledger has {actual}.")
    return Finding("extra", _(text, key=literal(key), actual=_format_entries(entries)))


def _check_posting(posting: Posting, entries: Sequence[Entry], refunded_key: str | None) -> Iterator[Finding]:
    """Compare a posting with the entries under its key. If it's a refund, `refunded_key` is the payment's key."""
    key, source, target, amount = posting
    expected = _entries_of(posting)
    if Counter(entries) == Counter(expected):
        return
    account = target if refunded_key else source
    values = {"key": literal(refunded_key or key), "account": literal(account), "expected": money(amount)}
    values["actual"] = money(abs(_total(entries, account)))
    if len(entries) > 2 and Counter(entries) == Counter(expected * (len(entries) // 2)):
        if refunded_key:
            message = _("{key} was refunded more than once: {account} got {actual} instead of {expected}.", **values)
        else:
            message = _("{key} was posted more than once: {account} paid {actual} instead of {expected}.", **values)
        yield Finding("duplicate", message)
    elif entries:
        text = N_("The entries for {key} should be {expected}, but they're {actual}.")
        message = _(text, key=literal(key), expected=_format_entries(expected), actual=_format_entries(entries))
        yield Finding("entries", message)
    elif refunded_key:
        text = N_(
            "The processor declined {key}, but {account} got back {actual} instead of {expected} "
            "under the key {refund}."
        )
        yield Finding("refund", _(text, refund=literal(key), **values))
    else:
        yield Finding("missing", _("{key} wasn't posted: {account} paid {actual} instead of {expected}.", **values))


def _format_entries(entries: Sequence[Entry]) -> str:
    items = []
    for _key, account, amount in sorted(entries):
        sign = "+" if amount > 0 else ""
        items.append(f"{literal(account)} {sign}{money(amount)}")
    return f"({first_few(items, 6, separator='; ')})"


def _check_balances(model: Model, ledger: LedgerState) -> Iterator[Finding]:
    expected = expected_balances(model, ledger)
    for account, actual in ledger.balances.items():
        limit, total = model.limits[account], _total(ledger.entries, account)
        values = {"account": literal(account), "actual": money(actual)}
        if actual != total:
            text = N_("balance({account}) is {actual}, but its entries add up to {total}.")
            yield Finding("balance", _(text, total=money(total), **values))
        elif limit is not None and actual < -limit and expected[account] >= -limit:
            text = N_(
                "{account} is overdrawn: the balance is {actual} instead of {expected}, "
                "and the credit limit is {limit}."
            )
            yield Finding("overdraft", _(text, expected=money(expected[account]), limit=money(limit), **values))


def _check_unsent(model: Model) -> Iterator[Finding]:
    text = N_("The payment {key} is stuck: the relay should have sent {amount}, but the processor has no record of it.")
    for key in model.settled:
        if key not in model.processor.decided:
            yield Finding("unsent", _(text, key=literal(_client_key(key)), amount=money(model.postings[key].amount)))
