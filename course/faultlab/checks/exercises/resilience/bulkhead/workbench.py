"""The design workbench's view of `BULKHEAD`: its controls, requirements, and timeline in each scenario."""

import math
from collections.abc import Iterator
from functools import lru_cache
from itertools import chain, count, groupby, takewhile
from operator import itemgetter
from typing import Any, NamedTuple

from faultlab.checks.exercises.resilience import plan_schema as schema
from faultlab.checks.exercises.resilience.bulkhead import ceilings, checks, month, month_view
from faultlab.checks.exercises.resilience.bulkhead.starter import STARTER
from faultlab.checks.exercises.resilience.plan_schema import ADMIN, API, CAPACITY, MACHINE, REPORTS
from faultlab.checks.judging.plans.design_parts import ORDINARY_MONTH, rate
from faultlab.formatting import latency
from faultlab.i18n import N_, _, number, percent
from faultlab.models import bulkhead as model
from faultlab.models.bulkhead.simulation import Pool, Simulation
from faultlab.widgets.workbench import view as ui

SCENARIOS = {
    "day": N_("Normal traffic"),
    "reports_hang": N_("Hung reports"),
    "report_storm": N_("Report spike"),
    "api_surge": N_("API spike"),
    "month": ORDINARY_MONTH,
    "incident": N_("Two hung databases"),
}
SETTINGS: dict[str, tuple[str, list[Any]]] = {
    "threads": (N_("Threads"), [*range(1, schema.THREADS_MAX + 1)]),
    "queue": (N_("Queue length"), [0, 2, 4, 6, 10, 20, 24, 30, 40, 60, 80, 100, 150, 200, 500, 1000]),
    "memory_mb": (N_("Memory (MB)"), [None, 256, 512, *range(1024, int(MACHINE.memory_mb) + 1, 1024)]),
    "connections": (N_("Connections"), [None, *range(1, MACHINE.connections + 1)]),
    "cpu_share": (N_("CPU share"), [None, *(n / 100 for n in range(1, 101))]),
}
OK, FAILING, HUNG = N_("Healthy"), N_("Requests failing"), N_("Waiting for a hung database")
SPAN_KINDS: dict[str, Any] = {OK: "up", FAILING: "down", HUNG: "waiting", "Out of memory": "degraded"}


class Run(NamedTuple):
    result: model.Result
    workloads: dict[str, list[str]]  # each workload's condition, second by second
    pools: dict[str, list[str]]  # each pool's bottleneck, second by second
    early_success_rate: float  # of the reports that end before the fault begins


def _bottleneck(pool: Pool, now_s: float) -> str:
    if pool.down_until_s > now_s:
        return N_("Out of memory")
    if len(pool.free) == pool.spec.threads:
        return OK
    if pool.connections.waiting:
        return N_("No free connections")
    if pool.cpu.is_slower_than(0.6):  # mild contention is normal
        return N_("CPU saturated")
    return OK if pool.free else N_("No free threads")


@lru_cache(maxsize=128)
def _simulate(pools: tuple[model.PoolSpec, ...], routes: tuple[tuple[str, str], ...], scenario: str, seed: int) -> Run:
    simulation = Simulation(model.Design(pools, dict(routes)), checks.SCENARIOS[scenario])
    arrivals = chain.from_iterable(checks._arrivals(workload, seed) for workload in simulation.scenario.classes)
    bottlenecks: dict[str, list[str]] = {pool.name: [] for pool in pools}

    def sample_each_second() -> Iterator[model.Arrival]:  # the simulation advances as it consumes the arrivals
        for second, batch in groupby(sorted(arrivals, key=itemgetter(0)), lambda arrival: int(arrival[0])):
            yield from batch
            for name, pool in simulation.pools.items():
                bottlenecks[name].append(_bottleneck(pool, second + 1))

    result = simulation.run(sample_each_second(), details=False)
    workloads = {}
    for workload in simulation.scenario.classes:
        is_hung = [any(start <= at_s < end for start, end in workload.hangs) for at_s in range(int(checks.DURATION_S))]
        workloads[workload.name] = [HUNG if hung else OK for hung in is_hung]
    for request in simulation.ended:
        if request.outcome != model.SERVED:
            workloads[request.kind.name][int(request.arrived_s)] = FAILING
    before_fault = takewhile(lambda request: request.ended_s < checks.TROUBLE_S[0], simulation.ended)
    outcomes = [request.outcome for request in before_fault if request.kind.name == REPORTS]
    return Run(result, workloads, bottlenecks, early_success_rate=outcomes.count(model.SERVED) / max(1, len(outcomes)))


