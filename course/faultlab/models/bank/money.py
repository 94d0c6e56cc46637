"""Single payments on their way through the bank, and a count in which no cent may be missing.

A payment is a customer's *instruction*: move this amount, once. It is entered in the books, and if it leaves the bank a
desk hands it to an outside processor. In the end the books, the processor's list, and what the customers were told are
compared:

    twice       entered or paid more than once
    lost        taken from an account, and it never arrived
    made        paid outside, and no account was ever debited
    forgotten   "done", said the bank, and the books know nothing of it

1. An application that hears nothing for ten seconds does not know whether its payment was entered. So a retry may enter
   it twice.
2. What a new primary does not know is gone from the books, but not from the processor's list. To reconcile is to enter
   it again.
3. Somebody has to pay for what is made. What is forgotten costs no money, and trust.

One payment of `SAMPLE` is followed, so a sum is an estimate: `about` tells how far off it may be.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from heapq import heappop, heappush
from itertools import count
from typing import Any, NamedTuple

from faultlab.models.bank import desk as desks
from faultlab.models.bank.demand import CLIENT_S, CUT, ERRORS, LINES, MEAN_USD, SAMPLE, SILENCE, STUTTER, WEST, Fault
from faultlab.models.bank.desk import Action, Desk, Store
from faultlab.models.bank.flow import ATTEMPTS_MAX, CONNECTION, TIMEOUT, Retry, Second
from faultlab.models.bank.recovery import Recovery, Roles
from faultlab.sim.streams import stream

TWICE, LOST, MADE, FORGOTTEN = WRONGS = ("twice", "lost", "made", "forgotten")
OUTSIDE = 0.4  # of the payments leave the bank
PAYS_S, REFUSES_S, SILENT_S = 0.2, 0.05, 10.0
QUIET_S = 400  # after the run, so that what waits can go out
# Several times what any breaker needs. A desk that asks anew after each answer would never come to an end.
ACTIONS_MAX = 20_000


class Happened(NamedTuple):
    """One event of a payment's story."""

    at_s: float
    what: str


# What a story tells, beside what a desk does and is answered.
ENTERED, DONE, GONE, NOT_ENTERED, UNSURE, ARRIVED, RECONCILED, RESTARTED = (
    "entered", "done", "gone", "no connection", "no answer", "arrived", "reconciled", "restarted",
)  # fmt: skip


@dataclass
class Payment:
    """One instruction of a customer, and what became of it. `entered` and `arrived` say when its money left the account
    and when it reached another bank."""

    name: str
    at_s: float
    usd: int
    outside: bool
    west: bool
    told_s: float | None = None
    entered: list[float] = field(default_factory=list)
    arrived: list[float] = field(default_factory=list)
    story: list[Happened] = field(default_factory=list)

    @property
    def wrong(self) -> str:
        """What is wrong with it in the end; usually nothing."""
        if max(len(self.entered), len(self.arrived)) > 1:
            return TWICE
        if self.arrived and not self.entered:
            return MADE
        if self.outside and self.entered and not self.arrived:
            return LOST
        return FORGOTTEN if self.told_s is not None and not self.entered else ""


@dataclass(frozen=True)
class Count:
    """The payments that were followed, and what is wrong with some of them."""

    payments: Sequence[Payment]

    @property
    def right(self) -> bool:
        """No money was made, lost, or moved twice."""
        return not any(self.wrong(what) for what in (TWICE, LOST, MADE))

    def __bool__(self) -> bool:
        return self.right

    @cached_property
    def _by_wrong(self) -> dict[str, list[Payment]]:
        found: dict[str, list[Payment]] = {}
        for payment in self.payments:
            found.setdefault(payment.wrong, []).append(payment)
        return found

    def wrong(self, what: str) -> list[Payment]:
        return self._by_wrong.get(what, [])

    def usd(self, what: str) -> int:
        """The estimate for all payments of the bank."""
        return SAMPLE * sum(payment.usd for payment in self.wrong(what))

    def about_usd(self, what: str) -> float:
        """How far `usd` may be off: its standard error."""
        return SAMPLE * sum(payment.usd**2 for payment in self.wrong(what)) ** 0.5

    def shortest(self, *what: str) -> Payment | None:
        """The payment that shows with the fewest events what went wrong."""
        wrong = [payment for one in what or WRONGS for payment in self.wrong(one)]
        return min(wrong, key=lambda payment: (len(payment.story), payment.at_s), default=None)


