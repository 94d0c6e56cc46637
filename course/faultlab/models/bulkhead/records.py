"""The inputs and results of a bulkhead simulation. `faultlab.models.bulkhead` exports them."""

from collections.abc import Mapping
from dataclasses import dataclass, field, fields
from math import ceil, inf
from typing import Any

from faultlab.models.bulkhead.validation import (
    Range,
    invalid,
    require_named,
    require_numbers,
    require_periods,
    require_type,
)
from faultlab.sim.error_text import error_text

SERVED, REJECTED, TIMED_OUT, LOST = "served", "rejected", "timed out", "lost"
OUTCOMES = (SERVED, REJECTED, TIMED_OUT, LOST)

POOL_RANGES = {
    "threads": Range(1, 1e6, is_integer=True),
    "queue": Range(0, inf, is_integer=True),
    "connections": Range(0, inf, is_integer=True, is_optional=True),
    "cpu_share": Range(1e-6, inf, is_optional=True),  # `require_fit` limits the total.
    "memory_mb": Range(1, inf, is_optional=True),
}
MACHINE_RANGES = {
    "cores": Range(0.001, inf),
    "memory_mb": Range(1, inf),
    "connections": Range(0, inf, is_integer=True),
    "restart_s": Range(0, inf),
}
CLASS_RANGES = dict.fromkeys(("rate_per_s", "cpu_s", "wait_s", "memory_mb"), Range(0, 1e9)) | {
    "timeout_s": Range(0, inf)
}


@dataclass(frozen=True)
class PoolSpec:
    """A pool's limits, where None means shared. `cpu_share` is a fraction of all cores: 0.25 of 4 cores is one core."""

    name: str
    threads: int
    queue: int = 0
    connections: int | None = None
    cpu_share: float | None = None
    memory_mb: float | None = None


@dataclass(frozen=True)
class Design:
    """A set of pools, with `routes` mapping each request class to the name of its pool."""

    pools: tuple[PoolSpec, ...]
    routes: Mapping[str, str]

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> Design:
        """Validate and parse {"pools": [{"name": ..., "threads": ...}], "routes": {class: pool}}."""
        if not isinstance(data, Mapping) or set(data) != {"pools", "routes"}:
            raise ValueError(error_text("the design must be a dict with the keys 'pools' and 'routes'"))
        if not isinstance(data["pools"], (list, tuple)) or not isinstance(data["routes"], Mapping):
            raise ValueError(error_text("'pools' must be a list of dicts, and 'routes' must be a dict"))
        design = cls(tuple(_parse_pool(entry) for entry in data["pools"]), dict(data["routes"]))
        design.validate()
        return design

    def validate(self) -> None:
        require_named("Design.pools", self.pools, PoolSpec)
        for spec in self.pools:
            require_numbers(f"PoolSpec({spec.name!r})", spec, POOL_RANGES)
        if not isinstance(self.routes, Mapping):
            raise invalid("Design.routes", self.routes, "dict")
        names = [pool.name for pool in self.pools]
        for route, pool in self.routes.items():
            if pool not in names:
                message = error_text(
                    "route {route} points to unknown pool {pool}; add that pool or change the route",
                    route=repr(route),
                    pool=repr(pool),
                )
                raise ValueError(message)

    def pool_of(self, request_class: str) -> PoolSpec:
        """Return the pool that serves `request_class`. Raises ValueError if it has no route."""
        name = self.routes.get(request_class)
        for pool in self.pools:
            if pool.name == name:
                return pool
        raise ValueError(error_text("no route for {name}; add one to 'routes'", name=repr(request_class)))


def _parse_pool(entry: Any) -> PoolSpec:
    if not isinstance(entry, Mapping) or not isinstance(entry.get("name"), str):
        raise ValueError(error_text("each pool must be a dict with a 'name'"))
    name = entry["name"]
    unknown = set(entry) - {spec_field.name for spec_field in fields(PoolSpec)}
    if unknown:
        raise ValueError(error_text("pool {name}: unknown key {key}", name=repr(name), key=repr(min(unknown))))
    limits = {key: value for key, value in entry.items() if value is not None and key != "threads"}
    return PoolSpec(threads=entry.get("threads", 0), **limits)