def _requirements(scenario: str, runs: list[model.Result]) -> Iterator[ui.Requirement]:
    for name, goal in checks.TARGETS[scenario].items():
        stats_by_run = [run.classes[name] for run in runs]
        success_rate = min(stats.share(model.SERVED) for stats in stats_by_run)
        yield rate(_("{workload}: success rate", workload=name), success_rate, goal.success_rate)
        if math.isfinite(goal.p95_s):
            p95_s = max(stats.percentile_s(95) or math.inf for stats in stats_by_run)
            yield ui.Requirement(f"{name}: p95", latency(p95_s), f"≤ {latency(goal.p95_s)}", p95_s <= goal.p95_s)
        if (limit := goal.timeout_rate) < 1:
            label = _("{workload}: timeouts", workload=name)
            timeout_rate = max(stats.share(model.TIMED_OUT) for stats in stats_by_run)
            yield ui.Requirement(label, percent(timeout_rate, 2), f"≤ {percent(limit)}", timeout_rate <= limit)
    if not all(goal.may_be_killed for goal in checks.TARGETS[scenario].values()):
        kills = max(pool.kills for run in runs for pool in run.pools.values())
        yield ui.Requirement(_("Out-of-memory kills"), number(kills), "0", is_met=not kills)


def _slider(design: model.Design, index: int, key: str) -> ui.Choice:
    label, values = SETTINGS[key]
    unreserved = _("Unreserved: {n}", n=number(max(0, CAPACITY.get(key, 0) - schema.reserved(design, key)), 2))
    # Values are shown as they're typed in the dict. Localizing hundreds of numbers would slow each redraw.
    options = [ui.Option(value, str(value)) for value in values]
    if values[0] is None:
        options[0] = ui.Option(None, _("Unreserved"), unreserved)
    return ui.Choice(("pools", index, key), _(label), options, "slider", default=values[0])


def _groups(plan: Any, design: model.Design, scenario: str) -> Iterator[ui.Group]:
    """Yield each pool's controls, starting with the pool that matters most in this scenario."""
    pool_names = {pool.name for pool in design.pools}
    main_pool = design.routes.get({"report_storm": REPORTS, "incident": ADMIN}.get(scenario, API))
    omitted = ("connections", "cpu_share") if scenario == "day" and len(pool_names) <= 1 else ()  # nothing to split
    for index, pool in sorted(enumerate(design.pools), key=lambda item: item[1].name != main_pool):
        choices = [_slider(design, index, key) for key in SETTINGS if key not in omitted]
        routed = [workload for workload, target in design.routes.items() if target == pool.name]
        movable = [] if scenario == "day" else routed[1:]  # one workload always stays in the pool
        actions = []
        for workload in movable:
            candidates = (f"{workload}{n or ''}" for n in count())  # "api", "api1", "api2", ...
            name = next(name for name in candidates if name not in pool_names)
            pools = [*plan["pools"], {"name": name, "threads": 16, "queue": pool.queue}]
            split_plan = {"pools": pools, "routes": {**design.routes, workload: name}}
            actions.append(ui.Action((), _("New pool for {workload}", workload=workload), split_plan))
        note = "" if routed == [pool.name] else ", ".join(routed)
        yield ui.Group(_("Pool {name}", name=pool.name), choices, note, actions)


def _lane(label: str, history: list[str]) -> ui.Lane:
    spans, start = [], 0
    for state, seconds in groupby(history):
        end = start + len(list(seconds))
        spans.append(ui.Span(_(state), start, end, SPAN_KINDS.get(state, "work")))
        start = end
    return ui.Lane(label, spans)


def _box(lane: ui.Lane, note: str, is_healthy: bool) -> ui.Box:
    states: dict[bool, ui.State] = {True: "up", False: "degraded"}
    changes = [(span.start_s, states[span.kind == "up"]) for span in lane.spans]
    changes.append((checks.DURATION_S, states[is_healthy]))  # when the replay ends, a box sums up the whole run
    return ui.Box(lane.label, note, changes=changes, group=lane.label)


def _diagram(design: model.Design, run: Run, failing: list[str]) -> tuple[list[ui.Zone], list[ui.Lane]]:
    lanes, clients, servers = [], [], []
    for name, stats in run.result.classes.items():
        lanes.append(_lane(name, run.workloads[name]))
        note = _("rejected {n}, timed out {late}", n=number(stats.rejected), late=number(stats.timed_out))
        clients.append(_box(lanes[-1], note, is_healthy=stats.served == stats.arrived and name not in failing))
    for name in dict.fromkeys(design.routes.values()):
        lanes.append(_lane(_("Pool {name}", name=name), run.pools[name]))
        note = _("longest queue: {n}", n=number(run.result.pools[name].queue_longest))
        is_healthy = not run.result.pools[name].kills and all(design.routes[workload] != name for workload in failing)
        servers.append(_box(lanes[-1], note, is_healthy))
    return [ui.Zone(_("Workloads"), clients, [ui.Link()]), ui.Zone(_("Pools"), servers)], lanes


