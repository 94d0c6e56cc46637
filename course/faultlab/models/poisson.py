"""Poisson arrivals, the usual model of traffic from many independent clients."""

from collections.abc import Iterator
from random import Random


def arrival_times(rng: Random, rate_per_s: float, until_s: float, from_s: float = 0.0) -> Iterator[float]:
    """Yield each arrival time. Gaps are drawn lazily, so the caller can draw from `rng` between arrivals."""
    at_s = from_s
    while rate_per_s > 0:
        at_s += rng.expovariate(rate_per_s)
        if at_s >= until_s:
            return
        yield at_s
