"""Estimate how many writes a last-writer-wins register loses to clock skew alone.

Clients write one key through two nodes, picking a node at random each time. Writes arrive as a Poisson process and
replicate instantly, so none are concurrent, and every write ought to replace the one before it.
"""

import random

from faultlab.models.crdt import LWWRegister
from faultlab.sim.error_text import error_text


def lost_write_rate(skew_ms: float, interval_ms: float, writes: int = 2_000, seed: int = 1) -> float:
    """Return the fraction of writes that lose to an earlier one. `interval_ms` is the mean time between writes."""
    if interval_ms <= 0 or writes < 1:
        message = error_text(
            "interval_ms and writes must be positive, got {interval_ms} and {writes}",
            interval_ms=interval_ms,
            writes=writes,
        )
        raise ValueError(message)
    rng = random.Random(f"clock_skew/{seed}")
    register = LWWRegister()
    now_ms = 0.0
    lost = 0
    for value in range(writes):
        now_ms += rng.expovariate(1 / interval_ms)
        node, offset_ms = ("A", skew_ms) if rng.random() < 0.5 else ("B", 0.0)
        register = register.write(node, value, (now_ms + offset_ms) / 1000)
        if register.value != value:
            lost += 1
    return lost / writes
