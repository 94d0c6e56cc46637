"""Released names of `faultlab.checks.exercises.disaster_recovery.plan_schema`."""

from __future__ import annotations

from faultlab.checks.exercises.disaster_recovery import plan_report
from faultlab.checks.exercises.disaster_recovery.plan_report import BUDGET_USD_MONTH as BUDGET_USD_MONTH
from faultlab.checks.exercises.disaster_recovery.plan_report import MISTAKE_MIN as MISTAKE_MIN
from faultlab.checks.exercises.disaster_recovery.plan_report import ORDER as ORDER
from faultlab.checks.exercises.disaster_recovery.plan_report import RUNBOOK_MIN as RUNBOOK_MIN
from faultlab.checks.exercises.disaster_recovery.plan_report import dr_report as dr_report
from faultlab.i18n import N_
from faultlab.models.dr_plan import Outcome, Plan

PARTS = ("components", "region", "runbook", "testing")
COMPONENT_KEYS = ("strategy", "rto", "rpo", "backups")
TROUBLE = {
    "notice": N_("The runbook has no detect step, so the outage goes unnoticed for {min}."),
    "decide": N_("The runbook has no decide step, so the team hesitates for {min}."),
    "redirect": N_("Clients get errors for {min}: promote and scale_up must finish before redirect."),
    "tell": N_("The runbook has no notify step, so customers are never told."),
    "check": N_("The runbook has no verify step, so problems go unnoticed for {min}."),
}


def is_met(outcome: Outcome, down_max: float, loss_max: float) -> bool:
    return plan_report.recovery_of(outcome, down_max, loss_max).met


def told(plan: Plan, name: str, outcome: Outcome, down_max: float, loss_max: float) -> str:
    """What became of a component, and what was allowed."""
    return plan_report.recovery_of(outcome, down_max, loss_max).describe(name)


def troubles(plan: Plan) -> list[str]:
    """What goes wrong when the runbook is followed, apart from its being slow."""
    fencing, order, _speed, drills = plan_report.runbook_requirements(plan)
    return [one.text for one in (order, fencing, drills) if not one.met]
