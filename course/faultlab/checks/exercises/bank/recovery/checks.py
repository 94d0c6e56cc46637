"""Checks for `STORES`, `RECOVERY`, `FAILBACK`, and `CALENDAR` (capstone, task 3). There are no hidden test cases."""

import datetime
from calendar import FRIDAY
from dataclasses import replace
from itertools import pairwise
from math import ceil, inf
from typing import Any

from faultlab.checks.exercises.bank.bank_plans import keeping_in, model_choice, recovery_in, store_in
from faultlab.checks.exercises.bank.inherited import skip_if_untouched
from faultlab.checks.exercises.bank.requirements import weakest
from faultlab.checks.exercises.bank.rules.drills import RESTORE_GAP_MAX_D, drill_limits
from faultlab.checks.exercises.bank.rules.failover import (
    alerting,
    downtime_with_margin,
    lossless_crash,
    patching,
    server_takeover,
)
from faultlab.checks.exercises.bank.rules.stores import BUDGET_USD, no_waste, often_enough, worst_in_month
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging.plans.shares import score_shares
from faultlab.checks.judging.schema import ValidationError, at, invalid, list_of, parse_plan
from faultlab.checks.judging.scoring import Requirement, at_most, safety, target
from faultlab.formatting import duration
from faultlab.i18n import N_, _, ngettext, number
from faultlab.models.bank import stores
from faultlab.models.bank.demand import CUT, DATABASE, REGION, STUTTER, Fault
from faultlab.models.bank.failback import COMPARE, FOLLOW, MINUTES, PROMOTE, SAVE, SEND, STOP, fail_back
from faultlab.models.bank.money import FORGOTTEN
from faultlab.models.bank.play import RPO_S, RTO_S, SOUND, Run, play
from faultlab.models.bank.recovery import Recovery, Takeover, roles
from faultlab.quantities import MINUTE_S, against


def _downtime(down_s: float, rto_s: float, weight: float = 1.0) -> Requirement:
    text = _("Downtime: {actual} (RTO: {limit}).", actual=against(down_s, rto_s), limit=duration(rto_s))
    return at_most(down_s, rto_s, text, weight=weight)


def _data_loss(loss_s: float, rpo_s: float) -> Requirement:
    text = _("Data loss: {actual} (RPO: {limit}).", actual=against(loss_s, rpo_s), limit=duration(rpo_s))
    return at_most(loss_s, rpo_s, text)


# Backups and standbys

LEDGER = ("accounts", "transactions")
LEDGER_WEIGHT = 3
LEDGER_LOSS_MAX_MIN = 60  # beyond this, a missed RPO becomes a safety violation


def store_requirements(name: str, keeping: stores.Keeping) -> list[Requirement]:
    """Return the requirement for a server failure, and then for a deletion if the store has objectives for one."""
    store = stores.STORES[name]
    risks = [(_("server failure"), stores.after_failure(store, keeping), (store.rto_min, store.rpo_min))]
    if store.mistake_min:
        risks.append((_("accidental deletion"), stores.after_mistake(store, keeping), store.mistake_min))
    requirements = []
    for risk, impact, (rto_min, rpo_min) in risks:
        downtime = _downtime(impact.down_min * MINUTE_S, rto_min * MINUTE_S)
        result = weakest([downtime, _data_loss(impact.loss_min * MINUTE_S, rpo_min * MINUTE_S)])
        if impact.loss_min == inf:
            result = _unprotected(name, _("There's no backup, so all the data is lost."))
        elif name in LEDGER and impact.loss_min > LEDGER_LOSS_MAX_MIN:
            result = safety(False, result.text + " " + _("The ledger must never lose more than an hour of writes."))
        requirements.append(replace(result, text=f"{name}, {risk}. {result.text}"))
    return requirements


def _unprotected(name: str, text: str) -> Requirement:
    """Return the miss for a store without backups. It's a safety violation if the store holds durable data."""
    return Requirement(text, credit=0.0, is_safety=stores.STORES[name].mistake_min is not None)


