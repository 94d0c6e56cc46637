"""The bulkhead panel: the same requests through compartments and through one shared pool, slot by slot.

Three kinds of work (API, reports, administration) come to 80 threads, which are either shared or split between them.
The runs come from `faultlab.models.bulkhead`. Then the price: how many threads stand idle, and what Erlang's formula
says of pools of these sizes, beside what a pool without a queue really rejected.

Lost means rejected, given up by the client, or lost with a killed pool, and counts at the moment of arrival.

A learner's design (the BULKHEAD of the exercise) takes the place of the three pools. The shared pool then has as many
threads as that design.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from math import sqrt
from statistics import fmean, stdev
from typing import Any

from faultlab._compat import old_parameter, old_signature, retired_names
from faultlab.i18n import _, ngettext, number, plural_forms
from faultlab.models.bulkhead import (
    SERVED,
    Design,
    PoolSpec,
    RequestClass,
    Result,
    Scenario,
    arrivals_of,
    erlang_b,
    losses,
    one_pool,
    servers_for,
    simulate,
    three_pools,
)
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, explain, group, outcome, preset, question, slider, toggle
from faultlab.widgets.kit.panel import number as row

__getattr__ = retired_names(__name__)
API, REPORTS, ADMIN = CLASSES = ("api", "reports", "admin")
DURATION_S = 40.0
STEP_S = 0.25
STEPS = int(DURATION_S / STEP_S)
SURGE_S = (12.0, 20.0)
CPU_SHARES = {API: 0.6, REPORTS: 0.3, ADMIN: 0.1}
BLOCKING_MAX = 0.01
LOSS_REQUESTS, LOSS_SERVICE_S, LOSS_WARM_UP_S = 2_000, 0.1, 0.5
RELATIVE_LOADS = [share / 100 for share in range(0, 121, 5)]
LOSS_PARTS = 8
POOLS_SHOWN_MAX = 5
OWN_POOLS = {"api_threads": 50, "reports_threads": 20, "admin_threads": 10, "queue": 50, "cpu_shares": False}

Json = Any


def class_names() -> dict[str, str]:
    """The kinds of work in the learner's language."""
    return {API: _("API"), REPORTS: _("Reports"), ADMIN: _("Admin")}


# ---------------------------------------------------------------- what is simulated


def scenario_of(params: Mapping[str, Json]) -> Scenario:
    """The model's office day with the values of the controls."""
    hang = (params["hang_start_s"], params["hang_start_s"] + params["hang_s"])
    surges = ((*SURGE_S, params["api_surge"]),) if params["api_surge"] > 1 else ()
    return Scenario(
        (
            RequestClass(API, params["api_rate"], params["api_cpu_ms"] / 1000, 0.1, 4, 2, surges=surges),
            RequestClass(
                REPORTS,
                params["reports_rate"],
                params["reports_cpu_ms"] / 1000,
                1.0,
                200,
                30,
                hangs=(hang,) if params["hang_s"] else (),
            ),
            RequestClass(ADMIN, params["admin_rate"], 0.01, 0.2, 10, 5),
        ),
        DURATION_S,
    )


def own_pools(params: Mapping[str, Json]) -> Design:
    """A pool for each kind of work; with `cpu_shares` the processor is divided, too."""
    threads = (params["api_threads"], params["reports_threads"], params["admin_threads"])
    design = three_pools(*threads, queue=params["queue"])
    if not params["cpu_shares"]:
        return design
    pools = (PoolSpec(p.name, p.threads, p.queue, cpu_share=CPU_SHARES[p.name]) for p in design.pools)
    return Design(tuple(pools), design.routes)


@dataclass(frozen=True)
class Run:
    """A design, what came of it, and what the picture shows of that.

    `result` is without its single requests, of which the rest was made: `busy` and `waiting` at each step, by pool and
    kind and by pool; `lost` as (kind, when it came). The panel leaves `bars` empty.
    """

    key: str
    name: str
    design: Design
    scenario: Scenario
    result: Result
    bars: dict[str, dict[int, list[list[int]]]]
    busy: dict[tuple[str, str], list[int]]
    waiting: dict[str, list[int]]
    lost: list[tuple[str, float]]


