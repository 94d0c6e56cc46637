"""The objectives of a disaster recovery plan, and the explanations that its cards and its workbench share."""

import math
from dataclasses import replace

from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.checks.judging.plans.recovery_targets import Recovery, limit
from faultlab.checks.judging.scoring import Requirement, all_of, at_most, safety, target
from faultlab.formatting import duration
from faultlab.i18n import N_, _, number, percent
from faultlab.models import dr_plan as model
from faultlab.models.dr_plan import DECIDE, FENCE, PLATFORM, PROMOTE, REDIRECT, STEP_NAMES, Failover, Outcome, Plan
from faultlab.models.dr_steps import HarmlessStep
from faultlab.models.failover import critical_path
from faultlab.models.region_loss import ACTIVE, BACKUP, PILOT
from faultlab.quantities import DAY_S, MINUTE_S, against

BUDGET_USD_MONTH = 15_000
RUNBOOK_MIN = model.FAILOVER_MIN_MAX  # the most minutes that a failover may take, including the DNS TTL
# Each data component's (RTO, RPO) after an accidental deletion, in minutes.
MISTAKE_MIN = {name: (240.0, 60.0) for name, component in PLATFORM.items() if component.data_gb}
MISTAKE_MIN["analytics"] = (1440.0, 1440.0)
# For each of the model's penalties, the pairs of steps that must run in this order.
ORDER = {
    model.NOTICE: [(model.NOTICE, step) for step in model.ACTIONS if step not in (model.NOTICE, model.TELL)],
    DECIDE: [(DECIDE, FENCE), (DECIDE, PROMOTE)],
    REDIRECT: [(PROMOTE, REDIRECT), (model.START, REDIRECT)],
    model.CHECK: [(REDIRECT, model.CHECK)],
    model.TELL: [(model.NOTICE, model.TELL)],
}
NO_BACKUPS = N_("It has no backups.")
UNTESTED = N_("Its backups are unusable because restores aren't tested at least once a month.")


def minutes(value: float) -> str:
    return duration(value * MINUTE_S)


def recovery_of(outcome: Outcome, rto_min: float, rpo_min: float) -> Recovery:
    return Recovery(*(value * MINUTE_S for value in (outcome.down_min, outcome.loss_min, rto_min, rpo_min)))


def objectives(plan: Plan, name: str) -> Requirement:
    """Require that the RTO and RPO that the plan declares are within the business's maximums."""
    choice, component = plan.choices[name], PLATFORM[name]
    text = _(
        "{name}: your RTO is {rto} (maximum: {rto_max}), and your RPO is {rpo} (maximum: {rpo_max}).",
        name=name,
        rto=_declared(choice.rto_min, component.rto_min_max),
        rto_max=limit(component.rto_min_max * MINUTE_S),
        rpo=_declared(choice.rpo_min, component.rpo_min_max),
        rpo_max=limit(component.rpo_min_max * MINUTE_S),
    )
    pairs = [(choice.rto_min, component.rto_min_max), (choice.rpo_min, component.rpo_min_max)]
    return all_of([at_most(declared, maximum, text) for declared, maximum in pairs if declared > maximum], text)


def _declared(value_min: float, maximum_min: float) -> str:
    return _("not set") if math.isinf(value_min) else against(value_min * MINUTE_S, maximum_min * MINUTE_S)


def region_outage(plan: Plan, name: str) -> tuple[Recovery, str]:
    """Return how a component fares in a region outage, and why. The app can't run without the database."""
    choice, component = plan.choices[name], PLATFORM[name]
    rto_min = min(choice.rto_min, component.rto_min_max)
    rpo_min = min(choice.rpo_min, component.rpo_min_max)
    outcomes = model.lose_region(plan)
    outcome = outcomes[name]
    database = outcomes.get(model.DATABASE, outcome)
    if name == "app" and database.down_min > outcome.down_min:
        return recovery_of(replace(outcome, down_min=database.down_min), rto_min, rpo_min), _("It waits for database.")
    recovery = recovery_of(outcome, rto_min, rpo_min)
    if recovery.meets_rpo:
        return recovery, _explain_downtime(plan, name, outcome)
    reasons = [] if recovery.meets_rto else [_explain_downtime(plan, name, outcome)]
    if choice.way != BACKUP and outcome.loss_min > model.LAG_MIN:
        reasons.append(_("Writes were lost to split-brain, because the old primary wasn't fenced before promotion."))
    elif choice.way == BACKUP and plan.restore_d <= model.RESTORE_D_MAX:
        reasons.append(_explain_backups(plan, name))
    return recovery, " ".join(reasons)


def _explain_downtime(plan: Plan, name: str, outcome: Outcome) -> str:
    strategy = plan.choices[name].way
    if strategy == ACTIVE:
        text = N_("Detection takes {detection}, and the DNS TTL adds {ttl}.")
        return _(text, detection=minutes(model.ACTIVE_MIN), ttl=minutes(plan.ttl_min))
    if strategy == BACKUP and plan.restore_d > model.RESTORE_D_MAX:
        return _(UNTESTED)
    failover = model.run_book(plan)
    if math.isinf(failover.switched_min):
        return _("The runbook has no redirect step, so clients never reach the second region.")
    stages = _explain_stages(plan, strategy, outcome, failover.switched_min + plan.ttl_min)
    return " ".join([stages, *_explain_penalties(failover)])


def _explain_penalties(failover: Failover) -> list[str]:
    return [_explain_flaw(failover, rule, penalty_min) for rule, penalty_min in failover.trouble if penalty_min]