@register("recovery.stores", title=N_("Every store meets its RTO and RPO"), examples=[[]])
def kept(t: Trial, schedule: Schedule) -> float:
    """Score each store's protection. `schedule` can limit the check to the stores that it names."""
    skip_if_untouched(t, "STORES")
    data = t.value(t.objects[0])
    requirements = []
    for name in schedule or stores.STORES:
        try:
            protection = store_in(data, name)
            if protection is None:
                t.not_attempted()
            risk = worst_in_month(name, protection, store_requirements)
        except ValidationError as error:
            # Counts as no protection at all. Otherwise, leaving a store out would beat protecting it badly.
            risk = _unprotected(name, f"{error} " + _("That leaves {name} without a backup.", name=name))
        requirements.append(replace(risk, weight=LEDGER_WEIGHT if name in LEDGER else 1))
    return score_shares(t, requirements)


def _budget(protections: dict[str, stores.Keeping]) -> Requirement:
    cost_usd = stores.cost_usd_month(protections)
    actual, limit = number(ceil(cost_usd)), number(BUDGET_USD)
    text = _("Monthly cost: ${actual} (budget: ${limit}).", actual=actual, limit=limit)
    return at_most(cost_usd, BUDGET_USD, text)


@register("recovery.money", title=N_("Backups and standbys stay within the monthly budget"), examples=[[]])
def money(t: Trial, schedule: Schedule) -> float:
    skip_if_untouched(t, "STORES")
    protections = parse_plan(t, keeping_in, lenient=True)
    for name in stores.STORES:
        protection = protections.get(name, stores.Keeping())
        if not protection.standby and protection.copies_min == inf:
            text = N_("{path} has no standby or backup. The budget counts only if every store has one or the other.")
            t.fail(_(text, path=at("STORES", name)))
    waste = [no_waste(name, protection) for name, protection in protections.items()]
    # Rare backups are cheap, but they protect too little to count.
    schedules = [often_enough(name, protection) for name, protection in protections.items()]
    budget = _budget(protections)
    return score_shares(t, [weakest([budget, *waste, *schedules], summary=budget.text)])


# Failover

FAULT_S, UNTIL_S = 60, 900  # when the fault strikes, and when the run ends
SILENT_S, PARTITION_S = 12, 800  # how long the stall and the partition last
RTO_WEIGHT = 2
UNFENCED = N_("The old primary isn't fenced, so the bank has two primaries when it comes back.")


def run_with(recovery: Recovery, *faults: Fault) -> Run:
    """Run the bank with this recovery plan and the reference design for everything else."""
    return play(replace(SOUND, recovery=recovery), faults, UNTIL_S)


def _failover(recovery: Recovery, part: str, fault: str) -> list[Requirement]:
    """Return the requirements for downtime, fencing, data loss, and the ledger, in that order."""
    run = run_with(recovery, Fault(fault, FAULT_S))
    takeover: Takeover = getattr(recovery, part)
    fencing_text = _("The old primary is fenced.") if takeover.fence else _(UNFENCED)
    loss = _data_loss(run.forgotten_s, RPO_S)
    # A forgotten payment never reached the processor, so it counts toward the RPO instead.
    mismatches = sum(payment.wrong not in ("", FORGOTTEN) for payment in run.money.payments)
    ledger_text = N_("Sampled payments on which the ledger and the processor disagree: {n} (allowed: 0).")
    return [
        downtime_with_margin(takeover, part, RTO_WEIGHT),
        safety(takeover.fence, fencing_text),
        safety(loss.met, loss.text),
        safety(not mismatches, _(ledger_text, n=number(mismatches))),
    ]


def server_requirements(recovery: Recovery) -> list[Requirement]:
    """Simulate a crash of the primary, and separately a brief stall."""
    is_stable = not roles(recovery, [Fault(STUTTER, FAULT_S, SILENT_S)]).starts  # no failover began
    if is_stable:
        text = N_("A {stall} stall doesn't trigger a failover.")
    else:
        text = N_(
            "A {stall} stall can trigger a failover, because it can span enough health checks to reach your threshold "
            "of {n}."
        )
    stall = target(is_stable, _(text, stall=duration(SILENT_S), n=recovery.server.misses))
    return [*_failover(recovery, "server", DATABASE), stall]


