"""The resilience stack panel: two systems, A and B, that combine resilience patterns differently and face one fault.

Both systems get the same requests, the same service, and the same fault: a slowdown, an outage, a traffic spike, or
intermittent errors. They differ in how their patterns are nested, and in whether they use jitter and a retry budget.
In the code, a system is a *lane*, and the fault is the *trouble*.

`models/stack.py` simulates the clients as events rather than threads, so this panel can't run a learner's classes. The
panels for the individual patterns can.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from statistics import fmean
from typing import Any

from faultlab.i18n import N_, _, ngettext, plural_forms
from faultlab.models.breaker import CLOSED, OPEN, BreakerConfig
from faultlab.models.retry import Exponential, FullJitter, RetryPolicy
from faultlab.models.stack import Case, Patterns, ServiceModel, Timeline, Workload
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, group, number, outcome, part, preset, question, slider, toggle
from faultlab.widgets.kit.parts import text_number

DURATION_S = 60
WORKERS, SERVICE_S = 4, 0.2
_CAPACITY = WORKERS / SERVICE_S  # requests per second
BASE_S, CAP_S = 0.5, 8.0  # exponential backoff
BUDGET = 0.1  # retries allowed per request
THRESHOLD, WINDOW_S, RECOVERY_S = 5, 10, 5  # a breaker that opens on a failure count
SHARE, CALLS_MIN = 0.5, 10  # a breaker that opens on a failure rate
SLOW_FACTOR = 5
AT_ONCE_S = 3.0  # a recovery this fast counts as immediate
_ABANDONED = "x"  # in a lane's `queued` strings, a call whose client has given up

# Each nesting order lists its patterns from outermost to innermost.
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


def trouble_of(params: Mapping[str, Any]) -> tuple[float, float]:
    """Return the start and end of the fault. A spike is instantaneous, and intermittent errors last the whole run."""
    if params["trouble"] == "errors":
        return 0.0, float(DURATION_S)
    length_s = 0.0 if params["trouble"] == "herd" else params["length_s"]
    return params["start_s"], params["start_s"] + length_s


def case_of(params: Mapping[str, Any], lane: str) -> Case:
    fault = params["trouble"]
    from_s, to_s = trouble_of(params)
    service = ServiceModel(workers=WORKERS, service_s=SERVICE_S, queue=int(params["queue"]))
    if fault == "down" and from_s < to_s:
        service = replace(service, outages=((from_s, to_s),))
    elif fault == "slow" and from_s < to_s:
        service = replace(service, slow=((from_s, to_s, float(SLOW_FACTOR)),))
    elif fault == "errors":
        service = replace(service, failure_share=params["errors"] / 100)
    herds = ((from_s, int(params["herd"])),) if fault == "herd" else ()
    workload = Workload(params["rate"], duration_s=float(DURATION_S), clients=int(params["clients"]), herds=herds)

    backoff = FullJitter if params[f"jitter_{lane}"] else Exponential
    by_rate: dict[str, Any] = {"failure_rate": SHARE, "calls_min": CALLS_MIN} if params["opens_at"] == "share" else {}
    patterns = Patterns(
        timeout_s=params["timeout_s"],
        retry=RetryPolicy(int(params["attempts"]), backoff(BASE_S, CAP_S), idempotent=True),
        budget_ratio=BUDGET if params[f"budget_{lane}"] else None,
        breaker=BreakerConfig(THRESHOLD, WINDOW_S, recovery_time_s=RECOVERY_S, **by_rate),
        slots=int(params["slots"]),
    )
    return Case(ORDERS[params[f"order_{lane}"]], patterns, service, workload)


@lru_cache(maxsize=16)
def simulate(case: Case, seed: int) -> Timeline:
    """Run a lane, cached so that changing one lane doesn't rerun the other. Callers must not modify the result."""
    return case.run(seed)


