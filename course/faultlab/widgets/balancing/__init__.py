"""The load balancing panel: several algorithms distribute the same requests across the same workers.

The picture shows each worker's in-flight requests under the selected algorithm, and compares every algorithm's latency
percentiles and error rate. One worker suffers a fault, which the learner can drag along the timeline.

1. Arrival and service times are drawn once, so every algorithm gets the same requests.
2. Load is a percentage of the initial workers' capacity. A fault reduces that capacity, and a new worker adds to it.
3. Percentiles cover successful requests only, because instant errors would make every algorithm look fast.
4. `Weighted` knows which workers are faster, but no algorithm is told about the fault.

The algorithms (`rules` in the code) are in `models/balancing.py`. A learner can add a class `Balancer(workers)` with
`choose(now_s)` and `done(worker, now_s, ok)`. It needs `join(worker)` only to learn about the new worker.
"""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from functools import lru_cache
from itertools import accumulate
from math import ceil, inf, isfinite
from typing import Any, NamedTuple

from faultlab.i18n import N_, _, ngettext
from faultlab.models import balancing as model
from faultlab.models.balancing import Balancer, Episode, Served, Tally, Traffic, balance
from faultlab.sim import stream
from faultlab.widgets.kit.answers import classify
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.learner import LearnerTimeout, explain
from faultlab.widgets.kit.panel import Panel, choice, number, outcome, preset, question, slider, text_number

Json = dict[str, Any]

WORKERS = tuple("ABCDEFGH")
TROUBLED, NEW = "C", "I"  # The worker that suffers the fault, and the one that joins later.
FAST = ("A", "B")  # These are twice as fast when the workers are unequal.
UNTIL_S, SERVICE_S, STEP_S = 30.0, 0.3, 0.25  # The run's length, the mean service time, and the sampling interval.
SLOW = 0.2  # The relative speed of a slow worker, or of a new one with a cold cache.
PERCENTS = (50, 95, 99)
COMPARED = ("turns", "one", "connections", "two")  # "response" is too close to the winner to make a fair option.
NEXT = 20  # The cold start question asks about this many requests after the new worker joins.
OWN = "yours"  # The key of the learner's algorithm.
COUNTING = ("connections", "two")  # The algorithms that can count an error as an in-flight request.

RULES = {
    "turns": N_("Round robin"),
    "weights": N_("Weighted round robin"),
    "connections": N_("Least connections"),
    "response": N_("Least response time"),
    "one": N_("Random choice"),
    "two": N_("Power of two choices"),
}
TROUBLES = {
    "none": N_("No fault"),
    "slow": N_("C slows down"),
    "fails": N_("C returns errors"),
    "still": N_("C hangs"),
    "new": N_("A new worker joins"),
}


class Setting(NamedTuple):
    """The conditions that every algorithm faces. `load` is a percentage, and `trouble` is a key of `TROUBLES`."""

    load: int
    machines: str  # "equal" or "unequal" worker speeds
    trouble: str
    from_s: int
    lasts_s: int
    seed: int

    @property
    def troubled(self) -> str:
        return NEW if self.trouble == "new" else TROUBLED

    @property
    def weights(self) -> dict[str, int]:
        return {name: 2 if self.machines == "unequal" and name in FAST else 1 for name in WORKERS}


@lru_cache(maxsize=8)
def _workload(setting: Setting) -> tuple[Traffic, Sequence[tuple[float, float]]]:
    """Return the workload and its requests, which all the algorithms share."""
    speed = {"none": 1.0, "still": 0.0}.get(setting.trouble, SLOW)
    to_s = setting.from_s + setting.lasts_s
    fault = Episode(setting.troubled, setting.from_s, to_s, speed=speed, fails=setting.trouble == "fails")
    fast_workers = [Episode(name, 0, speed=weight) for name, weight in setting.weights.items() if weight > 1]
    traffic = Traffic(
        WORKERS,
        load=setting.load / 100 * sum(setting.weights.values()) / len(WORKERS),
        until_s=UNTIL_S,
        service_s=SERVICE_S,
        episodes=[fault, *fast_workers],
        joins={NEW: setting.from_s} if setting.trouble == "new" else {},
        seed=setting.seed,
    )
    return traffic, traffic.requests()


