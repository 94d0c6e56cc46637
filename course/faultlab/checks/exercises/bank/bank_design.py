"""Assembles the learner's code and plans into a design of the whole bank, for its panel and its report."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any, TypeVar

from faultlab.checks.exercises.bank import bank_plans
from faultlab.checks.exercises.bank.inherited import PLANS
from faultlab.checks.judging.schema import ValidationError
from faultlab.models.bank.cut import BALANCES
from faultlab.models.bank.desk import Action, Store
from faultlab.models.bank.flow import CONNECTION
from faultlab.models.bank.play import NAIVE, PRIMARY, SESSION, STANDBY, Design

LOOKS = {"primary": PRIMARY, "session": SESSION, "any": STANDBY}  # where the model sends balance reads, by route
Part = TypeVar("Part")


def my_bank(
    breaker: Callable[..., Any] | None = None,
    retry: Callable[..., Any] | None = None,
    bulkheads: Any = None,
    recovery: Any = None,
    cap: Any = None,
    consistency: Any = None,
) -> Design:
    """Return the bank with your parts. One that's blank, invalid, or not implemented keeps its inherited design."""
    design = replace(
        NAIVE,
        bulkheads=(_parsed(bulkheads, bank_plans.bulkheads_in) or NAIVE.bulkheads).fitted(),
        recovery=_parsed(recovery, bank_plans.recovery_in) or NAIVE.recovery,
        looks=LOOKS[_parsed(consistency, lambda data: bank_plans.route_in(data, "displayed balance")) or "primary"],
    )
    if balances := _parsed(cap, lambda data: bank_plans.choice_in(data, BALANCES)):
        design = replace(design, west_looks=balances.answers, west_usd_max=balances.accept_usd)
    if breaker and _is_implemented(lambda: breaker(Store()).tick(0.0)):
        design = replace(design, desk=partial(YourDesk, breaker))
    if retry and _is_implemented(lambda: retry(False, CONNECTION, 1, 0.5)):  # any valid call will do
        design = replace(design, retry=lambda *arguments: bank_plans.wait_in(retry(*arguments)))
    return design


class YourDesk:
    """Wraps your `PaymentBreaker`, and parses its return values the same way that the checks do."""

    def __init__(self, breaker: Callable[..., Any], store: Store) -> None:
        self.breaker = breaker(store)

    def pay(self, now_s: float, payment: str) -> list[Action]:
        return bank_plans.actions_in("pay", self.breaker.pay(now_s, payment))

    def answer(self, now_s: float, payment: str, answer: str) -> list[Action]:
        return bank_plans.actions_in("answer", self.breaker.answer(now_s, payment, answer))

    def tick(self, now_s: float) -> list[Action]:
        return bank_plans.actions_in("tick", self.breaker.tick(now_s))


def _parsed(data: Any, parse: Callable[[Any], Part | None]) -> Part | None:
    """Parse a plan, or return None if it's blank, invalid, or still the inherited one."""
    try:
        return parse(data) if data and data not in PLANS.values() else None
    except ValidationError:
        return None


def _is_implemented(call: Callable[[], Any]) -> bool:
    try:
        call()
    except Exception as error:
        # Any other exception is reported when the simulation calls this part.
        return not isinstance(error, NotImplementedError)
    return True
