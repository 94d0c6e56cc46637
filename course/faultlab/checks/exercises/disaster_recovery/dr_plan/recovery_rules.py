"""Each component's requirements, weighted by what its downtime costs."""

import math
from collections.abc import Callable
from dataclasses import replace

from faultlab.checks.exercises.disaster_recovery.dr_plan import explanations
from faultlab.checks.exercises.disaster_recovery.dr_plan.delays import at_night
from faultlab.checks.exercises.disaster_recovery.dr_plan.explanations import MISTAKE_MIN, minutes
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.checks.judging.plans.recovery_targets import TOLERANCE_S, Recovery
from faultlab.checks.judging.scoring import Requirement, all_of, at_most, safety, target
from faultlab.formatting import duration
from faultlab.i18n import N_, _
from faultlab.models.dr_month import retried_job_min
from faultlab.models.dr_plan import DATABASE, FILES, PLATFORM, Plan
from faultlab.models.region_loss import BACKUP
from faultlab.quantities import MINUTE_S, against

# These hold data that can't be recreated, so losing it is a safety violation.
CRITICAL = (DATABASE, "payment", FILES)
GUARD_LAG_S = 60.0  # the replication lag at which the exercise's lag guard stops writes
RTO_USED_MAX = 0.9  # the part of a committed RTO that the night drill may use up
# Returns how a component of a plan fares in a disaster, and why.
Disaster = Callable[[Plan, str], tuple[Recovery, str]]


def outage(plan: Plan, name: str) -> tuple[Recovery, str]:
    """Judge a region outage by the business's limits, whatever the plan commits to."""
    uncommitted = replace(plan.choices[name], rto_min=math.inf, rpo_min=math.inf)
    return _region_outage(replace(plan, choices={**plan.choices, name: uncommitted}), name)


def deletion(plan: Plan, name: str) -> tuple[Recovery, str]:
    return _after_retry(plan, name, *explanations.deletion(plan, name))


def _region_outage(plan: Plan, name: str) -> tuple[Recovery, str]:
    recovery, why = explanations.region_outage(plan, name)
    if plan.choices[name].way == BACKUP and PLATFORM[name].data_gb:
        return _after_retry(plan, name, recovery, why)
    return recovery, why


def _after_retry(plan: Plan, name: str, recovery: Recovery, why: str) -> tuple[Recovery, str]:
    """Let the disaster strike just before a retried backup job finishes, when the last good backup is oldest."""
    late = replace(recovery, loss_s=recovery.loss_s + retried_job_min(name) * MINUTE_S)
    if late.meets_rpo or math.isinf(late.loss_s):
        return late, why
    text = N_("The backup interval is {interval}, and a job that needs a retry takes another {job}.")
    retry = _(text, interval=minutes(plan.choices[name].copies_min), job=minutes(retried_job_min(name)))
    return late, retry if late.meets_rto else f"{why} {retry}"


def slow_link(plan: Plan, name: str) -> tuple[Recovery, str]:
    """Judge a region outage that finds the replicas as far behind as they can get, by the plan's own objectives."""
    recovery, why = _region_outage(plan, name)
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
    return _weighted(name, recovers(parsed, name, deletion, MISTAKE_MIN[name][1]))


def keeps_commitment(parsed: Read, name: str) -> Requirement:
    if name in parsed.problems:
        return _weighted(name, target(False, parsed.problems[name]))
    night = at_night(parsed.plan)
    declared = sound_objectives(night, name)
    recovery, why = slow_link(night, name)
    text = recovery.describe(name)
    if not recovery.met:
        text = " ".join([_("At night, decide takes twice as long."), text, why])
    if recovery.met and not declared.met:
        text = declared.text
    elif not _acceptable_objectives(night, name).met:
        text += " " + _acceptable_objectives(night, name).text
    return _weighted(name, all_of([recovery.requirement(text), declared], text))


def sound_objectives(night: Plan, name: str) -> Requirement:
    """Require acceptable objectives, with an RTO that leaves a margin over the night drill."""
    recovery, why = slow_link(night, name)
    allowed_s = RTO_USED_MAX * recovery.rto_s
    acceptable = _acceptable_objectives(night, name)
    if recovery.downtime_s <= allowed_s + TOLERANCE_S:
        return acceptable
    text = _(
        "At night, {name} is down for {time}. To keep a 10% margin on an RTO of {rto}, it must be back in {allowed}.",
        name=name,
        time=against(recovery.downtime_s, allowed_s),
        rto=duration(recovery.rto_s),
        allowed=duration(allowed_s),
    )
    margin = at_most(recovery.downtime_s, allowed_s, f"{text} {why}")
    return min(acceptable, margin, key=lambda requirement: requirement.credit)


def _acceptable_objectives(plan: Plan, name: str) -> Requirement:
    """Require objectives that are within the business's limits and agree with each other."""
    if name == "app" and DATABASE in plan.choices:
        app_min = plan.choices[name].rto_min
        database_min = min(plan.choices[DATABASE].rto_min, PLATFORM[DATABASE].rto_min_max)
        if app_min < database_min:
            text = N_("app can't run without database, so its RTO ({app}) can't be shorter than {database}.")
            return target(False, _(text, app=minutes(app_min), database=minutes(database_min)))
    return explanations.objectives(plan, name)


def _weighted(name: str, requirement: Requirement) -> Requirement:
    return replace(requirement, weight=PLATFORM[name].usd_hour)
