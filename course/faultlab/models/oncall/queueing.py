"""A pool of servers with a bounded first-come, first-served queue: the M/M/c/K queue in its steady state.

The bank's queues fill or drain in a few seconds, and a step lasts ten, so each step is solved rather than simulated
request by request. That leaves out how long a queue takes to fill when the load is just above capacity.

A request that's admitted is served even if its caller has timed out. That wasted work is what keeps an overload going.
"""

from functools import lru_cache
from math import exp

_LOAD_MARGIN = 1e-4  # Keeps the load away from 0 and 1, because the formulas divide by load and by (load - 1).


class Pool:
    """`servers` that each take `hold_s` on average, with room for `queue_size` waiting requests."""

    def __init__(self, arrivals_per_s: float, hold_s: float, servers: int, queue_size: int) -> None:
        self._queue_size = queue_size
        self._hold_s = hold_s
        self._capacity_per_s = servers / hold_s
        self._load = max(arrivals_per_s / self._capacity_per_s, _LOAD_MARGIN)
        if abs(self._load - 1) < _LOAD_MARGIN:
            self._load = 1 + _LOAD_MARGIN

        # The weights below are proportional to probabilities. In overload, they're relative to that of a full queue,
        # because load ** queue_size would overflow.
        self._reference_length = queue_size if self._load > 1 else 0
        self._all_busy = _erlang_b(servers, self._load * servers)
        self._full_weight = self._weight(queue_size)
        idle_weight = (1 - self._all_busy) * self._load**-self._reference_length  # Finding a free server.
        waiting_weight = self._weight_from(0)
        self._admitted_weight = idle_weight + waiting_weight

        self.rejected = self._full_weight / (self._admitted_weight + self._full_weight)
        self.utilization = min(1.0, self._load * (1 - self.rejected))
        # The sum of (ahead + 1) * _weight(ahead) over the queue, in closed form. Each position takes 1 / capacity.
        positions = (queue_size * self._full_weight - waiting_weight) / (self._load - 1)
        self.wait_s = positions / self._admitted_weight / self._capacity_per_s

    def _weight(self, ahead: float) -> float:
        """The weight of finding every server busy, with `ahead` requests in the queue."""
        return self._all_busy * self._load ** (ahead - self._reference_length)

    def _weight_from(self, ahead: float) -> float:
        """The weight of being admitted behind at least `ahead` requests."""
        return (self._full_weight - self._weight(ahead)) / (self._load - 1)

    def split(self, limit_s: float) -> tuple[float, float]:
        """Return the fraction of admitted requests still queued at `limit_s`, and about how long the rest have left."""
        ahead = min(self._queue_size, limit_s * self._capacity_per_s)
        queued = min(1.0, self._weight_from(ahead) / self._admitted_weight)
        return queued, limit_s - min(self.wait_s, limit_s * (1 - queued))

    def slower_than(self, limit_s: float) -> float:
        """The fraction of admitted requests whose wait and exponential service time add up to more than `limit_s`."""
        queued, remaining_s = self.split(limit_s)
        return queued + (1 - queued) * exp(-remaining_s / self._hold_s)


# Healthy zones carry the same load, so most calls repeat a recent one.
@lru_cache(maxsize=16)
def _erlang_b(servers: int, offered: float) -> float:
    """The probability that every server is busy, given that the queue is empty."""
    inverse = 1.0
    for count in range(1, servers + 1):
        inverse = 1 + inverse * count / offered
    return 1 / inverse


def attempts_per_request(retryable: float, retries: int) -> float:
    """How many attempts a request makes on average, if each one fails in a retryable way with this probability."""
    return sum(retryable**attempt for attempt in range(retries + 1))
