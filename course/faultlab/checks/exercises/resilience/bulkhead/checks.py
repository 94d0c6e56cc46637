"""Checks for the bulkhead design (exercise 3.2, task 3).

A test case is a list of seeds for `faultlab.models.bulkhead`, and the worst run counts. Each workload earns its share
of a scenario's points separately. Only `bulkhead.budget` parses the design strictly and charges for overcommitting the
machine; the other checks scale the design down to fit.

`ceilings.py` limits reservations and queues, and `month.py` has the ordinary month.
"""

import math
import random
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import chain
from operator import attrgetter, itemgetter
from typing import Any

from faultlab.checks.exercises.resilience import plan_schema as schema
from faultlab.checks.exercises.resilience.bulkhead import ceilings, month
from faultlab.checks.exercises.resilience.bulkhead.starter import STARTER
from faultlab.checks.exercises.resilience.plan_schema import ADMIN, API, CAPACITY, FUNCTIONS, MACHINE, REPORTS
from faultlab.checks.judging import Schedule, Trial, register, registry
from faultlab.checks.judging.plans.shares import part_earned, score_shares
from faultlab.checks.judging.protocols.evidence import _PURE_RESULTS
from faultlab.checks.judging.schema import parse_plan, shown
from faultlab.checks.judging.scoring import Requirement, all_of, at_most, target
from faultlab.formatting import latency, percent_down
from faultlab.i18n import N_, _, ngettext, number, percent
from faultlab.models import bulkhead as model
from faultlab.models.bulkhead import Design, PoolSpec, RequestClass, Result, Scenario
from faultlab.models.bulkhead.simulation import Simulation

Run = Callable[[Trial, Schedule], float]

DURATION_S = 40.0
TROUBLE_S = (10.0, 30.0)  # when reports hang or spike, as (from, to)
SURGE_S = (15.0, 25.0)  # when API traffic triples
API_HANGS_S = (10.0, 20.0)
SEEDS = [1, 2, 3]
HIDDEN = 1  # hidden test cases per check, each with as many seeds as SEEDS
_SHARES = {API: 4, REPORTS: 1, ADMIN: 1}  # only the API serves customers

TRAFFIC = {
    API: RequestClass(API, 100.0, cpu_s=0.04, wait_s=0.03, memory_mb=10, timeout_s=1.0, fixed_wait=True),
    REPORTS: RequestClass(REPORTS, 1.5, cpu_s=1.0, wait_s=2.0, memory_mb=500, timeout_s=60.0),
    ADMIN: RequestClass(ADMIN, 1.0, cpu_s=0.02, wait_s=0.1, memory_mb=20, timeout_s=5.0),
}


def scenario(**changes: dict[str, Any]) -> Scenario:
    """Return normal traffic, with `changes` to some workloads."""
    classes = (RequestClass(**{**vars(kind), **changes.get(name, {})}) for name, kind in TRAFFIC.items())
    return Scenario(tuple(classes), DURATION_S, MACHINE)


SCENARIOS = {
    "day": scenario(),
    "reports_hang": scenario(reports={"hangs": (TROUBLE_S,)}),
    "report_storm": scenario(reports={"surges": ((*TROUBLE_S, 8.0),)}),
    "api_surge": scenario(api={"surges": ((*SURGE_S, 3.0),)}),
    "incident": scenario(api={"hangs": (API_HANGS_S,)}, reports={"hangs": (TROUBLE_S,)}),
}


@dataclass(frozen=True)
class Targets:
    success_rate: float
    p95_s: float = math.inf
    timeout_rate: float = 1.0
    may_be_killed: bool = True  # whether an out-of-memory kill of its pool is tolerated


NORMAL = {API: Targets(0.995, p95_s=0.18), REPORTS: Targets(0.95), ADMIN: Targets(0.99)}
TARGETS = {  # by scenario and workload
    "day": NORMAL,
    "reports_hang": {API: NORMAL[API], ADMIN: NORMAL[ADMIN]},
    "report_storm": {
        name: replace(targets, may_be_killed=False) for name, targets in (NORMAL | {REPORTS: Targets(0.2)}).items()
    },
    "api_surge": NORMAL | {API: Targets(0.65, p95_s=0.6, timeout_rate=0.01)},
    "incident": {ADMIN: Targets(0.99, p95_s=1.5)},
}
_TITLES = {
    "budget": N_("The design is valid, fits on the machine, and serves every workload"),
    "day": N_("Every workload meets its targets under normal traffic"),
    "reports_hang": N_("The API and admin page are unaffected when the reporting database hangs"),
    "report_storm": N_("A spike in reports is contained, and no pool runs out of memory"),
    "api_surge": N_("An API spike is shed without timeouts, but ordinary traffic isn't"),
    "incident": N_("The admin page stays up when both other databases hang"),
    "idle": N_("Little capacity sits idle under normal traffic"),
}


