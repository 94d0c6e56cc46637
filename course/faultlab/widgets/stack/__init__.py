"""The panel of the stack: two orders of the same patterns, under the same trouble.

1. Both lanes have the same requests (same seed), the same service and the same trouble: a slow-down or an outage for a
   while, a herd of requests at one moment, or answers that are errors now and then.
2. A lane is an order of the patterns, outermost first, with or without jitter and retry budget. A breaker stands in
   the orders that name it; so does a bulkhead.
3. Second by second: the attempts that reach the service, first ones and retries apart, against what it can do; what
   came back in time; its queue; the state of every client's breaker, and each failure that a breaker counted.
4. A lane is simulated once and remembered, so that a change to one does not cost the other.

Left out: the learner's own classes. The clients here run in events, not in threads; the panels of the single patterns
take a class.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import lru_cache
from statistics import fmean
from typing import Any

from faultlab._compat import retired_names
from faultlab.i18n import N_, _, ngettext, plural_forms
from faultlab.models.breaker import CLOSED, OPEN, BreakerConfig
from faultlab.models.retry import Exponential, FullJitter, RetryPolicy
from faultlab.models.stack import Case, Patterns, ServiceModel, Timeline, Workload
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import (
    Panel,
    choice,
    group,
    number,
    outcome,
    part,
    preset,
    question,
    slider,
    text_number,
    toggle,
)

__getattr__ = retired_names(__name__)
DURATION_S = 60
WORKERS, SERVICE_S = 4, 0.2
BASE_S, CAP_S = 0.5, 8.0
BUDGET = 0.1
THRESHOLD, WINDOW_S, RECOVERY_S = 5, 10, 5
SHARE, CALLS_MIN = 0.5, 10
SLOW_FACTOR = 5
AT_ONCE_S = 3.0

ORDERS = {
    "plain": ("timeout",),
    "retry": ("retry", "timeout"),
    "retry-breaker": ("retry", "breaker", "timeout"),
    "breaker-retry": ("breaker", "retry", "timeout"),
    "timeout-outside": ("timeout", "retry", "breaker"),
    "retry-bulkhead": ("retry", "bulkhead", "timeout"),
    "bulkhead-retry": ("bulkhead", "retry", "timeout"),
    "all": ("retry", "breaker", "bulkhead", "timeout"),
}
PATTERN_WORDS = {
    "retry": N_("retry"),
    "breaker": N_("breaker"),
    "bulkhead": N_("bulkhead"),
    "timeout": N_("timeout"),
}


# ---------------------------------------------------------------- from controls to a run


def trouble_of(params: Mapping[str, Any]) -> tuple[float, float]:
    """From when to when the service is in trouble. A herd is one moment, errors now and then are always."""
    start_s = params["start_s"]
    lasts_s = {"herd": 0.0, "errors": 0.0}.get(params["trouble"], params["length_s"])
    return (0.0, float(DURATION_S)) if params["trouble"] == "errors" else (start_s, start_s + lasts_s)


def case_of(params: Mapping[str, Any], lane: str) -> Case:
    """What lane "a" or "b" simulates: rules 1 and 2."""
    kind, (from_s, to_s) = params["trouble"], trouble_of(params)
    lasts = from_s < to_s
    service = ServiceModel(
        WORKERS,
        SERVICE_S,
        int(params["queue"]),
        outages=((from_s, to_s),) if kind == "down" and lasts else (),
        slow=((from_s, to_s, float(SLOW_FACTOR)),) if kind == "slow" and lasts else (),
        failure_share=params["errors"] / 100 if kind == "errors" else 0.0,
    )
    herds = ((from_s, int(params["herd"])),) if kind == "herd" else ()
    workload = Workload(params["rate"], float(DURATION_S), int(params["clients"]), herds)
    waits = (FullJitter if params[f"jitter_{lane}"] else Exponential)(BASE_S, CAP_S)
    rate: dict[str, Any] = {"failure_rate": SHARE, "calls_min": CALLS_MIN} if params["opens_at"] == "share" else {}
    patterns = Patterns(
        timeout_s=params["timeout_s"],
        retry=RetryPolicy(int(params["attempts"]), waits, idempotent=True),
        budget_ratio=BUDGET if params[f"budget_{lane}"] else None,
        breaker=BreakerConfig(THRESHOLD, WINDOW_S, recovery_time_s=RECOVERY_S, **rate),
        slots=int(params["slots"]),
    )
    return Case(ORDERS[params[f"order_{lane}"]], patterns, service, workload)


@lru_cache(maxsize=16)
def simulate(case: Case, seed: int) -> Timeline:
    """Rule 4. Whoever changes the result changes it for everybody: read only."""
    return case.run(seed)


# ---------------------------------------------------------------- from a run to the picture


def ribbons(run: Timeline, clients: int) -> list[list[float]]:
    """[client, from_s, to_s, 1 for open or 2 for half-open] for each stretch in which a breaker was not closed."""
    since: dict[int, tuple[float, str]] = dict.fromkeys(range(clients), (0.0, CLOSED))
    ends = [(float(DURATION_S), client, "", "") for client in range(clients)]
    stretches = []
    for at_s, client, _old, new in [*run.changes, *ends]:
        from_s, state = since[client]
        if state != CLOSED:
            stretches.append([client, round(from_s, 1), round(at_s, 1), 1 if state == OPEN else 2])
        since[client] = (at_s, new)
    return stretches


def opening(run: Timeline, trouble_s: float) -> dict[str, Any]:
    """When the first breaker opened after the trouble began (or ever), and how many attempts had been sent by then."""
    if run.opened_at_s is None or run.sent_until_open is None:
        return {"opened_s": None, "until_open": None}
    since_s = trouble_s if run.opened_at_s >= trouble_s else 0.0
    before = run.total("sent", 0.0, since_s)  # whole seconds: trouble begins with one
    return {"opened_s": round(run.opened_at_s - since_s, 1), "until_open": run.sent_until_open - before}


def open_count(run: Timeline, clients: int) -> list[int]:
    """How many breakers were open at the end of each second."""
    return [round(share * clients) for share in run.open_share]


def nested(case: Case, params: Mapping[str, Any], lane: str) -> list[list[str]]:
    """The frames from the outside in: [pattern, its name, what it does at this place]."""
    frames = []
    for depth, name in enumerate(case.order):
        inside = case.order[depth + 1 :]
        frames.append([name, _(PATTERN_WORDS[name]), _detail(name, "retry" in inside, params, lane)])
    return frames


def _detail(name: str, whole: bool, params: Mapping[str, Any], lane: str) -> str:
    """What a pattern does, and whether it sees whole requests or single attempts."""
    if name == "retry":
        parts = [ngettext("up to {n} attempt", "up to {n} attempts", params["attempts"])]
        parts += [_("jitter")] if params[f"jitter_{lane}"] else []
        parts += [_("budget")] if params[f"budget_{lane}"] else []
        return ", ".join(parts)
    if name == "timeout":
        limit = text_number(params["timeout_s"], int(params["timeout_s"] % 1 > 0))
        return _("{s} s per request", s=limit) if whole else _("{s} s per attempt", s=limit)
    if name == "bulkhead":
        if whole:
            return ngettext("{n} concurrent request", "{n} concurrent requests", params["slots"])
        return ngettext("{n} concurrent attempt", "{n} concurrent attempts", params["slots"])
    if params["opens_at"] == "share":
        text = _("{share}% failed requests") if whole else _("{share}% failed attempts")
        return text.format(share=round(SHARE * 100))
    if whole:
        return ngettext("opens at {n} failed request", "opens at {n} failed requests", THRESHOLD)
    return ngettext("opens at {n} failed attempt", "opens at {n} failed attempts", THRESHOLD)


def in_plain_words(case: Case, params: Mapping[str, Any]) -> list[str]:
    """One frame for all patterns of a lane that does nothing but ask, once or again."""
    retries = ngettext("Up to {n} attempt", "Up to {n} attempts", params["attempts"])
    asks = retries if "retry" in case.order else _("No retries")
    return [case.order[0], asks, _("{s} s timeout", s=text_number(params["timeout_s"]))]


def lane_of(params: Mapping[str, Any], lane: str) -> dict[str, Any]:
    """Everything of one lane, for the picture and for the sentences."""
    case = case_of(params, lane)
    run = simulate(case, params["seed"])
    clients = case.workload.clients
    from_s, to_s = trouble_of(params)
    after_s = from_s if params["trouble"] in ("herd", "errors") else to_s
    order = in_plain_words(case, params)[1].lower() if len(case.order) < 3 else order_words(params[f"order_{lane}"])
    extras = [word for key, word in (("jitter", _("jitter")), ("budget", _("budget"))) if params[f"{key}_{lane}"]]
    window_s = 1 if params["trouble"] == "herd" else 5
    first = [sent - again for sent, again in zip(run.sent, run.retries, strict=True)]
    return {
        "name": lane.upper(),
        "frames": nested(case, params, lane),
        "patterns": " + ".join([order, *extras]),
        "breaker": "breaker" in case.order,
        "first": first,
        "retries": run.retries,
        "load": _rates(run.sent, window_s),
        # Smooth out the noise of random arrivals, which would look like a trend.
        "first_rate": [n if window_s < 5 or case.order[2:] else params["rate"] for n in _rates(first, window_s)],
        "retry_rate": [n if n < 30 else round(n, -1) for n in _rates(run.retries, window_s)],
        "good": run.good,
        "failed": run.failed,
        "queue": run.queue,
        "queued": run._queued,
        "open": open_count(run, clients),
        "ribbon": ribbons(run, clients),
        "failures": [round(at_s, 2) for at_s, _client in run.failures],
        "facts": {
            "demand": sum(run.demand),
            "good": sum(run.good),
            "failed": sum(run.failed),
            "sent": sum(run.sent),
            "factor": round(run.load_factor(), 2),
            "after_demand": run.total("demand", after_s),
            "after_good": run.total("good", after_s),
            "wasted": sum(run.wasted),
            "refused": sum(run.refused) if "breaker" in case.order else None,
            "full": sum(run.full) if "bulkhead" in case.order else None,
            "counted": run.counted if "breaker" in case.order else None,
            "opened": sum(new == OPEN for _at, _client, _old, new in run.changes) if "breaker" in case.order else None,
            **opening(run, from_s),
            "after_s": after_s,
            "back_s": run.recovered_at_s(after_s),
        },
    }


class StackPanel(Panel):
    """Two stacks of patterns under the same trouble; see the module's docstring."""

    topic = "stack"

    # -------- what the panel consists of

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("Combining resilience patterns"),
            "question": self._when_back(),
            "controls": self._controls(),
            "presets": self._presets() + self._order_presets(),
            "parts": self._parts(),
            "words": self._words(),
            "reading": _("Requests wait in a queue, and fail if they outlast the timeout."),
            "views": {"load": _("Load"), "nesting": _("Nesting order")},
            "time": {"end_s": DURATION_S, "speeds": [2, 5, 15]},
        }

    def _parts(self) -> dict[str, Any]:
        """`retries` is for readers who have met no pattern yet. In `cures`, B adds one thing to end the storm."""
        asked = _(
            "The service slows down for 10 s, and only B retries. How soon after the slowdown ends does B recover?"
        )
        retries = part(
            ["storm"],
            ["attempts", "rate", "queue", "start_s", "length_s"],
            ["run", "load", "words"],
            title=_("Retries during a slowdown"),
            question={**self._when_back(), "text": asked},
        )
        cures = part(
            ["jitter", "budget", "breaker"],
            ["order_b", "jitter_b", "budget_b", "attempts", "queue", "start_s", "length_s"],
            ["run", "load", "nesting", "numbers", "words"],
            title=_("What stops a retry storm?"),
        )
        return {"retries": retries, "cures": cures}

    @staticmethod
    def _controls() -> list[dict[str, Any]]:
        orders = [(name, order_words(name)) for name in ORDERS]
        kinds = [
            ("slow", _("{n}× slowdown", n=SLOW_FACTOR)),
            ("down", _("Outage")),
            ("herd", _("Traffic spike")),
            ("errors", _("Intermittent errors")),
        ]
        threshold = [
            ("count", ngettext("{n} failure", "{n} failures", THRESHOLD)),
            ("share", _("{n}%", n=round(SHARE * 100))),
        ]
        window = _(
            "The breaker opens on either a failure count ({n} within {s} s) or a failure rate ({share}% of {calls} "
            "or more calls).",
            n=THRESHOLD, s=WINDOW_S, share=round(SHARE * 100), calls=CALLS_MIN,
        )  # fmt: skip
        budget = _("{share}% retry budget", share=round(BUDGET * 100))
        usual = _(
            "Patterns are listed from outermost to innermost. By default, resilience4j and .NET put the retry "
            "outside the breaker."
        )
        return [
            choice("trouble", _("Fault type"), "slow", kinds),
            choice("order_a", _("A: nesting order"), "plain", orders, menu=True, help=usual),
            toggle("jitter_a", _("A: jitter"), False),
            toggle("budget_a", f"A: {budget}", False),
            choice("order_b", _("B: nesting order"), "retry", orders, menu=True, help=usual),
            toggle("jitter_b", _("B: jitter"), False),
            toggle("budget_b", f"B: {budget}", False),
            slider("start_s", _("Fault start"), 15, 5, 30, 1, _("s"), drawn=True, more=True),
            slider("length_s", _("Fault duration"), 10, 0, 20, 1, _("s"), drawn=True, more=True),
            *group(
                _("Clients"),
                slider("rate", _("Request rate"), 14, 2, 20, 1, _("/s"), more=True),
                slider("clients", _("Clients"), 10, 1, 20, 1, more=True),
                slider("attempts", _("Max attempts"), 4, 1, 8, 1, more=True),
                slider("timeout_s", _("Timeout"), 1.0, 0.5, 5.0, 0.5, _("s"), more=True),
                slider("slots", _("Bulkhead slots"), 10, 1, 20, 1, more=True),
                choice("opens_at", _("Failure threshold"), "count", threshold, more=True, help=window),
            ),
            *group(
                _("Service"),
                slider("queue", _("Queue size"), 60, 0, 100, 5, more=True),
                slider("herd", _("Spike size (requests)"), 200, 0, 400, 10, more=True),
                slider("errors", _("Error rate"), 30, 0, 60, 5, "%", more=True),
            ),
        ]

    def _presets(self) -> list[dict[str, Any]]:
        """The panel opens with the first one, which the chapter doesn't cover."""
        return [
            preset(
                "bulkhead",
                _("Bulkhead placement"),
                _("In B, a request keeps its slot between attempts, which limits the total load."),
                question=self._which_back(_("The bulkhead is inside the retry loop in A and outside it in B.")),
                order_a="retry-bulkhead",
                order_b="bulkhead-retry",
                slots=3,
            ),
            # Many clients against one service that has a moment of trouble.
            preset(
                "storm",
                _("Plain retries"),
                _("Overload causes timeouts, timeouts cause retries, and retries keep up the overload."),
            ),
            preset(
                "budget",
                _("Retry budget"),
                _("The budget limits B's retries to about 10% of its traffic, so the queue drains."),
                question=self._which_back(_("Both systems retry, but only B has a retry budget.")),
                order_a="retry",
                budget_b=True,
            ),
            preset(
                "breaker",
                _("Circuit breaker"),
                _("While B's breakers are open, the load drops and the service catches up."),
                question=self._which_back(_("Both systems retry, but only B has circuit breakers.")),
                order_a="retry",
                order_b="retry-breaker",
            ),
            preset(
                "jitter",
                _("Retries with jitter"),
                _("Jitter changes when retries arrive but not how many, so the overload continues."),
                question=self._which_back(_("Both systems retry, but B's pauses are random (jitter).")),
                order_a="retry",
                jitter_b=True,
            ),
            preset(
                "herd",
                _("Thundering herd"),
                _("A's rejected requests all come back together, but jitter spreads out B's."),
                question=self._which_system("fails"),
                trouble="herd",
                order_a="retry",
                jitter_b=True,
                rate=8,
                attempts=8,
                queue=10,
            ),
        ]

    def _order_presets(self) -> list[dict[str, Any]]:
        """The same two patterns, in one order and in the other."""
        both: dict[str, Any] = {"order_a": "retry-breaker", "order_b": "breaker-retry", "clients": 1, "rate": 10}
        return [
            preset(
                "down",
                _("Service outage"),
                _("A's breaker counts every failed attempt, but B's counts only failed requests."),
                question=self._which_system("opens", ("none", _("Neither one"))),
                trouble="down",
                **both,
            ),
            preset(
                "flaky",
                _("Flaky service"),
                _("A's breaker trips on errors that retries would have hidden."),
                question=self._which_system("serves"),
                trouble="errors",
                **both,
            ),
        ]

    @staticmethod
    def _when_back() -> dict[str, Any]:
        options = [
            ("once", _("Within {s} s", s=round(AT_ONCE_S))),
            ("later", _("After more than {s} s", s=round(AT_ONCE_S))),
            ("never", _("It doesn't recover")),
        ]
        return question(
            _(
                "A service has a temporary fault and then returns to normal. How soon after the fault ends does "
                "system B recover?"
            ),
            options,
            "back",
        )

    @staticmethod
    def _which_back(setup: str) -> dict[str, Any]:
        text = _("A service slows down for 10 s. {setup} Which system recovers on its own?", setup=setup)
        options = [("neither", _("Neither one")), ("A", _("Only A")), ("B", _("Only B")), ("both", _("Both systems"))]
        return question(text, options, "which")

    @staticmethod
    def _which_system(name: str, *more: tuple[str, str]) -> dict[str, Any]:
        texts = {
            "fails": _(
                "A spike of 200 requests hits a service. Both systems retry, but only B adds jitter. Which system has "
                "fewer failed requests?"
            ),
            "opens": _(
                "A service goes down. The breaker is inside the retry loop in A and outside it in B. "
                "Which system opens its breaker first?"
            ),
            "serves": _(
                "A service fails 30% of the time. The breaker is inside the retry loop in A and outside it in B. "
                "Which system completes more requests?"
            ),
        }
        options = [("A", _("System A")), ("B", _("System B")), ("same", _("No difference")), *more]
        return question(texts[name], options, name)

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "service": _("Service"),
            "capacity": _("Capacity"),
            "load": _("Attempts/s (dotted: successes)"),
            "can": _("capacity: {n} req/s"),
            "rate": _("{n}/s"),
            "first": _("{n} req/s"),
            "retries": plural_forms("+ {n} retry/s", "+ {n} retries/s"),
            "good": _("succeed"),
            "expired": _("timed out"),
            "queue": _("Queue"),
            "spills": _("Full: ≈{n}/s overflow"),
            "overload": _("≈{n}/s in, {capacity}/s out"),
            "open": _("Open breakers: {n} of {all}"),
            "breakers": _("{name} open"),
            "trouble_slow": _("{n}× slowdown", n=SLOW_FACTOR),
            "trouble_down": _("Outage"),
            "trouble_herd": plural_forms("Spike of {n} request", "Spike of {n} requests"),
            "trouble_errors": _("{share}% error rate"),
            "start": _("Fault start"),
            "end": _("Fault end"),
            "seconds": _("{n} s"),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        lanes = [lane_of(params, "a"), lane_of(params, "b")]
        a, b = (lane["facts"] for lane in lanes)
        from_s, to_s = trouble_of(params)
        return {
            "lanes": lanes,
            "trouble": [params["trouble"], from_s, to_s],
            "capacity": capacity_steps(params),
            "clients": params["clients"],
            "featured": "budget_b" if params["jitter_b"] else "attempts",
            "queue_max": params["queue"],
            "herd": params["herd"],
            "errors": params["errors"],
            "events": list(range(1, DURATION_S + 1)),
            "rest_s": min(DURATION_S - 1, (from_s if params["trouble"] == "errors" else to_s) + 15),
            "guide": _guide(lanes, params),
            "answers": answers(lanes),
            "columns": ["A", "B"],
            "numbers": [
                number(_("Total requests"), a["demand"], b["demand"]),
                number(_("Successful requests"), a["good"], b["good"]),
                number(_("Attempts sent to the service"), a["sent"], b["sent"]),
                number(_("Attempts per request"), a["factor"], b["factor"]),
                number(_("Responses sent after the client gave up"), a["wasted"], b["wasted"]),
                number(_("Calls rejected by breakers"), a["refused"], b["refused"]),
                number(_("Calls rejected by bulkheads"), a["full"], b["full"]),
                number(_("Failures counted by breakers"), a["counted"], b["counted"]),
                number(_("Breaker trips"), a["opened"], b["opened"]),
                number(_("Attempts before the first trip"), a["until_open"], b["until_open"]),
            ],
            "summary": " ".join(in_words(lane) for lane in lanes),
            "log": log(lanes),
        }


