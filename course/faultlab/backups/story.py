"""Explains one recovery: which copy is used, where the downtime and the data loss come from, and what was no help."""

import math
from collections.abc import Iterator

from faultlab.backups.findings import Findings
from faultlab.checks.exercises.backup import plan_report
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.formatting import duration
from faultlab.i18n import N_, _, number
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import Copy
from faultlab.quantities import HOUR_S


def story(found: Findings, case: Case) -> Iterator[str]:
    outcome, disaster = case.outcome, case.disaster
    if outcome.copy and outcome.way == model.SWITCH:
        yield _("Failed over to the standby {where}.", where=found.where(outcome.copy))
    yield from plan_report.explanation(outcome, found.where)
    if outcome.copy and case.recovery.loss_s:
        yield _("Data loss = {parts}.", parts=plan_report.as_sum(_parts_of_loss(found, case, outcome.copy)))
    if not case.recovery.meets_rpo:
        yield from _on_retention(found, case)
    for copy in found.setup.copies.values():
        if copy.kind == model.LOG and copy is not outcome.log:
            yield _why_unused(found, case, copy)
    if disaster.since_h and not outcome.reason:
        message = N_("Also at risk: the {time} of writes between the incident and its discovery.")
        yield _(message, time=_time(disaster.since_h))


def _parts_of_loss(found: Findings, case: Case, used: Copy) -> Iterator[tuple[str, float]]:
    outcome, component = case.outcome, found.setup.component
    if outcome.way == model.SWITCH:
        yield _("replication lag"), outcome.loss_h
    elif outcome.log and case.disaster.since_h:  # archiving continued after the incident, so the parts don't add up
        yield _("unarchived log"), outcome.loss_h
    elif outcome.log:
        yield _("log interval"), outcome.log.every_h
        yield _("archiving a segment"), outcome.log.takes_h(component)
    else:
        yield _("backup interval"), used.every_h
        if used is outcome.corrupt:
            yield _("one more interval"), used.every_h
        yield _("making the backup"), used.takes_h(component)


def _on_retention(found: Findings, case: Case) -> Iterator[str]:
    """Point out the backups that expire too soon. If that leaves none, say how long to keep them."""
    outcome = case.outcome
    intact = [copy for copy in found.setup.copies.values() if not case.disaster.destroys(copy)]
    backups = [copy for copy in intact if copy.kind in plan_report.BACKUPS]
    for backup in backups:
        kept_h, age_h = backup.keep_d * model.DAY_H, backup.age_h(found.setup.component)
        if kept_h < age_h:
            name = _(plan_report.BACKUPS[backup.kind], where=found.where(backup))
            message = N_("Kept for {kept}, {backup} expires before the next one is complete. It has to last {age}.")
            yield _(message, backup=name, kept=_time(kept_h), age=_time(age_h))
    # A corrupt chain has no earlier run to fall back on, however long it's kept.
    candidates = [backup for backup in backups if backup.kind == model.FULL or backup is not outcome.corrupt]
    if outcome.reason and candidates:
        needed_h = min(_reach_h(found, case, backup) for backup in candidates)
        yield _("To reach good data, keep backups for at least {time}.", time=_whole_days(needed_h))


def _why_unused(found: Findings, case: Case, log: Copy) -> str:
    outcome, disaster, where = case.outcome, case.disaster, found.where(log)
    if log.place in disaster.lost:
        return _("The log {where} was lost in the outage.", where=where)
    if disaster.destroys(log):
        return _("The log {where} wasn't immutable, so the attacker deleted it.", where=where)
    if not outcome.copy:
        return _("The log {where} is no use without a backup to replay it on.", where=where)
    if outcome.way == model.SWITCH:
        return _("The log {where} isn't needed for a failover.", where=where)
    if model.log_loss_h(found.setup.component, log, disaster) >= outcome.loss_h:
        return _("The log {where} isn't used, because it wouldn't recover any more data.", where=where)
    if (needed_h := _reach_h(found, case, outcome.copy)) > log.keep_d * model.DAY_H:
        message = N_("The log {where} doesn't reach back to this backup. Keep it for at least {time}.")
        return _(message, where=where, time=_whole_days(needed_h))
    return _("The log {where} is skipped to save time, because the RPO is met without it.", where=where)


def _reach_h(found: Findings, case: Case, backup: Copy) -> float:
    """Return how long before the discovery the last good run of `backup` started."""
    fallback_h = backup.every_h if backup is case.outcome.corrupt else 0.0
    return case.disaster.since_h + backup.age_h(found.setup.component) + fallback_h


def _time(hours: float) -> str:
    return duration(hours * HOUR_S, keeps_minutes=True)


def _whole_days(hours: float) -> str:
    return _("{n} d", n=number(math.ceil(hours / model.DAY_H)))
