"""Bulkheads: give each workload its own threads, connections, CPU, and memory, so that it can't starve the others.

`Bulkhead` limits concurrency in real code. `simulate` runs a whole pool design through a scenario, under these rules:

1. Each class of requests (API, reports, and so on) arrives as a Poisson process and is routed to one pool.
2. A request needs one of its pool's threads. If none is free, it joins a FIFO queue. If that's full, it's rejected.
3. A request uses `cpu_s` of CPU time and then waits about `wait_s` for its database, holding its thread throughout.
4. A pool's runnable requests share its `cpu_share` of the cores equally, using at most one core each. The share is a
   hard quota, like cgroup `cpu.max`, so other pools can't borrow idle time.
5. A database query needs one of the pool's `connections`. If none is free, the request blocks, still holding its
   thread.
6. A running request uses `memory_mb`. A pool that exceeds its limit is OOM-killed: it loses all its requests and
   restarts after `restart_s`. Pools without their own CPU, connection, or memory limit share whatever the other pools
   leave. Pools that share memory are killed together.
7. The client times out after `timeout_s`. A running request isn't canceled, but an expired one is dropped when it
   reaches the front of the queue.
8. A query sent while the database hangs doesn't start until the hang ends. A request that arrives during one of the
   `slowdowns` has a longer query.
9. If a class `leaks`, its requests never free their memory. Only a kill gets it back.

Left out: context-switch overhead, preemption, client retries (see `stack.py`), and work stealing between pools.

Sources: M. Nygard, Release It! (2nd ed. 2018), ch. 5 "Bulkheads"; A. K. Erlang's loss formula (1917), which gives the
rejection rate of a pool without a queue, for any distribution of service times.
"""

from __future__ import annotations

import random
import threading
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from heapq import heappop, heappush
from itertools import pairwise
from operator import itemgetter
from typing import Any

from faultlab.errors import BulkheadFullError
from faultlab.models.bulkhead.records import SERVED as SERVED
from faultlab.models.bulkhead.records import TIMED_OUT as TIMED_OUT
from faultlab.models.bulkhead.records import Arrival as Arrival
from faultlab.models.bulkhead.records import ClassResult as ClassResult
from faultlab.models.bulkhead.records import Design as Design
from faultlab.models.bulkhead.records import Machine as Machine
from faultlab.models.bulkhead.records import PoolSpec as PoolSpec
from faultlab.models.bulkhead.records import RequestClass as RequestClass
from faultlab.models.bulkhead.records import Result as Result
from faultlab.models.bulkhead.records import Scenario as Scenario
from faultlab.models.bulkhead.simulation import Simulation, require_fit
from faultlab.models.bulkhead.validation import require_type
from faultlab.models.poisson import arrival_times
from faultlab.sim import stream
from faultlab.sim.error_text import error_text

__all__ = ["Design", "Machine", "PoolSpec", "RequestClass", "Scenario", "simulate"]

REQUESTS_MAX = 2_000_000  # A run keeps every request in memory.


class Bulkhead:
    """A thread-safe concurrency limit that runs up to `slots` calls, queues up to `queue` more, and rejects the rest.

    Queued callers block and are admitted in FIFO order. Give every guarded call its own timeout, because a call that
    hangs never releases its slot."""

    def __init__(self, slots: int, queue: int = 0, name: str = "") -> None:
        if slots < 1 or queue < 0:
            raise ValueError(error_text("slots must be at least 1, and queue must not be negative"))
        self.slots, self.queue, self.name = slots, queue, name
        self._lock = threading.Lock()
        self._in_use = 0
        self._waiting: deque[threading.Event] = deque()

    @property
    def in_use(self) -> int:
        return self._in_use

    @property
    def waiting(self) -> int:
        return len(self._waiting)

    def call(self, operation: Callable[[], Any]) -> Any:
        """Run `operation` in a slot. Raises BulkheadFullError if the slots and the queue are all full."""
        with self.slot():
            return operation()

    @contextmanager
    def slot(self, wait_s_max: float | None = None) -> Iterator[None]:
        """Hold a slot for a `with` block. Also raises BulkheadFullError after waiting `wait_s_max` real seconds."""
        self._acquire(wait_s_max)
        try:
            yield
        finally:
            self._release()

    def _acquire(self, wait_s_max: float | None) -> None:
        with self._lock:
            if self._in_use < self.slots:
                self._in_use += 1
                return
            if len(self._waiting) >= self.queue:
                raise BulkheadFullError(self.name)
            turn = threading.Event()
            self._waiting.append(turn)
        if turn.wait(wait_s_max):
            return
        with self._lock:
            if turn.is_set():  # The slot was handed over just as the wait timed out.
                return
            self._waiting.remove(turn)
        raise BulkheadFullError(self.name)

    def _release(self) -> None:
        with self._lock:
            if self._waiting:
                self._waiting.popleft().set()  # Hand the slot over directly, so new callers can't jump the queue.
            else:
                self._in_use -= 1


def arrivals_of(scenario: Scenario, seed: int = 0) -> list[Arrival]:
    """Return the scenario's requests in arrival order."""
    arrivals = []
    for kind in scenario.classes:
        rng = stream(seed, kind.name, "waits")
        is_constant = kind.fixed_wait or not kind.wait_s
        for at_s in _arrival_times_of(kind, scenario.duration_s, stream(seed, kind.name, "arrivals")):
            query_s = kind.wait_s if is_constant else rng.expovariate(1 / kind.wait_s)
            for start_s, end_s, factor in kind.slowdowns:
                if start_s <= at_s < end_s:
                    query_s *= factor
            arrivals.append((at_s, kind, query_s))
    return sorted(arrivals, key=itemgetter(0))


