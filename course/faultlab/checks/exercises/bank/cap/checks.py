"""Checks for `CAP`, the bank's policies for a network partition (capstone, task 1). There are no hidden test cases."""

from functools import lru_cache

from faultlab.checks.exercises.bank.bank_plans import choice_in
from faultlab.checks.exercises.bank.inherited import skip_if_untouched
from faultlab.checks.exercises.bank.requirements import weakest
from faultlab.checks.exercises.bank.rules.overdrafts import OVERDRAFT_BUDGET_USD
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging.plans.shares import score_shares
from faultlab.checks.judging.schema import parse_plan
from faultlab.checks.judging.scoring import Requirement, all_of, at_least, at_most, safety, target
from faultlab.formatting import percent_down
from faultlab.i18n import N_, _, number
from faultlab.models.bank.cut import AUDIT, BALANCES, FRAUD, HISTORY, KINDS, PREFERENCES, Choice, Outcome, cut

SERVED = 0.80  # the fraction of withdrawals that must succeed in us-west-2
SEEDS = [1, 2, 3]
WRITES_WEIGHT = 4  # reads weigh 1
TITLES = {
    BALANCES: N_("Customers can withdraw cash, overdrafts stay within budget, and balances end up correct"),
    HISTORY: N_("The transaction history stays available and loses nothing"),
    PREFERENCES: N_("Preferences stay available and converge on the latest value"),
    FRAUD: N_("Every payment is counted, and stolen cards are detected"),
    AUDIT: N_("Every action is recorded, and auditors never get an incomplete log"),
}


@lru_cache
def _worst_outcome(kind: str, policy: Choice) -> Outcome:
    runs = [cut(kind, policy, seed) for seed in SEEDS]
    return Outcome(
        served=min(run.served for run in runs),
        answered=min(run.answered for run in runs),
        missing=max(run.missing for run in runs),
        overdrawn_usd=max(run.overdrawn_usd for run in runs),
        incomplete=max(run.incomplete for run in runs),
    )


def _requirements(kind: str, policy: Choice) -> list[Requirement]:
    result = _worst_outcome(kind, policy)
    intact = not result.missing
    missing = number(result.missing)
    writes = _("Writes accepted in us-west-2: {actual} (required: 100%).", actual=percent_down(result.served))
    reads = _("Reads served in us-west-2: {actual} (required: 100%).", actual=percent_down(result.answered))
    entries = _("Entries lost in the merge: {n} (allowed: 0).", n=missing)
    writable = result.served == 1
    readable = result.answered == 1

    if kind == BALANCES:
        balances = _("Balances that are wrong after the merge: {n} (allowed: 0).", n=missing)
        return [_withdrawals(result), target(readable, reads), safety(intact, balances)]
    if kind == HISTORY:
        return [target(writable, writes, WRITES_WEIGHT), target(readable, reads), safety(intact, entries)]
    if kind == PREFERENCES:
        latest = _("Customers left with anything but their latest value after the merge: {n} (allowed: 0).", n=missing)
        return [weakest([target(writable, writes), target(intact, latest)], WRITES_WEIGHT), target(readable, reads)]
    if kind == FRAUD:
        stolen = _("Stolen cards that the merged counts fail to detect: {n} (allowed: 0).", n=missing)
        return [safety(writable, writes), safety(readable, reads), safety(intact, stolen)]
    misled = _("Incomplete logs given to auditors: {n} (allowed: 0).", n=number(result.incomplete))
    return [safety(writable, writes), safety(not result.incomplete, misled), safety(intact, entries)]


def _withdrawals(result: Outcome) -> Requirement:
    text = N_("Withdrawals that succeed in us-west-2: {actual} (required: at least {goal}).")
    served = at_least(result.served, SERVED, _(text, actual=percent_down(result.served), goal=percent_down(SERVED)))
    text = N_("Total overdrafts: ${actual} (budget: ${limit}).")
    text = _(text, actual=number(result.overdrawn_usd), limit=number(OVERDRAFT_BUDGET_USD))
    return weakest([served, at_most(result.overdrawn_usd, OVERDRAFT_BUDGET_USD, text)], WRITES_WEIGHT)


def _register(kind: str) -> None:
    @register(f"cap.{kind}", title=TITLES[kind], examples=[[]])
    def run(t: Trial, schedule: Schedule) -> float:
        skip_if_untouched(t, "CAP", kind)
        policy = parse_plan(t, lambda data: choice_in(data, kind))
        requirements = _requirements(kind, policy)
        if kind == BALANCES:
            # A near miss is measured on the withdrawals that fail, not on those that succeed.
            withdrawals = requirements[0]
            failures = at_most(1 - _worst_outcome(kind, policy).served, 1 - SERVED, withdrawals.text)
            requirements[0] = all_of([withdrawals, failures], withdrawals.text, WRITES_WEIGHT)
        return score_shares(t, requirements)


for _kind in KINDS:
    _register(_kind)