def ribbons(run: Timeline, clients: int) -> list[list[float]]:
    """Return [client, from_s, to_s, state] for each interval in which a breaker was open (1) or half-open (2)."""
    last_change: dict[int, tuple[float, str]] = dict.fromkeys(range(clients), (0.0, CLOSED))
    # A final pseudo-transition for each client ends its last interval.
    ends = [(float(DURATION_S), client, "", "") for client in range(clients)]
    intervals = []
    for at_s, client, _old, new in [*run.changes, *ends]:
        from_s, state = last_change[client]
        if state != CLOSED:
            intervals.append([client, round(from_s, 1), round(at_s, 1), 1 if state == OPEN else 2])
        last_change[client] = (at_s, new)
    return intervals


def opening(run: Timeline, trouble_s: float) -> dict[str, Any]:
    """Return the seconds and the number of attempts until the first breaker opened.

    Both count from the fault at `trouble_s`, or from the start of the run if the breaker opened before the fault."""
    if run.opened_at_s is None or run.sent_until_open is None:
        return {"opened_s": None, "until_open": None}
    since_s = trouble_s if run.opened_at_s >= trouble_s else 0.0
    before = run.total("sent", 0.0, since_s)  # exact, because a fault starts on a bin boundary
    return {"opened_s": round(run.opened_at_s - since_s, 1), "until_open": run.sent_until_open - before}


def open_count(run: Timeline, clients: int) -> list[int]:
    """Return the number of open breakers at the end of each second."""
    return [round(fraction * clients) for fraction in run.open_share]


def nested(case: Case, params: Mapping[str, Any], lane: str) -> list[list[str]]:
    """Return the frames of the nesting diagram, outermost first, as [pattern, label, description]."""
    return [[name, _(PATTERN_WORDS[name]), _describe_pattern(name, case, params, lane)] for name in case.order]


def _describe_pattern(name: str, case: Case, params: Mapping[str, Any], lane: str) -> str:
    """Describe a pattern. Outside the retry loop it applies to whole requests, and inside it to single attempts."""
    per_request = "retry" in case.order[case.order.index(name) + 1 :]
    if name == "retry":
        attempts = ngettext("up to {n} attempt", "up to {n} attempts", params["attempts"])
        return ", ".join([attempts, *_retry_options(params, lane)])
    if name == "timeout":
        text = _("{s} s per request") if per_request else _("{s} s per attempt")
        return text.format(s=_timeout_text(params))
    if name == "bulkhead":
        if per_request:
            return ngettext("{n} concurrent request", "{n} concurrent requests", params["slots"])
        return ngettext("{n} concurrent attempt", "{n} concurrent attempts", params["slots"])
    if params["opens_at"] == "share":
        text = _("{share}% failed requests") if per_request else _("{share}% failed attempts")
        return text.format(share=round(SHARE * 100))
    if per_request:
        return ngettext("opens at {n} failed request", "opens at {n} failed requests", THRESHOLD)
    return ngettext("opens at {n} failed attempt", "opens at {n} failed attempts", THRESHOLD)


def _retry_options(params: Mapping[str, Any], lane: str) -> list[str]:
    labels = {"jitter": _("jitter"), "budget": _("budget")}
    return [label for name, label in labels.items() if params[f"{name}_{lane}"]]


def _timeout_text(params: Mapping[str, Any]) -> str:
    return text_number(params["timeout_s"], digits=1 if params["timeout_s"] % 1 else 0)


def in_plain_words(case: Case, params: Mapping[str, Any]) -> list[str]:
    """Describe a lane that has only a timeout, and perhaps retries, as [outermost pattern, attempts, timeout]."""
    attempts = _("No retries")
    if "retry" in case.order:
        attempts = ngettext("Up to {n} attempt", "Up to {n} attempts", params["attempts"])
    return [case.order[0], attempts, _("{s} s timeout", s=text_number(params["timeout_s"]))]


