"""The store holds a dataclass with a deque of named tuples, and the breaker's state is an Enum."""

from collections import deque
from dataclasses import dataclass, field
from enum import Enum, StrEnum, auto
from typing import NamedTuple


class Verb(StrEnum):
    SEND = auto()
    ASK = auto()


class State(Enum):
    CLOSED = auto()
    OPEN = auto()
    HALF_OPEN = auto()


class Request(NamedTuple):
    verb: Verb
    payment: str


@dataclass
class Outbox:
    waiting: deque = field(default_factory=deque)
    in_flight: dict = field(default_factory=dict)


class PaymentBreaker:
    def __init__(self, store):
        self.store, self.outbox = store, store.load() or Outbox()
        self.outbox.waiting.extend(Request(Verb.ASK, payment) for payment in self.outbox.in_flight)
        self.outbox.in_flight.clear()
        self.state, self.failures, self.probe = State.CLOSED, deque(maxlen=5), None

    def dispatch(self, requests):
        self.outbox.in_flight.update((request.payment, request) for request in requests)
        self.store.save(self.outbox)
        return requests

    def pay(self, now_s, payment):
        if self.state is State.CLOSED:
            return self.dispatch([Request(Verb.SEND, payment)])
        self.outbox.waiting.append(Request(Verb.SEND, payment))
        return self.dispatch([])

    def answer(self, now_s, payment, answer):
        request = self.outbox.in_flight.pop(payment)
        if answer != "paid":
            is_unpaid = answer == "unpaid" or (answer == "error" and request.verb is Verb.SEND)
            self.outbox.waiting.append(Request(Verb.SEND if is_unpaid else Verb.ASK, payment))
        failed = answer in ("error", "timeout")
        if payment == self.probe:
            self.state, self.probe, self.opened_s = State.OPEN if failed else State.CLOSED, None, now_s
        elif failed and self.state is State.CLOSED:
            self.failures.append(now_s)
            if len(self.failures) == 5 and now_s - self.failures[0] < 30:
                self.state, self.opened_s = State.OPEN, now_s
                self.failures.clear()
        return self.dispatch([])

    def tick(self, now_s):
        waiting = self.outbox.waiting
        if waiting and self.state is State.CLOSED:
            return self.dispatch([waiting.popleft() for _ in range(min(5, len(waiting)))])
        if waiting and self.state is State.OPEN and now_s >= self.opened_s + 60:
            self.state, self.probe = State.HALF_OPEN, waiting[0].payment
            return self.dispatch([waiting.popleft()])
        return []


def database_retry(write, error, attempt, chance):
    attempts = {"connection": 5, "deadlock": 3, "timeout": 1 if write else 2}.get(error, 1)
    if attempt >= attempts:
        return None
    return chance * 0.1 * 2 ** (attempt - 1)


BULKHEADS = {
    "pools": {"web": 66, "mobile": 92, "cash": 15, "calls": 10, "payments": 105, "credit": 25, "reports": 87},
    "services": {
        "fraud": {"timeout": "0.5 s", "breaker": True, "without": "later"},
        "bureau": {"timeout": "1.8 s", "breaker": True, "without": "later"},
    },
}
