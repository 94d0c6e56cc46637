"""An ordinary month for a `BULKHEAD`: the requests that a design fails when nothing is seriously wrong.

Each event is computed from averages instead of simulated, so the result is exact and costs almost nothing. A long event
needs enough throughput, a short one needs room in the threads and the queue, and the rest need memory or
isolation.
"""

import math
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import NamedTuple

from faultlab.checks.exercises.resilience.bulkhead import capacity
from faultlab.checks.exercises.resilience.bulkhead.capacity import Traffic
from faultlab.checks.exercises.resilience.plan_schema import ADMIN, API, MACHINE, REPORTS
from faultlab.checks.judging.schema import shown
from faultlab.i18n import N_, _, number
from faultlab.models.bulkhead import Design, PoolSpec

DAYS = 30
BUSY_MAX = 0.9  # arrivals are random, so a resource that's any busier overflows a short queue
PEAK_FACTOR = 1.2
SLOW_FACTORS = {API: 2, REPORTS: 1.6, ADMIN: 2}
BURST_SIZES = {API: 20, REPORTS: 15, ADMIN: 8}
ADMIN_BURST_S = 0.5  # the admin page must answer its whole burst within this time
STALL_S = 0.3
LARGE_FACTORS = {API: 3, REPORTS: 1.25, ADMIN: 3}  # on memory, which varies the most for small requests

SHORTAGES = {
    "threads": N_("too few threads"),
    "queue": N_("too little room in threads + queue"),
    "connections": N_("too few connections"),
    "cpu_share": N_("too small a CPU share"),
    "memory_mb": N_("too little memory (MB)"),
}


class Harm(NamedTuple):
    """What one occurrence of an event does to a workload."""

    failed: float  # requests
    cause: str


class Event(NamedTuple):
    label: str  # untranslated
    days: Sequence[int]  # counted from 0
    duration_s: float
    harm: Callable[[Design, str, Traffic, float], Harm | None]  # takes a workload's name, and `duration_s` last


class Failure(NamedTuple):
    event: Event
    failed: int  # requests in the whole month
    cause: str

    def __str__(self) -> str:
        return f"{_(self.event.label)}: {self.cause}"


def _shortage(pools: list[PoolSpec], setting: str, needed: float, available: float) -> str:
    if len(pools) == 1:
        text = N_("pool {pools} has {shortage}. It needs {needed} and has {available}.")
    else:
        text = N_("pools {pools} have {shortage}. Together they need {needed} and share {available}.")
    # Rounded up, so that the number in the message is enough.
    steps_per_unit = 1000 if setting == "cpu_share" else 1
    needed = math.ceil(round(needed * steps_per_unit, 6)) / steps_per_unit
    names = ", ".join(shown(pool.name) for pool in pools[:3])
    shortage = _(SHORTAGES[setting])
    return _(text, pools=names, shortage=shortage, needed=number(needed, 3), available=number(available, 3))


def _overload(design: Design, workload: str, traffic: Traffic, duration_s: float, stuck_in: str = "") -> Harm | None:
    """Fail the traffic that the pool can't keep up with. One request of the workload `stuck_in` never finishes."""
    pool, harms = design.pool_of(workload), []
    for resource in capacity.BOTTLENECKS:
        pools = capacity.sharers(design, pool, resource)
        workloads = capacity.workloads_in(design, pools, traffic)
        needed = round(capacity.average_use(workloads, resource) / BUSY_MAX, capacity.DIGITS)
        available = capacity.supply(design, pool, resource)
        stuck = 0 if resource == "cpu_share" else sum(other.name == stuck_in for other in workloads)
        if needed + stuck > available:
            failure_rate = 1 - max(0, available - stuck) / needed
            failed = failure_rate * traffic[workload].rate_per_s * duration_s
            harms.append(Harm(failed, _shortage(pools, resource, needed + stuck, available)))
    return max(harms, default=None)


def _pileup(design: Design, workload: str, traffic: Traffic, extra: dict[str, float]) -> Harm | None:
    """Reject the `extra` requests that don't fit beside the ones that are normally in flight."""
    pool = design.pool_of(workload)
    workloads = capacity.workloads_in(design, [pool], traffic)
    arrived = sum(extra[other.name] for other in workloads)
    needed = round(capacity.average_use(workloads, "threads") + arrived, capacity.DIGITS)
    room = pool.threads + pool.queue
    if needed <= room:
        return None
    rejection_rate = min(1, (needed - room) / arrived)
    return Harm(rejection_rate * extra[workload], _shortage([pool], "queue", needed, room))


def _peak(design: Design, workload: str, traffic: Traffic, duration_s: float) -> Harm | None:
    busier = {name: replace(kind, rate_per_s=PEAK_FACTOR * kind.rate_per_s) for name, kind in traffic.items()}
    return _overload(design, workload, busier, duration_s)


def _slow_databases(design: Design, workload: str, traffic: Traffic, duration_s: float) -> Harm | None:
    slower = {name: replace(kind, wait_s=SLOW_FACTORS[name] * kind.wait_s) for name, kind in traffic.items()}
    return _overload(design, workload, slower, duration_s)


def _long_query(design: Design, workload: str, traffic: Traffic, duration_s: float) -> Harm | None:
    return _overload(design, workload, traffic, duration_s, stuck_in=ADMIN)