def lane_of(params: Mapping[str, Any], lane: str) -> dict[str, Any]:
    """Simulate a lane, and return its per-second series and its totals (`facts`)."""
    case = case_of(params, lane)
    run = simulate(case, params["seed"])
    window_s = 1 if params["trouble"] == "herd" else 5  # Averaging would flatten a spike.
    first_attempts = [sent - retries for sent, retries in zip(run.sent, run.retries, strict=True)]
    first_rate = _moving_average(first_attempts, window_s)
    retry_rate = _moving_average(run.retries, window_s)
    order_label = order_words(params[f"order_{lane}"])
    if case.order in (ORDERS["plain"], ORDERS["retry"]):
        _outermost, attempts, _timeout = in_plain_words(case, params)
        order_label = attempts.lower()
        if params["trouble"] != "herd":
            # Nothing holds back first attempts here, so show the nominal rate. Random noise would look like a trend.
            first_rate = [params["rate"]] * len(first_rate)
    return {
        "name": lane.upper(),
        "frames": nested(case, params, lane),
        "patterns": " + ".join([order_label, *_retry_options(params, lane)]),
        "breaker": "breaker" in case.order,
        "first": first_attempts,
        "retries": run.retries,
        "load": _moving_average(run.sent, window_s),
        "first_rate": first_rate,
        "retry_rate": [rate if rate < 30 else round(rate, -1) for rate in retry_rate],  # high rates are noisy
        "good": run.good,
        "failed": run.failed,
        "queue": run.queue,
        "queued": run._queued,
        "open": open_count(run, case.workload.clients),
        "ribbon": ribbons(run, case.workload.clients),
        "failures": [round(at_s, 2) for at_s, _client in run.failures],
        "facts": _totals(case, run, params),
    }


def _totals(case: Case, run: Timeline, params: Mapping[str, Any]) -> dict[str, Any]:
    """Return a run's totals. Recovery is measured from `after_s`, and `back_s` is None if the lane never recovers."""
    from_s, to_s = trouble_of(params)
    after_s = from_s if params["trouble"] in ("herd", "errors") else to_s
    has_breaker = "breaker" in case.order
    trips = sum(new == OPEN for _at_s, _client, _old, new in run.changes)
    return {
        "demand": sum(run.demand),
        "good": sum(run.good),
        "failed": sum(run.failed),
        "sent": sum(run.sent),
        "factor": round(run.load_factor(), 2),
        "after_demand": run.total("demand", after_s),
        "after_good": run.total("good", after_s),
        "wasted": sum(run.wasted),
        "refused": sum(run.refused) if has_breaker else None,
        "full": sum(run.full) if "bulkhead" in case.order else None,
        "counted": run.counted if has_breaker else None,
        "opened": trips if has_breaker else None,
        **opening(run, from_s),
        "after_s": after_s,
        "back_s": run.recovered_at_s(after_s),
    }