@dataclass(frozen=True)
class Machine:
    cores: float = 4.0
    memory_mb: float = 16_384.0
    connections: int = 100
    restart_s: float = 5.0

    def overcommitted(self, design: Design) -> dict[str, tuple[float, float]]:
        """Return (allocated, available) for each `PoolSpec` field that `design` overcommits."""
        available = {"cpu_share": 1.0, "memory_mb": self.memory_mb, "connections": self.connections}
        allocated = {key: sum(getattr(pool, key) or 0 for pool in design.pools) for key in available}
        return {key: (allocated[key], limit) for key, limit in available.items() if allocated[key] > limit + 1e-9}


@dataclass(frozen=True)
class RequestClass:
    name: str
    rate_per_s: float
    cpu_s: float = 0.002
    wait_s: float = 0.05  # The mean query time, which is exponentially distributed unless `fixed_wait` is set.
    memory_mb: float = 4.0
    timeout_s: float = 2.0
    hangs: tuple[tuple[float, float], ...] = ()  # Each database hang, as (from_s, to_s).
    surges: tuple[tuple[float, float, float], ...] = ()  # Each traffic spike, as (from_s, to_s, rate multiplier).
    fixed_wait: bool = False
    slowdowns: tuple[tuple[float, float, float], ...] = ()  # Each slow period, as (from_s, to_s, query multiplier).
    leaks: bool = False  # Whether a request's memory stays allocated after it ends.

    def validate(self) -> None:
        path = f"RequestClass({self.name!r})"
        require_numbers(path, self, CLASS_RANGES)
        require_periods(f"{path}.hangs", self.hangs, ("from_s", "to_s"))
        require_periods(f"{path}.surges", self.surges, ("from_s", "to_s", "factor"))
        require_periods(f"{path}.slowdowns", self.slowdowns, ("from_s", "to_s", "factor"))
        require_type(f"{path}.fixed_wait", self.fixed_wait, bool)
        require_type(f"{path}.leaks", self.leaks, bool)


Arrival = tuple[float, RequestClass, float]  # (arrival time, class, query time)


@dataclass(frozen=True)
class Scenario:
    classes: tuple[RequestClass, ...]
    duration_s: float = 60.0
    machine: Machine = field(default_factory=Machine)

    def validate(self) -> None:
        require_named("Scenario.classes", self.classes, RequestClass)
        for kind in self.classes:
            kind.validate()
        require_numbers("Scenario", self, {"duration_s": Range(0.001, 1e9)})
        require_type("Scenario.machine", self.machine, Machine)
        require_numbers("Machine", self.machine, MACHINE_RANGES)


@dataclass
class ClassResult:
    """One request class's outcomes. `latencies_s` is sorted and covers only served requests."""

    name: str
    counts: dict[str, int] = field(default_factory=lambda: dict.fromkeys(OUTCOMES, 0))
    latencies_s: list[float] = field(default_factory=list)

    @property
    def arrived(self) -> int:
        return sum(self.counts.values())

    @property
    def served(self) -> int:
        return self.counts[SERVED]

    @property
    def rejected(self) -> int:
        return self.counts[REJECTED]

    @property
    def timed_out(self) -> int:
        return self.counts[TIMED_OUT]

    @property
    def lost(self) -> int:
        return self.counts[LOST]

    def share(self, outcome: str) -> float:
        return self.counts[outcome] / self.arrived if self.arrived else 0.0

    def percentile_s(self, percent: float) -> float | None:
        """Return a nearest-rank latency percentile, or None if no request was served."""
        if not self.latencies_s:
            return None
        rank = max(1, ceil(len(self.latencies_s) * percent / 100))
        return self.latencies_s[rank - 1]


@dataclass
class PoolResult:
    name: str
    threads: int
    duration_s: float
    busy_slot_s: float = 0.0  # Thread-seconds.
    queue_longest: int = 0
    kills: int = 0  # OOM kills.

    @property
    def idle_slot_s(self) -> float:
        """Idle thread-seconds. These are the cost of isolation, since no other pool could use them."""
        return self.threads * self.duration_s - self.busy_slot_s


@dataclass
class Result:
    """The totals for each class and pool in a run, plus details for charts.

    - `slots` has (pool, thread number, from_s, to_s, class, outcome) for each request that got a thread.
    - `requests` has (class, arrived_s, outcome, latency_s) for every request. The latency is None unless it was served.
    - `waits` has (pool, from_s, to_s) for each request that was queued."""

    duration_s: float
    classes: dict[str, ClassResult]
    pools: dict[str, PoolResult]
    slots: list[tuple[str, int, float, float, str, str]] = field(default_factory=list)
    requests: list[tuple[str, float, str, float | None]] = field(default_factory=list)
    waits: list[tuple[str, float, float]] = field(default_factory=list)