def _run_without_busy_and_lost(
    self: Run, key: str, name: str, design: Design, scenario: Scenario, result: Result, bars: Any, waiting: Any
) -> None:
    Run.__init__(self, key, name, design, scenario, result, bars, _busy(result), waiting, _lost(result))


# The dataclass generates __init__, so the decorator can't be written above it.
Run.__init__ = old_signature(_run_without_busy_and_lost)(Run.__init__)  # type: ignore[method-assign]


def _run(key: str, name: str, design: Design, scenario: Scenario, seed: int) -> Run:
    """One run. What was computed is kept: a control that does not concern it costs nothing."""
    kept = _computed(design.pools, tuple(sorted(design.routes.items())), scenario, seed)
    return Run(key, name, design, scenario, bars={}, **kept)


@lru_cache(maxsize=16)
def _computed(
    pools: tuple[PoolSpec, ...], routes: tuple[tuple[str, str], ...], scenario: Scenario, seed: int
) -> dict[str, Any]:
    result = simulate(Design(pools, dict(routes)), scenario, seed, _requests(scenario, seed))
    waits = _waits(result)
    return {
        "result": replace(result, slots=[], requests=[], waits=[]),
        "busy": _busy(result),
        "waiting": {pool: at_steps(stays) for pool, stays in waits.items()},
        "lost": _lost(result),
    }


def _busy(result: Result) -> dict[tuple[str, str], list[int]]:
    held: dict[tuple[str, str], list[tuple[float, float]]] = defaultdict(list)
    for pool, _slot, from_s, to_s, kind, _fate in result.slots:
        held[pool, kind].append((from_s, to_s))
    return {pool_and_kind: at_steps(stays) for pool_and_kind, stays in held.items()}


def _waits(result: Result) -> dict[str, list[tuple[float, float]]]:
    waits: dict[str, list[tuple[float, float]]] = {name: [] for name in result.pools}
    for pool, from_s, to_s in result.waits:
        waits[pool].append((from_s, to_s))
    return waits


def _lost(result: Result) -> list[tuple[str, float]]:
    return [(kind, at_s) for kind, at_s, fate, _latency in result.requests if fate != SERVED]


_requests = lru_cache(maxsize=4)(arrivals_of)  # both designs get the same


@lru_cache(maxsize=64)
def measured_blocking(servers: int, relative_load: float, seed: int) -> tuple[float, float]:
    """The share that a pool of `servers` slots without a queue rejects in a run, and how sure that is.

    `relative_load` is the offered load for each slot. What comes before the pool is warm does not count. The second
    number is twice the standard error, from the parts of the run: rejections come in bunches, so counting them as if
    each came alone would promise too much.
    """
    rate_per_s = relative_load * servers / LOSS_SERVICE_S
    kind = RequestClass("calls", rate_per_s, cpu_s=0, wait_s=LOSS_SERVICE_S)
    calls = arrivals_of(Scenario((kind,), LOSS_WARM_UP_S + LOSS_REQUESTS / rate_per_s), seed * 1_000 + servers)
    counted = [rejected for at_s, rejected in losses(servers, calls) if at_s >= LOSS_WARM_UP_S]
    size = len(counted) // LOSS_PARTS
    shares = [sum(counted[i * size : (i + 1) * size]) / size for i in range(LOSS_PARTS)]
    return fmean(shares), 2 * stdev(shares) / sqrt(LOSS_PARTS)


@lru_cache(maxsize=64)
def blocking_curve(servers: int) -> list[float]:
    """Erlang's formula in percent, at `RELATIVE_LOADS`."""
    return [round(100 * erlang_b(servers, share * servers), 2) for share in RELATIVE_LOADS]


# ---------------------------------------------------------------- what is shown of a run


def at_steps(intervals: Collection[tuple[float, float]]) -> list[int]:
    """How many of the intervals [from, to) hold each multiple of `STEP_S`: those that began, less those that ended."""
    starts, ends = sorted(from_s for from_s, _ in intervals), sorted(to_s for _, to_s in intervals)
    return [bisect_right(starts, i * STEP_S) - bisect_right(ends, i * STEP_S) for i in range(STEPS + 1)]


