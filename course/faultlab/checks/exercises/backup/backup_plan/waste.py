"""Finds the part of a backup plan's bill that no goal needs.

The search goes through a dataset's entries once, most expensive first, and replaces each with the cheapest alternative
that keeps every goal. It never changes an entry's kind or location, because those are design choices.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import lru_cache, partial
from itertools import product
from typing import NamedTuple

from faultlab.checks.exercises.backup.backup_plan import month, review, rules
from faultlab.checks.exercises.backup.backup_plan.targets import AFTER, NEEDS, YEARS, needs_of, recovery_of
from faultlab.formatting import duration, price
from faultlab.i18n import N_, _
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import BANK, DAY_H, Copy, Plan
from faultlab.models.prices import CLASSES, MONTH_D
from faultlab.quantities import DAY_S, HOUR_S

WASTE_USD_MAX = 300  # leaves room for a spare local copy or faster storage, but not for a spare server
TRIMMED_RETENTION_D = 100  # outlasts a quarterly restore test, so only what's kept beyond this counts as waste

Goal = Callable[[Plan, str], bool]


class Saving(NamedTuple):
    usd: float
    name: str
    copy: Copy
    replacement: Copy | None  # None if the entry can be removed


def recovers(plan: Plan, name: str, disaster: str) -> bool:
    return recovery_of(rules.outcome(plan, name, disaster), needs_of(name, disaster)).met


def meets_required_goals(plan: Plan, name: str) -> bool:
    return (
        model.kept_years(plan, BANK[name]) >= YEARS
        and all(recovers(plan, name, disaster) for disaster in NEEDS[name])
        and not review.history_violations(plan, name)
        and not review.recovery_violations(plan, name)
        and all(measure.is_met for measure in month.measures(plan, name))
    )


OPTIONAL_GOALS: tuple[Goal, ...] = (
    *(partial(recovers, disaster=disaster) for disaster in AFTER),
    lambda plan, name: not review.ransomware_violations(plan, name),
    lambda plan, name: not review.bad_backup_violations(plan, name),
)


def alternatives(name: str, copy: Copy) -> Iterator[Copy]:
    """Yield the entry in each storage class, with or without a thinner schedule and a shorter retention."""
    if copy.kind == model.STANDBY:
        return
    intervals_h = [copy.every_h]
    thinned_h = MONTH_D * DAY_H if review.is_archive(copy) else DAY_H
    if copy.kind == model.FULL and copy.every_h < thinned_h:
        intervals_h.append(thinned_h)
    retentions_d = [copy.keep_d]
    if not review.is_archive(copy) and copy.keep_d > TRIMMED_RETENTION_D:
        retentions_d.append(TRIMMED_RETENTION_D)
    for every_h, keep_d, store in product(intervals_h, retentions_d, CLASSES.values()):
        alternative = replace(copy, every_h=every_h, keep_d=keep_d, store=store)
        if not any(review.usefulness_problems(name, alternative)):
            yield alternative


@lru_cache(maxsize=256)
def savings_of(
    name: str, copies: tuple[Copy, ...], first: tuple[tuple[str, str], ...], test_interval_d: float
) -> tuple[Saving, ...]:
    def plan_with(entries: list[Copy | None]) -> Plan:
        # With the loosest alert that's allowed, a tight threshold can't justify an entry.
        kept = tuple(entry for entry in entries if entry)
        return Plan({name: kept}, dict(first), {name: test_interval_d}, {name: month.latest_alert_h(name)})

    def cost(entry: Copy | None) -> float:
        return model.cost_usd_month(BANK[name], entry) if entry else 0.0

    entries: list[Copy | None] = list(copies)
    original = plan_with(entries)
    if not meets_required_goals(original, name):
        return ()  # until the dataset is protected, there's no telling which entries it needs
    goals = [meets_required_goals, *(goal for goal in OPTIONAL_GOALS if goal(original, name))]
    savings = []
    for index, copy in sorted(enumerate(copies), key=lambda item: -cost(item[1])):
        cheaper = [entry for entry in alternatives(name, copy) if cost(entry) < cost(copy)]
        for replacement in [None, *sorted(cheaper, key=cost)]:
            changed = plan_with([*entries[:index], replacement, *entries[index + 1 :]])
            if all(goal(changed, name) for goal in goals):
                entries[index] = replacement
                savings.append(Saving(cost(copy) - cost(replacement), name, copy, replacement))
                break
    return tuple(savings)


def advice(saving: Saving) -> str:
    if saving.replacement is None:
        text = _("Removing it saves {cost}.", cost=price(saving.usd))
    else:
        text = _(
            "Running it every {time} and keeping it for {retention} in {storage} storage saves {cost}.",
            time=duration(saving.replacement.every_h * HOUR_S),
            retention=duration(saving.replacement.keep_d * DAY_S),
            storage=saving.replacement.store.name,
            cost=price(saving.usd),
        )
    return review.about(saving.name, saving.copy, text)


def overspending(plan: Plan) -> list[str]:
    savings: list[Saving] = []
    for name, test_interval_d in plan.practice_d.items():
        copies = tuple(plan.copies.get(name, ()))
        savings += savings_of(name, copies, tuple(plan.first.items()), test_interval_d)
    total_usd = sum(saving.usd for saving in savings)
    if total_usd <= WASTE_USD_MAX:
        return []
    message = N_("No goal needs {cost} of the monthly bill, and the limit is {limit}. {advice}")
    largest = max(savings, key=lambda saving: saving.usd)
    return [_(message, cost=price(total_usd), limit=price(WASTE_USD_MAX), advice=advice(largest))]


def violations(plan: Plan) -> list[str]:
    """Return a message for each useless entry, or if there are none, for overspending."""
    useless = [violation for name in BANK for violation in review.waste_violations(plan, name)]
    return useless or overspending(plan)
