"""Read routing: the consistency that customers get when replicas serve reads.

The primary has two asynchronous replicas, which usually lag by a fraction of a second. Each kind of data is read from
the *primary*, from *any* of the three nodes, or by *session*: from a replica that has everything this customer has
written or read, falling back to the primary.

1. A transfer must see everyone's latest writes, which only the primary guarantees.
2. Customers who check their balance must see their own payments. Session guarantees are enough for that.
3. Data that's never compared with anything else can be stale.
4. The primary has a limited number of connections, so it can't serve every read.

`play` returns a history, and the checkers in `faultlab.sim.history` tell which consistency models it satisfies.

Source: D. Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994.
"""

from bisect import bisect_right
from collections.abc import Sequence
from dataclasses import dataclass

from faultlab.sim.error_text import error_text
from faultlab.sim.history import Operation
from faultlab.sim.streams import stream

PRIMARY, SESSION, ANY = PLACES = ("primary", "session", "any")
REPLICAS = 2
LAG_S = 0.3  # the usual mean replication lag
LATE, LATE_S = 0.1, 2.0  # the fraction of writes that replicate slowly, and their mean lag
_READ_S, _WRITE_S = 0.004, 0.01  # latencies. A write commits halfway through.
CLIENTS = ("ann", "bob", "cleo", "dan", "eve")


@dataclass(frozen=True)
class Reads:
    """The clients' history for one key, and the fraction of reads that the primary served."""

    history: Sequence[Operation]
    primary: float


def play(place: str, writers: int, seed: int = 1, until_s: float = 12.0, reads_per_write: int = 4) -> Reads:
    """Simulate clients that read one key from `place`, one of `PLACES`. The first `writers` of them also write it."""
    if place not in PLACES:
        raise ValueError(
            error_text("unknown read source {place}; choose from {known}", place=repr(place), known=", ".join(PLACES))
        )
    rng = stream(seed, "reads")
    latest = 0  # the primary's version. Each write stores its own version number as the value.
    arrivals_s = [[0.0] for _ in range(REPLICAS)]  # when each version reaches each replica
    seen = dict.fromkeys(CLIENTS, 0)  # the newest version that each client has written or read
    history: list[Operation] = []
    reads = primary_reads = 0
    at_s = 0.0
    while at_s < until_s:
        client = rng.choice(CLIENTS)
        at_s += rng.uniform(0.05, 0.25)  # a pause, so operations never overlap
        is_writer = CLIENTS.index(client) < writers
        if is_writer and rng.random() < 1 / (1 + reads_per_write):
            latest += 1
            for replica_arrivals_s in arrivals_s:
                mean_lag_s = LATE_S if rng.random() < LATE else LAG_S
                arrival_s = at_s + _WRITE_S / 2 + rng.expovariate(1 / mean_lag_s)
                replica_arrivals_s.append(max(replica_arrivals_s[-1], arrival_s))  # a replica applies writes in order
            seen[client] = latest
            end_s = at_s + _WRITE_S
            history.append(Operation(client, ("write", "x", latest), None, at_s, end_s))
        else:
            reads += 1
            versions = [bisect_right(times_s, at_s) - 1 for times_s in arrivals_s]  # each replica's current version
            if place == SESSION and max(versions) >= seen[client]:
                version = rng.choice([version for version in versions if version >= seen[client]])
            elif place == ANY and rng.random() < REPLICAS / (REPLICAS + 1):  # the primary is one of the choices
                version = rng.choice(versions)
            else:
                version = latest
                primary_reads += 1
            seen[client] = max(seen[client], version)
            end_s = at_s + _READ_S
            history.append(Operation(client, ("read", "x"), version or None, at_s, end_s))  # version 0 is unwritten
        at_s = end_s
    return Reads(history, primary=primary_reads / reads if reads else 0.0)
