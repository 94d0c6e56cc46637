"""The schema of `BULKHEAD` (exercise 3.2, task 3), and the machine that a design has to fit."""

import math
from dataclasses import replace
from typing import Any

from faultlab.checks.judging import schema
from faultlab.checks.judging.schema import ValidationError, optional, tolerate
from faultlab.i18n import _
from faultlab.models.bulkhead import Design, Machine, PoolSpec

API, REPORTS, ADMIN = FUNCTIONS = ("api", "reports", "admin")  # the workloads
MACHINE = Machine(cores=8, memory_mb=16_384, connections=16)
THREADS_MAX = 64
CAPACITY = {"threads": THREADS_MAX, "connections": MACHINE.connections, "cpu_share": 1, "memory_mb": MACHINE.memory_mb}

POOL = schema.record(
    {
        "name": schema.string,
        "threads": schema.integer(1, 10_000),
        "queue": optional(schema.integer(0, 10**9), 0),
        "connections": optional(schema.integer(0, 10_000), None),
        "cpu_share": optional(schema.number(0.001, 1), None),
        "memory_mb": optional(schema.number(1, 10**9), None),
    }
)
DESIGN = schema.record({"pools": schema.valid_items(POOL), "routes": schema.map_of(schema.string, FUNCTIONS)})


def parse(data: Any) -> Design | None:
    """Parse a `BULKHEAD`, or return None if it's blank. Lenient parsing can leave a workload without a route."""
    fields = DESIGN(data, "BULKHEAD")
    if not fields["pools"] and not fields["routes"]:
        return None
    pools: dict[str, PoolSpec] = {}
    for spec in (PoolSpec(**entry) for entry in fields["pools"]):
        if pools.setdefault(spec.name, spec) is not spec:  # a duplicate name; lenient parsing keeps the first pool
            tolerate(ValidationError(_("Two pools are named {name}.", name=schema.shown(spec.name))))
    path = schema.at("BULKHEAD", "routes")
    routes = {}
    for workload in FUNCTIONS:
        pool_name = fields["routes"].get(workload)
        if pool_name is None:
            tolerate(schema.missing(path, workload))
        elif pool_name not in pools:
            expected = _("the name of a pool ({names})", names=", ".join(map(schema.shown, list(pools)[:5])))
            tolerate(schema.invalid(schema.at(path, workload), pool_name, expected))
        if pool_name not in pools:  # lenient parsing falls back on a pool with a similar name
            pool_name = schema.intended(pool_name or workload, pools)
        if pool_name is not None:
            routes[workload] = pool_name
    return Design(tuple(pools.values()), routes)


def reserved(design: Design, resource: str) -> float:
    """Return the total that the pools reserve. Rounding keeps 0.68 + 0.27 + 0.05 from exceeding 1."""
    return float(round(sum(getattr(pool, resource) or 0 for pool in design.pools), 9))


def scaled_to_fit(design: Design) -> Design:
    """Reduce each overcommitted resource by the same factor in every pool."""
    for resource, capacity in CAPACITY.items():
        total = reserved(design, resource)
        if total <= capacity:
            continue
        holders = [pool for pool in design.pools if getattr(pool, resource)]
        amounts = {pool.name: getattr(pool, resource) * capacity / total for pool in holders}
        if resource in ("threads", "connections"):
            amounts = _apportion(amounts, int(capacity))
        elif resource == "memory_mb":  # whole megabytes, so that rounding errors can't push the total over
            amounts = {name: math.floor(amount) for name, amount in amounts.items()}
        scaled = {pool.name: replace(pool, **{resource: amounts[pool.name]}) for pool in holders}
        design = Design(tuple(scaled.get(pool.name, pool) for pool in design.pools), design.routes)
    return design


def _apportion(amounts: dict[str, float], total: int) -> dict[str, Any]:
    """Assign `total` units one at a time: first one to each pool, then to whichever is furthest below its amount."""
    units = dict.fromkeys(amounts, 0)
    for _unit in range(total):
        neediest = max(units, key=lambda name: (units[name] == 0, amounts[name] - units[name]))
        units[neediest] += 1
    return units
