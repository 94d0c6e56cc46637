"""The bulkhead panel: the same requests run through dedicated thread pools and through one shared pool.

Three workloads (API, reports, and admin) compete for 80 threads by default, in `faultlab.models.bulkhead`. Two more
views show the cost of isolation: how many threads sit idle, and how the Erlang B formula's rejection rate compares with
that of a simulated pool with no queue.

A request is *lost* if it's rejected, times out, or dies with its pool. Losses are plotted at their arrival time.

A learner's design (the exercise's `BULKHEAD`) replaces the dedicated pools. The shared pool gets as many threads.
"""

from bisect import bisect_right
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import lru_cache
from itertools import chain
from math import sqrt
from operator import attrgetter, itemgetter
from statistics import fmean, stdev
from typing import Any

from faultlab.i18n import _, ngettext, number, plural_forms
from faultlab.models import bulkhead as model
from faultlab.models.bulkhead import SERVED, ClassResult, Design, PoolSpec, RequestClass, Result, Scenario, erlang_b
from faultlab.models.bulkhead.simulation import Request, Simulation, require_fit
from faultlab.widgets.kit.answers import classify
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, explain, group, outcome, preset, question, slider, toggle
from faultlab.widgets.kit.panel import number as row

API, REPORTS, ADMIN = CLASSES = ("api", "reports", "admin")
DURATION_S = 40.0
STEP_S = 0.25
STEPS = int(DURATION_S / STEP_S)
_STEP_TIMES_S = [i * STEP_S for i in range(STEPS + 1)]
SURGE_S = (12.0, 20.0)  # When the API traffic spike starts and ends.
CPU_SHARES = {API: 0.6, REPORTS: 0.3, ADMIN: 0.1}
BLOCKING_MAX = 0.01  # The rejection rate that the recommended pool sizes allow.
LOSS_REQUESTS, LOSS_SERVICE_S, LOSS_WARM_UP_S = 2_000, 0.1, 0.5  # The simulation in `measured_blocking`.
LOSS_PARTS = 8  # The number of batches that it's split into.
RELATIVE_LOADS = [percent / 100 for percent in range(0, 121, 5)]  # Offered load per thread, for the Erlang B curves.
POOLS_SHOWN_MAX = 5  # The Erlang B chart has curves for at most this many pool sizes.
# These controls are omitted for a learner's design, so `compute` falls back on their defaults.
OWN_POOLS = {"api_threads": 50, "reports_threads": 20, "admin_threads": 10, "queue": 50, "cpu_shares": False}

Json = Any


def class_names() -> dict[str, str]:
    return {API: _("API"), REPORTS: _("Reports"), ADMIN: _("Admin")}


def scenario_of(params: Mapping[str, Json]) -> Scenario:
    hangs = (_hang_period(params),) if params["hang_s"] else ()
    surges = ((*SURGE_S, params["api_surge"]),) if params["api_surge"] > 1 else ()
    api_cpu_s, reports_cpu_s = params["api_cpu_ms"] / 1000, params["reports_cpu_ms"] / 1000
    # Arithmetic that mixes integers with floats is slower, and the API has nearly all of the requests.
    api = RequestClass(API, params["api_rate"], api_cpu_s, wait_s=0.1, memory_mb=4.0, timeout_s=2.0, surges=surges)
    reports = RequestClass(
        REPORTS, params["reports_rate"], reports_cpu_s, wait_s=1.0, memory_mb=200, timeout_s=30, hangs=hangs
    )
    admin = RequestClass(ADMIN, params["admin_rate"], cpu_s=0.01, wait_s=0.2, memory_mb=10, timeout_s=5)
    return Scenario((api, reports, admin), DURATION_S)


def _hang_period(params: Mapping[str, Json]) -> tuple[float, float]:
    return params["hang_start_s"], params["hang_start_s"] + params["hang_s"]


