"""Probabilistically bounded staleness (PBS): how eventual is eventual consistency?

A store keeps each value on N replicas. A write goes to all of them, and is acknowledged once W have it. A read also
goes to all of them, and returns the newest of the first R responses. If R + W > N, every read quorum overlaps every
write quorum. Otherwise reads can be stale, and PBS measures that in two ways.

*k-staleness*: does a read return one of the last k versions? A random read quorum misses a write quorum with
probability p = C(N - W, R) / C(N, R), and misses the last k with probability p ** k. This bound is pessimistic, because
writes keep propagating after they're acknowledged.

*t-visibility*: does a read see a write that was acknowledged t earlier? Real latencies have no closed form, so we
simulate the WARS model, named for its four delays per replica:

1. The write takes W to reach a replica, and its ack takes A to return. The fastest write quorum acknowledges it.
2. The read starts t later. It takes R to reach a replica, and the response takes S. The fastest read quorum serves it.
3. A response is stale if the read arrived before the write: t_acknowledged + t + R < W. A read is stale if all of its
   responses are.

Even R + W > N isn't linearizable: one read can see an in-flight write that the next read misses (see rule 3 in
`models/cap_register.py`), and a failed write isn't rolled back.

Left out: read repair and anti-entropy (both would reduce staleness), failures, and sloppy quorums.

Source: P. Bailis, S. Venkataraman, M. Franklin, J. Hellerstein, I. Stoica, "Probabilistically Bounded Staleness for
Practical Partial Quorums", VLDB 2012, sections 3.1, 4.1, and 5.
"""

import math
import random
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from faultlab.sim.error_text import error_text

# Draws a latency in milliseconds.
Draw = Callable[[random.Random], float]


def k_staleness(n: int, r: int, w: int, k: int = 1) -> float:
    """Return the probability that a read sees one of the last k versions, if quorums are chosen at random.

    Raises ValueError unless r and w are between 1 and n, and k is at least 1."""
    _check_quorums(n, r, w)
    if k < 1:
        raise ValueError(error_text("k must be at least 1, got {value}", value=k))
    return 1 - (math.comb(n - w, r) / math.comb(n, r)) ** k


def _check_quorums(n: int, r: int, w: int) -> None:
    for name, size in (("r", r), ("w", w)):
        if not 1 <= size <= n:
            message = error_text("{name} must be between 1 and n={size}, got {value}", name=name, size=n, value=size)
            raise ValueError(message)


def exponential(rate: float) -> Draw:
    """Exponential latencies with a mean of 1 / `rate` milliseconds."""
    return lambda rng: rng.expovariate(rate)


def pareto(least_ms: float, shape: float) -> Draw:
    """Pareto latencies of at least `least_ms`. A smaller `shape` gives a longer tail."""
    return lambda rng: least_ms * rng.paretovariate(shape)


def mixture(share: float, one: Draw, other: Draw) -> Draw:
    """Draw from `one` with probability `share`, and otherwise from `other`."""
    return lambda rng: one(rng) if rng.random() < share else other(rng)


@dataclass(frozen=True)
class Wars:
    """The latency distributions W, A, R, and S."""

    write: Draw
    ack: Draw
    read: Draw
    answer: Draw


# Table 3 of the paper: distributions fitted to latencies at LinkedIn (on disks and on SSDs) and at Yammer.
_LNKD_SSD = mixture(0.9122, pareto(0.235, 10), exponential(1.66))
_LNKD_DISK_WRITE = mixture(0.38, pareto(1.05, 1.51), exponential(0.183))
_YMMR = mixture(0.982, pareto(1.5, 3.8), exponential(0.0217))
_YMMR_WRITE = mixture(0.939, pareto(3, 3.35), exponential(0.0028))
PUBLISHED = {
    "LNKD-SSD": Wars(write=_LNKD_SSD, ack=_LNKD_SSD, read=_LNKD_SSD, answer=_LNKD_SSD),
    "LNKD-DISK": Wars(write=_LNKD_DISK_WRITE, ack=_LNKD_SSD, read=_LNKD_SSD, answer=_LNKD_SSD),
    "YMMR": Wars(write=_YMMR_WRITE, ack=_YMMR, read=_YMMR, answer=_YMMR),
}


@dataclass(frozen=True)
class Trial:
    """The latencies of a write and a read. The read is fresh if it starts at least `fresh_from_ms` after the ack."""

    fresh_from_ms: float
    write_ms: float
    read_ms: float


def trials(wars: Wars, n: int, r: int, w: int, runs: int, seed: int = 1) -> list[Trial]:
    """Simulate `runs` writes, each followed by a read. Raises ValueError unless r and w are between 1 and n."""
    _check_quorums(n, r, w)
    rng = random.Random(f"pbs/{seed}")
    return [_trial(wars, n, r, w, rng) for _run in range(runs)]


def _trial(wars: Wars, n: int, r: int, w: int, rng: random.Random) -> Trial:
    arrivals_ms = [wars.write(rng) for _ in range(n)]
    acknowledged_ms = sorted(arrival_ms + wars.ack(rng) for arrival_ms in arrivals_ms)[w - 1]
    responses = []
    for arrival_ms in arrivals_ms:
        request_ms = wars.read(rng)
        fresh_from_ms = arrival_ms - acknowledged_ms - request_ms  # rule 3, solved for t
        responses.append((request_ms + wars.answer(rng), fresh_from_ms))
    round_trips_ms, thresholds_ms = zip(*sorted(responses)[:r], strict=True)
    return Trial(fresh_from_ms=max(0.0, min(thresholds_ms)), write_ms=acknowledged_ms, read_ms=round_trips_ms[-1])


def consistent_at(found: Sequence[Trial], t_ms: float) -> float:
    """Return the fraction of reads that see the write if they start `t_ms` after its acknowledgment."""
    return sum(trial.fresh_from_ms <= t_ms for trial in found) / len(found)


def visible_after_ms(found: Sequence[Trial], share: float) -> float:
    """Return how long after the acknowledgment a read must start to see the write with probability `share`."""
    ordered = sorted(trial.fresh_from_ms for trial in found)
    rank = max(1, math.ceil(share * len(ordered)))
    return ordered[min(rank, len(ordered)) - 1]
