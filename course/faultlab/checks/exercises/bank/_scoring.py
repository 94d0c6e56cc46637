"""Scores the bank's plans by the rule that the learner's copy states.

Revision 1 gives proportional credit, and revision 2 halves it for any miss. Revision 3 scores by shares, and adds the
rules in `_rules/`.
"""

import sys
from collections.abc import Iterable, Sequence

from faultlab.checks.judging import Trial, _revisions, scoring
from faultlab.checks.judging._shares import score_shares

TASK, MONTH_REVISION = "bank_plans", 3
MISS_FACTOR = 0.5  # in revision 2, multiplies the score of a check with any missed requirement


def has_month(t: Trial) -> bool:
    return _revisions.applies(t, TASK, MONTH_REVISION)


def caller_has_month() -> bool:
    """Like `has_month`, for a report function, which has only the variables of the notebook that called it."""
    declared = _revisions.highest(sys._getframe(2).f_globals.get(_revisions.VARIABLE))
    return declared.get(TASK, 1) >= MONTH_REVISION


def advise_on(t: Trial, requirements: Iterable[scoring.Requirement]) -> None:
    """Tell an older copy about the first of these requirements that it misses, at no cost."""
    for requirement in requirements:
        if not requirement.met:
            _revisions.advise(t, requirement.text)


def score(t: Trial, requirements: Sequence[scoring.Requirement], *, weakest: bool = False) -> float:
    """`weakest` applies only before revision 3."""
    if has_month(t):
        return score_shares(t, requirements)
    earned = scoring.score(t, requirements, weakest=weakest)
    if earned == 1 or not _revisions.applies(t, TASK, 2):
        return earned
    t.remark = min(requirements, key=lambda requirement: requirement.credit).text
    return earned * MISS_FACTOR