class StackPanel(Panel):
    topic = "stack"

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("Combining resilience patterns"),
            "question": self._recovery_time_question(),
            "controls": self._controls(),
            "presets": self._presets(),
            "parts": self._parts(),
            "words": self._words(),
            "reading": _("Requests wait in a queue, and fail if they outlast the timeout."),
            "views": {"load": _("Load"), "nesting": _("Nesting order")},
            "time": {"end_s": DURATION_S, "speeds": [2, 5, 15]},
        }

    def _parts(self) -> dict[str, Any]:
        """`retries` is for readers who don't know any patterns yet. In `cures`, B adds one to stop the retry storm."""
        text = _(
            "The service slows down for 10 s, and only B retries. How soon after the slowdown ends does B recover?"
        )
        retries = part(
            scenarios=["storm"],
            controls=["attempts", "rate", "queue", "start_s", "length_s"],
            views=["run", "load", "words"],
            title=_("Retries during a slowdown"),
            question={**self._recovery_time_question(), "text": text},
        )
        cures = part(
            scenarios=["jitter", "budget", "breaker"],
            controls=["order_b", "jitter_b", "budget_b", "attempts", "queue", "start_s", "length_s"],
            views=["run", "load", "nesting", "numbers", "words"],
            title=_("What stops a retry storm?"),
        )
        return {"retries": retries, "cures": cures}

    @staticmethod
    def _controls() -> list[dict[str, Any]]:
        orders = [(name, order_words(name)) for name in ORDERS]
        faults = [
            ("slow", _("{n}× slowdown", n=SLOW_FACTOR)),
            ("down", _("Outage")),
            ("herd", _("Traffic spike")),
            ("errors", _("Intermittent errors")),
        ]
        thresholds = [
            ("count", ngettext("{n} failure", "{n} failures", THRESHOLD)),
            ("share", _("{n}%", n=round(SHARE * 100))),
        ]
        threshold_help = _(
            "The breaker opens on either a failure count ({n} within {s} s) or a failure rate ({share}% of {calls} "
            "or more calls).",
            n=THRESHOLD,
            s=WINDOW_S,
            share=round(SHARE * 100),
            calls=CALLS_MIN,
        )
        budget = _("{share}% retry budget", share=round(BUDGET * 100))
        order_help = _(
            "Patterns are listed from outermost to innermost. By default, resilience4j and .NET put the retry "
            "outside the breaker."
        )
        return [
            choice("trouble", _("Fault type"), "slow", faults),
            choice("order_a", _("A: nesting order"), "plain", orders, menu=True, help=order_help),
            toggle("jitter_a", _("A: jitter"), False),
            toggle("budget_a", f"A: {budget}", False),
            choice("order_b", _("B: nesting order"), "retry", orders, menu=True, help=order_help),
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
                choice("opens_at", _("Failure threshold"), "count", thresholds, more=True, help=threshold_help),
            ),
            *group(
                _("Service"),
                slider("queue", _("Queue size"), 60, 0, 100, 5, more=True),
                slider("herd", _("Spike size (requests)"), 200, 0, 400, 10, more=True),
                slider("errors", _("Error rate"), 30, 0, 60, 5, "%", more=True),
            ),
        ]

    def _presets(self) -> list[dict[str, Any]]:
        """The full panel opens with "storm", because that scenario uses the controls' defaults."""
        prediction = self._recovery_question(_("The bulkhead is inside the retry loop in A and outside it in B."))
        takeaway = _("In B, a request keeps its slot between attempts, which limits the total load.")
        settings: dict[str, Any] = {"order_a": "retry-bulkhead", "order_b": "bulkhead-retry", "slots": 3}
        scenarios = [preset("bulkhead", _("Bulkhead placement"), takeaway, prediction, **settings)]

        takeaway = _("Overload causes timeouts, timeouts cause retries, and retries keep up the overload.")
        scenarios.append(preset("storm", _("Plain retries"), takeaway))

        prediction = self._recovery_question(_("Both systems retry, but only B has a retry budget."))
        takeaway = _("The budget limits B's retries to about 10% of its traffic, so the queue drains.")
        scenarios.append(preset("budget", _("Retry budget"), takeaway, prediction, order_a="retry", budget_b=True))

        prediction = self._recovery_question(_("Both systems retry, but only B has circuit breakers."))
        takeaway = _("While B's breakers are open, the load drops and the service catches up.")
        settings = {"order_a": "retry", "order_b": "retry-breaker"}
        scenarios.append(preset("breaker", _("Circuit breaker"), takeaway, prediction, **settings))

        prediction = self._recovery_question(_("Both systems retry, but B's pauses are random (jitter)."))
        takeaway = _("Jitter changes when retries arrive but not how many, so the overload continues.")
        settings = {"order_a": "retry", "jitter_b": True}
        scenarios.append(preset("jitter", _("Retries with jitter"), takeaway, prediction, **settings))

        prediction = self._comparison_question("fails")
        takeaway = _("A's rejected requests all come back together, but jitter spreads out B's.")
        settings = {"trouble": "herd", "order_a": "retry", "jitter_b": True, "rate": 8, "attempts": 8, "queue": 10}
        scenarios.append(preset("herd", _("Thundering herd"), takeaway, prediction, **settings))

        breaker_orders: dict[str, Any] = {"order_a": "retry-breaker", "order_b": "breaker-retry"}
        breaker_orders |= {"clients": 1, "rate": 10}
        prediction = self._comparison_question("opens", ("none", _("Neither one")))
        takeaway = _("A's breaker counts every failed attempt, but B's counts only failed requests.")
        scenarios.append(preset("down", _("Service outage"), takeaway, prediction, trouble="down", **breaker_orders))

        prediction = self._comparison_question("serves")
        takeaway = _("A's breaker trips on errors that retries would have hidden.")
        scenarios.append(preset("flaky", _("Flaky service"), takeaway, prediction, trouble="errors", **breaker_orders))
        return scenarios

    @staticmethod
    def _recovery_time_question() -> dict[str, Any]:
        options = [
            ("once", _("Within {s} s", s=round(AT_ONCE_S))),
            ("later", _("After more than {s} s", s=round(AT_ONCE_S))),
            ("never", _("It doesn't recover")),
        ]
        text = _(
            "A service has a temporary fault and then returns to normal. How soon after the fault ends does "
            "system B recover?"
        )
        return question(text, options, name="back")

    @staticmethod
    def _recovery_question(setup: str) -> dict[str, Any]:
        text = _("A service slows down for 10 s. {setup} Which system recovers on its own?", setup=setup)
        options = [("neither", _("Neither one")), ("A", _("Only A")), ("B", _("Only B")), ("both", _("Both systems"))]
        return question(text, options, name="which")

    @staticmethod
    def _comparison_question(name: str, *extra_options: tuple[str, str]) -> dict[str, Any]:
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
        options = [("A", _("System A")), ("B", _("System B")), ("same", _("No difference")), *extra_options]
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

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        lanes = [lane_of(params, "a"), lane_of(params, "b")]
        a, b = (lane["facts"] for lane in lanes)
        from_s, to_s = trouble_of(params)
        rest_s = (from_s if params["trouble"] == "errors" else to_s) + 15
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
            "rest_s": min(DURATION_S - 1, rest_s),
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
    """Narrate the fault, how B's clients react to it, and what that does to the queues."""
    from_s, to_s = trouble_of(params)
    start_s = int(from_s)
    end_s = int(to_s if to_s > from_s else from_s + 8)  # a spike has no duration, so follow it for 8 s
    is_sustained = params["trouble"] in ("slow", "down") and int(to_s) > start_s + 3
    steps = _fault_steps(lanes[1], params, start_s) if is_sustained else []
    steps += _reaction_steps(lanes[1], params, min(end_s, start_s + 20))
    steps += _aftermath_steps(lanes, end_s)
    verdicts = [_("Still failing") if lane["facts"]["back_s"] is None else _("Recovered") for lane in lanes]
    steps.append(step("", DURATION_S, says=verdicts if params["trouble"] == "slow" else []))
    defaults = {"since": start_s, "skip_ms": 0, "travel_ms": 3500}
    return [defaults | caption for caption in steps]