def lane(one: Run) -> dict[str, Json]:
    """One design's half of the picture."""
    lost = {kind: [0] * STEPS for kind in CLASSES}
    for kind, at_s in one.lost:
        lost[kind][min(STEPS - 1, int(at_s / STEP_S))] += 1
    pools = []
    for spec in one.design.pools:
        served = [kind for kind in CLASSES if one.design.routes[kind] == spec.name]
        used = one.result.pools[spec.name]
        pools.append(
            {
                "name": pool_name(spec.name, one.key),
                "threads": spec.threads,
                "queue": spec.queue,
                "classes": [CLASSES.index(kind) for kind in served],
                "bars": one.bars.get(spec.name, {}),
                "busy": [one.busy.get((spec.name, kind), [0] * (STEPS + 1)) for kind in served],
                "waiting": one.waiting[spec.name],
                "busy_mean": round(used.busy_slot_s / DURATION_S, 1),
                "idle_thread_s": round(used.idle_slot_s),
                "enough": servers_for(offered_load(served, one.scenario), BLOCKING_MAX) if served else 0,
            }
        )
    api = one.result.classes[API]
    return {
        "key": one.key,
        "name": one.name,
        "pools": pools,
        "lost": [lost[kind] for kind in CLASSES],
        "first_lost_s": first_lost_s(one, API),
        "api": [api.arrived - api.served, api.arrived],
    }


def pool_name(name: str, key: str) -> str:
    """The model's own pools in the learner's language, a learner's as they named it."""
    if key == "yours":
        return name
    return class_names().get(name) or _("Shared")


def offered_load(kinds: Iterable[str], scenario: Scenario) -> float:
    """Arrivals per second times mean seconds in a slot when nothing hangs, surges or queues."""
    return sum(kind.rate_per_s * (kind.cpu_s + kind.wait_s) for kind in scenario.classes if kind.name in set(kinds))


# ---------------------------------------------------------------- the panel


class BulkheadPanel(Panel):
    topic = "bulkhead"

    def __init__(self, design: Mapping[str, Json] | Design | None = None, **params: Json) -> None:
        self.design = design
        super().__init__(**params)

    def describe(self) -> dict[str, Json]:
        controls = self._controls()
        there = {control["name"] for control in controls}
        scenarios = presets()
        for one in scenarios:
            one["params"] = {name: value for name, value in one["params"].items() if name in there}
        return {
            "title": _("Bulkheads: dedicated vs. shared pools"),
            "question": question(
                _(
                    "Reports arrive at 8 per second, and their database hangs. "
                    "In the shared pool, how soon does the first API request fail?"
                ),
                [
                    ("soon", _("Under 3 s")),
                    ("later", _("3–12 s")),
                    ("late", _("Over 12 s")),
                    ("never", _("No API requests fail")),
                ],
            ),
            "controls": controls,
            "presets": scenarios,
            "words": _words(),
            "views": {
                "pools": _("Threads"),
                "idle": _("Pool utilization"),
                "erlang": _("Erlang B formula"),
            },
            "reading": _("Each square is a thread, and it takes on a color while it handles a request."),
            "featured": "reports_rate",
            "time": {"end_s": DURATION_S, "speeds": [0.5, 2, 5, 20]},
        }

    def _controls(self) -> list[dict[str, Json]]:
        first = _("Your design") if self.design is not None else _("Dedicated pools")
        designs = [("both", _("Both designs")), ("own", first), ("shared", _("Shared pool"))]
        threads = group(
            _("Dedicated pools"),
            slider("api_threads", _("API threads"), 50, 2, 60, 1),
            slider("reports_threads", _("Report threads"), 20, 1, 30, 1),
            slider("admin_threads", _("Admin threads"), 10, 1, 10, 1),
        )
        queue = slider("queue", _("Queue size per pool"), 50, 0, 100, 1)
        quotas = _("The API gets 60% of the CPU, reports get 30%, and admin gets 10%.")
        shares = toggle("cpu_shares", _("CPU quotas"), False, more=True, help=quotas)
        is_usual = self.design is None
        return [
            choice("shown", _("Designs to show"), "both", designs, menu=True),
            *(threads if is_usual else []),
            *group(
                _("Both designs"),
                *([queue] if is_usual else []),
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
                *([shares] if is_usual else []),
            ),
        ]

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        # Controls that make no sense beside a learner's design are not there: their defaults stand in.
        params = OWN_POOLS | dict(params)
        scenario = scenario_of(params)
        seed, notice, runs, own = params["seed"], None, [], own_pools(params)
        if self.design is None:
            runs.append(_run("own", _("Dedicated pools"), own, scenario, seed))
        else:
            try:
                given = self.design if isinstance(self.design, Design) else Design.from_data(self.design)
                runs.append(_run("yours", _("Your design"), given, scenario, seed))
                own = given
            except Exception as error:
                what = str(error) if isinstance(error, ValueError) else explain(error)
                notice = _("Can't simulate your design: {what}", what=what)
        shared = one_pool(threads_of(own), max(p.queue for p in own.pools))
        runs.append(_run("shared", _("Shared pool"), shared, scenario, seed))
        return _view(params, runs) | {"notice": notice}