@lru_cache(maxsize=64)
def _simulate(rule: str, setting: Setting, failure_s: float = 0.0) -> Tally:
    """Simulate a built-in algorithm. Those in `COUNTING` treat each error as in flight for `failure_s`."""
    rng = stream(setting.seed, "choices")
    factories: dict[str, Callable[[], Balancer]] = {
        "turns": lambda: model.RoundRobin(WORKERS),
        "weights": lambda: model.Weighted(setting.weights),
        "connections": lambda: model.LeastConnections(WORKERS, failure_s),
        "response": lambda: model.FastestResponse(WORKERS),
        "one": lambda: model.AtRandom(WORKERS, rng),
        "two": lambda: model.TwoChoices(WORKERS, rng, failure_s),
    }
    return balance(factories[rule](), *_workload(setting))


class Own:
    """Wraps a learner's balancer to validate its choices, make `join` optional, and track when it was last called."""

    def __init__(self, make: Callable[..., Any]) -> None:
        self.make = make
        self.names = list(WORKERS)
        self.now_s = 0.0
        self.inner: Any = None

    def choose(self, now_s: float) -> str:
        self.now_s = now_s
        if self.inner is None:  # Constructed here, so that an error in its `__init__` is reported like any other.
            self.inner = self.make(list(WORKERS))
        worker = self.inner.choose(now_s)
        if worker not in self.names:
            message = _("choose() returned {worker!r}, which isn't a worker. Return one of: {known}.")
            raise ValueError(message.format(worker=worker, known=", ".join(self.names)))
        return worker

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        self.now_s = now_s
        self.inner.done(worker, now_s, ok)

    def join(self, worker: str) -> None:
        self.names.append(worker)
        if hasattr(self.inner, "join"):
            self.inner.join(worker)


def play_own(make: Callable[..., Any], setting: Setting) -> tuple[Tally, str | None]:
    """Simulate a learner's balancer, and return (tally, error message). The tally is empty after an error."""
    own = Own(make)
    try:
        return balance(own, *_workload(setting)), None
    except (Exception, LearnerTimeout) as error:
        return Tally(), _("Your balancer failed at {t} s: {what}", t=text_number(own.now_s, 1), what=explain(error))


class BalancingPanel(Panel):
    topic = "balancing"

    def __init__(self, balancer: Callable[..., Any] | None = None, **params: Any) -> None:
        self.balancer = balancer
        super().__init__(**params)

    def rules(self) -> dict[str, str]:
        """Return each algorithm's name by key, starting with the learner's."""
        own = {OWN: _("Your class ({name})", name=getattr(self.balancer, "__name__", "?"))} if self.balancer else {}
        return own | {rule: _(name) for rule, name in RULES.items()}

    def describe(self) -> Json:
        rule = OWN if self.balancer else "connections"
        speeds = [("equal", _("Same for all")), ("unequal", _("A and B twice as fast"))]
        faults = [(fault, _(name)) for fault, name in TROUBLES.items()]
        return {
            "title": _("Load balancing across workers"),
            "question": who_gets_most(),
            "controls": [
                choice("rule", _("Algorithm"), rule, self.rules().items(), menu=True),
                slider("load", _("Traffic level"), 80, 30, 100, 5, "%"),
                choice("machines", _("Worker speed"), "equal", speeds, menu=True),
                choice("trouble", _("Injected fault"), "fails", faults, menu=True),
                slider("from_s", _("Fault start"), 8, 0, 25, 1, _("s"), drawn=True),
                slider("lasts_s", _("Fault duration"), 12, 1, 20, 1, _("s"), drawn=True),
                slider("failure_s", _("Error penalty"), 0, 0, 10, 1, _("s")),
            ],
            "presets": presets(),
            "reading": _("Each letter is a worker, and each dot is a request."),
            "views": {"workers": _("Workers"), "run": _("Over time")},
            "time": {"end_s": UNTIL_S},
            "words": words(),
        }

    def compute(self, params: Mapping[str, Any]) -> Json:
        setting = Setting(*(params[name] for name in Setting._fields))
        selected = params["rule"]
        penalties_s = dict.fromkeys(COUNTING, params["failure_s"])
        tallies = {rule: _simulate(rule, setting, penalties_s.get(rule, 0)) for rule in RULES}
        notice = None
        if self.balancer is not None:
            own_tally, notice = play_own(self.balancer, setting)
            tallies = {OWN: own_tally, **tallies}
        rules = {rule: {"rule": rule, "name": name, **_metrics(tallies[rule])} for rule, name in self.rules().items()}
        workers = rows(tallies[selected], setting)
        return {
            "guide": _guide(workers, setting, penalties_s.get(selected, 0)),
            "featured": "failure_s" if setting.trouble == "fails" else "load",
            "period": _period(setting),
            "rules": list(rules.values()),
            "workers": workers,
            "arrivals": [[round(request.at_s, 4), request.worker] for request in tallies[selected].served],
            "step_s": STEP_S,
            "trouble": [setting.trouble, setting.troubled],
            "events": [at for at in (setting.from_s, setting.from_s + setting.lasts_s) if at <= UNTIL_S],
            "rest_s": min(UNTIL_S, setting.from_s + setting.lasts_s / 2),
            "answers": answers(tallies, rules, setting),
            "columns": [*(_("p{n} latency (s)", n=percent) for percent in PERCENTS), _("Error rate (%)")],
            "numbers": [number(metrics["name"], *figures(metrics)) for metrics in rules.values()],
            "summary": in_words(rules[selected]),
            "log": [in_words(metrics) for rule, metrics in rules.items() if rule != selected],
            "notice": notice,
        }


