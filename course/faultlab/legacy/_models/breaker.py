"""Released names of `faultlab.models.breaker`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from faultlab.errors import HTTPError
from faultlab.models.breaker import PROBE_FAILED, PROBE_SUCCEEDED, RECOVERY_ELAPSED, THRESHOLD_REACHED, Call
from faultlab.sim import stream

if TYPE_CHECKING:
    pass


EVENTS = (THRESHOLD_REACHED, RECOVERY_ELAPSED, PROBE_SUCCEEDED, PROBE_FAILED)


def traffic(
    seed: int,
    duration_s: float = 60.0,
    rate_per_s: float = 10.0,
    failure_share: float = 0.0,
    outages: Sequence[tuple[float, float]] = (),
    latency_s: float = 0.02,
) -> list[Call]:
    """Poisson arrivals.

    Each call fails with probability `failure_share`, and always during an outage (from_s, to_s).
    """
    arrivals, fates = stream(seed, "arrivals"), stream(seed, "fates")
    calls, at_s = [], arrivals.expovariate(rate_per_s)
    while at_s < duration_s:
        fails = fates.random() < failure_share or any(start <= at_s < end for start, end in outages)
        calls.append(Call(at_s, latency_s, HTTPError(503) if fails else None))
        at_s += arrivals.expovariate(rate_per_s)
    return calls