def _guide(lanes: Sequence[Mapping[str, Any]], params: Mapping[str, Any]) -> list[Step]:
    """The fault, the retries that it causes, and what they do to B's queue. A spike gets the next eight seconds."""
    from_s, to_s = trouble_of(params)
    start, end, (a, b) = int(from_s), int(to_s if to_s > from_s else from_s + 8), lanes
    steps, timeout = [], text_number(params["timeout_s"], int(params["timeout_s"] % 1 > 0))
    if params["trouble"] in ("slow", "down") and end > start + 3 and to_s > from_s:
        most = round(capacity_steps(params)[1][1])
        text = _("In both systems, the service can now handle only {n} req/s.", n=most)
        steps.append(step(text if most else _("The service goes down in both systems."), start + 1, travel_ms=1200))
        if "x" in b["queued"][start + 2]:
            text = _("After {s} s, a client gives up, but its request stays in the queue.", s=timeout)
            steps.append(step(text, start + 3))
    shown = min(end, start + 20)
    if b["open"][shown - 1]:
        steps.append(step(_("An open breaker rejects B's calls before they reach the service."), shown))
    elif retries := b["retry_rate"][shown]:
        text = _("When an attempt fails, B's clients send it again, which adds about {n} req/s.", n=retries)
        if params["budget_b"]:
            text = _("B's clients retry only within their budget, which adds {n} req/s.", n=retries)
        elif params["jitter_b"]:
            text = _("Jitter shifts B's retries in time, but they still add about {n} req/s.", n=retries)
        steps.append(step(text, shown))
    if a["facts"]["back_s"] and end + 5 < DURATION_S and a["queue"][end] - a["queue"][end + 4] >= 10:
        text = _("With the fault over, A can serve {n} req/s, so its queue drains.", n=round(WORKERS / SERVICE_S))
        steps.append(step(text, end + 5))
    if (later := end + 12) < DURATION_S and any("x" in queued for queued in b["queued"]):
        says = [_("Replies too late") if lane["queued"][later - 1].startswith("x") else "" for lane in lanes]
        text = _("After the fault, B's queue is short enough to beat the timeout.")
        if all(says):
            text = _("Both services are fast again, but they're serving clients that already gave up.")
        elif says[1]:
            text = _("B's service is back at full speed, but it's answering clients that already gave up.")
        steps.append(step(text, later, key=True, says=says))
    verdicts = [_("Still failing") if lane["facts"]["back_s"] is None else _("Recovered") for lane in lanes]
    last = step("", DURATION_S, says=verdicts if params["trouble"] == "slow" else [])
    return [{"since": start, "skip_ms": 0, "travel_ms": 3500} | one for one in [*steps, last]]