def who_gets_most() -> Json:
    """Return the opening question, which asks how much traffic a failing worker attracts."""
    text = _(
        "The balancer has no health checks and picks the worker that's processing the fewest requests. C starts "
        "failing every request instantly. How much traffic does C get, compared with the others?"
    )
    options = [("least", _("Less traffic")), ("same", _("About the same")), ("most", _("More traffic"))]
    return question(text, options, name="gets")


def presets() -> list[Json]:
    takeaway = _("A worker that fails instantly looks idle, so it attracts traffic.")
    scenarios = [preset("fails", _("Instant errors"), takeaway)]

    text = _(
        "Worker C fails every request instantly. If least connections counts each error as an in-flight request for 5 "
        "s, what happens to the error rate?"
    )
    options = [
        ("all", _("It barely changes")),
        ("half", _("It drops by about half")),
        ("few", _("It drops by over 75%")),
    ]
    prediction = question(text, options, name="counts")
    takeaway = _("Counting errors as load makes a failing worker look busy.")
    scenarios.append(preset("counts", _("Penalizing errors"), takeaway, prediction, failure_s=5))

    text = _(
        "One of eight workers runs five times slower than usual for 12 s. Which algorithm has the lowest p99 latency?"
    )
    prediction = question(text, [(rule, _(RULES[rule])) for rule in COMPARED], name="best")
    takeaway = _("Algorithms that track in-flight requests route around a slow worker.")
    scenarios.append(preset("slow", _("Slow worker"), takeaway, prediction, trouble="slow"))

    text = _(
        "A ninth worker joins with a cold cache, so it's slow at first. The balancer favors workers with the lowest "
        "average response time. How many of the next 20 requests go to the new one?"
    )
    options = [("few", _("3 or fewer")), ("some", _("4 to 10")), ("most", _("More than 10"))]
    prediction = question(text, options, name="new")
    takeaway = _("A new worker has no latency history, so it looks fastest until its first response.")
    scenarios.append(preset("new", _("Cold start"), takeaway, prediction, trouble="new", rule="response", lasts_s=6))

    text = _(
        "At 90% utilization, the balancer switches from picking one random worker to picking the less busy of two. How "
        "much does p99 latency drop?"
    )
    options = [("same", _("By 10% or less")), ("some", _("By 10% to 33%")), ("much", _("By over 33%"))]
    prediction = question(text, options, name="second")
    takeaway = _("Comparing just two workers is enough to avoid the longest queues.")
    settings: dict[str, Any] = {"trouble": "none", "rule": "two", "load": 90}
    scenarios.append(preset("second", _("Two random choices"), takeaway, prediction, **settings))

    text = _(
        "Workers A and B are twice as fast as the rest. Weighted round robin gives them double weight, while least "
        "connections uses no weights. Which has the lower p99 latency?"
    )
    options = [
        ("weights", _(RULES["weights"])),
        ("connections", _(RULES["connections"])),
        ("same", _("They're within 10%")),
    ]
    prediction = question(text, options, name="weights")
    takeaway = _("Weights reflect average speed, while requests in flight show who's busy now.")
    settings = {"trouble": "none", "rule": "weights", "machines": "unequal"}
    scenarios.append(preset("weights", _("Unequal workers"), takeaway, prediction, **settings))
    return scenarios


