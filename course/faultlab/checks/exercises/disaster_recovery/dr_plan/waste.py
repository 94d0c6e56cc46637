"""Finds the settings of a plan that cost money without meeting any more of the business's limits."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from faultlab.checks.exercises.disaster_recovery.dr_plan.explanations import minutes
from faultlab.checks.exercises.disaster_recovery.dr_plan.recovery_rules import outage
from faultlab.checks.exercises.disaster_recovery.dr_plan.upkeep import upkeep_usd_month
from faultlab.formatting import duration
from faultlab.i18n import percent
from faultlab.models.dr_plan import STRATEGY_NAMES, Plan, expected_usd_month
from faultlab.quantities import DAY_S

WASTE_USD_MAX = 490  # for all settings together
# Going this far is ordinary caution, so only what a plan spends beyond these values counts.
CAUTIOUS_TTL_MIN, CAUTIOUS_DRILL_D, CAUTIOUS_RESTORE_D = 1.0, 30.0, 7.0
CAUTIOUS_CAPACITY = 0.65


class Alternative(NamedTuple):
    setting: str
    value: str
    plan: Plan
    component: str = ""  # the one that's changed, unless the setting is shared


class Saving(NamedTuple):
    usd: int
    setting: str
    value: str


def savings(plan: Plan) -> list[Saving]:
    """Return the most that changing each setting alone takes off the bill without breaking a limit, largest first."""
    best: dict[str, Saving] = {}
    current_usd = _usd_month(plan)
    for alternative in _alternatives(plan):
        setting = alternative.setting
        usd = round(current_usd - _usd_month(alternative.plan))
        to_beat_usd = best[setting].usd if setting in best else 0
        if usd > to_beat_usd and _keeps_limits(plan, alternative):
            best[setting] = Saving(usd, setting, alternative.value)
    return sorted(best.values(), reverse=True)


def total_usd(found: list[Saving]) -> int:
    return sum(saving.usd for saving in found)


def _alternatives(plan: Plan) -> Iterator[Alternative]:
    for name, choice in plan.choices.items():
        for way, strategy in STRATEGY_NAMES.items():
            choices = {**plan.choices, name: replace(choice, way=way)}
            if way != choice.way:
                yield Alternative(name, strategy, replace(plan, choices=choices), name)
    if plan.ready > CAUTIOUS_CAPACITY:
        yield Alternative("capacity", percent(CAUTIOUS_CAPACITY), replace(plan, ready=CAUTIOUS_CAPACITY))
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
