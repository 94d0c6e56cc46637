"""The explanations that a backup plan's cards and its workbench share."""

from faultlab.checks.exercises.backup.backup_plan import review, rules
from faultlab.checks.exercises.backup.backup_plan.targets import DAY_H, YEARS, needs_of, recovery_of
from faultlab.checks.exercises.backup.plan_schema import LOCATIONS, public_name
from faultlab.checks.judging.plans.recovery_targets import Recovery
from faultlab.formatting import duration
from faultlab.i18n import N_, _, number, years
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import BANK, Outcome, Plan
from faultlab.quantities import HOUR_S

STEPS = {
    "notice": N_("detection"), "work out what to do": N_("improvising without a first_action"),
    "decide": N_("decision"), "promote": N_("promotion"), "clients follow": N_("client reconnection"),
    "try the standby": N_("futile failover"), "wait for the archive": N_("backup retrieval"),
    "open the copy": N_("redirecting requests"), "load": N_("loading the backup"), "replay the log": N_("log replay"),
    "check": N_("verification"), "wait for the archived log": N_("log retrieval"),
}  # fmt: skip
REMARKS = {
    "not practised": N_("Failover is slower because restores aren't tested at least every 92 days."),
    "no alarm": N_("No alert fired when the backups stalled."),
    "false alarms": N_("The alert also fires during normal operation, so the team muted it."),
}
REASONS = {
    "no copy": N_("No usable backup is left."),
    "never restored": N_("The backups are unusable because restores aren't tested at least every 92 days."),
    "too short": N_("The last good backup had expired by the time it was needed."),
    "not locked": N_("The attacker deleted every backup that wasn't immutable."),
}


def simulate(plan: Plan, name: str, disaster: str, outcome: Outcome | None = None) -> tuple[Recovery, str]:
    """Return how a dataset fares in a disaster, and why. Pass the `outcome` of a variation on it to explain that."""
    needs = needs_of(name, disaster)
    outcome = outcome or rules.outcome(plan, name, disaster)
    why = explain(outcome)
    if outcome.way == model.RESTORE and (copy := outcome.copy):
        source = N_("Restored from the {kind} backup in {location} (interval: {interval}).")
        interval = duration(copy.every_h * HOUR_S)
        why = _(source, kind=public_name(copy.kind), location=LOCATIONS[copy.place], interval=interval) + f" {why}"
    return recovery_of(outcome, needs), why


def explain(outcome: Outcome) -> str:
    """Break the downtime into its steps, or say why there's no recovery."""
    if outcome.reason:
        return _(REASONS[outcome.reason])
    steps = " + ".join(f"{_(STEPS[name])} {duration(hours * HOUR_S)}" for name, hours in outcome.steps if hours)
    sentences = [_("Downtime = {steps}.", steps=steps)] if steps else []
    if outcome.remark:
        sentences.append(_(REMARKS[outcome.remark]))
    return " ".join(sentences)


def retention(plan: Plan, name: str) -> tuple[bool, str]:
    """Return whether a dataset complies with the retention law, and the evidence."""
    kept_years = model.kept_years(plan, BANK[name])
    if kept_years:
        text = N_("{name}: monthly backups are retained for {kept}. The law requires {required}.")
    else:
        text = N_(
            "{name} has no backup that runs at least monthly and is stored outside the primary zone. The law requires "
            "keeping one for {required}."
        )
    kept = duration(kept_years * model.YEAR_D * DAY_H * HOUR_S)
    return kept_years >= YEARS, _(text, name=public_name(name), kept=kept, required=years(YEARS))


def total_cost(plan: Plan) -> str:
    usd = model.total_usd_month(plan)
    return _(
        "The plan costs ${usd} a month, and the budget is ${budget}.",
        usd=number(usd),
        budget=number(review.BUDGET_USD_MONTH),
    )