def words() -> Json:
    return {
        "rule": _("Show worker queues for “{rule}”"),
        "seconds": _("{n} s"),
        "percent": _("{n}%"),
        "latency": _("Latency (s)"),
        "percents": [f"p{percent}" for percent in PERCENTS],
        "errors": _("Error rate"),
        "balancer": _("Load balancer"),
        "in_flight": _("Processing"),
        "total": _("Total"),
        "open": _("In flight: {n}"),
        "got": [_("Requests"), _("during fault")],
        "start": _("Fault start"),
        "end": _("Fault end"),
        "troubles": {
            "none": _("All workers healthy"),
            "slow": _("Worker C is slow"),
            "fails": _("C returns errors"),
            "still": _("C hangs"),
            "new": _("Warming up"),
        },
        "most": _("{n}+ requests in flight"),
        "error": _("Failed request"),
    }


def _period(setting: Setting) -> tuple[float, float]:
    """Return when the fault starts and ends, or the bounds of the run if there's no fault."""
    if setting.trouble == "none":
        return 0, UNTIL_S
    return setting.from_s, min(UNTIL_S, setting.from_s + setting.lasts_s)


def _guide(workers: Sequence[Json], setting: Setting, penalty_s: float) -> list[Step]:
    """Return the captions for guided playback: the start of the fault, its most telling moment, and the result."""
    from_s, to_s = _period(setting)
    # Skip the first and last eighth of the fault.
    samples = range(int((7 * from_s + to_s) / 8 / STEP_S) + 1, int((from_s + 7 * to_s) / 8 / STEP_S))
    # A failing worker is idle, which stands out when most others are busy. So count busy workers instead of requests.
    cap = 1 if setting.trouble == "fails" else inf
    peak = max(samples, key=lambda i: sum(min(worker["open"][i], cap) for worker in workers))
    queues = {worker["name"]: worker["open"][peak] for worker in workers}
    if setting.trouble == "none":
        name = max(queues, key=queues.__getitem__)
        intro = _("Every worker is healthy, but some requests take longer than others.")
        fault = ""
    else:
        name = setting.troubled
        intro = _("The balancer runs no health checks, so every worker stays in rotation.")
        fault = words()["troubles"][setting.trouble]
    in_flight = queues.pop(name)
    if setting.trouble != "fails" or in_flight > 0:
        text = _("Requests in flight: {n} on {name}, and {mean} on average on the others.")
        text = text.format(n=in_flight, name=name, mean=text_number(sum(queues.values()) / len(queues), 1))
        callout = _("Busier than the rest") if in_flight > max(queues.values()) else ""
    elif penalty_s:
        text = _("C is idle, but its recent errors count as requests in flight.")
        callout = _("Looks busy")
    else:
        text = _("Real work takes time and an error doesn't, so C is almost never busy.")
        callout = _("Looks least busy")
    # These scenarios ask about latency, so they end by comparing the algorithms.
    compare = setting.trouble in ("none", "slow")
    return [
        step(intro, from_s + STEP_S, since=from_s - 1, skip_ms=0, worker=name, says=fault),
        step(text, peak * STEP_S, worker=name, says=callout, key=True, travel_ms=7000),
        step("", to_s, compare=compare, travel_ms=1000 if compare else 5000),
    ]


def _metrics(tally: Tally) -> Json:
    """Return the latency percentiles (empty if no request succeeded) and the error rate in percent."""
    seconds = tally.percentiles_s(PERCENTS)
    return {"seconds": [round(s, 3) for s in seconds if isfinite(s)], "errors": round(100 * tally.failed, 1)}


def rows(tally: Tally, setting: Setting) -> list[Json]:
    """Return each worker's in-flight count per step, its steps with errors, and its requests during the fault."""
    steps = round(UNTIL_S / STEP_S)
    names = [*WORKERS, NEW] if setting.trouble == "new" else WORKERS
    deltas = {name: [0] * (steps + 1) for name in names}  # +1 at each start and -1 at each end, summed below
    failed: dict[str, set[int]] = {name: set() for name in names}
    for request in tally.served:
        deltas[request.worker][min(steps, ceil(request.at_s / STEP_S))] += 1
        deltas[request.worker][min(steps, ceil(request.end_s / STEP_S))] -= 1
        if not request.ok:
            failed[request.worker].add(int(request.end_s / STEP_S))
    got = Counter(request.worker for request in _during_fault(tally, setting))
    return [
        {"name": name, "open": list(accumulate(deltas[name][:-1])), "failed": sorted(failed[name]), "got": got[name]}
        for name in names
    ]


def _during_fault(tally: Tally, setting: Setting) -> list[Served]:
    """Return the requests that arrived during the fault, or all of them if there's no fault."""
    from_s, to_s = _period(setting)
    return [request for request in tally.served if from_s <= request.at_s < to_s]


