"""The panel of load balancing: the same requests go to the same workers, handed out by different rules.

Below, a row for each worker shows how many requests it has at each moment, under the rule that is chosen. Above, each
rule has its percentiles of latency and its share of errors. One worker has a bad time, which can be dragged.

1. The requests are made once: when each comes, and how long it keeps a worker busy. Every rule gets the same.
2. The load is a share of what the first workers can do together. The trouble takes from that, a new worker adds to it.
3. Percentiles are those of the good answers. An error that comes at once would make every rule look fast.
4. `Weighted` knows which workers are faster, and no rule knows which one is in trouble.

All comes from `models/balancing.py`. A learner's class is one more rule: `Balancer(workers)` with `choose(now_s)` and
`done(worker, now_s, ok)`. Without `join(worker)` it never hears of the new worker.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from functools import lru_cache
from itertools import accumulate
from math import ceil, isfinite
from typing import Any, NamedTuple

from faultlab.i18n import N_, _, ngettext
from faultlab.models.balancing import (
    AtRandom,
    Balancer,
    Episode,
    FastestResponse,
    LeastConnections,
    RoundRobin,
    Served,
    Tally,
    Traffic,
    TwoChoices,
    Weighted,
    balance,
)
from faultlab.sim import stream
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import (
    LearnerTimeout,
    Panel,
    choice,
    explain,
    number,
    outcome,
    preset,
    question,
    slider,
    text_number,
)

Json = dict[str, Any]

WORKERS, TROUBLED, NEW = tuple("ABCDEFGH"), "C", "I"
FAST = ("A", "B")  # where two are twice as fast
UNTIL_S, SERVICE_S, STEP_S = 30.0, 0.3, 0.25
SLOW = 0.2  # the speed of a slow worker, and of one whose caches are empty
PERCENTS = (50, 95, 99)
COMPARED = ("turns", "one", "connections", "two")  # "response" is too near the best to be asked about
NEXT = 20  # requests, after a worker has joined
OWN = "yours"
COUNTING = ("connections", "two")  # the rules for which a failure may count as an open request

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


# ---------------------------------------------------------------- the same requests for every rule


class Setting(NamedTuple):
    """What all rules meet."""

    load: int
    machines: str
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
def dealt(setting: Setting) -> tuple[Traffic, Sequence[tuple[float, float]]]:
    """The workers with what befalls them, and the requests."""
    speed = {"none": 1.0, "still": 0.0}.get(setting.trouble, SLOW)
    bad = Episode(setting.troubled, setting.from_s, setting.from_s + setting.lasts_s, speed, setting.trouble == "fails")
    weights = setting.weights
    traffic = Traffic(
        WORKERS,
        load=setting.load / 100 * sum(weights.values()) / len(WORKERS),
        until_s=UNTIL_S,
        service_s=SERVICE_S,
        episodes=[bad, *(Episode(name, 0, speed=weight) for name, weight in weights.items() if weight > 1)],
        joins={NEW: setting.from_s} if setting.trouble == "new" else {},
        seed=setting.seed,
    )
    return traffic, traffic.requests()


@lru_cache(maxsize=64)
def played(rule: str, setting: Setting, failure_s: float = 0.0) -> Tally:
    """What one of the model's rules makes of it."""
    draws = stream(setting.seed, "choices")
    make: dict[str, Callable[[], Balancer]] = {
        "turns": lambda: RoundRobin(WORKERS),
        "weights": lambda: Weighted(setting.weights),
        "connections": lambda: LeastConnections(WORKERS, failure_s),
        "response": lambda: FastestResponse(WORKERS),
        "one": lambda: AtRandom(WORKERS, draws),
        "two": lambda: TwoChoices(WORKERS, draws, failure_s),
    }
    return balance(make[rule](), *dealt(setting))