def region_requirements(recovery: Recovery) -> list[Requirement]:
    """Simulate an outage of us-east-1, and separately a partition between the regions."""
    partition = roles(recovery, [Fault(CUT, FAULT_S, PARTITION_S)])
    if partition.astray:  # split-brain
        primaries_text = _(
            "The controller mistakes the partition for an outage and promotes us-west-2, so the bank has two primaries."
        )
    else:
        primaries_text = _("During the partition, us-east-1 remains the only primary.")
    if partition.down:
        payments_text = _("During the partition, us-east-1 can't acknowledge payments, because it waits for us-west-2.")
    else:
        payments_text = _("During the partition, us-east-1 keeps accepting payments.")
    return [
        *_failover(recovery, "region", REGION),
        safety(not partition.astray, primaries_text),
        target(not partition.down, payments_text),
    ]


@register("recovery.server", title=N_("The bank fails over after a crash, but not after a brief stall"), examples=[[]])
def server(t: Trial, schedule: Schedule) -> float:
    skip_if_untouched(t, "RECOVERY", "server")
    recovery = parse_plan(t, lambda data: recovery_in(data, "server"))
    month = [*alerting(recovery.server, "server"), patching(recovery)]
    *crash, _stall = server_requirements(recovery)  # the month includes that stall
    return score_shares(t, [*crash, lossless_crash(recovery), weakest(month, RTO_WEIGHT)])


@register(
    "recovery.region", title=N_("The bank fails over in a regional outage, but not in a partition"), examples=[[]]
)
def region(t: Trial, schedule: Schedule) -> float:
    skip_if_untouched(t, "RECOVERY", "region")
    recovery = parse_plan(t, lambda data: recovery_in(data, "region"))
    month = alerting(recovery.region, "region", server_takeover(t.value(t.objects[0])))
    return score_shares(t, [*region_requirements(recovery), weakest(month, RTO_WEIGHT)])


# Failback

FAILBACK_STEPS = {
    "export": SAVE,
    "promote": PROMOTE,
    "redirect": SEND,
    "resync": FOLLOW,
    "stop_writes": STOP,
    "verify": COMPARE,
}
FAILBACK_DOWNTIME_WEIGHT = 3  # an early redirect weighs 1


def order_in(data: Any) -> list[str] | None:
    """Parse `FAILBACK` into the model's step names, or return None if it's blank."""
    steps = list(list_of(model_choice(FAILBACK_STEPS))(data, "FAILBACK"))
    for name, step in FAILBACK_STEPS.items():
        if steps and steps.count(step) != 1:
            message = ngettext(
                'FAILBACK lists "{step}" {n} time. Expected it exactly once.',
                'FAILBACK lists "{step}" {n} times. Expected it exactly once.',
                steps.count(step),
                step=name,
            )
            raise ValidationError(message)
    return steps or None


@register(
    "recovery.failback", title=N_("The failback loses no payments and takes the bank down only briefly"), examples=[[]]
)
def failback(t: Trial, schedule: Schedule) -> float:
    skip_if_untouched(t, "FAILBACK")
    return score_shares(t, _failback_requirements(parse_plan(t, order_in)))


def _cutover_s(order: list[str]) -> tuple[float, float]:
    """Return when the outage starts and ends. An early redirect doesn't end it, and may even start it."""
    cutover = [order.index(step) for step in (STOP, PROMOTE, SEND)]
    lengths_s = [MINUTE_S * MINUTES[step] for step in order]
    return sum(lengths_s[: min(cutover)]), sum(lengths_s[: max(cutover) + 1])


def _failback_requirements(order: list[str]) -> list[Requirement]:
    result = fail_back(order)
    violations = []
    if result.unsaved:
        violations.append(_('"resync" runs before "export", so it erases the payments that only us-east-1 had.'))
    if result.two_primaries:
        violations.append(_('"promote" runs before "stop_writes", so both regions accept payments at the same time.'))
    if result.behind:
        violations.append(_('us-east-1 is promoted without a "verify" that covers the final payment from us-west-2.'))
    if result.nobody:
        redirect_text = _('"redirect" runs before "promote", so customers reach a region that isn\'t ready.')
    else:
        redirect_text = _("Customers are redirected only after us-east-1 is ready.")
    start_s, end_s = _cutover_s(order)
    unsafe = [safety(False, text) for text in violations]
    downtime = _downtime(end_s - start_s, RTO_S, FAILBACK_DOWNTIME_WEIGHT)
    return [*unsafe, target(not result.nobody, redirect_text), downtime]