def own_pools(params: Mapping[str, Json]) -> Design:
    """Build a dedicated pool for each workload, with CPU quotas if `cpu_shares` is set."""
    threads = (params["api_threads"], params["reports_threads"], params["admin_threads"])
    design = model.three_pools(*threads, queue=params["queue"])
    if not params["cpu_shares"]:
        return design
    pools = (PoolSpec(pool.name, pool.threads, pool.queue, cpu_share=CPU_SHARES[pool.name]) for pool in design.pools)
    return Design(tuple(pools), design.routes)


@dataclass(frozen=True)
class Run:
    """A simulated design, reduced to what the picture needs.

    `result` omits the per-request records. Instead, `busy` has the threads in use at each step by (pool, workload),
    `waiting` has each pool's queue length at each step, and `lost` has each lost request's (workload, arrival time)."""

    key: str
    name: str
    design: Design
    scenario: Scenario
    result: Result
    busy: dict[tuple[str, str], list[int]]
    waiting: dict[str, list[int]]
    lost: list[tuple[str, float]]


def _run(key: str, name: str, design: Design, scenario: Scenario, seed: int) -> Run:
    return _cached_run(key, name, design.pools, tuple(sorted(design.routes.items())), scenario, seed)


@lru_cache(maxsize=16)
def _cached_run(
    key: str, name: str, pools: tuple[PoolSpec, ...], routes: tuple[tuple[str, str], ...], scenario: Scenario, seed: int
) -> Run:
    """Simulate a design, given in hashable form. The cache makes it free to change an unrelated control."""
    design = Design(pools, dict(routes))
    require_fit(design, scenario.machine)
    simulation = Simulation(design, scenario)
    # Reading the requests directly is much faster than going through the result's per-request records.
    totals = simulation.run(_requests(scenario, seed), details=False)
    started: dict[str, list[Request]] = {kind.name: [] for kind in scenario.classes}
    lost = []
    for request in simulation.ended:
        if request.thread >= 0:
            started[request.kind.name].append(request)
        if request.outcome != SERVED:
            lost.append((request.kind.name, request.arrived_s))
    busy = {}
    for kind, requests in started.items():
        starts_s, ends_s = map(attrgetter("started_s"), requests), map(attrgetter("ended_s"), requests)
        busy[design.routes[kind], kind] = _open_at_steps(starts_s, ends_s)
    waiting = {}
    for pool in totals.pools:
        waiting[pool] = at_steps([(from_s, to_s) for queue, from_s, to_s in simulation.waits if queue == pool])
    return Run(key, name, design, scenario, totals, busy=busy, waiting=waiting, lost=lost)


@lru_cache(maxsize=4)
def _requests(scenario: Scenario, seed: int) -> list[model.Arrival]:
    """Return the requests that both designs get. A control changes one workload, so the others come from the cache."""
    workloads = (_workload_requests(kind, scenario.duration_s, seed) for kind in scenario.classes)
    return sorted(chain.from_iterable(workloads), key=itemgetter(0))


@lru_cache(maxsize=8)
def _workload_requests(kind: RequestClass, duration_s: float, seed: int) -> list[model.Arrival]:
    return model.arrivals_of(Scenario((kind,), duration_s), seed)


@lru_cache(maxsize=64)
def measured_blocking(servers: int, relative_load: float, seed: int) -> tuple[float, float]:
    """Simulate a pool of `servers` threads with no queue, and return its (rejection rate, margin of error).

    `relative_load` is the offered load per thread. The warm-up period is discarded. The margin is twice the standard
    error of the batch means, because rejections come in bursts and treating them as independent would understate it."""
    rate_per_s = relative_load * servers / LOSS_SERVICE_S
    workload = RequestClass("calls", rate_per_s, cpu_s=0, wait_s=LOSS_SERVICE_S)
    duration_s = LOSS_WARM_UP_S + LOSS_REQUESTS / rate_per_s
    calls = model.arrivals_of(Scenario((workload,), duration_s), seed * 1_000 + servers)
    rejections = [rejected for at_s, rejected in model.losses(servers, calls) if at_s >= LOSS_WARM_UP_S]
    batch_size = len(rejections) // LOSS_PARTS
    means = [sum(rejections[i * batch_size : (i + 1) * batch_size]) / batch_size for i in range(LOSS_PARTS)]
    return fmean(means), 2 * stdev(means) / sqrt(LOSS_PARTS)


