"""Checks for the disaster recovery plan (exercise 3.4, task 3).

`faultlab.models.dr_plan` is deterministic, so there are no hidden test cases. A test case lists components. Only
`dr_plan.promises` parses the plan strictly.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace

from faultlab.checks.exercises.disaster_recovery.dr_plan.explanations import MISTAKE_MIN
from faultlab.checks.exercises.disaster_recovery.dr_plan.month_rules import protected_month
from faultlab.checks.exercises.disaster_recovery.dr_plan.owners import staffed
from faultlab.checks.exercises.disaster_recovery.dr_plan.recovery_rules import (
    keeps_commitment,
    survives_deletion,
    survives_outage,
)
from faultlab.checks.exercises.disaster_recovery.dr_plan.runbook_rules import runbook_rules
from faultlab.checks.exercises.disaster_recovery.dr_plan.starter import STARTER
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read, plan_in
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging.plans.shares import score_shares
from faultlab.checks.judging.schema import ValidationError, parse_plan
from faultlab.checks.judging.scoring import Requirement
from faultlab.i18n import N_
from faultlab.models.dr_plan import PLATFORM


def _parse_unless_starter(t: Trial, parse: Callable[[object], Read | None], *, lenient: bool) -> Read:
    if t.value(t.objects[0]) == STARTER:
        t.not_attempted()
    return staffed(parse_plan(t, parse, lenient=lenient))


def _score(t: Trial, requirements: Iterable[Requirement]) -> float:
    """Score a leniently parsed plan. If strict parsing fails, prefix that error to the worst missed requirement."""
    results = list(requirements)
    try:
        plan_in(t.value(t.objects[0]))
    except ValidationError as error:
        if missed := [result for result in results if not result.met]:
            worst = min(missed, key=lambda result: (not result.is_safety, result.credit))
            results[results.index(worst)] = replace(worst, text=f"{error} {worst.text}")
    return score_shares(t, results)


@register(
    "dr_plan.promises",
    title=N_("The plan is valid, and you can commit to every RTO and RPO"),
    examples=[list(PLATFORM)],
)
def promises(t: Trial, schedule: Schedule) -> float:
    parsed = _parse_unless_starter(t, plan_in, lenient=False)
    # An invalid component fails the whole check, but a blank one loses only its own share.
    for name, problem in parsed.problems.items():
        t.expect(name in parsed.blank, problem)
    return score_shares(t, [keeps_commitment(parsed, name) for name in schedule])


@register("dr_plan.region", title=N_("Meets every RTO and RPO in a region outage"), examples=[list(PLATFORM)])
def region(t: Trial, schedule: Schedule) -> float:
    parsed = _parse_unless_starter(t, plan_in, lenient=True)
    return _score(t, (survives_outage(parsed, name) for name in schedule))


@register("dr_plan.mistake", title=N_("Recovers from an accidental deletion"), examples=[list(MISTAKE_MIN)])
def deleted(t: Trial, schedule: Schedule) -> float:
    parsed = _parse_unless_starter(t, plan_in, lenient=True)
    return _score(t, (survives_deletion(parsed, name) for name in schedule))


@register("dr_plan.runbook", title=N_("The runbook fails over safely within 15 minutes"), examples=[[]])
def runbook(t: Trial, schedule: Schedule) -> float:
    plan = _parse_unless_starter(t, _with_runbook, lenient=True).plan
    return _score(t, runbook_rules(plan))


def _with_runbook(data: object) -> Read | None:
    parsed = plan_in(data)
    return parsed if parsed and parsed.plan.runbook else None


@register(
    "dr_plan.money", title=N_("The plan is sound and costs at most $15,000 a month, including downtime"), examples=[[]]
)
def money(t: Trial, schedule: Schedule) -> float:
    parsed = _parse_unless_starter(t, plan_in, lenient=True)
    return _score(t, protected_month(parsed))
