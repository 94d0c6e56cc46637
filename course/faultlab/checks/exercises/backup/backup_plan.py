"""Checks for the backup plan (exercise 3.3, task 3).

`faultlab.models.backup_plan` computes the worst case of each disaster, so there are no hidden test cases. A test case
lists disasters or datasets. Only `backup_plan.budget` parses the plan strictly.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import replace

from faultlab._compat import retired_names
from faultlab.checks.exercises.backup import _rules, plan_report
from faultlab.checks.exercises.backup._starter import STARTER as _STARTER
from faultlab.checks.exercises.backup.plan_report import DISASTER_NAMES, backup_report, retention, simulate
from faultlab.checks.exercises.backup.plan_schema import LOCATIONS, parse, plan_in, public_name
from faultlab.checks.judging import Schedule, Trial, _revisions, register
from faultlab.checks.judging.schema import parse_plan
from faultlab.checks.judging.scoring import Requirement, at_most, safety, score, target
from faultlab.i18n import N_, _, number
from faultlab.models.backup_plan import BANK, Plan, bill, total_usd_month

__all__ = ["backup_report"]
__getattr__ = retired_names(__name__)

ORDINARY = ["zone", "region", "mistake", "damage"]


def _require_a_change(t: Trial, plan: Plan, names: Sequence[str] = tuple(BANK)) -> None:
    # The datasets share the first actions, so changing those doesn't count as an attempt at any one of them.
    starter = plan_in(_STARTER, names) if _revisions.applies(t, "backup_plan", 2) else None
    if starter and (plan.copies, plan.practice_d) == (starter.copies, starter.practice_d):
        t.not_attempted()


def _missed_since_revision_2(t: Trial, rules: Sequence[Requirement]) -> list[Requirement]:
    missed = [rule for rule in rules if not rule.met]
    if missed and not _revisions.applies(t, "backup_plan", 2):
        _revisions.advise(t, missed[0].text)
        return []
    return missed


def _score(t: Trial, rules: Sequence[Requirement]) -> float:
    most = _rules.MISS_CREDIT_MAX if _revisions.applies(t, "backup_plan", 2) else 1
    return score(t, [rule if rule.met else replace(rule, credit=min(rule.credit, most)) for rule in rules])


def _readable(t: Trial, data: object) -> object:
    return _rules.with_units(data) if _revisions.applies(t, "backup_plan", 2) else data


def _recovers(t: Trial, plan: Plan, name: str, disaster: str) -> Requirement:
    revised = _rules.outcome(plan, name, disaster) if _revisions.applies(t, "backup_plan", 2) else None
    recovery, why = simulate(plan, name, disaster, revised)
    text = recovery.describe(f"{public_name(name)}, {_(DISASTER_NAMES[disaster])}")
    return recovery.requirement(text if recovery.met else f"{text} {why}", critical_rpo_s=recovery.rpo_s)


def _score_datasets(t: Trial, names: Sequence[str], requirement: Callable[[Plan, str], Requirement]) -> float:
    """Give each dataset an equal share of the points. An invalid dataset loses only its own share."""
    parsed = parse_plan(t, lambda data: parse(_readable(t, data)), lenient=True)
    _require_a_change(t, parsed.plan)
    errors = parsed.errors
    return _score(t, [target(False, str(errors[n])) if n in errors else requirement(parsed.plan, n) for n in names])


def _register_dataset(name: str, title: str) -> None:
    @register(f"backup_plan.{name}", title=title, examples=[ORDINARY])
    def run(t: Trial, disasters: Schedule) -> float:
        plan = parse_plan(t, lambda data: plan_in(_readable(t, data), [name]), lenient=True)
        _require_a_change(t, plan, [name])
        rules = _rules.transaction_rules(plan) if name == "transactions" else []
        missed = _missed_since_revision_2(t, [target(met, why) for key, _label, met, why in rules if key in disasters])
        missed += _missed_since_revision_2(t, [target(False, late)] if (late := _rules.late_test(plan, name)) else [])
        return _score(t, [*(_recovers(t, plan, name, disaster) for disaster in disasters), *missed])


_register_dataset("transactions", N_("Transactions meet their RTO and RPO in all four disasters"))
_register_dataset("profiles", N_("Profiles meet their RTO and RPO in all four disasters"))
_register_dataset("documents", N_("Documents meet their RTO and RPO in all four disasters"))
_register_dataset("journal", N_("The audit log meets its RTO and RPO in all four disasters"))


@register("backup_plan.years", title=N_("Monthly backups are retained for seven years"), examples=[list(BANK)])
def years(t: Trial, schedule: Schedule) -> float:
    def complies(plan: Plan, name: str) -> Requirement:
        is_legal, evidence = retention(plan, name)
        if is_legal and (why := _rules.missing_fallback(plan, name)):
            return next(iter(_missed_since_revision_2(t, [target(False, why)])), target(True, evidence))
        return target(True, evidence) if is_legal else safety(False, evidence)

    return _score_datasets(t, schedule, complies)


@register("backup_plan.budget", title=N_("The plan is valid and stays within budget"), examples=[[]])
def budget(t: Trial, schedule: Schedule) -> float:
    plan = parse_plan(t, plan_in)
    _require_a_change(t, plan)
    usd = total_usd_month(plan)
    most = _rules.BUDGET_USD_MONTH if _revisions.applies(t, "backup_plan", 2) else plan_report.BUDGET_USD_MONTH
    text = plan_report.total_cost(plan, most)
    if usd > most:
        items = [f"{public_name(name)} ({public_name(copy.kind)}, {LOCATIONS[copy.place]}) ${number(cost)}"
                 for name, copy, cost in bill(plan)[:3]]  # fmt: skip
        text += " " + _("Largest items: {items}.", items="; ".join(items))
    # Protecting nothing is free, so the budget earns points only for the datasets that the plan protects.
    unprotected = [name for name in BANK if not _is_protected(plan, name)]
    missed = [target(False, _("{name} is lost in every disaster that hits it, so it earns no share of these points.",
                              name=public_name(name))) for name in unprotected]  # fmt: skip
    return _score(t, [*missed, at_most(usd, most, text, weight=len(BANK) - len(unprotected))])


def _is_protected(plan: Plan, name: str) -> bool:
    # Zero downtime means that the disaster didn't affect this dataset.
    return any(0 < simulate(plan, name, disaster)[0].downtime_s < math.inf for disaster in ORDINARY)


def _register_disaster(disaster: str, title: str) -> None:
    @register(f"backup_plan.{disaster}", title=title, examples=[list(BANK)])
    def run(t: Trial, names: Schedule) -> float:
        return _score_datasets(t, names, lambda plan, name: _recovers(t, plan, name, disaster))


_register_disaster("ransom", N_("Every dataset recovers from a ransomware attack"))
_register_disaster("unreadable", N_("Every dataset recovers when one backup is unreadable"))
_register_disaster("stopped", N_("Every dataset recovers after its backups stall"))