@lru_cache(maxsize=64)
def blocking_curve(servers: int) -> list[float]:
    """Return the Erlang B rejection rate, in percent, at each of `RELATIVE_LOADS`."""
    return [round(100 * erlang_b(servers, load * servers), 2) for load in RELATIVE_LOADS]


def at_steps(intervals: Collection[tuple[float, float]]) -> list[int]:
    """Count the intervals [from, to) that contain each multiple of `STEP_S`."""
    return _open_at_steps(map(itemgetter(0), intervals), map(itemgetter(1), intervals))


def _open_at_steps(starts_s: Iterable[float], ends_s: Iterable[float]) -> list[int]:
    starts, ends = sorted(starts_s), sorted(ends_s)
    return [bisect_right(starts, at_s) - bisect_right(ends, at_s) for at_s in _STEP_TIMES_S]


def lane(one: Run) -> dict[str, Json]:
    """Return one design's half of the picture."""
    lost = {kind: [0] * STEPS for kind in CLASSES}
    for kind, at_s in one.lost:
        lost[kind][min(STEPS - 1, int(at_s / STEP_S))] += 1
    api = one.result.classes[API]
    return {
        "key": one.key,
        "name": one.name,
        "pools": [_pool_view(one, pool) for pool in one.design.pools],
        "lost": [lost[kind] for kind in CLASSES],
        "first_lost_s": first_lost_s(one, API),
        "api": [_failed(api), api.arrived],
    }


def _pool_view(run: Run, pool: PoolSpec) -> dict[str, Json]:
    workloads = [kind for kind in CLASSES if run.design.routes[kind] == pool.name]
    usage = run.result.pools[pool.name]
    return {
        "name": pool_name(pool.name, run.key),
        "threads": pool.threads,
        "queue": pool.queue,
        "classes": [CLASSES.index(kind) for kind in workloads],
        "busy": [run.busy.get((pool.name, kind), [0] * (STEPS + 1)) for kind in workloads],
        "waiting": run.waiting[pool.name],
        "busy_mean": round(usage.busy_slot_s / DURATION_S, 1),
        "idle_thread_s": round(usage.idle_slot_s),
        # The threads needed to reject at most `BLOCKING_MAX` of the requests, by the Erlang B formula.
        "enough": model.servers_for(offered_load(workloads, run.scenario), BLOCKING_MAX) if workloads else 0,
    }


def _failed(workload: ClassResult) -> int:
    return workload.arrived - workload.served


def pool_name(name: str, key: str) -> str:
    """Translate a built-in pool's name. A learner's pools keep theirs."""
    if key == "yours":
        return name
    return class_names().get(name) or _("Shared")


def offered_load(kinds: Iterable[str], scenario: Scenario) -> float:
    """Return the workloads' offered load in erlangs (arrival rate times mean service time), without faults."""
    return sum(kind.rate_per_s * (kind.cpu_s + kind.wait_s) for kind in scenario.classes if kind.name in set(kinds))