# Drill schedule

YEAR = 2027
RESTORE, OTHER_REGION, DISASTER = TESTS = ("restore", "region", "disaster")
DRILLS = {"restore": RESTORE, "failover": OTHER_REGION, "disaster": DISASTER}
APART_D = {RESTORE: RESTORE_GAP_MAX_D, OTHER_REGION: 100, DISASTER: 366}  # the longest gap between drills, in days
QUIET = ((11, 15), (1, 10))  # the first and last days of the change freeze, as (month, day)
BAD_DATES_MAX = 3  # this many cost all the credit for one kind of drill
Drill = tuple[str, datetime.date]


def _drill(value: Any, path: str) -> Drill:
    if not isinstance(value, list | tuple) or len(value) != 2:
        raise invalid(path, value, _('a pair such as ("restore", "{year}-03-01")', year=YEAR))
    kind = model_choice(DRILLS)(value[0], at(path, 0))
    try:
        day = datetime.date.fromisoformat(value[1])
    except TypeError, ValueError:
        day = datetime.date.min  # rejected below, with the same message as a wrong year
    if day.year != YEAR:
        raise invalid(at(path, 1), value[1], _('a date in {year}, such as "{year}-03-01"', year=YEAR))
    return kind, day


def tests_in(data: Any) -> list[Drill] | None:
    """Parse the drills in `CALENDAR`, or return None if it's blank."""
    return list(list_of(_drill)(data, "CALENDAR")) or None


def _frequency(name: str, days: list[datetime.date], limit_d: int) -> Requirement:
    if not days:
        return target(False, _('There\'s no "{name}" drill in {year}.', name=name, year=YEAR))
    # The schedule repeats, so the last gap ends with next year's first drill.
    repeating = [*days, days[0].replace(year=YEAR + 1)]
    gap_d, start = max(((later - earlier).days, earlier) for earlier, later in pairwise(repeating))
    text = ngettext(
        'Longest gap between "{name}" drills: {n} day, starting {start} (limit: {limit}).',
        'Longest gap between "{name}" drills: {n} days, starting {start} (limit: {limit}).',
        gap_d,
        name=name,
        start=start,
        limit=limit_d,
    )
    return at_most(gap_d, limit_d, text)


def _bad_dates(name: str, days: list[datetime.date], taken: set[datetime.date]) -> list[str]:
    """Explain each date that a risky drill (any but a restore) can't use. Adds all of `days` to `taken`."""
    freeze_start, freeze_end = QUIET  # the freeze spans New Year's Day
    problems = []
    for day in days:
        if day in taken:
            text = N_('The "{name}" drill on {day} shares its date with another risky drill.')
            problems.append(_(text, name=name, day=day))
        elif day.weekday() >= FRIDAY:
            problems.append(_('The "{name}" drill on {day} falls on a Friday or a weekend.', name=name, day=day))
        elif (day.month, day.day) >= freeze_start or (day.month, day.day) <= freeze_end:
            problems.append(_('The "{name}" drill on {day} falls within the change freeze.', name=name, day=day))
        taken.add(day)
    return problems


@register("recovery.calendar", title=N_("Drills are frequent enough and avoid risky dates"), examples=[[]])
def calendar(t: Trial, schedule: Schedule) -> float:
    drills = parse_plan(t, tests_in)
    taken: set[datetime.date] = set()
    requirements = []
    for name, kind in DRILLS.items():
        days = sorted(day for drill_kind, day in drills if drill_kind == kind)
        targets = [_frequency(name, days, APART_D[kind])]
        if kind != RESTORE and (problems := _bad_dates(name, days, taken)):
            targets.append(at_most(len(problems), 0, " ".join(problems[:BAD_DATES_MAX]), zero_at=BAD_DATES_MAX))
        other_risky_days = [day for drill_kind, day in drills if drill_kind not in (kind, RESTORE)]
        requirements.append(weakest([*targets, *drill_limits(name, days, other_risky_days)]))
    return score_shares(t, requirements)
