"""Each component's requirements from revision 3, weighted by what its downtime costs."""

import math
from collections.abc import Callable
from dataclasses import replace

from faultlab.checks.exercises.disaster_recovery import plan_report
from faultlab.checks.exercises.disaster_recovery._delays import at_night
from faultlab.checks.exercises.disaster_recovery.plan_report import MISTAKE_MIN, minutes
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.checks.judging.quantities import MINUTE_S
from faultlab.checks.judging.recovery_targets import Recovery
from faultlab.checks.judging.scoring import Requirement, safety, target
from faultlab.i18n import N_, _
from faultlab.models.dr_plan import DATABASE, FILES, PLATFORM, Plan
from faultlab.models.region_loss import BACKUP

# These hold data that can't be recreated, so losing it is a safety violation.
CRITICAL = (DATABASE, "payment", FILES)
GUARD_LAG_S = 60.0  # the replication lag at which the exercise's lag guard stops writes
# Returns how a component of a plan fares in a disaster, and why.
Disaster = Callable[[Plan, str], tuple[Recovery, str]]


def outage(plan: Plan, name: str) -> tuple[Recovery, str]:
    """Judge a region outage by the business's limits, whatever the plan commits to."""
    uncommitted = replace(plan.choices[name], rto_min=math.inf, rpo_min=math.inf)
    return plan_report.region_outage(replace(plan, choices={**plan.choices, name: uncommitted}), name, app_waits=True)


def slow_link(plan: Plan, name: str) -> tuple[Recovery, str]:
    """Judge a region outage that finds the replicas as far behind as they can get, by the plan's own objectives."""
    recovery, why = plan_report.region_outage(plan, name, app_waits=True)
    is_replicated = PLATFORM[name].data_gb > 0 and plan.choices[name].way != BACKUP
    if not is_replicated or recovery.loss_s >= GUARD_LAG_S:
        return recovery, why
    recovery = replace(recovery, loss_s=GUARD_LAG_S)
    if recovery.meets_rpo:
        return recovery, why
    lag = _("On a slow link, the lag guard lets the replica fall 60 s behind, so you can't commit to less.")
    return recovery, lag if recovery.meets_rto else f"{why} {lag}"


def recovers(parsed: Read, name: str, disaster: Disaster, rpo_min_max: float) -> Requirement:
    if name in CRITICAL and name in parsed.blank:
        return safety(False, parsed.problems[name])
    if name in parsed.problems:
        return target(False, parsed.problems[name])
    recovery, explanation = disaster(parsed.plan, name)
    text = recovery.describe(name)
    if not recovery.met:
        text += f" {explanation}"
    critical_rpo_s = rpo_min_max * MINUTE_S if name in CRITICAL else math.inf
    return recovery.requirement(text, critical_rpo_s)


def survives_outage(parsed: Read, name: str) -> Requirement:
    return _weighted(name, recovers(parsed, name, outage, PLATFORM[name].rpo_min_max))


def survives_deletion(parsed: Read, name: str) -> Requirement:
    return _weighted(name, recovers(parsed, name, plan_report.deletion, MISTAKE_MIN[name][1]))


def keeps_commitment(parsed: Read, name: str) -> Requirement:
    if name in parsed.problems:
        return _weighted(name, target(False, parsed.problems[name]))
    declared = acceptable_objectives(parsed.plan, name)
    recovery, why = slow_link(at_night(parsed.plan), name)
    text = recovery.describe(name)
    if not recovery.met:
        text = " ".join([_("At night, decide takes twice as long."), text, why])
    return _weighted(name, min(recovery.requirement(text), declared, key=lambda requirement: requirement.credit))


def acceptable_objectives(plan: Plan, name: str) -> Requirement:
    """Require objectives that are within the business's limits and agree with each other."""
    if name == "app" and DATABASE in plan.choices:
        app_min = plan.choices[name].rto_min
        database_min = min(plan.choices[DATABASE].rto_min, PLATFORM[DATABASE].rto_min_max)
        if app_min < database_min:
            text = N_("app can't run without database, so its RTO ({app}) can't be shorter than {database}.")
            return target(False, _(text, app=minutes(app_min), database=minutes(database_min)))
    return plan_report.objectives(plan, name)


def _weighted(name: str, requirement: Requirement) -> Requirement:
    return replace(requirement, weight=PLATFORM[name].usd_hour)
