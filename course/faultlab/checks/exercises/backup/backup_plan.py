"""Checks for the backup plan (exercise 3.3, task 3).

`faultlab.models.backup_plan` computes the worst case of each disaster, so there are no hidden test cases. A test case
lists disasters or datasets. Only `backup_plan.budget` parses the plan strictly.

Revision 2 of the contract added the rules in `_rules.py`. Revision 4 added `_review.py`, `_month.py`, `_waste.py`, and
the scoring in `_grading.py`. Each applies only to a notebook that declares it.
"""

import math
from collections.abc import Callable, Sequence
from dataclasses import replace

from faultlab._format import price
from faultlab.checks.exercises.backup import _grading, _review, _rules, plan_report
from faultlab.checks.exercises.backup._starter import STARTER as _STARTER
from faultlab.checks.exercises.backup.plan_report import DISASTER_NAMES, backup_report, retention, simulate
from faultlab.checks.exercises.backup.plan_schema import LOCATIONS, parse, plan_in, public_name
from faultlab.checks.judging import Schedule, Trial, _revisions, register
from faultlab.checks.judging._shares import score_shares
from faultlab.checks.judging.schema import parse_plan
from faultlab.checks.judging.scoring import Requirement, at_most, safety, score, target
from faultlab.i18n import N_, _
from faultlab.models.backup_plan import BANK, Plan, bill, total_usd_month

__all__ = ["backup_report"]

ORDINARY = ["zone", "region", "mistake", "damage"]  # the disasters that each dataset's own check covers


def _is_revised(t: Trial) -> bool:
    return _revisions.applies(t, "backup_plan", 2)


def _is_current(t: Trial) -> bool:
    return _revisions.applies(t, "backup_plan", _review.REVISION)


def _advise(t: Trial, violations: Sequence[str]) -> None:
    if violations:
        _revisions.advise(t, violations[0])


def _skip_if_unchanged(t: Trial, plan: Plan, names: Sequence[str] = tuple(BANK)) -> None:
    # `plan.first` isn't compared: every dataset shares it, so editing it isn't an attempt at any one dataset.
    starter = plan_in(_STARTER, names) if _is_revised(t) else None
    if starter and (plan.copies, plan.practice_d) == (starter.copies, starter.practice_d):
        t.not_attempted()


def _penalties(t: Trial, violations: Sequence[str]) -> list[Requirement]:
    """Turn violations of revision 2's rules into missed requirements. An older notebook only gets a note."""
    if violations and not _is_revised(t):
        _revisions.advise(t, violations[0])
        return []
    return [target(False, violation) for violation in violations]


def _capped_score(t: Trial, results: Sequence[Requirement]) -> float:
    credit_max = _rules.MISS_CREDIT_MAX if _is_revised(t) else 1
    capped = [result if result.met else replace(result, credit=min(result.credit, credit_max)) for result in results]
    return score(t, capped)


def _with_units(t: Trial, data: object) -> object:
    return _rules.with_units(data) if _is_revised(t) else data


def _recovery_requirement(t: Trial, plan: Plan, name: str, disaster: str) -> Requirement:
    revised_outcome = _rules.outcome(plan, name, disaster) if _is_revised(t) else None
    recovery, why = simulate(plan, name, disaster, revised_outcome)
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
    """Score each dataset, given its `violations` of revision 4. An invalid dataset loses only its own share."""
    parsed = parse_plan(t, lambda data: parse(_with_units(t, data)), lenient=True)
    _skip_if_unchanged(t, parsed.plan)
    results = {}
    for name in names:
        if name in parsed.errors:
            results[name] = target(False, str(parsed.errors[name]))
        elif _is_current(t):
            results[name] = _grading.with_rules(requirement(parsed.plan, name), violations(parsed.plan, name))
        else:
            results[name] = requirement(parsed.plan, name)
            _advise(t, violations(parsed.plan, name) if results[name].met else [])
    if _is_current(t):
        return score_shares(t, [_grading.weighted(result, name) for name, result in results.items()])
    return _capped_score(t, list(results.values()))


