"""Upper limits on the settings of a `BULKHEAD`: idle reservations, and queues that outlast their clients."""

import math
from collections.abc import Iterator
from typing import NamedTuple

from faultlab.checks.exercises.resilience.bulkhead import capacity
from faultlab.checks.exercises.resilience.bulkhead.capacity import Traffic
from faultlab.checks.exercises.resilience.plan_schema import MACHINE
from faultlab.checks.judging.schema import shown
from faultlab.checks.judging.scoring import Requirement, at_most
from faultlab.i18n import N_, _, number
from faultlab.models.bulkhead import Design, PoolSpec

TIMES_AVERAGE_USE = 3
TIMES_PEAK_MEMORY = 2
# Any pool that's in use may have this much, because a multiple of a tiny average would leave it nothing.
ALLOWANCE = {"threads": 4, "connections": 3, "cpu_share": 0.1, "memory_mb": 2500}
DRAIN_SHARE_OF_TIMEOUT = 0.5

IDLE = N_("Its workloads use {use} on average, so anything more sits idle.")
UNUSED = N_("No workload is routed to it, so remove it.")
NO_THREAD = N_("Each connection needs a thread, so anything more is never used.")
SPARE_MEMORY = N_("Even with every thread busy, it uses only {use} MB.")
HOARDED_MEMORY = N_("No pool may reserve more than half of the machine's memory.")
SLOW_QUEUE = N_("It can finish {use} requests per second, and a full queue must drain within half the client timeout.")


class Ceiling(NamedTuple):
    pool: PoolSpec
    setting: str
    limit: float
    reason: str  # untranslated
    use: float = 0  # the number that `reason` quotes

    @property
    def actual(self) -> float:
        return getattr(self.pool, self.setting) or 0

    @property
    def ratio(self) -> float:
        if self.limit:
            return self.actual / self.limit
        return math.inf if self.actual else 0

    def requirement(self) -> Requirement:
        text = _(
            "Pool {pool} sets {setting} to {actual} (limit: {limit}).",
            pool=shown(self.pool.name),
            setting=self.setting,
            actual=number(self.actual, 3),
            limit=number(self.limit, 3),
        )
        if self.actual > self.limit:
            text = f"{text} {_(self.reason, use=number(self.use, 3 if self.use < 1 else 1))}"
        return at_most(self.actual, self.limit, text)


def _reservations(design: Design, pool: PoolSpec, traffic: Traffic) -> Iterator[Ceiling]:
    workloads = capacity.workloads_in(design, [pool], traffic)
    if not workloads:
        yield Ceiling(pool, "threads", 0, UNUSED)
        return
    for resource in capacity.BOTTLENECKS:
        use = capacity.average_use(workloads, resource)
        limit = round(TIMES_AVERAGE_USE * use, capacity.DIGITS)
        if resource != "cpu_share":
            limit = math.floor(limit)
        yield Ceiling(pool, resource, max(limit, ALLOWANCE[resource]), IDLE, use)
    yield Ceiling(pool, "connections", pool.threads, NO_THREAD)
    peak_mb = capacity.peak_memory_mb(design, pool, traffic)
    yield Ceiling(pool, "memory_mb", max(TIMES_PEAK_MEMORY * peak_mb, ALLOWANCE["memory_mb"]), SPARE_MEMORY, peak_mb)
    if len(design.pools) > 1:  # `bulkhead.budget` already charges a single pool for this
        yield Ceiling(pool, "memory_mb", MACHINE.memory_mb / 2, HOARDED_MEMORY)


def largest_reservation(design: Design, traffic: Traffic) -> Ceiling:
    """Return the reservation that's the highest multiple of its limit. The design must have a pool."""
    ceilings = [ceiling for pool in design.pools for ceiling in _reservations(design, pool, traffic)]
    return max(ceilings, key=lambda ceiling: ceiling.ratio)


def queue(design: Design, workload: str, traffic: Traffic) -> Ceiling:
    """Return the limit on the queue that a workload waits in."""
    pool = design.pool_of(workload)
    throughput_per_s = capacity.throughput_per_s(design, pool, traffic)
    drained = throughput_per_s * DRAIN_SHARE_OF_TIMEOUT * traffic[workload].timeout_s
    return Ceiling(pool, "queue", math.floor(round(drained, capacity.DIGITS)), SLOW_QUEUE, throughput_per_s)
