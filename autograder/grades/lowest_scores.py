"""Chooses the assignments to drop (`drop_lowest` in `course.toml`).

With unequal weights, dropping the lowest percentage isn't always best for the student, and trying every combination
takes exponential time. This uses Dinkelbach's method instead: keep the assignments that pull hardest above the current
average, recompute the average, and repeat until it stops rising.
"""

from collections.abc import Mapping
from fractions import Fraction


def choose(weights: Mapping[str, float], credits: Mapping[str, float], count: int) -> frozenset[str]:
    """Return the `count` names whose removal leaves the highest weighted average of `credits`. One always stays.

    The weights must be positive. In a tie, the names that come last are dropped."""
    kept_count = max(1, len(weights) - count)
    # Exact, so that floating-point error can't break a tie.
    weight = {name: Fraction(str(value)) for name, value in weights.items()}
    credit = {name: round(credits[name] * 10**9) for name in weights}
    average = Fraction(0)
    while weights:
        pull = {name: weight[name] * (credit[name] - average) for name in weights}
        kept = sorted(weights, key=pull.__getitem__, reverse=True)[:kept_count]
        improved = Fraction(sum(weight[name] * credit[name] for name in kept), sum(weight[name] for name in kept))
        if improved == average:
            return frozenset(weights).difference(kept)
        average = improved
    return frozenset()
