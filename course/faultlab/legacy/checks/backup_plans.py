"""Released names of `faultlab.checks.exercises.backup.plan_schema`."""

from __future__ import annotations

from faultlab.checks.exercises.backup import plan_report
from faultlab.checks.exercises.backup.plan_report import AFTER as AFTER
from faultlab.checks.exercises.backup.plan_report import BUDGET_USD_MONTH as BUDGET_USD_MONTH
from faultlab.checks.exercises.backup.plan_report import DAY_H as DAY_H
from faultlab.checks.exercises.backup.plan_report import MINUTE_H as MINUTE_H
from faultlab.checks.exercises.backup.plan_report import NEEDS as NEEDS
from faultlab.checks.exercises.backup.plan_report import REASONS as REASONS
from faultlab.checks.exercises.backup.plan_report import REMARKS as REMARKS
from faultlab.checks.exercises.backup.plan_report import STEPS as STEPS
from faultlab.checks.exercises.backup.plan_report import YEARS as YEARS
from faultlab.checks.exercises.backup.plan_report import backup_report as backup_report
from faultlab.checks.exercises.backup.plan_report import needs_of as needs_of
from faultlab.i18n import _
from faultlab.models.backup_plan import Outcome

PARTS = ("copies", "first", "practice", "alarm")
COPY_KEYS = ("kind", "place", "every", "keep", "store", "locked", "synchronous")
TOLD = plan_report.DISASTER_NAMES
sum_of = plan_report.explain


def is_met(outcome: Outcome, needs: tuple[float, float]) -> bool:
    return plan_report.recovery_of(outcome, needs).met


def told(disaster: str, outcome: Outcome, needs: tuple[float, float]) -> str:
    """One disaster in a sentence, with what was allowed."""
    return f"{plan_report.recovery_of(outcome, needs).describe(_(TOLD[disaster]))} {sum_of(outcome)}".strip()