class BulkheadPanel(Panel):
    topic = "bulkhead"

    def __init__(self, design: Mapping[str, Json] | Design | None = None, **params: Json) -> None:
        self.design = design
        super().__init__(**params)

    def describe(self) -> dict[str, Json]:
        controls = self._controls()
        available = {control["name"] for control in controls}
        scenarios = presets()
        for scenario in scenarios:
            scenario["params"] = {name: value for name, value in scenario["params"].items() if name in available}
        text = _(
            "Reports arrive at 8 per second, and their database hangs. "
            "In the shared pool, how soon does the first API request fail?"
        )
        delays = [("soon", _("Under 3 s")), ("later", _("3–12 s")), ("late", _("Over 12 s"))]
        return {
            "title": _("Bulkheads: dedicated vs. shared pools"),
            "question": question(text, [*delays, ("never", _("No API requests fail"))]),
            "controls": controls,
            "presets": scenarios,
            "words": _words(),
            "views": {"pools": _("Threads"), "idle": _("Pool utilization"), "erlang": _("Erlang B formula")},
            "reading": _("Each square is a thread, and it takes on a color while it handles a request."),
            "featured": "reports_rate",
            "time": {"end_s": DURATION_S, "speeds": [0.5, 2, 5, 20]},
        }

    def _controls(self) -> list[dict[str, Json]]:
        own_label = _("Your design") if self.design is not None else _("Dedicated pools")
        designs = [("both", _("Both designs")), ("own", own_label), ("shared", _("Shared pool"))]
        quotas = _("The API gets 60% of the CPU, reports get 30%, and admin gets 10%.")
        controls = [
            choice("shown", _("Designs to show"), "both", designs, menu=True),
            *group(
                _("Dedicated pools"),
                slider("api_threads", _("API threads"), 50, 2, 60, 1),
                slider("reports_threads", _("Report threads"), 20, 1, 30, 1),
                slider("admin_threads", _("Admin threads"), 10, 1, 10, 1),
            ),
            *group(
                _("Both designs"),
                slider("queue", _("Queue size per pool"), 50, 0, 100, 1),
                slider("api_rate", _("API request rate"), 100, 1, 150, 1, _("/s")),
            ),
            slider("hang_start_s", _("Hang start"), 10, 0, 39, 1, _("s"), more=True, drawn=True),
            slider("hang_s", _("Hang duration"), 20, 0, 30, 1, _("s"), more=True, drawn=True),
            slider("load_percent", _("Offered load"), 100, 20, 120, 5, "%", more=True, drawn=True),
            *group(
                _("Traffic"),
                slider("reports_rate", _("Report request rate"), 8, 0.5, 20, 0.5, _("/s"), more=True),
                slider("admin_rate", _("Admin request rate"), 1, 0, 10, 0.5, _("/s"), more=True),
                slider("api_surge", _("API spike (12–20 s)"), 1, 1, 6, 0.5, "×", more=True),
            ),
            *group(
                _("CPU time"),
                slider("api_cpu_ms", _("CPU per API request"), 5, 1, 30, 1, _("ms"), more=True),
                slider("reports_cpu_ms", _("CPU per report"), 100, 10, 2000, 10, _("ms"), more=True),
                toggle("cpu_shares", _("CPU quotas"), False, more=True, help=quotas),
            ),
        ]
        if self.design is None:
            return controls
        return [control for control in controls if control["name"] not in OWN_POOLS]

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        params = OWN_POOLS | dict(params)
        scenario = scenario_of(params)
        seed = params["seed"]
        dedicated = own_pools(params)
        runs = []
        notice = None
        if self.design is None:
            runs.append(_run("own", _("Dedicated pools"), dedicated, scenario, seed))
        else:
            try:
                design = self.design if isinstance(self.design, Design) else Design.from_data(self.design)
                runs.append(_run("yours", _("Your design"), design, scenario, seed))
                dedicated = design
            except Exception as error:
                reason = str(error) if isinstance(error, ValueError) else explain(error)
                notice = _("Can't simulate your design: {what}", what=reason)
        shared = model.one_pool(threads_of(dedicated), max(pool.queue for pool in dedicated.pools))
        runs.append(_run("shared", _("Shared pool"), shared, scenario, seed))
        return _view(params, runs) | {"notice": notice or _restart_notice(runs)}


def _restart_notice(runs: list[Run]) -> str | None:
    """The picture doesn't show memory, so a restart would otherwise look like a recovery."""
    for run in runs:
        if any(pool.kills for pool in run.result.pools.values()):
            return _("{design}: a pool ran out of memory and restarted, losing all its requests.", design=run.name)
    return None


def _view(params: Mapping[str, Json], runs: list[Run]) -> dict[str, Json]:
    lanes = [lane(run) for run in runs]
    hang = list(_hang_period(params)) if params["hang_s"] else []
    surge = list(SURGE_S) if params["api_surge"] > 1 else []
    timeline = moments(runs, lanes, hang, surge)
    # The shared pool is always last. It's also first if the learner's design couldn't be simulated.
    shown = {"own": lanes[:1], "shared": lanes[-1:], "both": lanes}[params["shown"]]
    return {
        "lanes": lanes,
        "shown": [design["key"] for design in shown],
        "guide": _guide(params, shown),
        "step_s": STEP_S,
        "surge": surge,
        "erlang": erlang_view(lanes, params),
        "answers": answers(params, runs),
        "columns": [run.name for run in runs],
        "numbers": numbers(runs),
        "summary": summary(runs),
        "log": [_("{time} s: {what}", time=number(at_s, 1), what=text) for at_s, text in timeline],
        "events": sorted({round(at_s, 2) for at_s, _what in timeline if 0 < at_s < DURATION_S}),
        "rest_s": rest_s(params),
    }