def _slow_admin_page(design: Design, traffic: Traffic) -> Harm | None:
    """Fail the requests of the admin page's burst that aren't answered in time."""
    pool = design.pool_of(ADMIN)
    throughput_per_s = capacity.throughput_per_s(design, pool, traffic)
    late = round(BURST_SIZES[ADMIN] - throughput_per_s * ADMIN_BURST_S, capacity.DIGITS)
    if late <= 0:
        return None
    cause = _(
        "pool {pool} must finish {needed} requests per second, but its CPU share, threads, and connections allow {n}.",
        pool=shown(pool.name),
        needed=number(BURST_SIZES[ADMIN] / ADMIN_BURST_S),
        n=number(math.floor(throughput_per_s)),
    )
    return Harm(late, cause)


def _burst(design: Design, workload: str, traffic: Traffic, _duration_s: float) -> Harm | None:
    rejected = _pileup(design, workload, traffic, dict(BURST_SIZES))
    if rejected or workload != ADMIN:
        return rejected
    return _slow_admin_page(design, traffic)


def _stall(design: Design, workload: str, traffic: Traffic, duration_s: float) -> Harm | None:
    return _pileup(design, workload, traffic, {name: kind.rate_per_s * duration_s for name, kind in traffic.items()})


def _large_results(design: Design, workload: str, traffic: Traffic, _duration_s: float) -> Harm | None:
    larger = {name: replace(kind, memory_mb=LARGE_FACTORS[name] * kind.memory_mb) for name, kind in traffic.items()}
    pool = design.pool_of(workload)
    pools = capacity.sharers(design, pool, "memory_mb")
    peak_mb = sum(capacity.peak_memory_mb(design, other, larger) for other in pools)
    needed_mb = round(peak_mb / BUSY_MAX, capacity.DIGITS)
    available_mb = capacity.supply(design, pool, "memory_mb")
    if needed_mb <= available_mb:
        return None
    failed = traffic[workload].rate_per_s * MACHINE.restart_s
    return Harm(failed, _shortage(pools, "memory_mb", needed_mb, available_mb))


def _runaway_report(design: Design, workload: str, traffic: Traffic, duration_s: float) -> Harm | None:
    """No design can save the reports themselves, so only the other workloads count."""
    if workload == REPORTS or REPORTS not in design.routes:
        return None
    pool, reports_pool = design.pool_of(workload), design.pool_of(REPORTS)
    if reports_pool not in capacity.sharers(design, pool, "connections"):
        return None
    text = N_("the reports take every connection shared with {workload}.")
    return Harm(traffic[workload].rate_per_s * duration_s, _(text, workload=workload))


def _infinite_loop(design: Design, workload: str, traffic: Traffic, duration_s: float) -> Harm | None:
    """Any workload may spin. No design can save the one that does, so only the others' loops count."""
    sharers = capacity.sharers(design, design.pool_of(workload), "cpu_share")
    for spinning in design.routes:
        if spinning != workload and design.pool_of(spinning) in sharers:
            text = N_("{spinning} takes all the CPU shared with {workload}. One of them needs its own CPU share.")
            return Harm(traffic[workload].rate_per_s * duration_s, _(text, spinning=spinning, workload=workload))
    return None


def _memory_leak(design: Design, workload: str, traffic: Traffic, _duration_s: float) -> Harm | None:
    """Any workload may leak. No design can save the one that does, so only the others' leaks count."""
    failed = traffic[workload].rate_per_s * MACHINE.restart_s
    for leaking in design.routes:
        if leaking == workload:
            continue
        pool = design.pool_of(leaking)
        if pool == design.pool_of(workload):
            text = N_("a leak in {leaking} kills pool {pool}, which also serves {workload}.")
            return Harm(failed, _(text, leaking=leaking, pool=shown(pool.name), workload=workload))
        if pool.memory_mb is None:
            text = N_("pool {pool} has no memory limit, so the leak also takes the operating system's memory.")
            return Harm(failed, _(text, pool=shown(pool.name)))
    return None


EVENTS = (
    Event(N_("Daily peak"), range(DAYS), 3600, _peak),
    Event(N_("Slow databases"), (5, 13, 24), 600, _slow_databases),
    Event(N_("Long admin query"), (9, 21), 30, _long_query),
    Event(N_("Burst"), (0, 7, 14, 21, 28), 1, _burst),
    Event(N_("Brief stall"), (2, 4, 8, 11, 12, 17, 19, 23, 26, 27), STALL_S, _stall),
    Event(N_("Large results"), (1, 3, 8, 10, 15, 17, 22, 24), 60, _large_results),
    Event(N_("Runaway report"), (18,), 60, _runaway_report),
    Event(N_("Infinite loop"), (20,), 60, _infinite_loop),
    Event(N_("Memory leak"), (25,), MACHINE.restart_s, _memory_leak),
)


def failures(design: Design, workload: str, traffic: Traffic) -> list[Failure]:
    """Return the events that fail any of a workload's requests, worst first. The design must fit on the machine."""
    found = []
    for event in EVENTS:
        if harm := event.harm(design, workload, traffic, event.duration_s):
            found.append(Failure(event, math.ceil(harm.failed * len(event.days)), harm.cause))
    return sorted(found, key=lambda failure: -failure.failed)
