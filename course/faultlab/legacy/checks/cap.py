"""The pass-or-fail requirements that the `cap` checks used before they gave partial credit."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from faultlab.checks.exercises.bank.cap import OVERDRAWN_USD_MAX, SEEDS, SERVED
from faultlab.i18n import _, number
from faultlab.models.bank.cut import AUDIT, BALANCES, FRAUD, HISTORY, PREFERENCES, Choice, Outcome, cut


class Need(NamedTuple):
    """Whether an outcome is good enough, and the sentence that says so."""

    met: Callable[[Outcome], bool]
    told: Callable[[Outcome], str]


def percent(share: float) -> str:
    return number(100 * share, 0)


CASH = Need(
    lambda o: o.served >= SERVED,
    lambda o: _("The west serves {n}% of the withdrawals that the accounts allow; the bank demands {least}%.",
                n=percent(o.served), least=percent(SERVED)),
)  # fmt: skip
OVERDRAWN = Need(
    lambda o: o.overdrawn_usd <= OVERDRAWN_USD_MAX,
    lambda o: _("Accounts that were emptied on both sides are overdrawn by ${usd}; the bank bears ${most}.",
                usd=number(o.overdrawn_usd), most=number(OVERDRAWN_USD_MAX)),
)  # fmt: skip
BALANCE_LEFT = Need(
    lambda o: not o.missing,
    lambda o: _("After the merge {n} balances do not know what the other side has paid out.", n=number(o.missing)),
)
CHANGES = Need(lambda o: o.served > 0, lambda o: _("The west takes {n}% of the changes.", n=percent(o.served)))
ENTRIES = Need(lambda o: not o.missing, lambda o: _("After the merge {n} entries are missing.", n=number(o.missing)))
ONE_VALUE = Need(
    lambda o: not o.missing,
    lambda o: _("After the merge {n} customers have no single, newest value.", n=number(o.missing)),
)
STOLEN = Need(
    lambda o: not o.missing,
    lambda o: _("After the merge {n} stolen cards are not found: no side counted enough.", n=number(o.missing)),
)
ANSWERS = Need(lambda o: o.answered > 0, lambda o: _("The west answers {n}% of the questions.", n=percent(o.answered)))
COMPLETE = Need(
    lambda o: not o.incomplete,
    lambda o: _("Auditors got {n} lists that lacked entries, and took them for complete.", n=number(o.incomplete)),
)

NEEDS = {
    BALANCES: (CASH, OVERDRAWN, BALANCE_LEFT, ANSWERS),
    HISTORY: (CHANGES, ENTRIES, ANSWERS),
    PREFERENCES: (CHANGES, ONE_VALUE, ANSWERS),
    FRAUD: (CHANGES, STOLEN, ANSWERS),
    AUDIT: (CHANGES, ENTRIES, COMPLETE),
}


def found(kind: str, outcome: Outcome) -> list[tuple[bool, str]]:
    return [(need.met(outcome), need.told(outcome)) for need in NEEDS[kind]]


def worst(kind: str, choice: Choice) -> list[tuple[bool, str]]:
    """What the least lucky of the runs comes to."""
    runs = [found(kind, cut(kind, choice, seed)) for seed in SEEDS]
    return min(runs, key=lambda run: sum(met for met, _told in run))
