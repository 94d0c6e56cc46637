"""Checks for the disaster recovery plan (exercise 3.4, task 3).

`faultlab.models.dr_plan` is deterministic, so there are no hidden test cases. A test case lists components. Only
`dr_plan.promises` parses the plan strictly.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from faultlab._compat import retired_names
from faultlab.checks.exercises.disaster_recovery import plan_report
from faultlab.checks.exercises.disaster_recovery._delays import at_night
from faultlab.checks.exercises.disaster_recovery._starter import STARTER
from faultlab.checks.exercises.disaster_recovery.plan_report import MISTAKE_MIN, dr_report
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read, plan_in
from faultlab.checks.exercises.disaster_recovery.runbooks import System, contradictions
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging._revisions import advise, applies
from faultlab.checks.judging.quantities import MINUTE_S
from faultlab.checks.judging.recovery_targets import Recovery
from faultlab.checks.judging.schema import ValidationError, parse_plan
from faultlab.checks.judging.scoring import Requirement, safety, score, target
from faultlab.i18n import N_, _
from faultlab.models.dr_plan import DATABASE, FILES, PLATFORM, Plan

__all__ = ["System", "contradictions", "dr_report"]
__getattr__ = retired_names(__name__)

# These hold data that can't be recreated, so losing it is a safety violation.
CRITICAL = (DATABASE, "payment", FILES)


def _skip_starter(t: Trial) -> None:
    if applies(t, "dr_plan", 2) and t.value(t.objects[0]) == STARTER:
        t.not_attempted()


def _score(t: Trial, requirements: Iterable[Requirement]) -> float:
    """An invalid value counts as missing, so the worst miss names it before the symptom."""
    listed = list(requirements)
    try:
        plan_in(t.value(t.objects[0]))
    except ValidationError as error:
        worst = min((r for r in listed if not r.met), key=lambda r: (not r.is_safety, r.credit), default=None)
        listed = [replace(r, text=f"{error} {r.text}") if r is worst else r for r in listed]
    return score(t, listed)


def _recovers(
    read: Read, name: str, simulate: Callable[[Plan, str], tuple[Recovery, str]], rpo_min_max: float
) -> Requirement:
    if name in read.problems:
        return (safety if name in CRITICAL and name in read.blank else target)(False, read.problems[name])
    recovery, why = simulate(read.plan, name)
    text = recovery.describe(name) + ("" if recovery.met else f" {why}")
    return recovery.requirement(text, rpo_min_max * MINUTE_S if name in CRITICAL else math.inf)


@register(
    "dr_plan.promises",
    title=N_("The plan is valid, and you can commit to every RTO and RPO"),
    examples=[list(PLATFORM)],
)
def promises(t: Trial, schedule: Schedule) -> float:
    _skip_starter(t)
    read = parse_plan(t, plan_in)
    for name, problem in read.problems.items():
        t.expect(name in read.blank, problem)
    listed = (target(False, read.problems[n]) if n in read.blank else _commitment(t, read.plan, n) for n in schedule)
    return score(t, listed)


def _commitment(t: Trial, plan: Plan, name: str) -> Requirement:
    stated = plan_report.objectives(plan, name)
    if not stated.met or not applies(t, "dr_plan", 2):
        return stated
    got, why = plan_report.region_outage(at_night(plan), name, app_waits=True)
    return got.requirement(" ".join([_("At night, decide takes twice as long."), got.describe(name), why]), math.inf)


@register("dr_plan.region", title=N_("Meets every RTO and RPO in a region outage"), examples=[list(PLATFORM)])
def region(t: Trial, schedule: Schedule) -> float:
    _skip_starter(t)
    read = parse_plan(t, plan_in, lenient=True)
    outage = partial(plan_report.region_outage, app_waits=applies(t, "dr_plan", 2))
    return _score(t, (_recovers(read, n, outage, PLATFORM[n].rpo_min_max) for n in schedule))


@register("dr_plan.mistake", title=N_("Recovers from an accidental deletion"), examples=[list(MISTAKE_MIN)])
def deleted(t: Trial, schedule: Schedule) -> float:
    _skip_starter(t)
    read = parse_plan(t, plan_in, lenient=True)
    return _score(t, (_recovers(read, name, plan_report.deletion, MISTAKE_MIN[name][1]) for name in schedule))


@register("dr_plan.runbook", title=N_("The runbook fails over safely within 15 minutes"), examples=[[]])
def runbook(t: Trial, schedule: Schedule) -> float:
    _skip_starter(t)
    plan = parse_plan(t, _with_runbook, lenient=True)
    allows_race = not applies(t, "dr_plan", 2)
    fencing, *others = plan_report.runbook_requirements(plan, allows_race=allows_race)
    if fencing.met and not (strict := plan_report.runbook_requirements(plan)[0]).met:
        advise(t, strict.text)
    return _score(t, [fencing, *others])


def _with_runbook(data: object) -> Plan | None:
    read = plan_in(data)
    return read.plan if read and read.plan.runbook else None


@register("dr_plan.money", title=N_("The plan costs at most $15,000 a month, including downtime"), examples=[[]])
def money(t: Trial, schedule: Schedule) -> float:
    _skip_starter(t)
    read = parse_plan(t, plan_in, lenient=True)
    cost = plan_report.cost(read, has_upkeep=applies(t, "dr_plan", 2))
    # A component without a valid plan can't be priced, so it earns no share of the points.
    return _score(t, [*(target(False, problem) for problem in read.problems.values()), cost])