def _fault_steps(lane: Mapping[str, Any], params: Mapping[str, Any], start_s: int) -> list[Step]:
    text = _("The service goes down in both systems.")
    if params["trouble"] == "slow":
        text = _("In both systems, the service can now handle only {n} req/s.", n=round(_CAPACITY / SLOW_FACTOR))
    steps = [step(text, start_s + 1, travel_ms=1200)]
    if _ABANDONED in lane["queued"][start_s + 2]:
        text = _("After {s} s, a client gives up, but its request stays in the queue.", s=_timeout_text(params))
        steps.append(step(text, start_s + 3))
    return steps


def _reaction_steps(lane: Mapping[str, Any], params: Mapping[str, Any], at_s: int) -> list[Step]:
    if lane["open"][at_s - 1]:
        return [step(_("An open breaker rejects B's calls before they reach the service."), at_s)]
    retries = lane["retry_rate"][at_s]
    if not retries:
        return []
    if params["budget_b"]:
        text = _("B's clients retry only within their budget, which adds {n} req/s.", n=retries)
    elif params["jitter_b"]:
        text = _("Jitter shifts B's retries in time, but they still add about {n} req/s.", n=retries)
    else:
        text = _("When an attempt fails, B's clients send it again, which adds about {n} req/s.", n=retries)
    return [step(text, at_s)]