@lru_cache(maxsize=64)  # most workloads are the same in several scenarios
def _arrivals(workload: RequestClass, seed: int) -> list[model.Arrival]:
    return model.arrivals_of(Scenario((workload,), DURATION_S), seed)


def _simulate(t: Trial, design: Design, scenario_name: str, seed: int) -> Result:
    """Simulate the pools that a scenario grades. If all are isolated, each runs alone, so scenarios can share runs."""
    # A pool is isolated if it reserves every resource. With 0 connections, its requests wait for all pools to finish.
    is_isolated = all(getattr(pool, resource) for pool in design.pools for resource in CAPACITY)
    compartments = [(pool,) for pool in design.pools] if is_isolated else [design.pools]
    result = Result(DURATION_S, {}, {})
    runs = t.subject.memo.setdefault(_PURE_RESULTS, {})
    for pools in compartments:
        routes = {workload: name for workload, name in design.routes.items() if design.pool_of(workload) in pools}
        if routes.keys().isdisjoint(TARGETS[scenario_name]):
            continue
        routed = tuple(workload for workload in SCENARIOS[scenario_name].classes if workload.name in routes)
        key = (__name__, pools, tuple(routes.items()), routed, seed)
        if key not in runs:
            arrivals = sorted(chain.from_iterable(_arrivals(workload, seed) for workload in routed), key=itemgetter(0))
            simulation = Simulation(Design(pools, routes), replace(SCENARIOS[scenario_name], classes=routed))
            runs[key] = simulation.run(arrivals, details=False)
        result.classes |= runs[key].classes
        result.pools |= runs[key].pools
    return result


def _runs(t: Trial, design: Design, scenario_name: str, seeds: Schedule) -> list[Result]:
    return [_simulate(t, design, scenario_name, seed) for seed in seeds or SEEDS[:1]]


def _parse_design(t: Trial, lenient: bool = False) -> Design:
    if t.value(t.objects[0]) == STARTER:
        t.not_attempted()
    return parse_plan(t, schema.parse, lenient=lenient)


def _parse_and_fit(t: Trial) -> Design:
    design = _parse_design(t, lenient=True)
    fitted = schema.scaled_to_fit(design)
    for resource, capacity in CAPACITY.items():
        if schema.reserved(design, resource) > capacity:
            pools = [pool for pool in fitted.pools if getattr(pool, resource) is not None]
            amounts = ", ".join(f"{shown(pool.name)}: {getattr(pool, resource):.5g}" for pool in pools[:5])
            text = N_("The design doesn't fit on the machine, so this check scales {resource} down to {amounts}.")
            t.note(_(text, resource=resource, amounts=amounts))
    return fitted


def _unrouted(name: str, weight: float) -> Requirement:
    return target(False, _("{workload} has no valid pool, so all its requests fail.", workload=name), weight)


def _score_workload(design: Design, result: Result, name: str, targets: Targets) -> Requirement:
    """Score one workload in one run. Its largest miss decides."""
    weight = _SHARES[name]
    if name not in design.routes:
        return _unrouted(name, weight)
    stats = result.classes[name]
    pool = design.pool_of(name)
    served, goal = stats.share(model.SERVED), targets.success_rate
    text = _("Success rate: {actual} (minimum: {goal}).", actual=percent_down(served), goal=percent(goal, 1))
    success = at_most(1 - served, 1 - goal, text)
    parts = [success]
    p95_s = stats.percentile_s(95)
    if p95_s is not None and math.isfinite(targets.p95_s):
        text = _("p95 latency: {actual} (limit: {limit}).", actual=latency(p95_s), limit=latency(targets.p95_s))
        parts.append(at_most(p95_s, targets.p95_s, text))
    if targets.timeout_rate < 1:
        timed_out = stats.share(model.TIMED_OUT)
        actual = percent(math.ceil(1000 * timed_out) / 1000, 1)  # rounded up, so that a miss never looks like a match
        text = _("Timeout rate: {actual} (limit: {limit}).", actual=actual, limit=percent(targets.timeout_rate))
        parts.append(at_most(timed_out, targets.timeout_rate, text))
    kills = result.pools[pool.name].kills
    if kills and not (targets.may_be_killed and success.met):
        text = ngettext(
            "Pool {pool} ran out of memory and was killed {n} time.",
            "Pool {pool} ran out of memory and was killed {n} times.",
            kills,
            pool=shown(pool.name),
        )
        parts.append(target(targets.may_be_killed, text))
    sentences = [part.text for part in sorted(parts, key=lambda part: part.met)]
    if not success.met:
        text = N_("Requests: {total}; rejected: {rejected}; timed out: {timed_out}; lost: {lost}.")
        counts = {"total": stats.arrived, "rejected": stats.rejected, "timed_out": stats.timed_out, "lost": stats.lost}
        sentences.append(_(text, **{key: number(count) for key, count in counts.items()}))
        sentences += _starvation_notes(design, pool)
    return all_of(parts, f"{name} · {' '.join(sentences)}", weight)


