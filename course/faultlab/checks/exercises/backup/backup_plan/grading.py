"""The requirements of each backup plan check, with their shares."""

import math
from collections.abc import Sequence
from dataclasses import replace

from faultlab.checks.exercises.backup.backup_plan import month, review, rules
from faultlab.checks.exercises.backup.backup_plan import waste as backup_plan_waste
from faultlab.checks.exercises.backup.backup_plan.targets import NEEDS
from faultlab.checks.exercises.backup.plan_schema import public_name
from faultlab.checks.judging.scoring import Requirement, all_of, at_most, safety, target
from faultlab.i18n import N_, _
from faultlab.models.backup_plan import BANK, Plan

# Each dataset's share of a check that covers all four, by what losing it would cost the bank.
DATASET_SHARES = {"transactions": 0.4, "profiles": 0.25, "documents": 0.25, "journal": 0.1}
# The shares of the budget check.
MONTH_SHARE, COST_SHARE, WASTE_SHARE = 0.5, 0.25, 0.25
MESSAGES_MAX = 3  # enough to show on a card


def without_violations(violations: Sequence[str], if_met: str) -> Requirement:
    return target(not violations, " ".join(violations[:MESSAGES_MAX]) or if_met)


def with_rules(requirement: Requirement, violations: Sequence[str]) -> Requirement:
    """A dataset earns its share only if it also follows the rules."""
    if requirement.is_safety or not violations:
        return requirement
    return without_violations(violations if requirement.met else [requirement.text, *violations], "")


def recovery_rules(plan: Plan, name: str) -> Requirement:
    if_met = _("{name} follows the recovery rules.", name=public_name(name))
    return without_violations(review.recovery_violations(plan, name), if_met)


def protection(plan: Plan, name: str) -> Requirement:
    """Protecting nothing is cheap and quiet, so those shares depend on this."""
    recovers = all(math.isfinite(rules.outcome(plan, name, disaster).downtime_h) for disaster in NEEDS[name])
    message = N_("{name} doesn't recover from all four disasters, so being cheap or quiet earns nothing.")
    return target(recovers, _(message, name=public_name(name)))


def combined(parts: Sequence[Requirement], if_met: str, weight: float) -> Requirement:
    misses = [part.text for part in parts if not part.met]
    return all_of(parts, " ".join(misses[:MESSAGES_MAX]) or if_met, weight)


def running_costs(plan: Plan, cost: Requirement) -> list[Requirement]:
    """Return the budget check's requirements: the bill, no waste, and each dataset's ordinary month."""
    protected = {name: protection(plan, name) for name in BANK}
    waste = without_violations(backup_plan_waste.violations(plan), _("Every entry is useful."))
    testing = month.restore_test_time(plan)
    test_time = at_most(testing.actual, testing.limit, testing.consequence)
    requirements = [
        combined([*protected.values(), cost], cost.text, COST_SHARE),
        combined([*protected.values(), waste, test_time], waste.text, WASTE_SHARE),
    ]
    for name in BANK:
        measures = month.measures(plan, name)
        requirements += [safety(False, each.consequence) for each in measures if each.is_safety and not each.is_met]
        limits = [at_most(each.actual, each.limit, each.consequence) for each in measures if not each.is_safety]
        if_met = _("{name} stays within every limit in an ordinary month.", name=public_name(name))
        requirements.append(combined([protected[name], *limits], if_met, MONTH_SHARE * DATASET_SHARES[name]))
    return requirements


def weighted(requirement: Requirement, name: str) -> Requirement:
    return replace(requirement, weight=DATASET_SHARES[name])
