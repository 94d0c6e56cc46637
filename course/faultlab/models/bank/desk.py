"""Payments that leave the bank: a breaker before the outside processor, and a queue that loses and doubles nothing.

A *desk* gets a payment when the customer's account has been debited. It answers each call with a list of what to do
now: `("send", payment)` and `("ask", payment)`.

    pay(now_s, payment)               a new payment
    answer(now_s, payment, answer)    what came of a question or of something that was sent
    tick(now_s)                       once a second

The processor answers "paid" or "unpaid". "error" is a refusal at once, and nothing has been paid. "timeout" is no
answer, and the payment may have been made.

1. Five failures ("error" or "timeout") within 30 s open the breaker. For 60 s nothing goes out; new payments wait.
2. Then one payment goes out as a probe. An answer closes the breaker, a failure opens it for another 60 s. What was
   sent before is answered late, and changes nothing for the breaker while it is open.
3. Payments that wait go out with the ticks, the oldest first, a few at a time.
4. After a timeout the processor is asked before the payment is sent again. Whoever sends at once may pay twice, and
   whoever gives up may have paid nothing.
5. `store.save(data)` outlives a restart, and `store.load()` has it again. What had been sent when the desk stopped is
   uncertain too.

`NaiveDesk` sends each payment once, and again at once after a timeout. That is how most first versions look.
"""

from __future__ import annotations

import marshal
from typing import Any, Protocol

from faultlab.sim.plain import checked, is_builtin, plain

SEND, ASK = "send", "ask"
PAID, UNPAID, ERROR, SILENCE = ("paid", "unpaid", "error", "timeout")
FAILURES, WINDOW_S, OPEN_S, BATCH = 5, 30.0, 60.0, 5

Action = tuple[str, str]


class Store:
    """A value that survives a restart. It can be anything that a node can keep on its disk."""

    def __init__(self) -> None:
        self.kept = marshal.dumps(None)  # built-in data, which marshal copies fastest
        self._objects: Any = None

    def load(self) -> Any:
        """What was saved last; None at first."""
        return marshal.loads(self.kept) if self._objects is None else plain(self._objects)

    def save(self, data: Any) -> None:
        """Keep it. Raises a TypeError that names the field if part of it can't be copied."""
        # A copy: what is changed afterwards and not saved is lost, as on a disk.
        if is_builtin(data):
            self.kept, self._objects = marshal.dumps(data), None
        else:
            self._objects = checked(data, "save()", "accept", "data")


class Desk(Protocol):
    """What decides when a payment goes out."""

    def pay(self, now_s: float, payment: str) -> list[Action]:
        """A new payment."""

    def answer(self, now_s: float, payment: str, answer: str) -> list[Action]:
        """What came of an action."""

    def tick(self, now_s: float) -> list[Action]:
        """A second has passed."""


class NaiveDesk:
    """Send it. If there is no answer, send it again."""

    def __init__(self, store: Store) -> None:
        self.tries: dict[str, int] = {}

    def pay(self, now_s: float, payment: str) -> list[Action]:
        return [(SEND, payment)]

    def answer(self, now_s: float, payment: str, answer: str) -> list[Action]:
        self.tries[payment] = self.tries.get(payment, 0) + 1
        return [(SEND, payment)] if answer == SILENCE and self.tries[payment] < 3 else []

    def tick(self, now_s: float) -> list[Action]:
        return []


class PaymentBreaker:
    """The rules of this module. `waiting` has what to do next for each payment that is not known to be paid, `out` what
    is under way."""

    def __init__(self, store: Store) -> None:
        self.store = store
        # What was under way when the last desk stopped may have been paid.
        waiting, out = store.load() or ({}, {})
        self.waiting: dict[str, str] = dict.fromkeys(out, ASK) | waiting
        self.out: dict[str, str] = {}
        self.failures: list[float] = []
        self.open_until_s: float | None = None  # None: closed
        self.probe: str | None = None

    def go(self, payments: list[str]) -> list[Action]:
        """Let these out, and remember it first."""
        actions = [(self.waiting.pop(payment), payment) for payment in payments]
        self.out |= {payment: action for action, payment in actions}
        self.save()
        return actions

    def save(self) -> None:
        self.store.save((self.waiting, self.out))

    def pay(self, now_s: float, payment: str) -> list[Action]:
        self.waiting[payment] = SEND
        if self.open_until_s is None:
            return self.go([payment])
        self.save()
        return []

    def answer(self, now_s: float, payment: str, answer: str) -> list[Action]:
        action = self.out.pop(payment)
        if answer != PAID:
            nothing_paid = answer == UNPAID or (answer == ERROR and action == SEND)
            self.waiting[payment] = SEND if nothing_paid else ASK
        self.save()
        failed = answer in (ERROR, SILENCE)
        if payment == self.probe:
            self.probe = None
            self.open_until_s = now_s + OPEN_S if failed else None
        elif failed and self.open_until_s is None:
            self.failures = [at_s for at_s in self.failures if at_s > now_s - WINDOW_S] + [now_s]
            if len(self.failures) >= FAILURES:
                self.open_until_s, self.failures = now_s + OPEN_S, []
        return []

    def tick(self, now_s: float) -> list[Action]:
        if not self.waiting:
            return []
        if self.open_until_s is None:
            return self.go(list(self.waiting)[:BATCH])
        if now_s < self.open_until_s or self.probe is not None:
            return []
        self.probe = next(iter(self.waiting))
        return self.go([self.probe])
