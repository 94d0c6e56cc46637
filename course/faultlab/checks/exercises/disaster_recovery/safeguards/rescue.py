"""The specification of `rescue` (exercise 3.4, task 2, step 6)."""

import random
from collections.abc import Iterator
from typing import ClassVar

from faultlab.checks.exercises.disaster_recovery.safeguards.practice import ungraded
from faultlab.checks.judging import Result, Spec, operation
from faultlab.checks.judging.specs.spec import show
from faultlab.i18n import N_, _

RULE = "payments"

Order = tuple[str, str]  # a payment ID and a site name
Orders = dict[int, Order]

ANN, BOB, CAT, DAN, EVE = ("ann", "art"), ("bob", "books"), ("cat", "cafe"), ("dan", "dogs"), ("eve", "cafe")


def call(east: Orders, west: Orders) -> str:
    return f"rescue({east!r}, {west!r})"


@ungraded
class RescueSpec(Spec):
    topic = "rescue"
    objects = ("rescue",)
    rules: ClassVar = {RULE: N_("Every payment ends up with one order or one refund")}
    examples: ClassVar = {
        RULE: [
            call({1: ANN, 2: BOB, 3: CAT, 4: DAN}, {1: ANN, 2: EVE, 3: DAN}),
            call({1: ANN, 2: BOB}, {}),
            call({1: ANN, 2: BOB}, {1: ANN, 3: CAT}),
            call({1: BOB, 2: BOB, 3: CAT, 4: CAT}, {1: EVE}),
            call({1001: ANN, 1002: BOB}, {1001: ANN}),
        ]
    }

    @operation("rescue({east}, {west})", shrink=("east", "west"))
    def rescue(self, result: Result, east: Orders, west: Orders) -> None:
        match self.value_of(RULE, result):
            case (dict(merged), list(refunds) | set(refunds) | tuple(refunds)):
                self._judge_numbers(east, west, merged)
                self._judge_payments(east, west, list(merged.values()), list(refunds))
            case other:
                text = N_("Return a dict of orders and a list of payment IDs, not {value}.")
                self.require(RULE, False, _(text, value=show(other)))

    def _judge_numbers(self, east: Orders, west: Orders, merged: Orders) -> None:
        for number, order in west.items():
            changed = _("Order {number} on west must stay {order}.", number=number, order=show(order))
            self.require(RULE, merged.get(number) == order, changed)
        for number, order in merged.items():
            if number in west:
                continue
            is_number = type(number) is int and number > 0
            self.require(RULE, is_number, _("{value} isn't an order number.", value=show(number)))
            self.require(RULE, order in east.values(), _("{order} isn't one of east's orders.", order=show(order)))
            taken = _(
                "{order} took number {number}, which east gave to {other}.",
                order=show(order),
                number=number,
                other=show(east.get(number)),
            )
            self.require(RULE, east.get(number, order) == order, taken)

    def _judge_payments(self, east: Orders, west: Orders, orders: list[Order], refunds: list[object]) -> None:
        buyers = {site: payment for payment, site in west.values()}
        owed = set()
        for payment, site in east.values():
            count = orders.count((payment, site))
            buyer = buyers.get(site, payment)
            if buyer == payment:
                text = N_("Payment `{payment}` must have exactly one order, but it has {count}.")
                self.require(RULE, count == 1, _(text, payment=payment, count=count))
            else:
                text = N_("The name `{site}` is sold to both `{payment}` and `{buyer}`.")
                self.require(RULE, count == 0, _(text, site=site, payment=payment, buyer=buyer))
                owed.add(payment)
        wrong_refunds = _(
            "The refunds must be {expected}, not {actual}. Refund a payment once, and only if west sold its name to "
            "someone else.",
            expected=show(sorted(owed)),
            actual=show(refunds),
        )
        self.require(RULE, sorted(refunds, key=str) == sorted(owed), wrong_refunds)

    def generate(self, rng: random.Random) -> Iterator[str]:
        replicated = [(f"old{n}", f"home{n}") for n in range(rng.randint(0, 3))]
        on_east, on_west = [], []
        for n in range(rng.choice([1, 3, 6, 20])):
            order = (f"pay{n}", f"site{n}")
            on_east += [order] * rng.choice([0, 1, 1, 1, 2])
            on_west += rng.choice([[], [], [order], [(f"rival{n}", f"site{n}")]])
        first = rng.choice([1, 1, 998, 1_000_000])
        histories = []
        for own_orders in (on_east, on_west):
            rng.shuffle(own_orders)
            history = dict(enumerate(replicated, first))
            number = first + len(replicated)
            for order in own_orders:
                history[number] = order
                number += rng.choice([1, 1, 1, 2, 32])  # a sequence skips numbers after a rollback or a crash
            histories.append(history)
        yield call(*histories)
