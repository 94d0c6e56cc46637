"""The report on a disaster recovery plan. Notebooks also get its objectives and explanations from here."""

from typing import Any

from faultlab.checks.exercises.disaster_recovery._explanations import MISTAKE_MIN
from faultlab.checks.exercises.disaster_recovery._owners import staffed
from faultlab.checks.exercises.disaster_recovery._plan_sheets import sheets
from faultlab.checks.exercises.disaster_recovery.plan_schema import plan_in
from faultlab.checks.judging.sheet import Report, Row, Sheet, report_of
from faultlab.i18n import _, number
from faultlab.models import dr_plan as model
from faultlab.models.dr_plan import REDIRECT, STEP_NAMES, Plan
from faultlab.models.failover import critical_path

__all__ = ["MISTAKE_MIN", "dr_report"]


def dr_report(data: Any) -> Report:
    """Show how each component recovers, how the failover runs, and what the plan costs."""
    return report_of(data, plan_in, lambda parsed: sheets(staffed(parsed), _timeline(staffed(parsed).plan)))


def _timeline(plan: Plan) -> Sheet:
    timed = model.run_book(plan).timed
    path = critical_path(timed, REDIRECT) if REDIRECT in timed else []
    rows = []
    for name, timing in timed.items():
        on_path = _("yes") if name in path else ""
        rows.append(Row((STEP_NAMES[name], timing.step.owner, number(timing.begin), number(timing.end), on_path)))
    columns = (_("step"), _("owner"), _("start (min)"), _("end (min)"), _("on the critical path"))
    return Sheet(_("Failover timeline"), columns, rows)
