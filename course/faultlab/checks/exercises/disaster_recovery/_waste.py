"""Finds the setting of a plan that costs the most money without meeting any more of the business's limits."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from faultlab._format import duration
from faultlab.checks.exercises.disaster_recovery._explanations import minutes
from faultlab.checks.exercises.disaster_recovery._recovery_rules import outage
from faultlab.checks.exercises.disaster_recovery._upkeep import upkeep_usd_month
from faultlab.checks.judging.quantities import DAY_S
from faultlab.i18n import percent
from faultlab.models.dr_plan import READY_MIN, STRATEGY_NAMES, Plan, expected_usd_month

WASTE_USD_MAX = 400
# Going this far is ordinary caution, so only what a plan spends beyond these values counts.
CAUTIOUS_TTL_MIN, CAUTIOUS_DRILL_D, CAUTIOUS_RESTORE_D = 1.0, 30.0, 7.0


class Alternative(NamedTuple):
    setting: str
    value: str
    plan: Plan
    component: str = ""  # the one that's changed, unless the setting is shared


class Saving(NamedTuple):
    usd: float
    setting: str = ""
    value: str = ""


def largest_saving(plan: Plan) -> Saving:
    """Return the most that one change takes off the bill, downtime included, without breaking a limit."""
    best = Saving(0)
    current_usd = _usd_month(plan)
    for alternative in _alternatives(plan):
        usd = current_usd - _usd_month(alternative.plan)
        if usd > best.usd and _keeps_limits(plan, alternative):
            best = Saving(usd, alternative.setting, alternative.value)
    return best


def _alternatives(plan: Plan) -> Iterator[Alternative]:
    for name, choice in plan.choices.items():
        for way, strategy in STRATEGY_NAMES.items():
            choices = {**plan.choices, name: replace(choice, way=way)}
            if way != choice.way:
                yield Alternative(name, strategy, replace(plan, choices=choices), name)
    if plan.ready > READY_MIN:
        yield Alternative("capacity", percent(READY_MIN), replace(plan, ready=READY_MIN))
    if plan.ttl_min < CAUTIOUS_TTL_MIN:
        yield Alternative("ttl", minutes(CAUTIOUS_TTL_MIN), replace(plan, ttl_min=CAUTIOUS_TTL_MIN))
    if plan.drill_d < CAUTIOUS_DRILL_D:
        yield Alternative("drills", duration(CAUTIOUS_DRILL_D * DAY_S), replace(plan, drill_d=CAUTIOUS_DRILL_D))
    if plan.restore_d < CAUTIOUS_RESTORE_D:
        weekly = replace(plan, restore_d=CAUTIOUS_RESTORE_D)
        yield Alternative("restore_tests", duration(CAUTIOUS_RESTORE_D * DAY_S), weekly)


def _usd_month(plan: Plan) -> float:
    return expected_usd_month(plan) + upkeep_usd_month(plan)


def _keeps_limits(plan: Plan, alternative: Alternative) -> bool:
    """Whether the changed component meets its limits, along with every other one that met them before."""
    for name in plan.choices:
        if not outage(alternative.plan, name)[0].met and (name == alternative.component or outage(plan, name)[0].met):
            return False
    return True