class Own:
    """The learner's balancer. It may lack `join`, and whom it names is looked at."""

    def __init__(self, make: Callable[..., Any]) -> None:
        self.make, self.names, self.now_s = make, list(WORKERS), 0.0
        self.inner: Any = None

    def choose(self, now_s: float) -> str:
        self.now_s = now_s
        if self.inner is None:
            self.inner = self.make(list(WORKERS))
        worker = self.inner.choose(now_s)
        if worker not in self.names:
            known = ", ".join(self.names)
            raise ValueError(
                _(
                    "choose() returned {worker!r}, which isn't a worker. Return one of: {known}.",
                    worker=worker,
                    known=known,
                )
            )
        return worker

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        self.now_s = now_s
        self.inner.done(worker, now_s, ok)

    def join(self, worker: str) -> None:
        self.names.append(worker)
        if hasattr(self.inner, "join"):
            self.inner.join(worker)


def play_own(make: Callable[..., Any], setting: Setting) -> tuple[Tally, str | None]:
    """What the learner's class makes of it; if it fails, nothing, and a line that says why."""
    own = Own(make)
    try:
        return balance(own, *dealt(setting)), None
    except (Exception, LearnerTimeout) as error:
        return Tally(), _("Your balancer failed at {t} s: {what}", t=text_number(own.now_s, 1), what=explain(error))


# ---------------------------------------------------------------- the panel


class BalancingPanel(Panel):
    """Rules for the same requests; see the module's docstring."""

    topic = "balancing"

    def __init__(self, balancer: Callable[..., Any] | None = None, **params: Any) -> None:
        self.balancer = balancer
        super().__init__(**params)

    def rules(self) -> dict[str, str]:
        """The names of all rules, the learner's first."""
        own = {OWN: _("Your class ({name})", name=getattr(self.balancer, "__name__", "?"))} if self.balancer else {}
        return own | {rule: _(name) for rule, name in RULES.items()}

    def describe(self) -> Json:
        rule = OWN if self.balancer else "connections"
        return {
            "title": _("Load balancing across workers"),
            "question": who_gets_most(),
            "controls": [
                choice("rule", _("Algorithm"), rule, self.rules().items(), menu=True),
                slider("load", _("Traffic level"), 80, 30, 100, 5, "%"),
                choice("machines", _("Worker speed"), "equal",
                       [("equal", _("Same for all")), ("unequal", _("A and B twice as fast"))], menu=True),
                choice("trouble", _("Injected fault"), "fails",
                       [(trouble, _(name)) for trouble, name in TROUBLES.items()], menu=True),
                slider("from_s", _("Fault start"), 8, 0, 25, 1, _("s"), drawn=True),
                slider("lasts_s", _("Fault duration"), 12, 1, 20, 1, _("s"), drawn=True),
                slider("failure_s", _("Error penalty"), 0, 0, 10, 1, _("s")),
            ],
            "presets": presets(),
            "reading": _("Each letter is a worker, and each dot is a request."),
            "views": {"workers": _("Workers"), "run": _("Over time")},
            "time": {"end_s": UNTIL_S},
            "words": words(),
        }  # fmt: skip

    def compute(self, params: Mapping[str, Any]) -> Json:
        setting = Setting(*(params[name] for name in Setting._fields))
        tallies = {rule: played(rule, setting, params["failure_s"] if rule in COUNTING else 0) for rule in RULES}
        notice = None
        if self.balancer is not None:
            own, notice = play_own(self.balancer, setting)
            tallies = {OWN: own, **tallies}
        names = self.rules()
        rules = {rule: {"rule": rule, "name": names[rule], **measured(tally)} for rule, tally in tallies.items()}
        workers = rows(tallies[params["rule"]], setting)
        return {
            "guide": _guide(workers, setting, params["failure_s"] if params["rule"] in COUNTING else 0),
            "featured": "failure_s" if setting.trouble == "fails" else "load",
            "period": _period(setting),
            "rules": list(rules.values()),
            "workers": workers,
            "arrivals": [[round(one.at_s, 4), one.worker] for one in tallies[params["rule"]].served],
            "step_s": STEP_S,
            "trouble": [setting.trouble, setting.troubled],
            "events": [at for at in (setting.from_s, setting.from_s + setting.lasts_s) if at <= UNTIL_S],
            "rest_s": min(UNTIL_S, setting.from_s + setting.lasts_s / 2),
            "answers": answers(tallies, rules, setting),
            "columns": [*(_("p{n} latency (s)", n=percent) for percent in PERCENTS), _("Error rate (%)")],
            "numbers": [number(one["name"], *figures(one)) for one in rules.values()],
            "summary": in_words(rules[params["rule"]]),
            "log": [in_words(one) for rule, one in rules.items() if rule != params["rule"]],
            "notice": notice,
        }


