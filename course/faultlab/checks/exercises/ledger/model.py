"""A model of the ledger's contract.

A crash or a race can end in more than one valid state, so the runner keeps a list of models, and each `after_*`
function yields the valid (state, responses) pairs. A model records only what's required. For example, a service may
settle a payment once the processor decides it, but it's `settled` here only after a relay or reconciliation had to.

The dicts are keyed by a request's ID, which is also the key that the processor gets. It's "account:key", because keys
belong to their callers. A `Posting` has the key that its entries carry.
"""

import copy
import itertools
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from faultlab.checks.exercises.ledger.cases import BANK_ACCOUNTS, Step
from faultlab.checks.exercises.ledger.processor import Processor, Record, _client_key

POSTED, REJECTED = "posted", "insufficient_funds"


class Posting(NamedTuple):
    key: str
    source: str
    target: str
    amount: int


def refund_key(key: str) -> str:
    return f"{key}:refund"


@dataclass
class Model:
    processor: Processor
    limits: dict[str, int | None] = field(default_factory=lambda: dict.fromkeys(BANK_ACCOUNTS))  # None: no limit
    postings: dict[str, Posting] = field(default_factory=dict)
    requests: dict[str, tuple[Step, str]] = field(default_factory=dict)  # each key's request and response
    bills: dict[str, Step] = field(default_factory=dict)  # the `pay_bill` requests that were debited
    settled: dict[str, str] = field(default_factory=dict)  # "paid" or "declined", by key
    lost: dict[str, Record] = field(default_factory=dict)  # the processor's records from before a failover

    def copy(self) -> "Model":
        return replace(self, **{name: copy.copy(value) for name, value in vars(self).items() if name != "processor"})

    def _id(self, key: str, account: str) -> str:
        return f"{account}:{key}"

    def _refund_id(self, request_id: str) -> str:
        """No text has a NUL, so this can't be the ID of a request whose key is "refund"."""
        return f"{request_id}:refund\0"

    def _bill(self, record: Record) -> Step:
        """Return the request behind one of the processor's records."""
        return Step("pay_bill", (_client_key(record.key), *record[1:4]))

    def _callers(self, key: str) -> list[str]:
        """Return the accounts that have used a key."""
        requests = [*(request for request, _response in self.requests.values()), *map(self._bill, self.lost.values())]
        return [request.args[1] for request in requests if request.args[0] == key]

    def _other_caller(self, call: Step) -> str | None:
        """Return another account that has used a request's key, in a different request."""
        if call.name not in ("transfer", "pay_bill"):
            return None
        key, caller = call.args[:2]
        return next((other for other in self.limits if other != caller and self._id(key, other) in self.requests), None)

    def _has_lookalike(self, call: Step) -> bool:
        """Return whether a new request's caller and key were an earlier request's key and caller."""
        if call.name not in ("transfer", "pay_bill"):
            return False
        key, caller = call.args[:2]
        return self._id(caller, key) in self.requests and self._id(key, caller) not in self.requests

    def statement(self, account: str) -> list[tuple[str, int, int]]:  # (key, amount, balance after), oldest first
        rows, balance = [], 0
        for key, source, target, amount in self.postings.values():
            if account in (source, target):
                change = amount if account == target else -amount
                balance += change
                rows.append((key, change, balance))
        return rows

    def balance(self, account: str) -> int:
        return sum(amount for _key, amount, _balance in self.statement(account))

    def available(self, account: str) -> float:
        limit = self.limits[account]
        return float("inf") if limit is None else self.balance(account) + limit

    def statuses(self, key: str) -> list[str | None]:
        """Return the valid results of `payment_status`, starting with the usual one."""
        if key in self.settled:
            return [self.settled[key]]
        decided = [self.processor.decided[key].status] if key in self.processor.decided else []
        if key in self.bills:
            return ["pending", *decided, None] if key in self.lost else ["pending", *decided]
        return [None, "declined"] if decided == ["declined"] else [None]

    def unrestored(self) -> list[str]:
        return [key for key, record in self.lost.items() if record.status == "paid" and key not in self.bills]

    def apply(self, call: Step, settles: bool = True) -> Any:
        """Apply a call and return its response, or the class ValueError if the call must raise one."""
        match call.name:
            case "transfer" | "pay_bill":
                return self._request(call)
            case "relay" if settles:  # in a crash or a race, `settles` is false, because bills may stay unsettled
                self._settle(filter(self.processor.responds_to, self.bills))
            case "reconcile":
                restored = self.unrestored()
                self.restore(restored)
                if settles:
                    self._settle(key for key in self.bills if key in self.processor.decided)
                return sorted(restored)
            case "balance":
                return self.balance(*call.args)
            case "statement":
                return self.statement(*call.args)
        return None

    def restore(self, keys: Iterable[str]) -> None:
        for key in keys:
            request = self._bill(self.lost[key])
            self.postings[key] = _posting(request)
            self.requests[key] = (request, POSTED)
            self.bills[key] = request

    def _request(self, request: Step) -> Any:
        posting = _posting(request)
        request_id = self._id(posting.key, posting.source)
        if request_id in self.requests:
            original, response = self.requests[request_id]
            return response if request == original else ValueError
        if not self._is_valid(posting):
            return ValueError
        response = POSTED if posting.amount <= self.available(posting.source) else REJECTED
        self.requests[request_id] = request, response
        if response == POSTED:
            self.postings[request_id] = posting
            if request.name == "pay_bill":
                self.bills[request_id] = request
        return response

    def _is_valid(self, posting: Posting) -> bool:
        accounts = {posting.source, posting.target} & self.limits.keys()
        return type(posting.amount) is int and posting.amount > 0 and len(accounts) == 2

    def _settle(self, keys: Iterable[str]) -> None:
        for key in keys:
            self.settled[key] = self.processor.decision(key)
            if self.settled[key] == "declined":
                self.postings.setdefault(self._refund_id(key), self.refund(key))

    def refund(self, key: str) -> Posting:
        debit = self.postings[key]
        return Posting(refund_key(debit.key), debit.target, debit.source, debit.amount)

    def rules(self, call: Step) -> list[str]:
        """Return the rules that a call in this state depends on, so that a failure is charged to the right check."""
        if call.name in ("transfer", "pay_bill"):
            posting = _posting(call)
            basic_rule = "postings" if call.name == "transfer" else "outbox"
            if call.name == "pay_bill" and posting.key in self.processor.timeouts:
                return [basic_rule, "timeouts"]
            if self._other_caller(call) is not None:
                return [basic_rule, "key_reuse"]
            if (request_id := self._id(posting.key, posting.source)) in self.requests:
                original, _response = self.requests[request_id]
                return [basic_rule, "retry"] if original == call else [basic_rule, "key_reuse"]
            if not self._is_valid(posting):
                return [basic_rule, "limits"]
            is_covered = self.limits[posting.source] is None or posting.amount < self.balance(posting.source)
            return [basic_rule] if is_covered else [basic_rule, "limits"]
        if call.name not in ("relay", "reconcile"):
            return ["postings"]
        unsettled = self.bills.keys() - self.settled.keys()
        rules = ["outbox"] if call.name == "relay" else ["reconcile"]
        if call.name == "relay" and not all(map(self.processor.responds_to, unsettled)):
            rules.append("timeouts")
        if "declined" in map(self.processor.decision, unsettled):
            rules.append("declined")
        return rules