def _score_month(design: Design, name: str) -> Requirement:
    failures = month.failures(design, name, TRAFFIC)
    failed = sum(failure.failed for failure in failures)
    text = _("Failed requests in an ordinary month: {n} (limit: 0).", n=number(failed))
    return at_most(failed, 0, " ".join([text, *map(str, failures[:2])]))


def _with_queue_and_month(design: Design, name: str, in_spike: Requirement) -> Requirement:
    """The spike bounds a queue from above, and the month from below, so a workload earns its share only with both."""
    if name not in design.routes:
        return in_spike
    # A spike fills only the API's queue, but any other would be just as full in a long enough overload.
    queue = ceilings.queue(design, name, TRAFFIC).requirement()
    in_spike = replace(in_spike, text=in_spike.text.removeprefix(f"{name} · "))
    parts = [in_spike, queue, _score_month(design, name)]
    misses = [part for part in parts if not part.met]
    return all_of(parts, f"{name} · {' '.join(part.text for part in misses or parts)}", in_spike.weight)


def _shares_of(design: Design, scenario_name: str, result: Result) -> list[Requirement]:
    """Return a scenario's requirements in one run."""
    shares = {}
    for name, targets in TARGETS[scenario_name].items():
        shares[name] = _score_workload(design, result, name, targets)
    if scenario_name != "api_surge":
        return list(shares.values())
    return [_with_queue_and_month(design, name, share) for name, share in shares.items()]


def _weight_earned(requirements: list[Requirement]) -> float:
    return sum(part_earned(requirement) * requirement.weight for requirement in requirements)


def _score_as_one(t: Trial, requirements: list[Requirement]) -> float:
    """Let the largest miss decide the check, since a design that does nothing would meet the other requirements."""
    misses = [requirement for requirement in requirements if not requirement.met]
    text = " ".join(requirement.text for requirement in misses or requirements)
    return score_shares(t, [all_of(requirements, text)])


def _starvation_notes(design: Design, pool: PoolSpec) -> list[str]:
    """Return a sentence for each resource that the other pools leave none of."""
    text = N_("Pool {pool} doesn't set {resource}, and the other pools have reserved all of it.")
    return [
        _(text, pool=shown(pool.name), resource=resource)
        for resource, capacity in CAPACITY.items()
        if getattr(pool, resource) is None and math.isclose(schema.reserved(design, resource), capacity)
    ]


def _register_with_hidden_seeds(name: str, run: Run) -> None:
    """All of these checks get the same seeds, so they can share runs and arrivals."""
    check = registry.Check(
        f"bulkhead.{name}", _TITLES[name], run, [list(SEEDS)], _random_seeds, HIDDEN, pool="bulkhead.day"
    )
    registry.add(check)


def _random_seeds(rng: random.Random) -> Schedule:
    return [rng.randint(10, 1_000_000) for _seed in SEEDS]


def _register_scenario(name: str) -> None:
    def run(t: Trial, schedule: Schedule) -> float:
        design = _parse_and_fit(t)
        results = _runs(t, design, name, schedule)
        return score_shares(t, min((_shares_of(design, name, result) for result in results), key=_weight_earned))

    _register_with_hidden_seeds(name, run)


@register("bulkhead.budget", title=_TITLES["budget"], examples=[SEEDS[:1]])
def budget(t: Trial, schedule: Schedule) -> float:
    design = _parse_design(t)
    requirements = []
    for resource, capacity in CAPACITY.items():
        total = schema.reserved(design, resource)
        template = N_("Total {resource}: {total} (the machine has {capacity}).")
        text = _(template, resource=resource, total=number(total, 9), capacity=number(capacity))
        requirements.append(at_most(total, capacity, text))
    # Step 1 says so. Once there are more pools, they may divide the memory in any way.
    if len(design.pools) == 1:
        memory_mb, half_mb = design.pools[0].memory_mb or MACHINE.memory_mb, MACHINE.memory_mb / 2
        template = N_("Memory of the only pool: {actual} MB (maximum: {goal} MB, to leave room for more pools).")
        text = _(template, actual=number(memory_mb), goal=number(half_mb))
        requirements.append(at_most(memory_mb, half_mb, text, zero_at=MACHINE.memory_mb))
    design = schema.scaled_to_fit(design)
    for result in _runs(t, design, "day", schedule):
        requirements += [_score_workload(design, result, name, Targets(0.5)) for name in FUNCTIONS]
    return _score_as_one(t, requirements)


def idle(t: Trial, schedule: Schedule) -> float:
    design = _parse_and_fit(t)
    runs = _runs(t, design, "day", schedule)
    # A pool that's far too small is always busy, so the API must also serve at least half of its requests.
    api = min((_score_workload(design, run, API, Targets(0.5)) for run in runs), key=attrgetter("credit"))
    reservations = [ceilings.largest_reservation(design, TRAFFIC).requirement()] if design.pools else []
    return _score_as_one(t, [*reservations, api])


for _name in SCENARIOS:
    _register_scenario(_name)
_register_with_hidden_seeds("idle", idle)