# ---------------------------------------------------------------- questions


def who_gets_most() -> Json:
    return question(
        _("The balancer has no health checks and picks the worker that's processing the fewest requests. C starts "
          "failing every request instantly. How much traffic does C get, compared with the others?"),
        [("least", _("Less traffic")), ("same", _("About the same")), ("most", _("More traffic"))],
        name="gets",
    )  # fmt: skip


def presets() -> list[Json]:
    counts = question(
        _("Worker C fails every request instantly. If least connections counts each error as an in-flight request "
          "for 5 s, what happens to the error rate?"),
        [("all", _("It barely changes")), ("half", _("It drops by about half")), ("few", _("It drops by over 75%"))],
        name="counts",
    )  # fmt: skip
    best = question(
        _("One of eight workers runs five times slower than usual for 12 s. Which algorithm has the lowest p99 "
          "latency?"),
        [(rule, _(RULES[rule])) for rule in COMPARED],
        name="best",
    )  # fmt: skip
    new = question(
        _("A ninth worker joins with a cold cache, so it's slow at first. The balancer favors workers with the "
          "lowest average response time. How many of the next 20 requests go to the new one?"),
        [("few", _("3 or fewer")), ("some", _("4 to 10")), ("most", _("More than 10"))],
        name="new",
    )  # fmt: skip
    second = question(
        _("At 90% utilization, the balancer switches from picking one random worker to picking the less busy of "
          "two. How much does p99 latency drop?"),
        [("same", _("By 10% or less")), ("some", _("By 10% to 33%")),
         ("much", _("By over 33%"))],
        name="second",
    )  # fmt: skip
    weights = question(
        _("Workers A and B are twice as fast as the rest. Weighted round robin gives them double weight, while "
          "least connections uses no weights. Which has the lower p99 latency?"),
        [("weights", _("Weighted round robin")), ("connections", _("Least connections")),
         ("same", _("They're within 10%"))],
        name="weights",
    )  # fmt: skip
    return [
        preset("fails", _("Instant errors"),
               _("A worker that fails instantly looks idle, so it attracts traffic.")),
        preset("counts", _("Penalizing errors"),
               _("Counting errors as load makes a failing worker look busy."), counts, failure_s=5),
        preset("slow", _("Slow worker"),
               _("Algorithms that track in-flight requests route around a slow worker."),
               best, trouble="slow"),
        preset("new", _("Cold start"),
               _("A new worker has no latency history, so it looks fastest until its first response."), new,
               trouble="new", rule="response", lasts_s=6),
        preset("second", _("Two random choices"),
               _("Comparing just two workers is enough to avoid the longest queues."), second,
               trouble="none", rule="two", load=90),
        preset("weights", _("Unequal workers"),
               _("Weights reflect average speed, while requests in flight show who's busy now."), weights,
               trouble="none", rule="weights", machines="unequal"),
    ]  # fmt: skip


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


# ---------------------------------------------------------------- what the model says


def _period(setting: Setting) -> tuple[float, float]:
    """When the fault starts and ends, or the whole run if there's none."""
    if setting.trouble == "none":
        return 0, UNTIL_S
    return setting.from_s, min(UNTIL_S, setting.from_s + setting.lasts_s)