def _guide(params: Mapping[str, Json], lanes: list[dict[str, Json]]) -> list[Step]:
    """Return the captions for guided playback, from the start of the fault to its worst moment."""
    end_s = rest_s(params)
    start_s = params["hang_start_s"]
    intro = step(_("Each request holds a thread (a square) until it finishes."), min(5, end_s / 2))
    if params["hang_s"]:
        text = _("The reporting database hangs, so reports stop releasing their threads.")
        at_s = min(start_s + 1, end_s)
        steps = [step(text, at_s, since=start_s - 1, skip_ms=0, lane=lanes[-1]["key"], says=_("Stuck reports"))]
    elif params["api_surge"] > 1:
        steps = [intro, step(_("The API traffic spike begins."), SURGE_S[0])]
    elif any(any(pool["waiting"]) for design in lanes for pool in design["pools"]):
        steps = [intro]
    else:
        idle = number(sum(pool["idle_thread_s"] for pool in lanes[0]["pools"]) / DURATION_S, 1)
        return [intro, step("", end_s, lane=lanes[0]["key"], says=_("Idle on average: {n}", n=idle))]
    saturations = [_saturation_step(design, steps[-1]["at"], end_s) for design in lanes]
    steps += [caption for caption in saturations if caption]
    steps.sort(key=lambda caption: caption["at"])
    steps[-1]["key"] = True
    return steps + _closing_steps(params, lanes[-1], steps[-1]["at"], end_s)


def _saturation_step(design: dict[str, Json], from_s: float, to_s: float) -> Step | None:
    """Return a caption for the first time in this period that one of a lane's pools has a queue."""
    for i in range(int(from_s / STEP_S), int(to_s / STEP_S)):
        full_pool = min((pool["name"] for pool in design["pools"] if pool["waiting"][i]), default=None)
        if full_pool is None:
            continue
        if len(design["pools"]) == 1:
            text = _("In the shared pool, API requests now have to queue with everything else.")
            callout = _("No free threads left")
        else:
            text = _("The “{pool}” pool runs out of threads, so its new requests have to queue.", pool=full_pool)
            callout = _("“{pool}” is full", pool=full_pool)
        return step(text, i * STEP_S, lane=design["key"], says=callout)
    return None


def _closing_steps(params: Mapping[str, Json], design: dict[str, Json], from_s: float, end_s: float) -> list[Step]:
    """Return the last captions, which point out a lane's first API error if it occurs during the hang."""
    after_s = (design["first_lost_s"] or 0) - params["hang_start_s"]
    if not 0 < after_s <= params["hang_s"]:
        return [step("", end_s, lane=design["key"], says="")]
    steps = []
    failed_s = params["hang_start_s"] + after_s + STEP_S
    if from_s < failed_s < end_s:
        text = _("Stuck reports hold the threads, so API requests start to fail.")
        steps.append(step(text, failed_s, lane=design["key"], says=_("Held by reports")))
    threads = design["pools"][0]["threads"]
    rate = params["reports_rate"]
    if abs(threads / rate - after_s) < 1:  # Show the back-of-the-envelope estimate only if it's accurate.
        callout = _("{n} threads ÷ {rate}/s ≈ {time} s", n=threads, rate=number(rate, 1), time=number(threads / rate))
    else:
        callout = _("First API error at {n} s", n=number(after_s, 1))
    return [*steps, step("", end_s, lane=design["key"], says=callout)]


