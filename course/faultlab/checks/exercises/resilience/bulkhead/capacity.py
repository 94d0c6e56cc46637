"""What the pools of a `BULKHEAD` have and use, by Little's law, so that a learner can repeat each calculation."""

from collections.abc import Iterable, Mapping

from faultlab.checks.exercises.resilience.plan_schema import CAPACITY, MACHINE, reserved
from faultlab.models.bulkhead import Design, PoolSpec, RequestClass

Traffic = Mapping[str, RequestClass]  # by workload

# The resources that limit a pool's throughput. Running out of memory kills the pool instead.
BOTTLENECKS = ("threads", "connections", "cpu_share")
DIGITS = 9  # rounding to this many decimals lets a setting that's exactly at its limit pass


def workloads_in(design: Design, pools: Iterable[PoolSpec], traffic: Traffic) -> list[RequestClass]:
    names = {pool.name for pool in pools}
    return [traffic[workload] for workload, pool_name in design.routes.items() if pool_name in names]


def average_use(workloads: Iterable[RequestClass], resource: str) -> float:
    """Return how much of one of the `BOTTLENECKS` these workloads keep busy."""
    total = 0.0
    for workload in workloads:
        held_s = {
            "threads": workload.cpu_s + workload.wait_s,
            "connections": workload.wait_s,
            "cpu_share": workload.cpu_s / MACHINE.cores,
        }
        total += workload.rate_per_s * held_s[resource]
    return round(total, DIGITS)


def peak_memory_mb(design: Design, pool: PoolSpec, traffic: Traffic) -> float:
    """Return the memory that a pool uses when every thread runs its largest kind of request."""
    return pool.threads * max((workload.memory_mb for workload in workloads_in(design, [pool], traffic)), default=0)


def supply(design: Design, pool: PoolSpec, resource: str) -> float:
    """Return the pool's reservation, or else what no pool has reserved."""
    own: float | None = getattr(pool, resource)
    if own is not None:
        return own
    return max(0, round(CAPACITY[resource] - reserved(design, resource), DIGITS))


def sharers(design: Design, pool: PoolSpec, resource: str) -> list[PoolSpec]:
    """Return the pools that draw on the same `supply` as `pool`, including itself."""
    if getattr(pool, resource) is not None:
        return [pool]
    return [other for other in design.pools if getattr(other, resource) is None]


def throughput_per_s(design: Design, pool: PoolSpec, traffic: Traffic) -> float:
    """Return the most requests per second that a pool in use can finish, while other pools get normal traffic."""
    own = workloads_in(design, [pool], traffic)
    multiples = []  # of the pool's normal traffic
    for resource in BOTTLENECKS:
        others = [other for other in sharers(design, pool, resource) if other != pool]
        left = supply(design, pool, resource) - average_use(workloads_in(design, others, traffic), resource)
        multiples.append(max(0, left) / average_use(own, resource))
    return min(multiples) * sum(workload.rate_per_s for workload in own)
