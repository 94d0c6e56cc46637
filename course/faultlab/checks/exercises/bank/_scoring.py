"""Revision 2 of the plans' contract: the mistakes that the steps teach are near misses, so a miss has to cost more."""

from collections.abc import Sequence

from faultlab.checks.judging import Trial, _revisions, scoring

BEST_MISS = 0.5


def score(t: Trial, requirements: Sequence[scoring.Requirement], *, weakest: bool = False) -> float:
    earned = scoring.score(t, requirements, weakest=weakest)
    if earned == 1 or not _revisions.applies(t, "bank_plans", 2):
        return earned
    t.remark = min(requirements, key=lambda one: one.credit).text
    return earned * BEST_MISS
