"""Checks for the disaster recovery plan (exercise 3.4, task 3).

`faultlab.models.dr_plan` is deterministic, so there are no hidden test cases. A test case lists components. Only
`dr_plan.promises` parses the plan strictly.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from faultlab.checks.exercises.disaster_recovery import plan_report
from faultlab.checks.exercises.disaster_recovery._delays import at_night
from faultlab.checks.exercises.disaster_recovery._month_rules import month_rules, protected_month
from faultlab.checks.exercises.disaster_recovery._owners import staffed
from faultlab.checks.exercises.disaster_recovery._recovery_rules import CRITICAL as CRITICAL
from faultlab.checks.exercises.disaster_recovery._recovery_rules import (
    keeps_commitment,
    recovers,
    survives_deletion,
    survives_outage,
)
from faultlab.checks.exercises.disaster_recovery._runbook_rules import runbook_rules
from faultlab.checks.exercises.disaster_recovery._starter import REVISION_2_STARTER, STARTER
from faultlab.checks.exercises.disaster_recovery.plan_report import MISTAKE_MIN, dr_report
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read, plan_in
from faultlab.checks.exercises.disaster_recovery.runbooks import System, contradictions
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging._revisions import advise, applies
from faultlab.checks.judging._shares import score_shares
from faultlab.checks.judging.schema import ValidationError, parse_plan
from faultlab.checks.judging.scoring import Requirement, score, target
from faultlab.i18n import N_, _
from faultlab.models.dr_plan import PLATFORM

__all__ = ["System", "contradictions", "dr_report"]


def _parse_unless_starter(t: Trial, parse: Callable[[object], Read | None], *, lenient: bool) -> Read:
    starter = STARTER if applies(t, "dr_plan", 3) else REVISION_2_STARTER
    if applies(t, "dr_plan", 2) and t.value(t.objects[0]) == starter:
        t.not_attempted()
    parsed = parse_plan(t, parse, lenient=lenient)
    return staffed(parsed) if applies(t, "dr_plan", 3) else parsed


def _score(t: Trial, requirements: Iterable[Requirement]) -> float:
    """Score a leniently parsed plan. If strict parsing fails, prefix that error to the worst missed requirement."""
    results = list(requirements)
    try:
        plan_in(t.value(t.objects[0]))
    except ValidationError as error:
        if missed := [result for result in results if not result.met]:
            worst = min(missed, key=lambda result: (not result.is_safety, result.credit))
            results[results.index(worst)] = replace(worst, text=f"{error} {worst.text}")
    return score_shares(t, results) if applies(t, "dr_plan", 3) else score(t, results)


def _advise_on_new_rules(t: Trial, earlier: Iterable[Requirement], current: Iterable[Requirement]) -> None:
    """If a plan meets the rules of its own copy, mention the first current rule that it breaks."""
    if all(requirement.met for requirement in earlier):
        for requirement in current:
            if not requirement.met:
                advise(t, requirement.text)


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
    current = [keeps_commitment(parsed, name) for name in schedule]
    if applies(t, "dr_plan", 3):
        return score_shares(t, current)
    earlier = [_commitment(t, parsed, name) for name in schedule]
    _advise_on_new_rules(t, earlier, current)
    return score(t, earlier)


def _commitment(t: Trial, parsed: Read, name: str) -> Requirement:
    """Judge a component's declared objectives before revision 3. In revision 2, they must also hold at night."""
    if name in parsed.blank:
        return target(False, parsed.problems[name])
    declared = plan_report.objectives(parsed.plan, name)
    if not declared.met or not applies(t, "dr_plan", 2):
        return declared
    recovery, why = plan_report.region_outage(at_night(parsed.plan), name, app_waits=True)
    return recovery.requirement(" ".join([_("At night, decide takes twice as long."), recovery.describe(name), why]))


@register("dr_plan.region", title=N_("Meets every RTO and RPO in a region outage"), examples=[list(PLATFORM)])
def region(t: Trial, schedule: Schedule) -> float:
    parsed = _parse_unless_starter(t, plan_in, lenient=True)
    if applies(t, "dr_plan", 3):
        return _score(t, (survives_outage(parsed, name) for name in schedule))
    outage = partial(plan_report.region_outage, app_waits=applies(t, "dr_plan", 2))
    return _score(t, (recovers(parsed, name, outage, PLATFORM[name].rpo_min_max) for name in schedule))


@register("dr_plan.mistake", title=N_("Recovers from an accidental deletion"), examples=[list(MISTAKE_MIN)])
def deleted(t: Trial, schedule: Schedule) -> float:
    parsed = _parse_unless_starter(t, plan_in, lenient=True)
    if applies(t, "dr_plan", 3):
        return _score(t, (survives_deletion(parsed, name) for name in schedule))
    return _score(t, (recovers(parsed, name, plan_report.deletion, MISTAKE_MIN[name][1]) for name in schedule))


@register("dr_plan.runbook", title=N_("The runbook fails over safely within 15 minutes"), examples=[[]])
def runbook(t: Trial, schedule: Schedule) -> float:
    plan = _parse_unless_starter(t, _with_runbook, lenient=True).plan
    if applies(t, "dr_plan", 3):
        return _score(t, runbook_rules(plan))
    allows_race = not applies(t, "dr_plan", 2)  # under revision 1, a race with fencing gets advice but no penalty
    fencing, *others = plan_report.runbook_requirements(plan, allows_race=allows_race)
    strict_fencing = plan_report.runbook_requirements(plan)[0]
    if fencing.met and not strict_fencing.met:
        advise(t, strict_fencing.text)
    rules = runbook_rules(plan)  # earlier copies have no roster, so their owners get no advice
    _advise_on_new_rules(t, [fencing, *others], [rules.fencing, rules.order, rules.independence])
    return _score(t, [fencing, *others])


def _with_runbook(data: object) -> Read | None:
    parsed = plan_in(data)
    return parsed if parsed and parsed.plan.runbook else None


@register(
    "dr_plan.money", title=N_("The plan is sound and costs at most $15,000 a month, including downtime"), examples=[[]]
)
def money(t: Trial, schedule: Schedule) -> float:
    parsed = _parse_unless_starter(t, plan_in, lenient=True)
    if applies(t, "dr_plan", 3):
        return _score(t, protected_month(parsed))
    cost = plan_report.cost(parsed, has_upkeep=applies(t, "dr_plan", 2))
    month = month_rules(parsed)
    _advise_on_new_rules(t, [cost], [month.false_alarms, month.backups, month.locality])
    # A component without a valid plan can't be priced, so it earns no share of the points.
    return _score(t, [*(target(False, problem) for problem in parsed.problems.values()), cost])