def rest_s(params: Mapping[str, Json]) -> float:
    """Return the cursor's initial position: just before the fault ends, when its impact is greatest."""
    if params["hang_s"]:
        return min(DURATION_S, params["hang_start_s"] + 0.9 * params["hang_s"])
    return SURGE_S[1] - 1 if params["api_surge"] > 1 else DURATION_S / 2


def erlang_view(lanes: list[dict[str, Json]], params: Mapping[str, Json]) -> dict[str, Json]:
    sizes = list(dict.fromkeys(pool["threads"] for design in lanes for pool in design["pools"]))[:POOLS_SHOWN_MAX]
    return {
        "loads": [round(100 * load) for load in RELATIVE_LOADS],
        "load": params["load_percent"],
        "curves": [_erlang_curve(threads, params["load_percent"] / 100) for threads in sorted(sizes)],
    }


def _erlang_curve(threads: int, load: float) -> dict[str, Json]:
    # This estimates a long-run average, so it ignores the panel's seed and stays cached.
    rejection_rate, margin = measured_blocking(threads, load, seed=1)
    return {
        "slots": threads,
        "blocked": blocking_curve(threads),
        "formula": round(100 * erlang_b(threads, load * threads), 1),
        "measured": round(100 * rejection_rate, 1),
        "give_or_take": round(100 * margin, 1),
    }


def first_lost_s(one: Run, kind: str) -> float | None:
    """Return the arrival time of a workload's first lost request, if it has one."""
    return min((at_s for name, at_s in one.lost if name == kind), default=None)


def moments(
    runs: list[Run], lanes: list[dict[str, Json]], hang: list[float], surge: list[float]
) -> list[tuple[float, str]]:
    """Return the log as (time, sentence). `hang` and `surge` are [start, end], or empty if they don't occur."""
    timeline: list[tuple[float, str]] = []
    if hang:
        timeline += [(hang[0], _("The reporting database hangs.")), (hang[1], _("The reporting database recovers."))]
    if surge:
        timeline += [(surge[0], _("The API traffic spike begins.")), (surge[1], _("API traffic returns to normal."))]
    for run, design in zip(runs, lanes, strict=True):
        for pool in design["pools"]:
            busy = [sum(counts) for counts in zip(*pool["busy"], strict=True)]
            full_s = next((i * STEP_S for i, count in enumerate(busy) if count >= pool["threads"]), None)
            if full_s is not None:
                text = _("The “{pool}” pool runs out of threads ({design}).", design=run.name, pool=pool["name"])
                timeline.append((full_s, text))
        for kind, name in class_names().items():
            at_s = first_lost_s(run, kind)
            if at_s is not None:
                text = _("The first “{kind}” request fails ({design}). Over the whole run, {lost} of {all} fail.")
                timeline.append((at_s, text.format(kind=name, design=run.name, **_counts(run.result.classes[kind]))))
    return sorted(timeline)


def _counts(workload: ClassResult) -> dict[str, str]:
    """Return the values for "{lost} of {all}" in a message."""
    return {"lost": number(_failed(workload)), "all": number(workload.arrived)}


def numbers(runs: list[Run]) -> list[dict[str, Json]]:
    apis = [run.result.classes[API] for run in runs]
    idle_s = [sum(pool.idle_slot_s for pool in run.result.pools.values()) for run in runs]

    def lost(kind: str) -> list[str]:
        return [_("{lost} of {all}", **_counts(run.result.classes[kind])) for run in runs]

    def latency(percent: float) -> list[str]:
        times_s = [api.percentile_s(percent) for api in apis]
        return ["–" if time_s is None else _("{ms} ms", ms=number(1000 * time_s)) for time_s in times_s]

    return [
        *(row(_("Failed requests: {kind}", kind=name), *lost(kind)) for kind, name in class_names().items()),
        row(_("Rejected API requests"), *(number(api.rejected) for api in apis)),
        row(_("Timed-out API requests"), *(number(api.timed_out) for api in apis)),
        row(_("Median API latency"), *latency(50)),
        row(_("p99 API latency"), *latency(99)),
        row(_("Idle time (thread-seconds)"), *map(number, idle_s), note=_("Total idle time across all threads")),
    ]