def _arrival_times_of(kind: RequestClass, duration_s: float, rng: random.Random) -> Iterator[float]:
    """Yield the arrival times of a Poisson process whose rate changes during surges.

    The process is memoryless, so a gap that crosses a rate change can be discarded and redrawn at the new rate."""
    for from_s, until_s, rate_per_s in _rates_of(kind, duration_s):
        yield from arrival_times(rng, rate_per_s, until_s, from_s)


def _rates_of(kind: RequestClass, duration_s: float) -> Iterator[tuple[float, float, float]]:
    """Yield (from_s, until_s, rate_per_s) for each period in which the arrival rate is constant."""
    edges_s = {edge_s for start_s, end_s, _factor in kind.surges for edge_s in (start_s, end_s)}
    rate_changes_s = sorted(edge_s for edge_s in edges_s if 0 < edge_s < duration_s)
    for from_s, until_s in pairwise([0.0, *rate_changes_s, duration_s]):
        factors = [factor for start_s, end_s, factor in kind.surges if start_s <= from_s < end_s]
        yield from_s, until_s, kind.rate_per_s * max(factors, default=1.0)


def simulate(design: Design, scenario: Scenario, seed: int = 0, arrivals: Iterable[Arrival] | None = None) -> Result:
    """Run `design` through `scenario`. A given seed produces the same requests for every design.

    Arrivals stop at `duration_s`, and in-flight requests then run to completion. To compare designs faster, generate
    `arrivals` once with `arrivals_of`. Raises ValueError if an input is invalid or the design overcommits the machine.
    """
    require_type("design", design, Design)
    require_type("scenario", scenario, Scenario)
    design.validate()
    scenario.validate()
    require_fit(design, scenario.machine)
    if arrivals is None:
        _require_manageable(scenario)
    return Simulation(design, scenario).run(arrivals_of(scenario, seed) if arrivals is None else arrivals)


def _require_manageable(scenario: Scenario) -> None:
    periods = (period for kind in scenario.classes for period in _rates_of(kind, scenario.duration_s))
    if not sum((until_s - from_s) * rate_per_s for from_s, until_s, rate_per_s in periods) <= REQUESTS_MAX:
        message = error_text("the scenario has over {limit} requests; reduce duration_s", limit=f"{REQUESTS_MAX:_}")
        raise ValueError(message)


def erlang_b(servers: int, load: float) -> float:
    """Return the rejection rate of `servers` slots with no queue, by the Erlang B formula.

    `load` is the arrival rate times the mean service time. B(0) = 1, and B(k) = load B(k-1) / (k + load B(k-1))."""
    blocked = 1.0
    for k in range(1, servers + 1):
        blocked = load * blocked / (k + load * blocked)
    return blocked


def servers_for(load: float, blocking_max: float) -> int:
    """Return the fewest slots that keep the Erlang B rejection rate at or below `blocking_max`."""
    if not 0 < blocking_max <= 1:
        raise ValueError(error_text("blocking_max must be a probability greater than 0"))
    servers, blocked = 0, 1.0
    while blocked > blocking_max:
        servers += 1
        blocked = load * blocked / (servers + load * blocked)
    return servers


def losses(servers: int, arrivals: Iterable[Arrival]) -> list[tuple[float, bool]]:
    """Return (arrived_s, rejected) for each of `arrivals` at a pool with `servers` slots and no queue.

    It's faster than `simulate`, because it models only threads and query time: no CPU, hangs, or other limits."""
    busy_until_s: list[float] = []  # A heap with one entry per busy slot.
    outcomes = []
    for at_s, _kind, query_s in arrivals:
        while busy_until_s and busy_until_s[0] <= at_s:
            heappop(busy_until_s)
        rejected = len(busy_until_s) == servers
        if not rejected:
            heappush(busy_until_s, at_s + query_s)
        outcomes.append((at_s, rejected))
    return outcomes


def three_pools(api: int = 50, reports: int = 20, admin: int = 10, queue: int = 50) -> Design:
    """Return a design that isolates each of the `office_day` workloads in its own pool."""
    threads = {"api": api, "reports": reports, "admin": admin}
    pools = tuple(PoolSpec(name, count, queue) for name, count in threads.items())
    return Design(pools, routes={name: name for name in threads})


def one_pool(threads: int = 80, queue: int = 50) -> Design:
    """Return a design in which all the `office_day` workloads share one pool."""
    return Design((PoolSpec("shared", threads, queue),), dict.fromkeys(("api", "reports", "admin"), "shared"))


def office_day(
    api_rate_per_s: float = 100.0, reports_hang: tuple[float, float] | None = (10.0, 30.0), duration_s: float = 40.0
) -> Scenario:
    """Return the course's example: many short API calls, a few slow reports whose database hangs, and an admin page."""
    hangs = (reports_hang,) if reports_hang else ()
    api = RequestClass("api", api_rate_per_s, cpu_s=0.005, wait_s=0.1, memory_mb=4, timeout_s=2)
    reports = RequestClass("reports", rate_per_s=8, cpu_s=0.1, wait_s=1.0, memory_mb=200, timeout_s=30, hangs=hangs)
    admin = RequestClass("admin", rate_per_s=1, cpu_s=0.01, wait_s=0.2, memory_mb=10, timeout_s=5)
    return Scenario((api, reports, admin), duration_s)
