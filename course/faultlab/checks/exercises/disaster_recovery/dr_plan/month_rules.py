"""The requirements for an ordinary month: the bill, and no trouble that the plan itself causes."""

import math
from dataclasses import replace
from typing import NamedTuple

from faultlab.checks.exercises.disaster_recovery.dr_plan.explanations import (
    BUDGET_USD_MONTH,
    MISTAKE_MIN,
    downtime_usd_month,
    minutes,
)
from faultlab.checks.exercises.disaster_recovery.dr_plan.recovery_rules import deletion, outage
from faultlab.checks.exercises.disaster_recovery.dr_plan.upkeep import upkeep_usd_month
from faultlab.checks.exercises.disaster_recovery.dr_plan.waste import WASTE_USD_MAX, savings, total_usd
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.checks.judging.scoring import Requirement, at_most, target
from faultlab.i18n import N_, _, number
from faultlab.models.dr_month import FALSE_ALARM_DAYS, Month, ordinary_month, shortest_interval_min
from faultlab.models.dr_plan import DATABASE, STEP_NAMES, Plan, cost_usd_month

CORE = ("app", DATABASE, "payment")  # the components without which there's no product


class MonthRules(NamedTuple):
    false_alarms: Requirement
    backups: Requirement
    locality: Requirement
    waste: Requirement
    budget: Requirement


def bill(parsed: Read) -> dict[str, float]:
    """Return the monthly cost of each component and of each shared item, by translated label."""
    return cost_usd_month(parsed.plan) | {
        _("DNS and testing"): upkeep_usd_month(parsed.plan),
        _("false alarms"): ordinary_month(parsed.plan).false_alarms_usd,
        _("expected downtime"): downtime_usd_month(parsed),
    }


def month_rules(parsed: Read) -> MonthRules:
    """Return the requirements. Their weights are the check's points."""
    month = ordinary_month(parsed.plan)
    backups = _backups(parsed.plan, month)
    return MonthRules(_false_alarms(month), backups, _locality(month), _waste(parsed.plan), _budget(parsed))


def protection(parsed: Read) -> Requirement:
    """Require that the core components survive both disasters, since doing nothing is always cheap and quiet.

    Other checks charge for a miss, so this one asks only that no miss is more than twice its limit."""
    text = _("The month counts only if app, database, and payment stay within twice their limits in both disasters.")
    if parsed.problems:
        return target(False, " ".join([text, *parsed.problems.values()]))
    for name in CORE:
        for disaster in (outage, deletion) if name in MISTAKE_MIN else (outage,):
            recovery, why = disaster(parsed.plan, name)
            if not replace(recovery, rto_s=2 * recovery.rto_s, rpo_s=2 * recovery.rpo_s).met:
                return target(False, f"{text} {recovery.describe(name)} {why}")
    return target(True, text)


def protected_month(parsed: Read) -> list[Requirement]:
    """Return the month's requirements, or only the reason why they don't count."""
    protected = protection(parsed)
    return list(month_rules(parsed)) if protected.met else [protected]


def _false_alarms(month: Month) -> Requirement:
    if month.disruptive_steps:
        text = _(
            "{step} doesn't wait for decide, so {n} false alarms take the platform down for {time}. "
            "They must cause no downtime.",
            step=STEP_NAMES[month.disruptive_steps[0]],
            n=len(FALSE_ALARM_DAYS),
            time=minutes(month.downtime_min),
        )
        return target(False, text)
    if month.false_notices:
        text = N_("notify doesn't wait for decide, so customers and regulators hear about every false alarm.")
        return target(False, _(text))
    return target(True, _("Customers don't notice the false alarms."))


def _backups(plan: Plan, month: Month) -> Requirement:
    if "app" in plan.choices and plan.choices["app"].copies_min < math.inf:
        return target(False, _('app stores no data, so its backup jobs have nothing to save. Remove its "backups".'))
    if not month.heavy_backups:
        return target(True, _("Backup jobs run at most 10% of the time."))
    name = month.heavy_backups[0]
    text = _(
        "{name} is backed up every {interval}, so jobs slow it down more than 10% of the time. "
        "The interval must be at least {shortest}.",
        name=name,
        interval=minutes(plan.choices[name].copies_min),
        shortest=minutes(shortest_interval_min(name)),
    )
    return target(False, text)


def _locality(month: Month) -> Requirement:
    if not month.cross_region:
        return target(True, _("No request has to cross regions."))
    text = N_(
        "{name} is active-active but database isn't, so half of its requests cross regions and back, every day. "
        "Make it passive too."
    )
    return target(False, _(text, name=month.cross_region[0]))


def _waste(plan: Plan) -> Requirement:
    found = savings(plan)
    usd = total_usd(found)
    text = _("Waste totals ${usd} a month, and the limit is ${most}.", usd=number(usd), most=number(WASTE_USD_MAX))
    if usd > WASTE_USD_MAX:
        change = N_("Changing {setting} to {value} would save ${usd}.")
        for saving in found:
            text += " " + _(change, setting=saving.setting, value=saving.value, usd=number(saving.usd))
    return at_most(usd, WASTE_USD_MAX, text)


def _budget(parsed: Read) -> Requirement:
    items = bill(parsed)
    bill_usd = sum(items.values())
    largest = max(items, key=items.__getitem__)
    text = _(
        "The plan costs ${usd} a month, and the budget is ${budget}. The largest item is {item} (${item_usd}).",
        usd=number(bill_usd),
        budget=number(BUDGET_USD_MONTH),
        item=largest,
        item_usd=number(items[largest]),
    )
    return at_most(bill_usd, BUDGET_USD_MONTH, text, weight=3)