def _explain_flaw(failover: Failover, rule: str, penalty_min: float) -> str:
    pairs = ORDER[rule]
    if penalty_min:  # blame a harmless step only if it's missing
        harmless = [name for name, timed in failover.timed.items() if isinstance(timed.step, HarmlessStep)]
        pairs = [(earlier, later) for earlier, later in pairs if later not in harmless]
    text = _explain_order(failover, rule, pairs)
    return text + " " + _("This adds {penalty}.", penalty=minutes(penalty_min)) if penalty_min else text


def _explain_stages(plan: Plan, strategy: str, outcome: Outcome, failover_min: float) -> str:
    values = {"failover": minutes(failover_min), "rest": minutes(outcome.down_min - failover_min)}
    if strategy == BACKUP:
        return _("The failover takes {failover}, and rebuilding from a backup takes another {rest}.", **values)
    if strategy == PILOT:
        return _("The failover takes {failover}, and starting its servers takes another {rest}.", **values)
    if plan.ready < model.READY_MIN:
        text = N_(
            "The failover takes {failover}, and adding servers takes another {rest}, because the capacity is "
            "{capacity} and a warm standby needs {needed}."
        )
        return _(text, capacity=percent(plan.ready, 2), needed=percent(model.READY_MIN), **values)
    return _("The failover itself takes {failover}.", failover=values["failover"])


def _explain_backups(plan: Plan, name: str) -> str:
    interval_min = plan.choices[name].copies_min
    if math.isinf(interval_min):
        return _(NO_BACKUPS)
    return _("The backup interval is {interval}.", interval=minutes(interval_min))


def deletion(plan: Plan, name: str) -> tuple[Recovery, str]:
    """Return how a component fares after an accidental deletion, and why."""
    recovery = recovery_of(model.mistake(plan)[name], *MISTAKE_MIN[name])
    has_backups = not math.isinf(plan.choices[name].copies_min)
    if has_backups and math.isinf(recovery.downtime_s):
        return recovery, _(UNTESTED)
    return recovery, _explain_backups(plan, name)


def _fencing(failover: Failover) -> Requirement:
    if FENCE not in failover.timed or failover.two_primaries:
        mistake = _explain_order(failover, FENCE, [(FENCE, PROMOTE)])
        return safety(False, mistake + " " + _("Both regions can accept writes (split-brain)."))
    return safety(True, _("The old primary is fenced before the standby is promoted."))


def runbook_requirements(plan: Plan) -> list[Requirement]:
    """Return the requirements for fencing, step order, speed, and drills, in a failover in which no step runs late."""
    failover = model.run_book(plan)
    flaws = [_explain_flaw(failover, rule, penalty_min) for rule, penalty_min in failover.trouble]
    order = target(not flaws, " ".join(flaws) or _("No ordering penalties apply."))
    return [_fencing(failover), order, _speed(plan, failover), _drills(plan)]


def _explain_order(failover: Failover, required: str, pairs: list[tuple[str, str]]) -> str:
    """Name the step that starts too early, or else the one that's missing. Each pair is (earlier, later)."""
    timed = failover.timed
    for earlier, step in pairs:
        if earlier in timed and step in timed and timed[step].begin < timed[earlier].end:
            text = N_("{step} starts at minute {begin}, but {before} doesn't finish until minute {end}.")
            begin, end = number(timed[step].begin), number(timed[earlier].end)
            return _(text, step=STEP_NAMES[step], begin=begin, before=STEP_NAMES[earlier], end=end)
    missing = [step for step in (required, *(earlier for earlier, _step in pairs)) if step not in timed]
    return _("The runbook has no {step} step.", step=STEP_NAMES[missing[0]])


def _speed(plan: Plan, failover: Failover) -> Requirement:
    if REDIRECT not in failover.timed:
        return target(False, _("The runbook has no redirect step, so clients never reach the second region."), weight=3)
    steps_min = failover.timed[REDIRECT].end
    total_min = failover.switched_min + plan.ttl_min
    text = _(
        "The failover takes {total}, and the limit is {limit}. Steps: {steps} ({path}). Penalties: {penalties}. "
        "DNS TTL: {ttl}.",
        total=against(total_min * MINUTE_S, RUNBOOK_MIN * MINUTE_S),
        limit=minutes(RUNBOOK_MIN),
        steps=minutes(steps_min),
        path=" → ".join(STEP_NAMES[step] for step in critical_path(failover.timed, REDIRECT)),
        penalties=minutes(failover.switched_min - steps_min),
        ttl=minutes(plan.ttl_min),
    )
    return at_most(total_min, RUNBOOK_MIN, " ".join([text, *_explain_penalties(failover)]), weight=3)


def _drills(plan: Plan) -> Requirement:
    interval = _("not set") if math.isinf(plan.drill_d) else duration(plan.drill_d * DAY_S)
    text = _("Drill interval: {interval} (maximum: 92 days).", interval=interval)
    if plan.drill_d > model.DRILL_D_MAX:
        text += " " + _("Without regular drills, manual steps take three times as long.")
    return at_most(plan.drill_d, model.DRILL_D_MAX, text)


def downtime_usd_month(read: Read) -> float:
    """Return the cost of one outage a year, spread over the months. A blank component is down for 48 hours."""
    outcomes = model.lose_region(read.plan) | dict.fromkeys(read.blank, model.NOTHING)
    return model.REGIONS_LOST_YEAR * model.loss_usd(outcomes) / model.MONTHS