def _guide(workers: Sequence[Json], setting: Setting, penalty_s: float) -> list[Step]:
    from_s, to_s = _period(setting)
    middle = range(int((7 * from_s + to_s) / 8 / STEP_S) + 1, int((from_s + 7 * to_s) / 8 / STEP_S))
    weigh = bool if setting.trouble == "fails" else int  # an idle worker stands out when all the others are busy
    busiest = max(middle, key=lambda i: sum(weigh(one["open"][i]) for one in workers))
    queues = {one["name"]: one["open"][busiest] for one in workers}
    name = max(queues, key=queues.__getitem__) if setting.trouble == "none" else setting.troubled
    own = queues.pop(name)
    mean = text_number(sum(queues.values()) / len(queues), 1)
    text = _("Requests in flight: {n} on {name}, and {mean} on average on the others.", n=own, name=name, mean=mean)
    says = _("Busier than the rest") if own > max(queues.values()) else ""
    if setting.trouble == "fails" and not own:
        text, says = _("Real work takes time and an error doesn't, so C is almost never busy."), _("Looks least busy")
        if penalty_s:
            text, says = _("C is idle, but its recent errors count as requests in flight."), _("Looks busy")
    start = _("The balancer runs no health checks, so every worker stays in rotation.")
    fault = words()["troubles"][setting.trouble]
    if setting.trouble == "none":
        start, fault = _("Every worker is healthy, but some requests take longer than others."), ""
    # These scenarios ask about latency, so they end by comparing the algorithms.
    compare = setting.trouble in ("none", "slow")
    return [
        step(start, from_s + STEP_S, since=from_s - 1, skip_ms=0, worker=name, says=fault),
        step(text, busiest * STEP_S, worker=name, says=says, key=True, travel_ms=7000),
        step("", to_s, compare=compare, travel_ms=1000 if compare else 5000),
    ]


def measured(tally: Tally) -> Json:
    """The percentiles of a rule, none if it had no good answer, and its errors in percent."""
    seconds = tally.percentiles_s(PERCENTS)
    return {"seconds": [round(s, 3) for s in seconds if isfinite(s)], "errors": round(100 * tally.failed, 1)}


def rows(tally: Tally, setting: Setting) -> list[Json]:
    """For each worker its open requests at each step, the steps with errors, and how many requests it got meanwhile."""
    steps = round(UNTIL_S / STEP_S)
    names = [*WORKERS, NEW] if setting.trouble == "new" else WORKERS
    changes = {name: [0] * (steps + 1) for name in names}
    failed: dict[str, set[int]] = {name: set() for name in names}
    for one in tally.served:
        changes[one.worker][min(steps, ceil(one.at_s / STEP_S))] += 1
        changes[one.worker][min(steps, ceil(one.end_s / STEP_S))] -= 1
        if not one.ok:
            failed[one.worker].add(int(one.end_s / STEP_S))
    got = Counter(one.worker for one in meanwhile(tally, setting))
    return [
        {"name": name, "open": list(accumulate(changes[name][:-1])), "failed": sorted(failed[name]), "got": got[name]}
        for name in names
    ]


def meanwhile(tally: Tally, setting: Setting) -> list[Served]:
    """The requests that came during the trouble; all of them, if there is none."""
    from_s, to_s = _period(setting)
    return [one for one in tally.served if from_s <= one.at_s < to_s]


def answers(tallies: Mapping[str, Tally], rules: Mapping[str, Json], setting: Setting) -> Json:
    p99_s = {rule: rules[rule]["seconds"][-1] for rule in RULES}
    return {
        "gets": what_it_gets(tallies["connections"], setting),
        "counts": what_counting_brings(tallies["connections"], played("connections", setting)),
        "best": best_rule(p99_s),
        "new": what_comes_next(tallies["response"], setting),
        "second": what_the_second_brings(p99_s),
        "weights": weighted_or_not(p99_s),
    }


