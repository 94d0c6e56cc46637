"""The ordinary month in the workbench: each dataset's events on a timeline, and the tightest result for each limit."""

from collections.abc import Iterator, Sequence

from faultlab.checks.exercises.backup.backup_plan import month as backup_plan_month
from faultlab.checks.exercises.backup.backup_plan.labels import LABELS
from faultlab.checks.judging.plans.design_parts import limit
from faultlab.formatting import duration, percent_up
from faultlab.i18n import _, number
from faultlab.models import backup_month
from faultlab.models import backup_plan as model
from faultlab.models.backup_month import Month
from faultlab.quantities import DAY_S, HOUR_S
from faultlab.widgets.workbench.view import Box, Group, Lane, Requirement, Span, State, View, Zone

MONTH_S = backup_month.MONTH_H * HOUR_S
FAILOVER_H = model.NOTICE_H + model.DECIDE_H + model.PROMOTE_H + model.CLIENTS_H


def period_of(day: int, hours: float) -> tuple[float, float]:
    return day * DAY_S, day * DAY_S + hours * HOUR_S


def events(name: str, month: Month) -> Iterator[Span]:
    if month.pages_on_time:
        yield Span(_("constant pages"), 0, MONTH_S, "degraded")
        return  # any other event would be drawn across this label
    for job in month.late_jobs:
        period = period_of(job.delay.day, job.hours)
        if job.pages:
            yield Span(_("needless page"), *period, "down")
        elif job.delay.is_failure:
            yield Span(_("retried job"), *period, "waiting")
        else:
            yield Span(_("late job"), *period)
    for stall in month.stalls:
        yield Span(_("commits blocked"), *period_of(stall.day, stall.hours), "degraded")
    if name == "transactions" and month.crash_loss_h:
        yield Span(_("payments lost"), *period_of(backup_month.CRASH_DAY, month.crash_loss_h), "down")
    elif name == "transactions":
        yield Span(_("primary crashes"), *period_of(backup_month.CRASH_DAY, FAILOVER_H))


def severity(measure: backup_plan_month.Measure) -> float:
    if measure.limit:
        return measure.actual / measure.limit
    return measure.actual


def state(is_met: bool) -> State:
    return "up" if is_met else "degraded"


def zones(months: dict[str, Month]) -> list[Zone]:
    loads, pages = [], []
    for name, month in months.items():
        label = _(LABELS[name])
        loads.append(Box(f"{label}: {percent_up(month.load)}", state=state(month.load <= backup_plan_month.LOAD_MAX)))
        pages.append(Box(f"{label}: {number(month.pages)}", state=state(not month.pages), group=_("Alert thresholds")))
    return [Zone(_("Backup load"), loads), Zone(_("Needless pages"), pages)]


def quiet_story(plan: model.Plan) -> str:
    age_h = max(backup_month.missed_backup_alert_h(plan, dataset) for dataset in model.BANK.values())
    text = _("Jobs run late and fail, but the retries succeed and no one is paged.")
    alert = _("Even with a healthy log, stalled backups would page you within {time}.", time=duration(age_h * HOUR_S))
    return f"{text} {alert}"


def view(plan: model.Plan, controls: Sequence[Group], budget: Requirement) -> View:
    by_label: dict[str, list[backup_plan_month.Measure]] = {}
    for name in model.BANK:
        for measure in backup_plan_month.measures(plan, name):
            by_label.setdefault(measure.label, []).append(measure)
    tightest = [max(measures, key=severity) for measures in by_label.values()]
    tightest.append(backup_plan_month.restore_test_time(plan))
    requirements = [limit(each.label, each.actual, each.limit, each.show) for each in tightest]
    misses = [measure.consequence for measure in tightest if not measure.is_met]
    story = misses[0] if misses else quiet_story(plan)

    months = {name: backup_month.simulate(plan, dataset) for name, dataset in model.BANK.items()}
    lanes = [Lane(_(LABELS[name]), list(events(name, month))) for name, month in months.items()]
    return View(story, controls, zones(months), requirements, lanes, budget, end_s=MONTH_S, defers_budget=True)