def _rates(counts: Sequence[int], window_s: int) -> list[int]:
    """The recent average at every whole second, starting from 0 s."""
    return [round(fmean(counts[max(0, t - window_s) : max(t, window_s)])) for t in range(DURATION_S + 1)]


def capacity_steps(params: Mapping[str, Any]) -> list[list[float]]:
    """[from_s, requests per second that the service can do from then on]."""
    usual = WORKERS / SERVICE_S
    if params["trouble"] not in ("slow", "down"):
        return [[0, usual]]
    from_s, to_s = trouble_of(params)
    meanwhile = usual / SLOW_FACTOR if params["trouble"] == "slow" else 0.0
    return [[0, usual], [from_s, meanwhile], [to_s, usual]]


def order_words(name: str) -> str:
    """`retry › breaker`, from the outside in; that a timeout is innermost is left out, since the menu is narrow."""
    patterns = ORDERS[name]
    shown = patterns[:-1] if len(patterns) > 1 and patterns[-1] == "timeout" else patterns
    return " › ".join(_(PATTERN_WORDS[pattern]) for pattern in shown)


# ---------------------------------------------------------------- in words


def answers(lanes: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """What came true, for every question of the panel."""
    a, b = (lane["facts"] for lane in lanes)
    back = (a["back_s"] is not None, b["back_s"] is not None)
    which = {(False, False): "neither", (True, False): "A", (False, True): "B", (True, True): "both"}[back]
    at_once = b["back_s"] is not None and b["back_s"] - b["after_s"] <= AT_ONCE_S
    both = " ".join(recovery(lane) for lane in lanes)
    failed = _("Failed requests: {a} in system A and {b} in system B.", a=a["failed"], b=b["failed"])
    served = _("Successful requests: {a} in system A and {b} in system B.", a=a["good"], b=b["good"])
    if which == "neither":
        both = _("Neither system recovered after the fault ended.")
    opens = [_opening(lane) for lane in lanes]
    return {
        "back": outcome("never" if not back[1] else "once" if at_once else "later", recovery(lanes[1])),
        "which": outcome(which, both),
        "fails": outcome(_less(a["failed"], b["failed"], a["demand"]), failed),
        "serves": outcome(_less(b["good"], a["good"], a["demand"]), served),
        "opens": outcome(_sooner(lanes), " ".join(opens)),
    }


def _less(a: int, b: int, demand: int) -> str:
    """Which is less; a difference of less than one in a hundred requests is none."""
    if abs(a - b) < demand / 100:
        return "same"
    return "A" if a < b else "B"


def _sooner(lanes: Sequence[Mapping[str, Any]]) -> str:
    a, b = (lane["facts"]["until_open"] for lane in lanes)
    if a == b:
        return "none" if a is None else "same"
    return "A" if b is None or (a is not None and a < b) else "B"


def _opening(lane: Mapping[str, Any]) -> str:
    facts = lane["facts"]
    if facts["until_open"] is None:
        return _("No breaker opened in system {lane}.", lane=lane["name"])
    return ngettext(
        "{lane}'s breaker first opened after {s} s and {n} attempt.",
        "{lane}'s breaker first opened after {s} s and {n} attempts.",
        facts["until_open"],
        lane=lane["name"],
        s=text_number(facts["opened_s"], 1),
    )


def recovery(lane: Mapping[str, Any]) -> str:
    """When a lane is back to normal, or how it stays overloaded, in a sentence."""
    facts = lane["facts"]
    if facts["back_s"] is None:
        return _(
            "System {lane} didn't recover: from {s} s on, its success rate was {share}%.",
            lane=lane["name"],
            s=text_number(facts["after_s"]),
            share=min(100, round(100 * facts["after_good"] / max(1, facts["after_demand"]))),
        )
    return _("System {lane} was back to normal at {s} s.", lane=lane["name"], s=text_number(facts["back_s"]))


def in_words(lane: Mapping[str, Any]) -> str:
    """One lane in a sentence."""
    facts = lane["facts"]
    return ngettext(
        "System {lane} made {factor} attempts per request, and {good} of {n} request succeeded.",
        "System {lane} made {factor} attempts per request, and {good} of {n} requests succeeded.",
        facts["demand"],
        lane=lane["name"],
        factor=text_number(facts["factor"], 1),
        good=facts["good"],
    )


def log(lanes: Sequence[Mapping[str, Any]], step_s: int = 5) -> list[str]:
    """Both lanes in steps of five seconds."""
    lines = []
    for from_s in range(0, DURATION_S, step_s):
        within = slice(from_s, from_s + step_s)
        for lane in lanes:
            text = _(
                "{start}–{end} s, system {lane}. First attempts: {first}, retries: {retries}, successes: {good}, "
                "queue length: {queue}.",
                start=from_s,
                end=from_s + step_s,
                lane=lane["name"],
                first=sum(lane["first"][within]),
                retries=sum(lane["retries"][within]),
                good=sum(lane["good"][within]),
                queue=lane["queue"][within][-1],
            )
            if lane["breaker"]:
                text += " " + _("Open breakers: {n}.", n=lane["open"][within][-1])
            lines.append(text)
    return lines


def stack_panel(**params: Any) -> StackPanel:
    """The panel of the stack.

    `params` set the controls at the start, for example `stack_panel(order_b="retry-breaker")`; ValueError for one that
    it does not have. `reveal=True` shows the outcome without asking for a prediction.
    """
    return StackPanel(**params)