def _diagnosis(design: model.Design, scenario: str, run: Run, failing: list[str]) -> str:
    """Explain why the first failing workload missed its targets, or return "" if there's no clear cause."""
    pool = design.pool_of(failing[0])
    if starvation_notes := checks._starvation_notes(design, pool):
        return starvation_notes[0]
    is_crowded_out = API not in failing and pool == design.pool_of(API)
    if is_crowded_out and scenario == "api_surge" and not run.result.pools[pool.name].kills:
        return _("API requests fill the threads and the queue that {name} also needs.", name=failing[0])
    if causes := [state for state in run.pools[pool.name] if state != OK]:
        return _("Bottleneck in pool {name}: {cause}.", name=pool.name, cause=_(max(causes, key=causes.count)))
    return ""


def _budget(design: model.Design) -> ui.Requirement:
    scarcest = max(CAPACITY, key=lambda key: schema.reserved(design, key) / CAPACITY[key])
    label = _("{resource}, total", resource=_(SETTINGS[scarcest][0]))
    total, limit = schema.reserved(design, scarcest), CAPACITY[scarcest]
    return ui.Requirement(label, number(total, 3), f"≤ {number(limit)}", is_met=total <= limit, ratio=total / limit)


def _at_most_half_the_memory(pool: model.PoolSpec) -> ui.Requirement:
    memory_mb = pool.memory_mb or MACHINE.memory_mb
    half_mb = MACHINE.memory_mb / 2
    return ui.Requirement(_("This pool (MB)"), number(memory_mb), f"≤ {number(half_mb)}", is_met=memory_mb <= half_mb)


def _ceiling_row(ceiling: ceilings.Ceiling) -> ui.Requirement:
    label = f"{ceiling.pool.name}: {_(SETTINGS[ceiling.setting][0])}"
    actual, limit = number(ceiling.actual, 3), f"≤ {number(ceiling.limit, 3)}"
    return ui.Requirement(label, actual, limit, is_met=ceiling.actual <= ceiling.limit)


def _tightest_ceiling(design: model.Design, scenario: str) -> ceilings.Ceiling | None:
    """Return the setting that's the highest multiple of its limit, among those that this scenario's step limits."""
    if scenario == "day":
        return ceilings.largest_reservation(design, checks.TRAFFIC)
    if scenario == "api_surge":
        queues = [ceilings.queue(design, workload, checks.TRAFFIC) for workload in design.routes]
        return max(queues, key=lambda ceiling: ceiling.ratio)
    return None


def _view(plan: Any, scenario: str) -> ui.View:
    if (unscaled := schema.parse(plan)) is None:
        start = ui.Group(_("Pools"), [], actions=[ui.Action((), _("Start with one pool"), STARTER)])
        return ui.View("", [start], zones=[], requirements=[ui.Requirement(_("Pools"), "0", "≥ 1", is_met=False)])
    design = schema.scaled_to_fit(unscaled)
    groups = list(_groups(plan, unscaled, scenario))
    if scenario == "month":
        failures = {workload: month.failures(design, workload, checks.TRAFFIC) for workload in design.routes}
        return month_view.view(design, failures, groups, _budget(unscaled))
    targets = checks.TARGETS[scenario]

    def failing_in(run: Run) -> list[str]:
        return [name for name in targets if not checks._score_workload(design, run.result, name, targets[name]).met]

    runs = [_simulate(design.pools, tuple(design.routes.items()), scenario, seed) for seed in checks.SEEDS]
    results = [run.result for run in runs]
    # Show the run in which the most workloads miss their targets, and then the one where the API does worst.
    worst = min(runs, key=lambda run: (-len(failing_in(run)), run.result.classes[API].share(model.SERVED)))
    requirements = list(_requirements(scenario, results))
    text = _("Every workload meets its targets.")
    if ceiling := _tightest_ceiling(design, scenario):
        requirements.append(_ceiling_row(ceiling))
        if not requirements[-1].is_met:
            text = ceiling.requirement().text
    if scenario == "day" and len(design.pools) == 1:  # the next steps need memory for more pools
        requirements.append(_at_most_half_the_memory(design.pools[0]))
    failing = failing_in(worst)
    if REPORTS not in targets:  # a pool that's already dead holds no resources, but that isn't isolation
        requirements.append(rate(_("reports: before the hang"), worst.early_success_rate, minimum=0.5))
        if not requirements[-1].is_met:
            failing.append(REPORTS)
    if failing:
        text = _("Missed targets: {workloads}.", workloads=", ".join(failing))
        text = f"{text} {_diagnosis(design, scenario, worst, failing)}".rstrip()
    zones, lanes = _diagram(design, worst, failing)
    return ui.View(text, groups, zones, requirements, lanes=lanes, budget=_budget(unscaled))


BULKHEAD = ui.Design(SCENARIOS, _view)