def _aftermath_steps(lanes: Sequence[Mapping[str, Any]], end_s: int) -> list[Step]:
    a, b = lanes
    steps = []
    is_draining = end_s + 5 < DURATION_S and a["queue"][end_s] - a["queue"][end_s + 4] >= 10
    if a["facts"]["back_s"] and is_draining:
        text = _("With the fault over, A can serve {n} req/s, so its queue drains.", n=round(_CAPACITY))
        steps.append(step(text, end_s + 5))
    later_s = end_s + 12
    if later_s < DURATION_S and any(_ABANDONED in queued for queued in b["queued"]):
        too_late = [lane["queued"][later_s - 1].startswith(_ABANDONED) for lane in lanes]
        if all(too_late):
            text = _("Both services are fast again, but they're serving clients that already gave up.")
        elif too_late[1]:
            text = _("B's service is back at full speed, but it's answering clients that already gave up.")
        else:
            text = _("After the fault, B's queue is short enough to beat the timeout.")
        steps.append(step(text, later_s, key=True, says=[_("Replies too late") if late else "" for late in too_late]))
    return steps


def _moving_average(counts: Sequence[int], window_s: int) -> list[int]:
    """Return the trailing average at each second from 0 s. Times before `window_s` get the first full window."""
    return [round(fmean(counts[max(0, t - window_s) : max(t, window_s)])) for t in range(DURATION_S + 1)]


def capacity_steps(params: Mapping[str, Any]) -> list[list[float]]:
    """Return the service's capacity as a step function: a list of [from_s, requests per second]."""
    if params["trouble"] not in ("slow", "down"):
        return [[0, _CAPACITY]]
    from_s, to_s = trouble_of(params)
    degraded = _CAPACITY / SLOW_FACTOR if params["trouble"] == "slow" else 0.0
    return [[0, _CAPACITY], [from_s, degraded], [to_s, _CAPACITY]]


def order_words(name: str) -> str:
    """Return a label such as "retry › breaker". It omits an innermost timeout, because the menu is narrow."""
    patterns = ORDERS[name]
    shown = patterns[:-1] if len(patterns) > 1 and patterns[-1] == "timeout" else patterns
    return " › ".join(_(PATTERN_WORDS[pattern]) for pattern in shown)


def answers(lanes: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    a, b = (lane["facts"] for lane in lanes)
    failed = _("Failed requests: {a} in system A and {b} in system B.", a=a["failed"], b=b["failed"])
    served = _("Successful requests: {a} in system A and {b} in system B.", a=a["good"], b=b["good"])
    return {
        "back": outcome(_recovery_speed(b), recovery(lanes[1])),
        "which": _recovered_outcome(lanes),
        "fails": outcome(_better_system(b["failed"] - a["failed"], a["demand"]), failed),
        "serves": outcome(_better_system(a["good"] - b["good"], a["demand"]), served),
        "opens": outcome(_opens_first(a["until_open"], b["until_open"]), " ".join(map(_describe_first_trip, lanes))),
    }


def _recovery_speed(facts: Mapping[str, Any]) -> str:
    if facts["back_s"] is None:
        return "never"
    return "once" if facts["back_s"] - facts["after_s"] <= AT_ONCE_S else "later"


def _recovered_outcome(lanes: Sequence[Mapping[str, Any]]) -> dict[str, str]:
    recovered = [lane["name"] for lane in lanes if lane["facts"]["back_s"] is not None]
    if not recovered:
        return outcome("neither", _("Neither system recovered after the fault ended."))
    return outcome("both" if len(recovered) == 2 else recovered[0], " ".join(map(recovery, lanes)))


def _better_system(margin: int, demand: int) -> str:
    """Name the better system, given how many requests A is ahead by. Less than 1% of the demand is a tie."""
    if abs(margin) < demand / 100:
        return "same"
    return "A" if margin > 0 else "B"


def _opens_first(a: int | None, b: int | None) -> str:
    """Compare the attempts that each system made before a breaker opened. None means that no breaker did."""
    if a == b:
        return "none" if a is None else "same"
    a_is_first = a is not None and (b is None or a < b)
    return "A" if a_is_first else "B"


def _describe_first_trip(lane: Mapping[str, Any]) -> str:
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
    """Say when a lane recovered, or give its success rate if it didn't."""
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
    """Describe both lanes, with one line for every `step_s` seconds."""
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
    """Show the panel. `reveal=True` skips the prediction.

    `params` set the controls, as in `order_b="retry-breaker"`. An invalid one raises ValueError."""
    return StackPanel(**params)