class Till:
    """Follows payments through the seconds of a `Flow` into the books, and through a desk to the processor."""

    def __init__(
        self,
        make_desk: Callable[[Store], Desk],
        retry: Retry,
        recovery: Recovery,
        roles: Roles,
        faults: Sequence[Fault],
        seconds: Sequence[Second],
        west_usd_max: float,
        seed: int,
    ) -> None:
        """`west_usd_max`: up to which amount the west takes payments while the regions are cut from each other."""
        self.make_desk, self.retry, self.recovery, self.roles = make_desk, retry, recovery, roles
        self.seconds, self.west_usd_max = seconds, west_usd_max
        self.faults: dict[str, list[Fault]] = {}
        for fault in faults:
            self.faults.setdefault(fault.kind, []).append(fault)
        self.chance = stream(seed, "payments")
        self.store = Store()
        self.desk, self.desk_number = make_desk(self.store), 1
        self.now_s = 0.0
        self.serial = count()
        self.events: list[tuple[float, int, Callable[..., None], tuple[Any, ...]]] = []
        self.orders: dict[str, Payment] = {}
        self.open_payments = self.actions = 0
        self.unpaid: list[int] = []  # payments that have not arrived yet, by second
        self.sent: list[int] = []  # what the desk has sent or asked until then

    def after(self, delay_s: float, do: Callable[..., None], *what: Any) -> None:
        heappush(self.events, (self.now_s + delay_s, next(self.serial), do, what))

    def play(self) -> Count:
        payments = self._instructions()
        for second in range(len(self.seconds) + QUIET_S):
            self.after(second + 0.999, self._tick)
        for at_s in self.roles.starts:
            self.after(at_s, self._start_again)
        while self.events:
            self.now_s, _serial, do, what = heappop(self.events)
            do(*what)
        if self.recovery.reconcile and self.roles.starts:
            self._reconcile(payments)
        return Count(payments)

    def _instructions(self) -> list[Payment]:
        rng, at_s = self.chance, 0.0
        payments: list[Payment] = []
        per_s = LINES["payments"].per_s / SAMPLE
        while (at_s := at_s + rng.expovariate(per_s)) < len(self.seconds):
            usd = 1 + round(rng.expovariate(1 / MEAN_USD))
            payments.append(Payment(f"p{len(payments) + 1}", at_s, usd, rng.random() < OUTSIDE, rng.random() < WEST))
            self.after(at_s, self._enter, payments[-1], 1)
        return payments

    def on(self, kind: str) -> Fault | None:
        """The failure of this kind that is there now."""
        for fault in self.faults.get(kind, ()):
            if fault.on(self.now_s):
                return fault
        return None

    def tell(self, payment: Payment, what: str) -> None:
        payment.story.append(Happened(self.now_s, what))

    # Into the books

    def _enter(self, payment: Payment, attempt: int) -> None:
        """One attempt. Without an answer nobody knows whether it was entered."""
        silence = self.on(STUTTER)
        if silence and self.recovery.server.bears(silence.for_s):
            # The primary goes on where it was, and knows nothing of those who have given up.
            self.after(silence.end_s - self.now_s, self._entered, payment, False)
            self.after(min(CLIENT_S, silence.end_s - self.now_s), self._unsure, payment, attempt)
            return None
        second = self.seconds[min(int(self.now_s), len(self.seconds) - 1)]
        draw, other = self.chance.random(), self.chance.random()
        if draw > second.served["payments"] or self._is_shut(payment):
            self.tell(payment, NOT_ENTERED)
            return self._again(payment, attempt, CONNECTION)
        took_s = second.latency_s["payments"]
        fails_s = self.now_s + max(took_s, 0.5)
        crash = any(self.now_s < span.from_s <= fails_s for span in self.roles.down)
        if not crash or other < 0.5:
            self.after(took_s, self._entered, payment, not crash and took_s <= CLIENT_S)
        if crash or took_s > CLIENT_S:
            self.after(CLIENT_S, self._unsure, payment, attempt)
        return None

    def _is_shut(self, payment: Payment) -> bool:
        if payment.west and self.on(CUT):
            second_primary = any(span.share == WEST and span.has(self.now_s) for span in self.roles.astray)
            return not second_primary and payment.usd > self.west_usd_max
        return any(span.has(self.now_s) for span in self.roles.down)

    def _unsure(self, payment: Payment, attempt: int) -> None:
        self.tell(payment, UNSURE)
        self._again(payment, attempt, TIMEOUT)

    def _again(self, payment: Payment, attempt: int, error: str) -> None:
        wait_s = self.retry(True, error, attempt, self.chance.random()) if attempt < ATTEMPTS_MAX else None
        if wait_s == 0:
            self._enter(payment, attempt + 1)
        elif wait_s is not None:
            self.after(wait_s, self._enter, payment, attempt + 1)

    def _entered(self, payment: Payment, told: bool) -> None:
        astray = self.roles.astray and any(
            span.has(self.now_s) and (payment.west if span.share == WEST else self.chance.random() < span.share)
            for span in self.roles.astray
        )
        if astray or any(span.has(self.now_s) for span in self.roles.forgotten):
            self.tell(payment, GONE)
        else:
            payment.entered.append(self.now_s)
            self.tell(payment, ENTERED)
        if told:
            payment.told_s = self.now_s
            self.tell(payment, DONE)
        if payment.outside:
            is_first = payment.name not in self.orders
            order = payment.name if is_first else f"{payment.name}-{len(self.orders)}"
            self.orders[order] = payment
            self.open_payments += is_first
            self._do(self.desk.pay(self.now_s, order))

    def _reconcile(self, payments: Sequence[Payment]) -> None:
        for payment in payments:
            if payment.arrived and not payment.entered:
                payment.entered.append(self.now_s)
                self.tell(payment, RECONCILED)

    # Out of the bank

    def _tick(self) -> None:
        self._do(self.desk.tick(self.now_s))
        self.unpaid.append(self.open_payments)
        self.sent.append(self.actions)

    def _start_again(self) -> None:
        """The applications start anew, the desk too. What the old one was to be answered is lost."""
        self.desk, self.desk_number = self.make_desk(self.store), self.desk_number + 1

    def _do(self, actions: Sequence[Action]) -> None:
        for action, order in actions:
            if self.actions == ACTIONS_MAX:
                return
            self.actions += 1
            payment = self.orders[order]
            self.tell(payment, action)
            if self.on(ERRORS):
                self.after(REFUSES_S, self._answer, order, desks.ERROR, self.desk_number)
            elif self.on(SILENCE):
                if action == desks.SEND and self.chance.random() < 0.5:
                    self.after(PAYS_S, self._arrive, payment)
                self.after(SILENT_S, self._answer, order, desks.SILENCE, self.desk_number)
            elif action == desks.SEND:
                self.after(PAYS_S, self._arrive, payment)
                self.after(PAYS_S, self._answer, order, desks.PAID, self.desk_number)
            else:
                known = desks.PAID if payment.arrived else desks.UNPAID
                self.after(PAYS_S, self._answer, order, known, self.desk_number)

    def _arrive(self, payment: Payment) -> None:
        self.open_payments -= not payment.arrived
        payment.arrived.append(self.now_s)
        self.tell(payment, ARRIVED)

    def _answer(self, order: str, answer: str, asked_by: int) -> None:
        if asked_by == self.desk_number:
            self.tell(self.orders[order], answer)
            self._do(self.desk.answer(self.now_s, order, answer))