def _view(params: Mapping[str, Json], runs: list[Run]) -> dict[str, Json]:
    lanes = [lane(one) for one in runs]
    hang = [params["hang_start_s"], params["hang_start_s"] + params["hang_s"]]
    surge = list(SURGE_S) if params["api_surge"] > 1 else []
    happened = moments(runs, lanes, hang if params["hang_s"] else [], surge)
    wanted = {"own": ("own", "yours"), "shared": ("shared",)}.get(params["shown"])
    shown = [one.key for one in runs if wanted is None or one.key in wanted]
    return {
        "lanes": lanes,
        "shown": shown or ["shared"],
        "guide": _guide(params, [one for one in lanes if one["key"] in (shown or ["shared"])]),
        "step_s": STEP_S,
        "surge": surge,
        "erlang": erlang_view(lanes, params),
        "answers": answers(params, runs),
        "columns": [one.name for one in runs],
        "numbers": numbers(runs),
        "summary": summary(runs),
        "log": [_("{time} s: {what}", time=number(at_s, 1), what=what) for at_s, what in happened],
        "events": sorted({round(at_s, 2) for at_s, _what in happened if 0 < at_s < DURATION_S}),
        "rest_s": rest_s(params),
    }


def _guide(params: Mapping[str, Json], lanes: list[dict[str, Json]]) -> list[Step]:
    """From the start of the fault to its worst moment."""
    end_s = rest_s(params)
    shown, start_s = lanes[-1], params["hang_start_s"]
    steps = [step(_("Each request holds a thread (a square) until it finishes."), min(5, end_s / 2))]
    if params["hang_s"]:
        text = _("The reporting database hangs, so reports stop releasing their threads.")
        at_s = min(start_s + 1, end_s)
        steps = [step(text, at_s, since=start_s - 1, skip_ms=0, lane=shown["key"], says=_("Stuck reports"))]
    elif params["api_surge"] > 1:
        steps.append(step(_("The API traffic spike begins."), SURGE_S[0]))
    elif not any(any(pool["waiting"]) for one in lanes for pool in one["pools"]):
        idle = number(sum(pool["idle_thread_s"] for pool in lanes[0]["pools"]) / DURATION_S, 1)
        return [*steps, step("", end_s, lane=lanes[0]["key"], says=_("Idle on average: {n}", n=idle))]
    since, last = int(steps[-1]["at"] / STEP_S), int(end_s / STEP_S)
    for one in lanes:
        queued = [(i, pool["name"]) for pool in one["pools"] for i, n in enumerate(pool["waiting"][:last]) if n]
        if first := min((pair for pair in queued if pair[0] >= since), default=None):
            text = _("The “{pool}” pool runs out of threads, so its new requests have to queue.", pool=first[1])
            says = _("“{pool}” is full", pool=first[1])
            if len(one["pools"]) == 1:
                text = _("In the shared pool, API requests now have to queue with everything else.")
                says = _("No free threads left")
            steps.append(step(text, first[0] * STEP_S, lane=one["key"], says=says))
    steps.sort(key=lambda one: one["at"])
    steps[-1]["key"] = True
    after_s = (shown["first_lost_s"] or 0) - start_s
    says = _("First API error at {n} s", n=number(after_s, 1)) if 0 < after_s <= params["hang_s"] else ""
    if says and steps[-1]["at"] < (failed_s := start_s + after_s + STEP_S) < end_s:
        text = _("Stuck reports hold the threads, so API requests start to fail.")
        steps.append(step(text, failed_s, lane=shown["key"], says=_("Held by reports")))
    threads, rate = shown["pools"][0]["threads"], params["reports_rate"]
    if says and abs(threads / rate - after_s) < 1:
        says = _("{n} threads ÷ {rate}/s ≈ {time} s", n=threads, rate=number(rate, 1), time=number(threads / rate))
    return [*steps, step("", end_s, lane=shown["key"], says=says)]


