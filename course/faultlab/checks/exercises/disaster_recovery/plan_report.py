"""The report on a disaster recovery plan. Notebooks also get its objectives and explanations from here."""

import sys
from typing import Any

from faultlab._format import price
from faultlab.checks.exercises.disaster_recovery._delays import at_night
from faultlab.checks.exercises.disaster_recovery._explanations import BUDGET_USD_MONTH as BUDGET_USD_MONTH
from faultlab.checks.exercises.disaster_recovery._explanations import MISTAKE_MIN as MISTAKE_MIN
from faultlab.checks.exercises.disaster_recovery._explanations import NO_BACKUPS as NO_BACKUPS
from faultlab.checks.exercises.disaster_recovery._explanations import ORDER as ORDER
from faultlab.checks.exercises.disaster_recovery._explanations import RUNBOOK_MIN as RUNBOOK_MIN
from faultlab.checks.exercises.disaster_recovery._explanations import UNTESTED as UNTESTED
from faultlab.checks.exercises.disaster_recovery._explanations import cost as cost
from faultlab.checks.exercises.disaster_recovery._explanations import deletion as deletion
from faultlab.checks.exercises.disaster_recovery._explanations import downtime_usd_month as downtime_usd_month
from faultlab.checks.exercises.disaster_recovery._explanations import minutes as minutes
from faultlab.checks.exercises.disaster_recovery._explanations import objectives as objectives
from faultlab.checks.exercises.disaster_recovery._explanations import recovery_of as recovery_of
from faultlab.checks.exercises.disaster_recovery._explanations import region_outage as region_outage
from faultlab.checks.exercises.disaster_recovery._explanations import runbook_requirements as runbook_requirements
from faultlab.checks.exercises.disaster_recovery._owners import staffed
from faultlab.checks.exercises.disaster_recovery._plan_sheets import sheets
from faultlab.checks.exercises.disaster_recovery._upkeep import (
    upkeep_usd_month as _upkeep_usd_month,  # noqa: F401 - earlier copies call it
)
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read, plan_in
from faultlab.checks.judging import _revisions
from faultlab.checks.judging.sheet import Report, Row, Sheet, report_of
from faultlab.i18n import _, number
from faultlab.models import dr_plan as model
from faultlab.models.dr_plan import REDIRECT, STEP_NAMES, Plan
from faultlab.models.failover import critical_path


def dr_report(data: Any) -> Report:
    """Show how each component recovers, how the failover runs, and what the plan costs."""
    # The calling notebook declares its revision of the contract in a global variable.
    revisions = _revisions.highest(sys._getframe(1).f_globals.get(_revisions.VARIABLE))
    revision = revisions.get("dr_plan", 1)
    if revision < 3:
        return report_of(data, plan_in, lambda parsed: _sheets(parsed, is_revised=revision == 2))
    return report_of(data, plan_in, lambda parsed: sheets(staffed(parsed), _timeline(staffed(parsed).plan)))


def _sheets(parsed: Read, is_revised: bool) -> list[Sheet]:
    plan = parsed.plan
    declared = [objectives(plan, name) for name in plan.choices]
    too_lax = [requirement.text for requirement in declared if not requirement.met]
    problems = [Sheet._problem(text) for text in (*parsed.problems.values(), *too_lax)]
    rows = [Row((requirement.text,), requirement.met) for requirement in runbook_requirements(plan)]
    runbook = Sheet(_("Runbook requirements"), ("",), rows)
    return [*problems, _recoveries(plan, is_revised), _timeline(plan), runbook, _costs(parsed, is_revised)]


def _recoveries(plan: Plan, is_revised: bool) -> Sheet:
    rows = []
    for name in plan.choices:
        results = {_("region outage"): region_outage(plan, name, app_waits=is_revised)}
        if is_revised:
            results[_("region outage at night")] = region_outage(at_night(plan), name, app_waits=True)
        if name in MISTAKE_MIN:
            results[_("accidental data deletion")] = deletion(plan, name)
        for disaster, (recovery, explanation) in results.items():
            rows.append(Row((name, disaster, *recovery.cells()), recovery.met, explanation))
    columns = (_("component"), _("disaster"), _("downtime / RTO"), _("data loss / RPO"))
    return Sheet(_("Recovery by component"), columns, rows)


def _timeline(plan: Plan) -> Sheet:
    timed = model.run_book(plan).timed
    path = critical_path(timed, REDIRECT) if REDIRECT in timed else []
    rows = []
    for name, timing in timed.items():
        on_path = _("yes") if name in path else ""
        rows.append(Row((STEP_NAMES[name], timing.step.owner, number(timing.begin), number(timing.end), on_path)))
    columns = (_("step"), _("owner"), _("start (min)"), _("end (min)"), _("on the critical path"))
    return Sheet(_("Failover timeline"), columns, rows)


def _costs(parsed: Read, has_upkeep: bool) -> Sheet:
    rows = [Row((name, price(usd))) for name, usd in model.cost_usd_month(parsed.plan).items()]
    rows.append(Row((_("expected downtime"), price(downtime_usd_month(parsed)))))
    total = cost(parsed, has_upkeep=has_upkeep)
    return Sheet(_("Cost per month"), (_("component"), "$"), rows)._with_requirement(total.met, total.text)
