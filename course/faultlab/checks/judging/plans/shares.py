"""Scores a plan in the current exercises, by a rule that fits in one sentence.

A requirement earns its share of the check if it's met, half of that if it's at most 20% over a limit, and nothing
otherwise, and a safety violation forfeits the whole check. Copies that predate this rule use `scoring.score`.
"""

from collections.abc import Iterable

from faultlab.checks.judging.scoring import BEST_MISS, Requirement
from faultlab.checks.judging.trial import Trial
from faultlab.html_tags import FAILED, PARTIAL, PASSED
from faultlab.i18n import _, percent

NEAR_MISS = 0.2  # how far over a limit a result may be and still earn half of its share
ROUNDING = 1e-9


def part_earned(requirement: Requirement) -> float:
    """Return 1, 0.5, or 0. The credit of a default `at_most` is 1 minus the relative miss, so use it for limits."""
    if requirement.met:
        return 1.0
    return 0.5 if requirement.credit >= 1 - NEAR_MISS - ROUNDING else 0.0


def score_shares(t: Trial, requirements: Iterable[Requirement]) -> float:
    """Put each requirement on the card, and return the fraction of the points earned. Weights set the shares."""
    requirements = list(requirements)
    total_weight = sum(requirement.weight for requirement in requirements if not requirement.is_safety)

    def share_lost(requirement: Requirement) -> float:
        return 1.0 if requirement.is_safety else (1 - part_earned(requirement)) * requirement.weight / total_weight

    def describe(miss: Requirement) -> str:
        if miss.is_safety:
            return miss.text
        return _("{what} This costs {share} of the check.", what=miss.text, share=as_percent(share_lost(miss)))

    misses = [requirement for requirement in requirements if not requirement.met]
    worst = max(misses, key=lambda miss: (miss.is_safety, share_lost(miss)), default=None)
    for requirement in requirements:
        if requirement.met:
            t.note(f"{PASSED.sign} {requirement.text}")
        elif part_earned(requirement) == 0:
            t.note(f"{FAILED.sign} {describe(requirement)}")
        elif requirement is not worst:  # the card's message has the worst miss, and only ✗ notes are deduplicated
            t.note(f"{PARTIAL.sign} {describe(requirement)}")
    if worst is None:
        t.remark = ""
        return 1.0
    if worst.is_safety:
        t.fail(_("Safety violation, so this check earns no points. {what}", what=worst.text))
    earned = 1 - sum(share_lost(miss) for miss in misses)
    t.remark = describe(worst)
    if len(misses) > 1:  # the sidebar and the feedback show only this message
        rest = as_percent(1 - earned - share_lost(worst))
        t.remark += " " + _("Other unmet requirements cost {share} more.", share=rest)
    if earned < ROUNDING:
        t.fail(t.remark)
    return min(earned, BEST_MISS)


def as_percent(share: float) -> str:
    """A miss always costs at least the 1% that `BEST_MISS` takes, so the card never says 0%."""
    return percent(max(share, 1 - BEST_MISS), 0)