def answers(tallies: Mapping[str, Tally], rules: Mapping[str, Json], setting: Setting) -> Json:
    p99_s = {rule: rules[rule]["seconds"][-1] for rule in RULES}
    return {
        "gets": what_it_gets(tallies["connections"], setting),
        "counts": what_counting_brings(tallies["connections"], _simulate("connections", setting)),
        "best": best_rule(p99_s),
        "new": what_comes_next(tallies["response"], setting),
        "second": what_the_second_brings(p99_s),
        "weights": weighted_or_not(p99_s),
    }


def what_it_gets(tally: Tally, setting: Setting) -> dict[str, str]:
    """Compare the faulty worker's traffic with that of the others."""
    received = Counter(request.worker for request in _during_fault(tally, setting))
    faulty = received[setting.troubled]
    healthy = [received[name] for name in WORKERS if name != setting.troubled]
    text = ngettext(
        "Worker {worker} received {n} request, while each of the others received {least} to {most}.",
        "Worker {worker} received {n} requests, while each of the others received {least} to {most}.",
        faulty,
        worker=setting.troubled,
        least=min(healthy),
        most=max(healthy),
    )
    return outcome(classify(faulty, min(healthy), max(healthy), below="least", within="same", above="most"), text)


def what_counting_brings(counted: Tally, plain: Tally) -> dict[str, str]:
    """Compare the error rates with and without the error penalty."""
    ratio = counted.failed / plain.failed if plain.failed else 1
    text = _("The error rate is {now}% when errors count as in-flight requests, and {before}% when they don't.")
    text = text.format(now=text_number(100 * counted.failed, 1), before=text_number(100 * plain.failed, 1))
    return outcome(classify(ratio, 0.25, 0.75, below="few", within="half", above="all"), text)


def best_rule(p99_s: Mapping[str, float]) -> dict[str, str]:
    best = min(COMPARED, key=p99_s.__getitem__)
    text = _("{rule} wins among the options, with p99 at {n} s.", rule=_(RULES[best]), n=text_number(p99_s[best], 1))
    return outcome(best, text)


def what_comes_next(tally: Tally, setting: Setting) -> dict[str, str]:
    """Count how many of the `NEXT` requests go to the worker that just joined."""
    targets = [request.worker for request in tally.served if request.at_s >= setting.from_s][:NEXT]
    count = targets.count(setting.troubled)
    text = _("Worker {worker} got {n} of the next {all} requests.", n=count, all=len(targets), worker=setting.troubled)
    return outcome(classify(count, 4, 10, below="few", within="some", above="most"), text)


def what_the_second_brings(p99_s: Mapping[str, float]) -> dict[str, str]:
    """Compare the p99 latency of two random choices with that of one."""
    ratio = p99_s["two"] / p99_s["one"]
    text = _("The p99 latency is {one} s with one random choice and {two} s with two.")
    text = text.format(one=text_number(p99_s["one"], 1), two=text_number(p99_s["two"], 1))
    if ratio >= 0.9:
        return outcome("same", text)
    return outcome("some" if ratio >= 0.67 else "much", text)


def weighted_or_not(p99_s: Mapping[str, float]) -> dict[str, str]:
    weights_s, connections_s = p99_s["weights"], p99_s["connections"]
    text = _("The p99 latency is {weights} s for weighted round robin and {connections} s for least connections.")
    text = text.format(weights=text_number(weights_s, 1), connections=text_number(connections_s, 1))
    if max(weights_s, connections_s) <= 1.1 * min(weights_s, connections_s):
        return outcome("same", text)
    return outcome("weights" if weights_s < connections_s else "connections", text)


def figures(rule: Json) -> list[float | None]:
    return [*(rule["seconds"] or [None] * len(PERCENTS)), rule["errors"]]


def in_words(rule: Json) -> str:
    if not rule["seconds"]:
        return _("{rule}: no requests succeeded.", rule=rule["name"])
    p50, _p95, p99 = (text_number(latency_s, 1) for latency_s in rule["seconds"])
    text = _("{rule}: p50 latency is {p50} s, p99 latency is {p99} s, and the error rate is {errors}%.")
    return text.format(rule=rule["name"], p50=p50, p99=p99, errors=text_number(rule["errors"], 1))


def balancing_panel(balancer: Callable[..., Any] | None = None, **params: Any) -> BalancingPanel:
    """Open the panel. Pass your own `balancer` class to run it on the same requests as the built-in algorithms.

    `params` sets the controls, as in `balancing_panel(trouble="slow", load=90)`, and an unknown one raises ValueError.
    `reveal=True` skips the prediction."""
    return BalancingPanel(balancer, **params)