def summary(runs: list[Run]) -> str:
    lines = []
    for run in runs:
        api = run.result.classes[API]
        failed = ngettext(
            "{design}: {lost} of {n} API request failed.",
            "{design}: {lost} of {n} API requests failed.",
            api.arrived,
            design=run.name,
            lost=number(_failed(api)),
        )
        lines += [failed, _idle_answer(run)["because"]]
    return " ".join(lines)


def threads_of(design: Design) -> int:
    return sum(pool.threads for pool in design.pools)


def idle_threads(one: Run) -> float:
    """Return the average number of idle threads."""
    return sum(pool.idle_slot_s for pool in one.result.pools.values()) / DURATION_S


def _idle_question(text: str) -> dict[str, Json]:
    return question(text, [("half", _("Under 50%")), ("most", _("50–90%")), ("nearly", _("Over 90%"))], name="idle")


def presets() -> list[dict[str, Json]]:
    prediction = _idle_question(_("Traffic is normal. On average, how many of the dedicated threads are idle?"))
    takeaway = _("Under normal load, both designs serve every request, and most threads are spare capacity.")
    scenarios = [preset("office", _("Normal traffic"), takeaway, prediction, hang_s=0)]

    takeaway = _("Stuck reports take every shared thread. With dedicated pools, they fill only their own.")
    scenarios.append(preset("hang", _("Database hang"), takeaway))

    text = _("The database hangs for 8 s. Over the whole run, how many API requests fail in the shared pool?")
    options = [("none", _("Under 1%")), ("few", _("1–10%")), ("many", _("10–40%")), ("most", _("Over 40%"))]
    prediction = question(text, options, name="share")
    takeaway = _("The database recovers before the shared pool and its queue fill up.")
    scenarios.append(preset("short", _("Brief hang"), takeaway, prediction, hang_s=8))

    text = _("API traffic triples for 8 s. In which design do fewer API requests fail?")
    options = [("own", _("Dedicated pools")), ("same", _("No difference")), ("shared", _("Shared pool"))]
    prediction = question(text, options, name="surge")
    takeaway = _("Isolation has a cost: when the API fills its own pool, it can't borrow idle threads from the others.")
    settings: dict[str, Any] = {"hang_s": 0, "api_surge": 3, "api_threads": 20}
    scenarios.append(preset("surge", _("API traffic spike"), takeaway, prediction, **settings))

    text = _(
        "Each report takes 1 s of CPU time. Each API request takes 15 ms of CPU time plus about 100 ms of I/O. What's "
        "the median API latency with dedicated pools?"
    )
    options = [("same", _("Under 120 ms")), ("slower", _("120–400 ms")), ("dead", _("Over 400 ms"))]
    prediction = question(text, options, name="cpu")
    takeaway = _("Without CPU quotas, dedicated pools still share cores, so heavy reports slow the API.")
    settings = {"hang_s": 0, "reports_cpu_ms": 1000, "api_cpu_ms": 15}
    scenarios.append(preset("cpu", _("CPU-heavy reports"), takeaway, prediction, **settings))

    text = _("At night, the API gets 4 requests per second. How many of the dedicated threads are idle?")
    prediction = _idle_question(text)
    takeaway = _("Pools are sized for peak load, so nearly all of their threads sit idle when traffic is light.")
    settings = {"hang_s": 0, "api_rate": 4, "reports_rate": 0.5, "admin_rate": 0}
    scenarios.append(preset("night", _("Overnight traffic"), takeaway, prediction, **settings))
    return scenarios


def answers(params: Mapping[str, Json], runs: list[Run]) -> dict[str, dict[str, str]]:
    """Answer each question. If the learner's design couldn't be simulated, the shared pool takes its place."""
    own, shared = runs[0], runs[-1]
    return {
        "main": _first_loss(params, shared),
        "share": _failure_rate(shared.result),
        "surge": _better_design(own.result, shared.result),
        "cpu": _median_latency(own.result),
        "idle": _idle_answer(own),
    }


