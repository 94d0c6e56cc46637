"""Released names of `faultlab.checks.backup_plan`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from faultlab.checks.exercises.backup.plan_report import DISASTER_NAMES, simulate
from faultlab.checks.exercises.backup.plan_schema import plan_in, public_name
from faultlab.checks.judging import Trial
from faultlab.checks.judging.schema import ValidationError, parse_plan
from faultlab.i18n import _
from faultlab.models.backup_plan import BANK, Plan


def read_of(t: Trial, names: Sequence[str] = tuple(BANK)) -> Plan:
    """The learner's plan for these kinds of data."""
    return parse_plan(t, lambda data: plan_in(data, names))


def each(t: Trial, cases: Iterable[tuple[str, str]], judged: Callable[[Plan, str, str], tuple[bool, str]]) -> float:
    """The share of these cases, each a kind of data and a disaster, of which `judged` says that all is well.

    Each kind of data is read by itself, so a slip of the pen in one costs nothing in the others.
    """
    data = t.value(t.objects[0])
    found, attempted = [], False
    for name, disaster in cases:
        try:
            plan = plan_in(data, [name])
        except ValidationError as wrong:
            attempted = True
            found.append((False, str(wrong)))
        else:
            attempted = attempted or plan is not None
            found.append(judged(plan or Plan({}), name, disaster))
    if not attempted:
        t.not_attempted()
    return t.part_of(found)


def survive(t: Trial, cases: Iterable[tuple[str, str]]) -> float:
    """The share of these cases, each a kind of data and a disaster, that end as they should."""

    def judged(plan: Plan, name: str, disaster: str) -> tuple[bool, str]:
        recovery, why = simulate(plan, name, disaster)
        return recovery.met, f"{recovery.describe(f'{public_name(name)}, {_(DISASTER_NAMES[disaster])}')} {why}"

    return each(t, cases, judged)
