"""Which verdicts *Check and grade* may keep for the next click, on a server and on the site."""

from collections.abc import Sequence

from faultlab.checks.judging.results.card import GRADER_ERROR, NOT_ATTEMPTED, NOT_HERE, RIGHT, Verdict
from faultlab.checks.judging.warm_up import SETUPS


def first_change(old: Sequence[object], new: Sequence[object]) -> int:
    """Return how many cells at the top of a notebook are the same as before."""
    pairs = list(zip(old, new, strict=False))
    return next((position for position, (before, now) in enumerate(pairs) if before != now), len(pairs))


def is_repeatable(verdict: Verdict) -> bool:
    """Whether the verdict depends only on the code, and not on the machine. If it isn't, neither are those below it."""
    if verdict.lost or verdict.status in (GRADER_ERROR, NOT_HERE):
        return False
    # A real server runs in real time, so a failure against one may be a timeout.
    return verdict.check not in SETUPS or verdict.status in (RIGHT, NOT_ATTEMPTED)