def _posting(request: Step) -> Posting:
    key, source, recipient, amount = request.args
    target = recipient if request.name == "transfer" else "processor"
    return Posting(key, source, target, amount)


def after_call(model: Model, call: Step) -> Iterator[tuple[Model, list[Any]]]:
    after = model.copy()
    yield after, [after.apply(call)]


def after_crash(model: Model, call: Step) -> Iterator[tuple[Model, list[Any]]]:
    """A request took effect or it didn't. Reconciliation may have restored any of the lost payments."""
    if call.name == "reconcile":
        keys = model.unrestored()
        for count in range(len(keys) + 1):
            for restored in itertools.combinations(keys, count):
                after = model.copy()
                after.restore(restored)
                yield after, []
    else:
        after = model.copy()
        after.apply(call, settles=False)
        yield from ((model, []), (after, []))


def after_race(model: Model, calls: Sequence[Step]) -> Iterator[tuple[Model, list[Any]]]:
    """Yield the results of both serial orders. A call may skip payments that the other has locked, so none settle."""
    for order in ((0, 1), (1, 0)):
        after = model.copy()
        responses = {index: after.apply(calls[index], settles=False) for index in order}
        yield after, [responses[0], responses[1]]
    if calls[0].name == calls[1].name == "reconcile":  # they may also split the lost payments between them
        keys = sorted(model.unrestored())
        for count in range(1, len(keys)):
            for subset in itertools.combinations(keys, count):
                yield after, [list(subset), [key for key in keys if key not in subset]]