def _first_loss(params: Mapping[str, Json], shared: Run) -> dict[str, str]:
    at_s = first_lost_s(shared, API)
    if at_s is None:
        return outcome("never", _("The shared pool served every API request."))
    after_s = at_s - params["hang_start_s"]
    if not params["hang_s"] or after_s < 0:
        text = _("In the shared pool, the first API request failed at {at} s, even though the database hadn't hung.")
        return outcome("soon", text.format(at=number(at_s, 1)))
    text = _("In the shared pool, the first API request failed {after} s into the hang.", after=number(after_s, 1))
    return outcome(classify(after_s, 3, 12, below="soon", within="later", above="late"), text)


def _failure_rate(shared: Result) -> dict[str, str]:
    api = shared.classes[API]
    rate = 1 - api.share(SERVED) if api.arrived else 0.0
    text = _("In the shared pool, {share}% of API requests failed ({lost} of {all}).")
    answer = "none" if rate < 0.01 else classify(rate, 0.1, 0.4, below="few", within="many", above="most")
    return outcome(answer, text.format(share=number(100 * rate, 1), **_counts(api)))


def _better_design(own: Result, shared: Result) -> dict[str, str]:
    own_failed, shared_failed = _failed(own.classes[API]), _failed(shared.classes[API])
    arrived = own.classes[API].arrived
    text = ngettext(
        "Out of {n} API request, {own} failed with dedicated pools and {shared} with the shared pool.",
        "Out of {n} API requests, {own} failed with dedicated pools and {shared} with the shared pool.",
        arrived,
        own=number(own_failed),
        shared=number(shared_failed),
    )
    tie = 0.01 * arrived  # A difference of up to 1% of the requests counts as none.
    return outcome(classify(own_failed - shared_failed, -tie, tie, below="own", within="same", above="shared"), text)


def _median_latency(own: Result) -> dict[str, str]:
    median_s = own.classes[API].percentile_s(50)
    if median_s is None:
        return outcome("dead", _("Every API request failed, so there's no latency to measure."))
    text = ngettext(
        "The median API latency was {ms} ms, and {n} API request failed.",
        "The median API latency was {ms} ms, and {n} API requests failed.",
        _failed(own.classes[API]),
        ms=number(1000 * median_s),
    )
    return outcome(classify(median_s, 0.12, 0.4, below="same", within="slower", above="dead"), text)


def _idle_answer(own: Run) -> dict[str, str]:
    threads = threads_of(own.design)
    idle = idle_threads(own)
    text = ngettext(
        "On average, {idle} of {n} thread sat idle.",
        "On average, {idle} of {n} threads sat idle.",
        threads,
        idle=number(idle, 1),
    )
    return outcome(classify(idle, 0.5 * threads, 0.9 * threads, below="half", within="most", above="nearly"), text)


def _words() -> dict[str, Json]:
    return {
        "classes": list(class_names().values()),
        "hang": _("Reporting DB hang"),
        "surge": _("API traffic spike"),
        "hang_start": _("Hang start"),
        "hang_end": _("Hang end"),
        "seconds": _("{n} s"),
        "waiting": _("Queue"),
        "clock": _("{elapsed} into the hang"),
        "full": _("Queue full"),
        "size": plural_forms("{n} thread", "{n} threads"),
        "rate": "{n}" + _("/s"),
        "so_far": _("API errors: {lost}"),
        "database": _("Reporting database"),
        "busy": _("Average busy threads"),
        "enough": _("Threads needed to reject at most 1% of requests (Erlang B)"),
        "idle": _("{busy} of {threads}"),
        "idle_seconds": _("Idle time (thread-seconds)"),
        "erlang_title": _("Rejection rate with no queue (%)"),
        "erlang_x": _("Offered load (% of pool capacity)"),
        "threads": _("Threads"),
        "formula": _("Formula"),
        "measured": _("Simulated"),
        "give_or_take": _("{n} ± {d}%"),
        "load": _("Offered load"),
        "percent": _("{n}%"),
    }


def bulkhead_panel(design: Mapping[str, Json] | Design | None = None, **params: Json) -> BulkheadPanel:
    """Open the panel, optionally with your own `design`. `params` sets the controls, as in `hang_s=30`."""
    return BulkheadPanel(design, **params)