def rest_s(params: Mapping[str, Json]) -> float:
    """Where the cursor stands at first: shortly before the trouble ends, when it is at its worst."""
    if params["hang_s"]:
        return min(DURATION_S, params["hang_start_s"] + 0.9 * params["hang_s"])
    return SURGE_S[1] - 1 if params["api_surge"] > 1 else DURATION_S / 2


def erlang_view(lanes: list[dict[str, Json]], params: Mapping[str, Json]) -> dict[str, Json]:
    """Curves by the number of slots, each with the point that was measured at the chosen load."""
    sizes = list(dict.fromkeys(pool["threads"] for one in lanes for pool in one["pools"]))[:POOLS_SHOWN_MAX]
    load = params["load_percent"] / 100
    # The same run for every seed of the panel: it stands for the formula's long run, and is computed once.
    measured = {slots: measured_blocking(slots, load, 1) for slots in sizes}
    return {
        "loads": [round(100 * share) for share in RELATIVE_LOADS],
        "load": params["load_percent"],
        "curves": [
            {
                "slots": slots,
                "blocked": blocking_curve(slots),
                "formula": round(100 * erlang_b(slots, load * slots), 1),
                "measured": round(100 * measured[slots][0], 1),
                "give_or_take": round(100 * measured[slots][1], 1),
            }
            for slots in sorted(sizes)
        ],
    }


@old_parameter("result")
def first_lost_s(one: Run | Result, kind: str) -> float | None:
    """When the first request of that kind came that was not served."""
    lost = one.lost if isinstance(one, Run) else _lost(one)
    return min((at_s for name, at_s in lost if name == kind), default=None)


def moments(
    runs: list[Run], lanes: list[dict[str, Json]], hang: list[float], surge: list[float]
) -> list[tuple[float, str]]:
    """What happened when, in words."""
    names = class_names()
    happened: list[tuple[float, str]] = []
    for (start_s, end_s), starts, ends in (
        (hang or (0, 0), _("The reporting database hangs."), _("The reporting database recovers.")),
        (surge or (0, 0), _("The API traffic spike begins."), _("API traffic returns to normal.")),
    ):
        if end_s > start_s:
            happened += [(start_s, starts), (end_s, ends)]
    for one, shown in zip(runs, lanes, strict=True):
        for pool in shown["pools"]:
            busy = [sum(counts) for counts in zip(*pool["busy"], strict=True)]
            full = next((i for i, n in enumerate(busy) if n >= pool["threads"]), None)
            if full is not None:
                text = _("The “{pool}” pool runs out of threads ({design}).", design=one.name, pool=pool["name"])
                happened.append((full * STEP_S, text))
        for kind in CLASSES:
            at_s = first_lost_s(one, kind)
            if at_s is not None:
                fate = one.result.classes[kind]
                text = _(
                    "The first “{kind}” request fails ({design}). Over the whole run, {lost} of {all} fail.",
                    design=one.name,
                    kind=names[kind],
                    lost=number(fate.arrived - fate.served),
                    all=number(fate.arrived),
                )
                happened.append((at_s, text))
    return sorted(happened)


