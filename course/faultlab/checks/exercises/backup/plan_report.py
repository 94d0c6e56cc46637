"""The explanations that a backup plan's cards and its workbench share."""

from collections.abc import Callable, Iterable

from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.checks.exercises.backup.backup_plan.targets import BUDGET_USD_MONTH, CHEAPEST_USD_MONTH
from faultlab.checks.exercises.backup.plan_schema import LOCATIONS, public_name
from faultlab.formatting import duration, price
from faultlab.i18n import N_, _, number
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import BANK, Copy, Outcome, Plan
from faultlab.quantities import DAY_S, HOUR_S, MINUTE_S, MONTH_S

STEPS = {
    "notice": N_("detection"), "work out what to do": N_("improvising without a first_action"),
    "decide": N_("decision"), "promote": N_("promotion"), "clients follow": N_("client reconnection"),
    "try the standby": N_("futile failover"), "wait for the archive": N_("backup retrieval"),
    "open the copy": N_("redirecting requests"), "load": N_("loading the backup"), "replay the log": N_("log replay"),
    "check": N_("verification"), "wait for the archived log": N_("log retrieval"),
    "load a bad backup": N_("loading the bad backup"), "overhead": N_("overhead"), "fail over": N_("failover"),
    "apply the chain": N_("applying incrementals"),
}  # fmt: skip
REMARKS = {
    "not practised": N_("Failover is slower because restores aren't tested at least every 92 days."),
    "no alarm": N_("No alert fired when the backups stalled."),
    "false alarms": N_("The alert also fires during normal operation, so the team muted it."),
}
REASONS = {
    "no copy": N_("No usable backup is left."),
    "never restored": N_("An upgrade broke restores 92 days ago, and no restore test has run since."),
    "too short": N_("The last good backup had expired by the time it was needed."),
    "not locked": N_("The attacker deleted every backup that wasn't immutable."),
}
DISASTER_SENTENCES = {
    "zone": N_("The primary zone goes down, along with {data}."),
    "region": N_("The whole region goes down, along with {data}."),
    "mistake": N_("Someone deletes {data}."),
    "damage": N_("A bug has been corrupting {data} for a week."),
    "ransom": N_("Ransomware has encrypted {data}."),
    "unreadable": N_("Someone deletes {data}, and the best backup won't load."),
    "stopped": N_("Someone deletes {data} while backups are stalled."),
}
DATASET_NOUNS = {"transactions": N_("the transactions"), "profiles": N_("the profiles"),
                 "documents": N_("the documents"), "journal": N_("the audit log")}  # fmt: skip
BACKUPS = {model.FULL: N_("the full backup {where}"), model.CHANGES: N_("the incremental backup {where}")}
PLACES = {model.HERE: N_("in the same zone"), model.ZONE: N_("in another zone"), model.REGION: N_("in another region")}
FREQUENCIES = {
    MINUTE_S: N_("once a minute"), HOUR_S: N_("once an hour"), DAY_S: N_("once a day"), 7 * DAY_S: N_("once a week"),
    MONTH_S: N_("once a month"),
}  # fmt: skip


def frequency(copy: Copy) -> str:
    every_s = round(copy.every_h * HOUR_S, 6)
    return _(FREQUENCIES.get(every_s, N_("once every {time}")), time=duration(every_s, keeps_minutes=True))


def whereabouts(copy: Copy, *notes: str) -> str:
    """Tell a copy from the others of its kind: "in another region (once a day)"."""
    if copy.kind != model.STANDBY:
        notes = (frequency(copy), *notes)
    place = _(PLACES[copy.place])
    return f"{place} ({', '.join(notes)})" if notes else place


def as_sum(parts: Iterable[tuple[str, float]]) -> str:
    """Format (label, hours) pairs: "overhead 30 min + loading the backup 2 h"."""
    return " + ".join(f"{label} {duration(hours * HOUR_S, keeps_minutes=True)}" for label, hours in parts if hours)


def explain(outcome: Outcome) -> str:
    return " ".join(explanation(outcome))


def explanation(outcome: Outcome, where: Callable[[Copy], str] = whereabouts) -> list[str]:
    """Name the backup and break the downtime into its steps, or say why there's no recovery."""
    sentences = []
    if outcome.corrupt:
        backup = _(BACKUPS[outcome.corrupt.kind], where=where(outcome.corrupt))
        sentences.append(_("A file is corrupt in {backup}.", backup=backup))
    if outcome.reason:
        sentences.append(_(REASONS[outcome.reason]))
    elif outcome.corrupt and outcome.copy is outcome.corrupt:
        sentences.append(_("Restored from the one before it."))
    elif outcome.way == model.RESTORE and outcome.copy:
        backup = _(BACKUPS[outcome.copy.kind], where=where(outcome.copy))
        sentences.append(_("Restored from {backup}.", backup=backup))
    if steps := as_sum((_(STEPS[name]), hours) for name, hours in outcome.steps):
        sentences.append(_("Downtime = {steps}.", steps=steps))
    if outcome.remark:
        sentences.append(_(REMARKS[outcome.remark]))
    return sentences


def _main_cause(case: Case) -> str:
    outcome, recovery = case.outcome, case.recovery
    if outcome.reason:
        return _(REASONS[outcome.reason])
    if outcome.remark:
        return _(REMARKS[outcome.remark])
    if not recovery.meets_rto:
        step, hours = max(outcome.steps, key=lambda step: step[1])
        if step == "try the standby":
            return _("The team loses an hour trying a standby that was hit too.")
        return _("The team spends {time} on {step} alone.", step=_(STEPS[step]), time=duration(hours * HOUR_S))
    if not recovery.meets_rpo:
        if "replay the log" in dict(outcome.steps):
            return _("The last {time} of the log hadn't been archived yet.", time=duration(recovery.loss_s))
        return _("No usable backup or log has the last {time} of writes.", time=duration(recovery.loss_s))
    text = _("Service is back after {time}.", time=duration(recovery.downtime_s))
    if since_s := case.disaster.since_h * HOUR_S:
        text += " " + _("The last {time} of writes still have to be reconciled.", time=duration(since_s))
    return text


def summary(case: Case) -> str:
    opening = _(DISASTER_SENTENCES[case.disaster.name], data=_(DATASET_NOUNS[case.dataset]))
    return f"{opening} {_main_cause(case)}"


def cost_and_budget(plan: Plan) -> str:
    usd = model.total_usd_month(plan, BANK)
    return _(
        "The plan costs ${usd} a month, and the budget is ${budget}.", usd=number(usd), budget=number(BUDGET_USD_MONTH)
    )


def total_cost(plan: Plan) -> str:
    text = cost_and_budget(plan)
    if model.total_usd_month(plan, BANK) <= BUDGET_USD_MONTH:
        return text
    items = [
        f"{public_name(name)} ({public_name(copy.kind)}, {LOCATIONS[copy.place]}) {price(cost)}"
        for name, copy, cost in model.bill(plan, BANK)[:3]
    ]
    return f"{text} " + _("Largest items: {items}.", items="; ".join(items))


def challenge() -> str:
    return _(
        "Ungraded challenge: the cheapest known plan with full marks costs {cost}.", cost=price(CHEAPEST_USD_MONTH)
    )
