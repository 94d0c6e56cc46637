"""The tables of `dr_report`."""

from collections.abc import Iterable

from faultlab._format import price
from faultlab.checks.exercises.disaster_recovery._delays import at_night
from faultlab.checks.exercises.disaster_recovery._explanations import MISTAKE_MIN
from faultlab.checks.exercises.disaster_recovery._month_rules import bill, month_rules
from faultlab.checks.exercises.disaster_recovery._recovery_rules import deletion, outage, slow_link, sound_objectives
from faultlab.checks.exercises.disaster_recovery._runbook_rules import runbook_rules
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.checks.judging._design_parts import ORDINARY_MONTH
from faultlab.checks.judging.scoring import Requirement
from faultlab.checks.judging.sheet import Row, Sheet
from faultlab.i18n import _
from faultlab.models.dr_plan import Plan


def sheets(parsed: Read, timeline: Sheet) -> list[Sheet]:
    plan = parsed.plan
    objectives = [Row((problem,), met=False) for problem in parsed.problems.values()]
    objectives += _rows(sound_objectives(at_night(plan), name) for name in plan.choices)
    costs = [Row((item, price(usd))) for item, usd in bill(parsed).items()]
    return [
        Sheet(_("Objectives committed"), ("",), objectives),
        _recoveries(plan),
        timeline,
        Sheet(_("Runbook requirements"), ("",), _rows(runbook_rules(plan))),
        Sheet(_("Cost per month"), (_("component"), "$"), costs),
        Sheet(_(ORDINARY_MONTH), ("",), _rows(month_rules(parsed))),
    ]


def _rows(requirements: Iterable[Requirement]) -> list[Row]:
    return [Row((requirement.text,), requirement.met) for requirement in requirements]


def _recoveries(plan: Plan) -> Sheet:
    rows = []
    for name in plan.choices:
        results = {_("region outage"): outage(plan, name), _("region outage at night"): slow_link(at_night(plan), name)}
        if name in MISTAKE_MIN:
            results[_("accidental data deletion")] = deletion(plan, name)
        for disaster, (recovery, explanation) in results.items():
            rows.append(Row((name, disaster, *recovery.cells()), recovery.met, explanation))
    columns = (_("component"), _("disaster"), _("downtime / RTO"), _("data loss / RPO"))
    return Sheet(_("Recovery by component"), columns, rows)