def numbers(runs: list[Run]) -> list[dict[str, Json]]:
    names = class_names()
    results = [one.result for one in runs]

    def lost(kind: str) -> list[str]:
        counts = [r.classes[kind] for r in results]
        return [_("{lost} of {all}", lost=number(c.arrived - c.served), all=number(c.arrived)) for c in counts]

    def latency(percent: float) -> list[str]:
        times = [r.classes[API].percentile_s(percent) for r in results]
        return ["–" if t is None else _("{ms} ms", ms=number(1000 * t)) for t in times]

    return [
        *(row(_("Failed requests: {kind}", kind=names[kind]), *lost(kind)) for kind in CLASSES),
        row(_("Rejected API requests"), *(number(r.classes[API].rejected) for r in results)),
        row(_("Timed-out API requests"), *(number(r.classes[API].timed_out) for r in results)),
        row(_("Median API latency"), *latency(50)),
        row(_("p99 API latency"), *latency(99)),
        row(
            _("Idle time (thread-seconds)"),
            *(number(sum(pool.idle_slot_s for pool in r.pools.values())) for r in results),
            note=_("Total idle time across all threads"),
        ),
    ]


def summary(runs: list[Run]) -> str:
    lines = []
    for one in runs:
        api = one.result.classes[API]
        failed = ngettext(
            "{design}: {lost} of {n} API request failed.",
            "{design}: {lost} of {n} API requests failed.",
            api.arrived,
            design=one.name,
            lost=number(api.arrived - api.served),
        )
        lines += [failed, _idle(one)["because"]]
    return " ".join(lines)


def threads_of(design: Design) -> int:
    return sum(pool.threads for pool in design.pools)


def idle_threads(one: Run) -> float:
    """How many threads stood idle on average."""
    return sum(pool.idle_slot_s for pool in one.result.pools.values()) / DURATION_S


# ---------------------------------------------------------------- questions and their answers


def _how_much_is_idle(text: str) -> dict[str, Json]:
    return question(
        text,
        [("half", _("Under 50%")), ("most", _("50–90%")), ("nearly", _("Over 90%"))],
        name="idle",
    )


def presets() -> list[dict[str, Json]]:
    share = [("none", _("Under 1%")), ("few", _("1–10%")), ("many", _("10–40%")), ("most", _("Over 40%"))]
    return [
        preset(
            "office",
            _("Normal traffic"),
            _("Under normal load, both designs serve every request, and most threads are spare capacity."),
            question=_how_much_is_idle(_("Traffic is normal. On average, how many of the dedicated threads are idle?")),
            hang_s=0,
        ),
        preset(
            "hang",
            _("Database hang"),
            _("Stuck reports take every shared thread. With dedicated pools, they fill only their own."),
        ),
        preset(
            "short",
            _("Brief hang"),
            _("The database recovers before the shared pool and its queue fill up."),
            question=question(
                _("The database hangs for 8 s. Over the whole run, how many API requests fail in the shared pool?"),
                share,
                name="share",
            ),
            hang_s=8,
        ),
        preset(
            "surge",
            _("API traffic spike"),
            _("Isolation has a cost: when the API fills its own pool, it can't borrow idle threads from the others."),
            question=question(
                _("API traffic triples for 8 s. In which design do fewer API requests fail?"),
                [("own", _("Dedicated pools")), ("same", _("No difference")), ("shared", _("Shared pool"))],
                name="surge",
            ),
            hang_s=0,
            api_surge=3,
            api_threads=20,
        ),
        preset(
            "cpu",
            _("CPU-heavy reports"),
            _("Without CPU quotas, dedicated pools still share cores, so heavy reports slow the API."),
            question=question(
                _(
                    "Each report takes 1 s of CPU time. Each API request takes 15 ms of CPU time plus about 100 ms "
                    "of I/O. What's the median API latency with dedicated pools?"
                ),
                [("same", _("Under 120 ms")), ("slower", _("120–400 ms")), ("dead", _("Over 400 ms"))],
                name="cpu",
            ),
            hang_s=0,
            reports_cpu_ms=1000,
            api_cpu_ms=15,
        ),
        preset(
            "night",
            _("Overnight traffic"),
            _("Pools are sized for peak load, so nearly all of their threads sit idle when traffic is light."),
            question=_how_much_is_idle(
                _("At night, the API gets 4 requests per second. How many of the dedicated threads are idle?")
            ),
            hang_s=0,
            api_rate=4,
            reports_rate=0.5,
            admin_rate=0,
        ),
    ]


