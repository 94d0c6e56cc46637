"""The limits on a backup plan's ordinary month, shared by the checks and the workbench."""

import math
from collections.abc import Callable
from dataclasses import replace
from typing import NamedTuple

from faultlab.checks.exercises.backup.backup_plan import review, rules
from faultlab.checks.exercises.backup.backup_plan.labels import LABELS
from faultlab.checks.exercises.backup.backup_plan.targets import DISASTER_NAMES, NEEDS, recovery_of
from faultlab.checks.exercises.backup.plan_schema import public_name
from faultlab.formatting import duration, percent_up
from faultlab.i18n import N_, _, number, percent
from faultlab.models import backup_month
from faultlab.models import backup_plan as model
from faultlab.models.backup_month import Month
from faultlab.quantities import DAY_S, HOUR_S, against

LOAD_MAX = 0.1
RTO_USED_MAX = 0.8
ALERT_RPO_MAX = 0.95  # an alert at the RPO itself could only report a breach
BLOCKED_S_MAX = 5 * 60
TESTING_S_MAX = 48 * HOUR_S  # enough to test the transactions daily and the other datasets weekly
TEST_INTERVAL_D_MAX = {"transactions": 7, "profiles": 31, "documents": 31, "journal": 92}


class Measure(NamedTuple):
    label: str
    actual: float
    limit: float
    show: Callable[[float], str]
    consequence: str  # what goes wrong if it's over the limit
    is_safety: bool = False

    @property
    def is_met(self) -> bool:
        return self.actual <= self.limit


def seconds(hours: float) -> float:
    """Convert without the rounding error that would put "5 min" over a limit of 5 minutes."""
    return round(hours * HOUR_S, 6)


def time_or_never(time_s: float) -> str:
    return duration(time_s, if_infinite=_("never"))


def latest_alert_h(name: str) -> float:
    return ALERT_RPO_MAX * NEEDS[name]["mistake"][1]


def alert_threshold(plan: model.Plan, name: str) -> Measure:
    threshold_s = seconds(plan.alarm_h.get(name, math.inf))
    limit_s = seconds(latest_alert_h(name))
    if math.isinf(threshold_s):
        text = _(
            "There's no alert, so backups can stop unnoticed. Set one of at most {limit}.", limit=duration(limit_s)
        )
    else:
        message = N_("If backups stop, the alert fires after {time}, too late to meet the RPO. The limit is {limit}.")
        text = _(message, time=against(threshold_s, limit_s), limit=duration(limit_s))
    return Measure(_("Time to alert"), threshold_s, limit_s, time_or_never, text)


def needless_pages(month: Month) -> Measure:
    message = N_(
        "The alert pages for jobs that need no help (pages: {count}, limit: 0). After a retry, the newest backup or "
        "log in the second region is {age} old, so raise the threshold or shorten the interval."
    )
    text = _(message, count=number(month.pages), age=time_or_never(seconds(month.peak_age_h)))
    return Measure(_("Needless pages"), month.pages, 0, number, text)


def needs_with_margin(name: str, disaster: str) -> tuple[float, float]:
    rto_h, rpo_h = NEEDS[name][disaster]
    return RTO_USED_MAX * rto_h, rpo_h


def has_margin(plan: model.Plan, name: str, disaster: str) -> bool:
    return review.meets(plan, name, rules.DISASTERS[disaster], needs_with_margin(name, disaster))


def explain_miss(delayed: model.Plan, name: str, disaster: str) -> str:
    needs = needs_with_margin(name, disaster)
    recovery = recovery_of(model.suffer(delayed, model.BANK[name], rules.DISASTERS[disaster], needs), needs)
    label = _(DISASTER_NAMES[disaster])
    if math.isinf(recovery.downtime_s):
        return _("After a retry ({disaster}), the second region has no usable backup.", disaster=label)
    if recovery.meets_rto:
        message = N_("After a retry ({disaster}), data loss is {time}, and the RPO is {limit}.")
        text = _(message, disaster=label, time=against(recovery.loss_s, recovery.rpo_s), limit=duration(recovery.rpo_s))
    else:
        message = N_("After a retry ({disaster}), downtime is {time}, and {share} of the RTO is {limit}.")
        downtime = against(recovery.downtime_s, recovery.rto_s)
        text = _(message, disaster=label, time=downtime, share=percent(RTO_USED_MAX), limit=duration(recovery.rto_s))

    action = model.SWITCH if rules.DISASTERS[disaster].lost else model.RESTORE
    if has_margin(replace(delayed, first={disaster: action}), name, disaster):
        message = N_('Set the first action for "{disaster}" to "{action}".')
        advice = _(message, disaster=public_name(disaster), action=public_name(action))
    else:
        advice = _("Fix the earlier tabs, then shorten an interval or use faster storage in the second region.")
    return f"{text} {advice}"


def misses_after_retry(plan: model.Plan, name: str) -> Measure:
    delayed = backup_month.after_longest_delay(review.off_site(plan, name), name)
    missed = [disaster for disaster in NEEDS[name] if not has_margin(delayed, name, disaster)]
    text = explain_miss(delayed, name, missed[0]) if missed else ""
    return Measure(_("Misses after a retry"), len(missed), 0, number, text)


def production_load(month: Month) -> Measure:
    message = N_("Backups load production {load} of the time, and the limit is {limit}. Run them less often.")
    text = _(message, load=percent_up(month.load), limit=percent(LOAD_MAX))
    return Measure(_("Backup load"), month.load, LOAD_MAX, percent_up, text)


def blocked_commits(month: Month) -> Measure:
    blocked_s = seconds(month.blocked_h)
    message = N_("Synchronous standbys block commits for {time} a month, and the limit is {limit}.")
    text = _(message, time=duration(blocked_s), limit=duration(BLOCKED_S_MAX))
    return Measure(_("Commits blocked"), blocked_s, BLOCKED_S_MAX, duration, text)


def lost_payments(month: Month) -> Measure:
    loss_s = seconds(month.crash_loss_h)
    text = _("With no synchronous standby, a routine crash loses acknowledged payments.")
    return Measure(_("Data lost in a crash"), loss_s, 0, duration, text, is_safety=True)


def restore_test_interval(plan: model.Plan, name: str) -> Measure:
    interval_s = seconds(plan.practice_d.get(name, math.inf) * model.DAY_H)
    limit_s = TEST_INTERVAL_D_MAX[name] * DAY_S
    message = N_("A broken backup goes unnoticed for too long. Test a restore at least every {limit}.")
    text = _(message, limit=duration(limit_s))
    return Measure(_("Time between tests"), interval_s, limit_s, time_or_never, text)


def restore_test_time(plan: model.Plan) -> Measure:
    """The datasets share one spare server, so this limit is for the whole plan."""
    testing_s = seconds(backup_month.testing_h(plan))
    message = N_("Restore tests tie up the spare server for {time} a month, and the limit is {limit}.")
    text = _(message, time=against(testing_s, TESTING_S_MAX), limit=duration(TESTING_S_MAX))
    return Measure(_("Time spent on tests"), testing_s, TESTING_S_MAX, duration, text)


def measures(plan: model.Plan, name: str) -> list[Measure]:
    month = backup_month.simulate(plan, model.BANK[name])
    found = [
        needless_pages(month),
        alert_threshold(plan, name),
        misses_after_retry(plan, name),
        production_load(month),
        restore_test_interval(plan, name),
        blocked_commits(month),
    ]
    if name == "transactions":
        found.append(lost_payments(month))
    return [measure._replace(consequence=f"{_(LABELS[name])}: {measure.consequence}") for measure in found]