def what_it_gets(tally: Tally, setting: Setting) -> dict[str, str]:
    got = Counter(one.worker for one in meanwhile(tally, setting))
    own = got.pop(setting.troubled, 0)
    others = [got[name] for name in WORKERS if name != setting.troubled]
    kind = "most" if own > max(others) else "least" if own < min(others) else "same"
    told = ngettext("Worker {worker} received {n} request, while each of the others received {least} to {most}.",
                    "Worker {worker} received {n} requests, while each of the others received {least} to {most}.",
                    own, worker=setting.troubled, least=min(others), most=max(others))  # fmt: skip
    return outcome(kind, told)


def what_counting_brings(counted: Tally, plain: Tally) -> dict[str, str]:
    share = counted.failed / plain.failed if plain.failed else 1
    told = _("The error rate is {now}% when errors count as in-flight requests, and {before}% when they don't.",
             now=text_number(100 * counted.failed, 1), before=text_number(100 * plain.failed, 1))  # fmt: skip
    return outcome("all" if share > 0.75 else "half" if share >= 0.25 else "few", told)


def best_rule(p99_s: Mapping[str, float]) -> dict[str, str]:
    best = min(COMPARED, key=p99_s.__getitem__)
    told = _("{rule} wins among the options, with p99 at {n} s.", rule=_(RULES[best]), n=text_number(p99_s[best], 1))
    return outcome(best, told)


def what_comes_next(tally: Tally, setting: Setting) -> dict[str, str]:
    coming = [one.worker for one in tally.served if one.at_s >= setting.from_s][:NEXT]
    n = coming.count(setting.troubled)
    told = _("Worker {worker} got {n} of the next {all} requests.", n=n, all=len(coming), worker=setting.troubled)
    return outcome("few" if n <= 3 else "some" if n <= 10 else "most", told)


def what_the_second_brings(p99_s: Mapping[str, float]) -> dict[str, str]:
    left = p99_s["two"] / p99_s["one"]
    told = _("The p99 latency is {one} s with one random choice and {two} s with two.",
             one=text_number(p99_s["one"], 1), two=text_number(p99_s["two"], 1))  # fmt: skip
    return outcome("same" if left >= 0.9 else "some" if left >= 0.67 else "much", told)


def weighted_or_not(p99_s: Mapping[str, float]) -> dict[str, str]:
    weights_s, connections_s = p99_s["weights"], p99_s["connections"]
    near = max(weights_s, connections_s) <= 1.1 * min(weights_s, connections_s)
    told = _("The p99 latency is {weights} s for weighted round robin and {connections} s for least connections.",
             weights=text_number(weights_s, 1), connections=text_number(connections_s, 1))  # fmt: skip
    return outcome("same" if near else "weights" if weights_s < connections_s else "connections", told)


def figures(rule: Json) -> list[float | None]:
    """A row of the table of numbers."""
    return [*(rule["seconds"] or [None] * len(PERCENTS)), rule["errors"]]


def in_words(rule: Json) -> str:
    if not rule["seconds"]:
        return _("{rule}: no requests succeeded.", rule=rule["name"])
    return _("{rule}: p50 latency is {p50} s, p99 latency is {p99} s, and the error rate is {errors}%.",
             rule=rule["name"], p50=text_number(rule["seconds"][0], 1), p99=text_number(rule["seconds"][-1], 1),
             errors=text_number(rule["errors"], 1))  # fmt: skip


def balancing_panel(balancer: Callable[..., Any] | None = None, **params: Any) -> BalancingPanel:
    """The panel of load balancing; `balancer` is your class, which then gets the same requests as the others.

    `params` set the controls at the start, for example `balancing_panel(trouble="slow", load=90)`; ValueError for one
    that it does not have. `reveal=True` shows the outcome without asking for a prediction.
    """
    return BalancingPanel(balancer, **params)
