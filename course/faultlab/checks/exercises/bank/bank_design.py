"""The learner's parts as a design of the bank, for its panel and its report."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any, TypeVar

from faultlab.checks.exercises.bank._inherited import PLANS
from faultlab.checks.exercises.bank.bank_plans import (
    actions_in,
    bulkheads_in,
    choice_in,
    recovery_in,
    route_in,
    wait_in,
)
from faultlab.checks.judging.schema import ValidationError
from faultlab.models.bank.cut import BALANCES
from faultlab.models.bank.desk import Action, Store
from faultlab.models.bank.flow import CONNECTION
from faultlab.models.bank.play import NAIVE, PRIMARY, SESSION, STANDBY, Design

LOOKS = {"primary": PRIMARY, "session": SESSION, "any": STANDBY}
Part = TypeVar("Part")


def my_bank(
    breaker: Callable[..., Any] | None = None,
    retry: Callable[..., Any] | None = None,
    bulkheads: Any = None,
    recovery: Any = None,
    cap: Any = None,
    consistency: Any = None,
) -> Design:
    """The bank with your parts. What is empty, cannot be read, or raises NotImplementedError stays as it was."""
    balances = _read(lambda: choice_in(cap, BALANCES), cap)
    route = _read(lambda: route_in(consistency, "displayed balance"), consistency)
    return Design(
        desk=partial(YourDesk, breaker) if breaker and _is_written(lambda: breaker(Store()).tick(0.0)) else NAIVE.desk,
        retry=(lambda *asked: wait_in(retry(*asked)))
        if retry and _is_written(lambda: retry(False, CONNECTION, 1, 0.5))
        else NAIVE.retry,
        bulkheads=(_read(lambda: bulkheads_in(bulkheads), bulkheads) or NAIVE.bulkheads).fitted(),
        recovery=_read(lambda: recovery_in(recovery), recovery) or NAIVE.recovery,
        looks=LOOKS[route or "primary"],
        west_looks=balances.answers if balances else NAIVE.west_looks,
        west_usd_max=balances.accept_usd if balances else NAIVE.west_usd_max,
    )


class YourDesk:
    """Your `PaymentBreaker`. What it returns is read as the checks read it."""

    def __init__(self, breaker: Callable[..., Any], store: Store) -> None:
        self.breaker = breaker(store)

    def pay(self, now_s: float, payment: str) -> list[Action]:
        return actions_in("pay", self.breaker.pay(now_s, payment))

    def answer(self, now_s: float, payment: str, answer: str) -> list[Action]:
        return actions_in("answer", self.breaker.answer(now_s, payment, answer))

    def tick(self, now_s: float) -> list[Action]:
        return actions_in("tick", self.breaker.tick(now_s))


def _read(reader: Callable[[], Part | None], data: Any) -> Part | None:
    try:
        return reader() if data and data not in PLANS.values() else None
    except ValidationError:
        return None


def _is_written(call: Callable[[], Any]) -> bool:
    """Any other mistake is shown where the part is used."""
    try:
        call()
    except NotImplementedError:
        return False
    except Exception:
        return True
    return True
