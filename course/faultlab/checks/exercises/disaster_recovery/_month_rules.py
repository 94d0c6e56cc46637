"""The requirements for an ordinary month, from revision 3: the bill, and no trouble that the plan itself causes."""

from typing import NamedTuple

from faultlab.checks.exercises.disaster_recovery._recovery_rules import survives_deletion, survives_outage
from faultlab.checks.exercises.disaster_recovery._upkeep import upkeep_usd_month
from faultlab.checks.exercises.disaster_recovery.plan_report import (
    BUDGET_USD_MONTH,
    MISTAKE_MIN,
    downtime_usd_month,
    minutes,
)
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.checks.judging.scoring import Requirement, all_of, at_most, target
from faultlab.i18n import N_, _, number
from faultlab.models._dr_month import BACKUP_JOB_MIN, FALSE_ALARM_DAYS, Month, ordinary_month
from faultlab.models.dr_plan import DATABASE, STEP_NAMES, Plan, cost_usd_month

CORE = ("app", DATABASE, "payment")  # the components without which there's no product


class MonthRules(NamedTuple):
    false_alarms: Requirement
    backups: Requirement
    locality: Requirement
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
    return MonthRules(_false_alarms(month), _backups(parsed.plan, month), _locality(month), _budget(parsed))


def protection(parsed: Read) -> Requirement:
    """Require that the core components survive both disasters, since doing nothing is always cheap and quiet."""
    parts = [target(False, problem) for problem in parsed.problems.values()]
    parts += [survives_outage(parsed, name) for name in CORE]
    parts += [survives_deletion(parsed, name) for name in CORE if name in MISTAKE_MIN]
    worst = min(parts, key=lambda part: part.credit)
    if worst.met:
        return target(True, _("app, database, and payment recover from both disasters."))
    text = _("A cheap, quiet month counts only if app, database, and payment recover from both disasters.")
    return all_of(parts, f"{text} {worst.text}")


def protected_month(parsed: Read) -> list[Requirement]:
    """Return the month's requirements, none of which earns more than the plan's protection does."""
    protected = protection(parsed)
    if protected.credit == 0:
        return [protected]
    tied = []
    for rule in month_rules(parsed):
        text = protected.text if protected.credit < rule.credit else rule.text
        tied.append(all_of([rule, protected], text, weight=rule.weight))
    return tied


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
    if not month.overlapping_backups:
        return target(True, _("Each backup job finishes before the next one starts."))
    name = month.overlapping_backups[0]
    text = _(
        "{name} is backed up every {interval}, but a job takes {job}, so jobs pile up and slow it down. "
        "The interval must be at least {job}.",
        name=name,
        interval=minutes(plan.choices[name].copies_min),
        job=minutes(BACKUP_JOB_MIN[name]),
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


def _budget(parsed: Read) -> Requirement:
    items = bill(parsed)
    total_usd = sum(items.values())
    largest = max(items, key=items.__getitem__)
    text = _(
        "The plan costs ${usd} a month, and the budget is ${budget}. The largest item is {item} (${item_usd}).",
        usd=number(total_usd),
        budget=number(BUDGET_USD_MONTH),
        item=largest,
        item_usd=number(items[largest]),
    )
    return at_most(total_usd, BUDGET_USD_MONTH, text, weight=4)
