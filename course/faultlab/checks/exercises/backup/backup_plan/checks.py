"""Checks for the backup plan (exercise 3.3, task 3).

`faultlab.models.backup_plan` computes the worst case of each disaster, so there are no hidden test cases. A test case
lists disasters or datasets. Only `backup_plan.budget` parses the plan strictly.

The rules are in `rules.py`, `review.py`, `month.py`, and `waste.py`, and their shares are in `grading.py`.
"""

from collections.abc import Callable, Sequence

from faultlab.checks.exercises.backup import plan_report
from faultlab.checks.exercises.backup.backup_plan import grading, review, rules
from faultlab.checks.exercises.backup.backup_plan.starter import STARTER as _STARTER
from faultlab.checks.exercises.backup.backup_plan.targets import DISASTER_NAMES
from faultlab.checks.exercises.backup.plan_report import retention, simulate
from faultlab.checks.exercises.backup.plan_schema import LOCATIONS, parse, plan_in, public_name
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging.plans.shares import score_shares
from faultlab.checks.judging.schema import parse_plan
from faultlab.checks.judging.scoring import Requirement, at_most, safety, target
from faultlab.formatting import price
from faultlab.i18n import N_, _
from faultlab.models.backup_plan import BANK, Plan, bill, total_usd_month

ORDINARY = ["zone", "region", "mistake", "damage"]  # the disasters that each dataset's own check covers


def _skip_if_unchanged(t: Trial, plan: Plan, names: Sequence[str] = tuple(BANK)) -> None:
    # `plan.first` isn't compared: every dataset shares it, so editing it isn't an attempt at any one dataset.
    starter = plan_in(_STARTER, names)
    if starter and (plan.copies, plan.practice_d) == (starter.copies, starter.practice_d):
        t.not_attempted()


def _recovery_requirement(t: Trial, plan: Plan, name: str, disaster: str) -> Requirement:
    recovery, why = simulate(plan, name, disaster)
    text = recovery.describe(f"{public_name(name)}, {_(DISASTER_NAMES[disaster])}")
    if not recovery.met:
        text += f" {why}"
    return recovery.requirement(text, critical_rpo_s=recovery.rpo_s)


def _score_datasets(
    t: Trial,
    names: Sequence[str],
    requirement: Callable[[Plan, str], Requirement],
    violations: Callable[[Plan, str], Sequence[str]],
) -> float:
    """Score each dataset, given its `violations` of the rules. An invalid dataset loses only its own share."""
    parsed = parse_plan(t, lambda data: parse(rules.with_units(data)), lenient=True)
    _skip_if_unchanged(t, parsed.plan)
    results = []
    for name in names:
        if name in parsed.errors:
            result = target(False, str(parsed.errors[name]))
        else:
            result = grading.with_rules(requirement(parsed.plan, name), violations(parsed.plan, name))
        results.append(grading.weighted(result, name))
    return score_shares(t, results)


def _register_dataset(name: str, title: str) -> None:
    @register(f"backup_plan.{name}", title=title, examples=[ORDINARY])
    def run(t: Trial, disasters: Schedule) -> float:
        plan = parse_plan(t, lambda data: plan_in(rules.with_units(data), [name]), lenient=True)
        _skip_if_unchanged(t, plan, [name])
        recoveries = [_recovery_requirement(t, plan, name, disaster) for disaster in disasters]
        return score_shares(t, [*recoveries, grading.recovery_rules(plan, name)])


_register_dataset("transactions", N_("Transactions meet their RTO and RPO in all four disasters"))
_register_dataset("profiles", N_("Profiles meet their RTO and RPO in all four disasters"))
_register_dataset("documents", N_("Documents meet their RTO and RPO in all four disasters"))
_register_dataset("journal", N_("The audit log meets its RTO and RPO in all four disasters"))


@register("backup_plan.years", title=N_("Monthly backups are retained for seven years"), examples=[list(BANK)])
def years(t: Trial, schedule: Schedule) -> float:
    def judge_retention(plan: Plan, name: str) -> Requirement:
        is_legal, evidence = retention(plan, name)
        return target(True, evidence) if is_legal else safety(False, evidence)

    return _score_datasets(t, schedule, judge_retention, review.history_violations)


@register("backup_plan.budget", title=N_("The plan is valid and affordable to run"), examples=[[]])
def budget(t: Trial, schedule: Schedule) -> float:
    plan = parse_plan(t, plan_in)
    _skip_if_unchanged(t, plan)
    usd, budget_usd = total_usd_month(plan), review.BUDGET_USD_MONTH
    text = plan_report.total_cost(plan)
    if usd > budget_usd:
        items = [
            f"{public_name(name)} ({public_name(copy.kind)}, {LOCATIONS[copy.place]}) {price(cost)}"
            for name, copy, cost in bill(plan)[:3]
        ]
        text += " " + _("Largest items: {items}.", items="; ".join(items))
    return score_shares(t, grading.running_costs(plan, at_most(usd, budget_usd, text)))


def _register_disaster(disaster: str, title: str) -> None:
    @register(f"backup_plan.{disaster}", title=title, examples=[list(BANK)])
    def run(t: Trial, names: Schedule) -> float:
        def recovery(plan: Plan, name: str) -> Requirement:
            return _recovery_requirement(t, plan, name, disaster)

        def violations(plan: Plan, name: str) -> list[str]:
            return review.optional_violations(plan, name, disaster)

        return _score_datasets(t, names, recovery, violations)


_register_disaster("ransom", N_("Every dataset recovers from a ransomware attack"))
_register_disaster("unreadable", N_("Every dataset recovers when one backup is unreadable"))
_register_disaster("stopped", N_("Every dataset recovers after its backups stall"))
