"""Checks for `CONSISTENCY`, which routes reads, and `merge`, which resolves conflicts (capstone, task 4)."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cache, wraps
from typing import Any, NamedTuple

from faultlab.checks.exercises.bank.bank_plans import route_in
from faultlab.checks.exercises.bank.consistency.profile_merge import _TIE, ProfileMerge, _check_ties
from faultlab.checks.exercises.bank.inherited import skip_if_untouched
from faultlab.checks.judging import Check, Schedule, Trial, register
from faultlab.checks.judging.plans.shares import score_shares
from faultlab.checks.judging.schema import ValidationError, parse_plan
from faultlab.checks.judging.scoring import Requirement, target
from faultlab.checks.judging.specs.engine import add_spec
from faultlab.formatting import percent_up
from faultlab.i18n import N_, _
from faultlab.models.bank.reads import play
from faultlab.sim.history import VIOLATED, Verdict, linearizable, monotonic_reads, read_your_writes
from faultlab.sim.history.operations import History

SEEDS = range(1, 9)


class Need(NamedTuple):
    writers: int  # how many clients write the data
    promises: Sequence[Callable[[History], Verdict]]  # the guarantees that this kind of read needs
    primary_max: float  # the largest share of the reads that may go to the primary


MONEY = Need(writers=3, promises=(linearizable,), primary_max=1.0)  # reads that the bank acts on
OWN = Need(writers=1, promises=(read_your_writes, monotonic_reads), primary_max=0.2)  # a customer's own data
OLD = Need(writers=1, promises=(), primary_max=0.5)  # data that may be stale
NEEDS = {
    "withdrawal": MONEY,
    "credit limit": MONEY,
    "displayed balance": OWN,
    "profile": OWN,
    "offers": OLD,
    "statistics": OLD,
}
BROKEN = {
    linearizable: N_("{name}: The bank can move or lend money based on a stale read."),
    read_your_writes: N_("{name}: Customers can miss their own writes."),
    monotonic_reads: N_("{name}: Customers can see their data go back in time."),
}


@cache
def _simulate(need: Need, place: str) -> tuple[tuple[bool, ...], float]:
    """Return whether each guarantee holds, and the fraction of reads that reach the primary."""
    runs = [play(place, need.writers, seed) for seed in SEEDS]
    holds = tuple(all(guarantee(run.history).status != VIOLATED for run in runs) for guarantee in need.promises)
    return holds, sum(run.primary for run in runs) / len(runs)


def findings(name: str, place: str) -> list[tuple[bool, str]]:
    """Return (is_met, message) for each guarantee that a kind of read needs, and last for the primary's load."""
    need = NEEDS[name]
    holds, primary_share = _simulate(need, place)
    results = []
    for guarantee, is_met in zip(need.promises, holds, strict=True):
        text = N_("{name}: Reads are as fresh as they need to be.") if is_met else BROKEN[guarantee]
        results.append((is_met, _(text, name=name)))
    text = N_("{name}: The primary serves {actual} of the reads (limit: {limit}).")
    load = _(text, name=name, actual=percent_up(primary_share), limit=percent_up(need.primary_max))
    return [*results, (primary_share <= need.primary_max, load)]


def _verdicts(data: Any) -> dict[str, Requirement] | None:
    """Return one result per kind of read, or None if the plan is blank. An invalid entry counts as misrouted."""
    results = {}
    for name in NEEDS:
        try:
            route = route_in(data, name)
        except ValidationError as error:
            results[name] = target(False, str(error))
            continue
        if route is None:
            return None
        *guarantees, load = [target(is_met, text) for is_met, text in findings(name, route)]
        results[name] = next((guarantee for guarantee in guarantees if not guarantee.met), load)
    return results


@register("consistency.reads", title=N_("Each read is fresh enough without overloading the primary"), examples=[[]])
def reads(t: Trial, schedule: Schedule) -> float:
    """`schedule` can limit the check to some kinds of reads."""
    skip_if_untouched(t, "CONSISTENCY")
    results = parse_plan(t, _verdicts)
    names = schedule or list(NEEDS)
    if len(set(results.values())) == 1 and not results[names[0]].met:
        t.fail(results[names[0]].text)  # the plan as a whole is invalid, so every read has the same error
    return score_shares(t, [replace(results[name], is_safety=NEEDS[name] is MONEY) for name in names])


def _with_ties(check: Check) -> Check:
    """A specification judges one call at a time, but the rule for ties compares two."""

    @wraps(check.run)
    def run(t: Trial, case: Schedule) -> float | None:
        credit = check.run(t, case)
        if case == _TIE.splitlines():
            _check_ties(t)
        return credit

    return replace(check, run=run) if check.name == "consistency.devices" else check


add_spec(ProfileMerge, _with_ties)