def answers(params: Mapping[str, Json], runs: list[Run]) -> dict[str, dict[str, str]]:
    """What came true, for every question. A broken design of the learner leaves the shared pool alone."""
    own, shared = runs[0], runs[-1]
    return {
        "main": _first_loss(params, shared),
        "share": _lost_share(shared.result),
        "surge": _better(own.result, shared.result),
        "cpu": _latency(own.result),
        "idle": _idle(own),
    }


def _first_loss(params: Mapping[str, Json], shared: Run) -> dict[str, str]:
    at_s = first_lost_s(shared, API)
    if at_s is None:
        return outcome("never", _("The shared pool served every API request."))
    after_s = at_s - params["hang_start_s"]
    if not params["hang_s"] or after_s < 0:
        text = _(
            "In the shared pool, the first API request failed at {at} s, even though the database hadn't hung.",
            at=number(at_s, 1),
        )
        return outcome("soon", text)
    came = "soon" if after_s < 3 else "later" if after_s <= 12 else "late"
    text = _("In the shared pool, the first API request failed {after} s into the hang.", after=number(after_s, 1))
    return outcome(came, text)


def _lost_share(shared: Result) -> dict[str, str]:
    api = shared.classes[API]
    lost = 1 - api.share(SERVED) if api.arrived else 0.0
    came = "none" if lost < 0.01 else "few" if lost < 0.1 else "many" if lost <= 0.4 else "most"
    text = _(
        "In the shared pool, {share}% of API requests failed ({lost} of {all}).",
        share=number(100 * lost, 1),
        lost=number(api.arrived - api.served),
        all=number(api.arrived),
    )
    return outcome(came, text)


def _better(own: Result, shared: Result) -> dict[str, str]:
    lost = [r.classes[API].arrived - r.classes[API].served for r in (own, shared)]
    arrived = own.classes[API].arrived
    came = "same" if abs(lost[0] - lost[1]) <= 0.01 * arrived else "own" if lost[0] < lost[1] else "shared"
    text = ngettext(
        "Out of {n} API request, {own} failed with dedicated pools and {shared} with the shared pool.",
        "Out of {n} API requests, {own} failed with dedicated pools and {shared} with the shared pool.",
        arrived,
        own=number(lost[0]),
        shared=number(lost[1]),
    )
    return outcome(came, text)


def _latency(own: Result) -> dict[str, str]:
    median_s = own.classes[API].percentile_s(50)
    if median_s is None:
        return outcome("dead", _("Every API request failed, so there's no latency to measure."))
    came = "same" if median_s < 0.12 else "slower" if median_s <= 0.4 else "dead"
    text = ngettext(
        "The median API latency was {ms} ms, and {n} API request failed.",
        "The median API latency was {ms} ms, and {n} API requests failed.",
        own.classes[API].arrived - own.classes[API].served,
        ms=number(1000 * median_s),
    )
    return outcome(came, text)


def _idle(own: Run) -> dict[str, str]:
    threads, idle = threads_of(own.design), idle_threads(own)
    came = "half" if idle < 0.5 * threads else "most" if idle <= 0.9 * threads else "nearly"
    text = ngettext(
        "On average, {idle} of {n} thread sat idle.",
        "On average, {idle} of {n} threads sat idle.",
        threads,
        idle=number(idle, 1),
    )
    return outcome(came, text)


def _words() -> dict[str, Json]:
    """What the picture says."""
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
    """Show the panel.

    `design`: the learner's own, as data (see the module); `params` are start values of the controls, such as
    `hang_s=30`.
    """
    return BulkheadPanel(design, **params)