def _register_dataset(name: str, title: str) -> None:
    @register(f"backup_plan.{name}", title=title, examples=[ORDINARY])
    def run(t: Trial, disasters: Schedule) -> float:
        plan = parse_plan(t, lambda data: plan_in(_with_units(t, data), [name]), lenient=True)
        _skip_if_unchanged(t, plan, [name])
        recoveries = [_recovery_requirement(t, plan, name, disaster) for disaster in disasters]
        if _is_current(t):
            return score_shares(t, [*recoveries, _grading.recovery_rules(plan, name)])
        violations = _rules.recovery_violations(plan, name, disasters)
        if not violations and all(recovery.met for recovery in recoveries):
            _advise(t, _review.recovery_violations(plan, name))
        return _capped_score(t, recoveries + _penalties(t, violations))


_register_dataset("transactions", N_("Transactions meet their RTO and RPO in all four disasters"))
_register_dataset("profiles", N_("Profiles meet their RTO and RPO in all four disasters"))
_register_dataset("documents", N_("Documents meet their RTO and RPO in all four disasters"))
_register_dataset("journal", N_("The audit log meets its RTO and RPO in all four disasters"))


@register("backup_plan.years", title=N_("Monthly backups are retained for seven years"), examples=[list(BANK)])
def years(t: Trial, schedule: Schedule) -> float:
    def judge_retention(plan: Plan, name: str) -> Requirement:
        is_legal, evidence = retention(plan, name)
        if not is_legal:
            return safety(False, evidence)
        if _is_current(t):
            return target(True, evidence)
        warning = _rules.single_chain_warning(plan, name)
        penalties = _penalties(t, [warning]) if warning else []
        return penalties[0] if penalties else target(True, evidence)

    return _score_datasets(t, schedule, judge_retention, _review.history_violations)


@register("backup_plan.budget", title=N_("The plan is valid and affordable to run"), examples=[[]])
def budget(t: Trial, schedule: Schedule) -> float:
    plan = parse_plan(t, plan_in)
    _skip_if_unchanged(t, plan)
    usd = total_usd_month(plan)
    budget_usd = _rules.BUDGET_USD_MONTH if _is_revised(t) else plan_report.BUDGET_USD_MONTH
    if _is_current(t):
        budget_usd = _review.BUDGET_USD_MONTH
    text = plan_report.total_cost(plan, budget_usd)
    if usd > budget_usd:
        items = [
            f"{public_name(name)} ({public_name(copy.kind)}, {LOCATIONS[copy.place]}) {price(cost)}"
            for name, copy, cost in bill(plan)[:3]
        ]
        text += " " + _("Largest items: {items}.", items="; ".join(items))
    if _is_current(t):
        return score_shares(t, _grading.running_costs(plan, at_most(usd, budget_usd, text)))
    _advise(t, [violation for name in BANK for violation in _review.waste_violations(plan, name)])
    # Protecting nothing is free, so the budget earns points only for the datasets that the plan protects.
    no_share = N_("{name} is lost in every disaster that hits it, so it earns no share of these points.")
    unprotected = [target(False, _(no_share, name=public_name(name))) for name in BANK if not _is_protected(plan, name)]
    return _capped_score(t, [*unprotected, at_most(usd, budget_usd, text, weight=len(BANK) - len(unprotected))])


def _is_protected(plan: Plan, name: str) -> bool:
    """Return whether the dataset recovers from any disaster that affects it. The others cause zero downtime."""
    results = (simulate(plan, name, disaster) for disaster in ORDINARY)
    return any(0 < recovery.downtime_s < math.inf for recovery, _why in results)


def _register_disaster(disaster: str, title: str) -> None:
    @register(f"backup_plan.{disaster}", title=title, examples=[list(BANK)])
    def run(t: Trial, names: Schedule) -> float:
        def recovery(plan: Plan, name: str) -> Requirement:
            return _recovery_requirement(t, plan, name, disaster)

        def violations(plan: Plan, name: str) -> list[str]:
            return _review.optional_violations(plan, name, disaster)

        return _score_datasets(t, names, recovery, violations)


_register_disaster("ransom", N_("Every dataset recovers from a ransomware attack"))
_register_disaster("unreadable", N_("Every dataset recovers when one backup is unreadable"))
_register_disaster("stopped", N_("Every dataset recovers after its backups stall"))
