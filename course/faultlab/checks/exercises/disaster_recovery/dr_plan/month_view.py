"""The workbench's picture of an ordinary month: its false alarms, minute by minute, and its normal days."""

import math
from collections.abc import Sequence

from faultlab.checks.exercises.disaster_recovery.dr_plan.explanations import minutes
from faultlab.checks.exercises.disaster_recovery.dr_plan.month_rules import bill, month_rules, protection
from faultlab.checks.exercises.disaster_recovery.dr_plan.waste import WASTE_USD_MAX, savings, total_usd
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.checks.judging.plans.design_parts import limit
from faultlab.formatting import price
from faultlab.i18n import _, percent
from faultlab.models.dr_month import FALSE_ALARM_DAYS, SCALE_UP_USD, UNDO_MIN, Month, ordinary_month
from faultlab.models.dr_plan import ACTIONS, DECIDE, NOTICE, START, STEP_NAMES, TELL, cost_usd_month
from faultlab.models.region_loss import ACTIVE, BACKUP
from faultlab.quantities import MINUTE_S
from faultlab.widgets.workbench import view as ui

END_S = 15 * MINUTE_S


def month_view(parsed: Read, groups: Sequence[ui.Group]) -> ui.View:
    month = ordinary_month(parsed.plan)
    rules, protected = month_rules(parsed), protection(parsed)
    requirements = [
        limit(_("Downtime from false alarms"), month.downtime_min, show=minutes),
        limit(_("False disaster notices"), month.false_notices),
        limit(_("Requests that cross regions"), 0.5 if month.cross_region else 0, show=percent),
        ui.Requirement(_("Backup schedule works"), _("Yes") if rules.backups.met else _("No"), "", rules.backups.met),
        limit(_("Total waste"), total_usd(savings(parsed.plan)), WASTE_USD_MAX, price),
        ui.Requirement(_("Core components recover"), _("Yes") if protected.met else _("No"), "", protected.met),
    ]
    shown = (rules.false_alarms, rules.locality, rules.backups, protected, rules.waste)
    misses = [rule.text for rule in shown if not rule.met]
    items = list(bill(parsed).items())[len(parsed.plan.choices) :]
    shared = ", ".join(f"{item} {price(usd)}" for item, usd in items)
    story = misses[0] if misses else _("Customers notice nothing. Besides west, you pay for: {items}.", items=shared)
    lanes = [ui.Lane(_("Each of {n} false alarms", n=len(FALSE_ALARM_DAYS)), _false_alarm(month))]
    lanes.append(_daily(_("Requests, every day"), month.cross_region, _("Cross regions"), _("Stay in one region")))
    lanes.append(_daily(_("Backups, every day"), month.heavy_backups, _("Run too often"), _("Light load")))
    return ui.View(story, groups, _zones(parsed, month), requirements, lanes=lanes, end_s=END_S)


def _false_alarm(month: Month) -> list[ui.Span]:
    """Return the alert, followed by the most harmful thing that it sets off."""
    alert_s = ACTIONS[NOTICE] * MINUTE_S

    def until(duration_min: float) -> float:
        return alert_s + duration_min * MINUTE_S

    if month.disruptive_steps:
        result = ui.Span(_("Platform down"), alert_s, until(UNDO_MIN), "down")
    elif month.false_notices:
        result = ui.Span(_("Disaster announced"), alert_s, until(ACTIONS[TELL]), "degraded")
    elif START in month.needless_steps:
        result = ui.Span(f"{STEP_NAMES[START]} ({price(SCALE_UP_USD)})", alert_s, until(ACTIONS[START]))
    else:
        result = ui.Span(STEP_NAMES[DECIDE], alert_s, until(ACTIONS[DECIDE]))
    return [ui.Span(STEP_NAMES[NOTICE], 0, alert_s), result, ui.Span(_("All clear"), result.end_s, END_S, "up")]


def _daily(label: str, affected: Sequence[str], trouble: str, normal: str) -> ui.Lane:
    if affected:
        return ui.Lane(label, [ui.Span(f"{trouble}: {', '.join(affected)}", 0, math.inf, "degraded")])
    return ui.Lane(label, [ui.Span(normal, 0, END_S, "up")])


def _zones(parsed: Read, month: Month) -> list[ui.Zone]:
    plan = parsed.plan
    east, west = [], []
    for name, usd in cost_usd_month(plan).items():
        is_slow = name in month.heavy_backups
        east.append(ui.Box(name, state="degraded" if is_slow else "up", group=_("Backup intervals")))
        state: ui.State = "standby"
        if plan.choices[name].way == BACKUP:
            state = "absent"
        elif plan.choices[name].way == ACTIVE:
            state = "degraded" if name in month.cross_region else "up"
        west.append(ui.Box(name, _("{usd} a month", usd=price(usd)), state, group=_("DR strategies")))
    links = [ui.Link(_("replication"))]
    if month.cross_region:
        links.append(ui.Link(_("queries"), direction="left"))
    return [ui.Zone("east", east, links), ui.Zone(f"west, {percent(plan.ready)}", west)]
