"""The circuit-breaker panel: one client's calls, sent through two breakers at once.

1. The traffic is made once and is the same for both lanes: a call every 1/rate seconds (with some jitter), each with
   its fate, which is what the service would answer. During the outage it answers every call with 503; outside, a
   share of the calls fails.
2. Lane A is the reference breaker. Lane B is another one: other numbers, a share in place of a count, the naive
   breaker, none, or the learner's class, which is driven only through the exercise's contract (`call`, `state`).
3. The state graph is drawn from `models.breaker.TRANSITIONS`.
4. What the learner's class gets wrong is shown where it happens: its lane ends there, and a line says why.

Left out: concurrent calls. The client waits for each answer, so a half-open breaker never has to refuse a second
probe here.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from itertools import pairwise
from typing import Any

from faultlab.errors import CircuitOpenError, HTTPError
from faultlab.i18n import N_, _, ngettext
from faultlab.models import breaker as model
from faultlab.sim import VirtualClock, stream
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import (
    LearnerTimeout,
    Panel,
    choice,
    explain,
    group,
    number,
    outcome,
    preset,
    question,
    slider,
    text_number,
)

DURATION_S = 90.0
LATENCY_S = 0.1
RATE_SHARE, RATE_CALLS_MIN = 0.5, 10
EVENT_OF = {(old, new): event for (old, event), new in model.TRANSITIONS.items()}
EVENT_WORDS = {
    model.THRESHOLD_REACHED: N_("threshold reached"),
    model.RECOVERY_ELAPSED: N_("recovery time elapsed"),
    model.PROBE_SUCCEEDED: N_("probe succeeded"),
    model.PROBE_FAILED: N_("probe failed"),
}
STATE_WORDS = {model.CLOSED: N_("closed"), model.OPEN: N_("open"), model.HALF_OPEN: N_("half-open")}
CODES = {"succeeded": "s", "failed": "f", "client error": "c", "rejected": "r"}


class Unguarded:
    """No breaker at all: every call goes through."""

    state = model.CLOSED

    def call(self, request: Callable[[], Any]) -> Any:
        return request()


class Guard:
    """A breaker that may be wrong, made safe to drive: whatever it does, the traffic goes on and the truth is kept.

    `broken` is None, or the moment and the sentence on what it did that no breaker does. From then on every call is
    refused.
    """

    def __init__(self, make: Callable[[VirtualClock], Any], clock: VirtualClock) -> None:
        self._clock = clock
        self._state = model.CLOSED
        self._inner: Any = None
        self.broken: tuple[float, str] | None = None
        self._watch(lambda: setattr(self, "_inner", make(clock)))

    @property
    def state(self) -> str:
        if self.broken is None:
            seen = self._watch(lambda: self._inner.state)
            if seen in model.STATES:
                self._state = seen
            elif self.broken is None:
                self._break(
                    _("state is {state!r}, but it must be one of {known}.", state=seen, known=", ".join(model.STATES))
                )
        return self._state

    def call(self, request: Callable[[], Any]) -> Any:
        results: list[Exception | None] = []

        def watched() -> Any:
            try:
                value = request()
            except Exception as error:
                results.append(error)
                raise
            results.append(None)
            return value

        if self.broken is None:
            self._watch(lambda: self._inner.call(watched), expected=lambda error: self._is_fine(error, results))
        if not results:
            raise CircuitOpenError(0.0)
        if results[0] is not None:
            raise results[0]

    def _is_fine(self, error: BaseException | None, results: list[Exception | None]) -> bool:
        if error is None and not results:
            self._break(_("call() returned without sending the request. To reject a call, raise CircuitOpenError."))
        if len(results) > 1:
            self._break(
                ngettext(
                    "call() sent the request {n} time. A breaker must not retry.",
                    "call() sent the request {n} times. A breaker must not retry.",
                    len(results),
                )
            )
        return error is None or isinstance(error, CircuitOpenError) or error in results

    def _watch(
        self, act: Callable[[], Any], expected: Callable[[BaseException | None], bool] = lambda e: e is None
    ) -> Any:
        try:
            value = act()
        except (Exception, LearnerTimeout) as error:
            if not expected(error):
                self._break(explain(error))
            return None
        expected(None)
        return value

    def _break(self, what: str) -> None:
        self.broken = self.broken or (self._clock(), what)


def client_calls(params: Mapping[str, Any]) -> list[model.Call]:
    """The traffic of rule 1. Arrivals and fates have their own streams, so that moving one control re-deals nothing
    else.
    """
    seed, share = params["seed"], params["failing"] / 100
    arrivals, fates = stream(seed, "panel", "arrivals"), stream(seed, "panel", "fates")
    spacing_s = 1 / params["rate"]
    down_from_s, down_to_s = params["outage_start_s"], params["outage_start_s"] + params["outage_s"]
    calls = []
    for i in range(int(DURATION_S * params["rate"])):
        at_s = round((i + 0.1 + 0.4 * arrivals.random()) * spacing_s, 3)
        draw = fates.random()
        # Spread evenly, a share of 50 % means every second call, as with round robin over one dead server of two.
        unlucky = draw < share if params["pattern"] == "random" else int((i + 1) * share) > int(i * share)
        down = down_from_s <= at_s < down_to_s
        error = HTTPError(503) if down else HTTPError(int(params["error"])) if unlucky else None
        calls.append(model.Call(at_s, LATENCY_S, error))
    return calls


def fate(call: model.Call) -> str:
    """What the service would answer, as one letter: s(uccess), f(ailure), c(lient's mistake)."""
    if call.error is None:
        return "s"
    return "f" if model.service_failure(call.error) else "c"


def run_lane(make: Callable[[VirtualClock], Any], calls: Sequence[model.Call]) -> dict[str, Any]:
    """The calls through one breaker: a letter for each call, the ribbon of states, and what went wrong in the class
    if anything.
    """
    guards: list[Guard] = []

    def guarded(clock: VirtualClock) -> Guard:
        guards.append(Guard(make, clock))
        return guards[0]

    driven = model.drive(guarded, calls, until_s=DURATION_S)
    return _lane_of(driven, guards[0].broken)


def _run_builtin_lane(make: Callable[[VirtualClock], Any], calls: Sequence[model.Call]) -> dict[str, Any]:
    """Like `run_lane`, for the course's breakers. They're trusted, so they run without the slower `Guard`."""
    return _lane_of(model.drive(make, calls, until_s=DURATION_S), broken=None)


def _lane_of(driven: model.Drive, broken: tuple[float, str] | None) -> dict[str, Any]:
    end_s = broken[0] if broken else DURATION_S
    outcomes = "".join(CODES[kind] for at_s, kind in driven.outcomes if not broken or at_s < end_s)
    ribbon = [[round(a, 3), round(min(b, end_s), 3), state] for a, b, state in driven.ribbon if a < end_s or a == 0]
    return {"outcomes": outcomes, "ribbon": ribbon, "broken": broken[1] if broken else None, "end_s": round(end_s, 3)}


class BreakerPanel(Panel):
    """Two breakers under the same traffic; see the module's docstring."""

    topic = "breaker"

    def __init__(self, breaker: Callable[..., Any] | None = None, **params: Any) -> None:
        self.breaker = breaker
        super().__init__(**params)

    # -------- what the panel consists of

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("How a circuit breaker works"),
            "question": self._which_opens(_("Runs A and B receive the same calls.")),
            "controls": self._controls(),
            "presets": self._presets(),
            "words": self._words(),
            "reading": _("A breaker works like a switch: calls pass through it while it's closed."),
            "views": {"run": _("Breaker A"), "second": _("Breaker B")},
            "featured": "recovery_s",
            "time": {"end_s": DURATION_S, "speeds": [2, 10, 30]},
        }

    def _controls(self) -> list[dict[str, Any]]:
        others = [
            ("naive", _("Consecutive failures")),
            ("numbers", _("Sliding window")),
            ("rate", _("{share}% failure rate", share=round(RATE_SHARE * 100))),
            ("none", _("No breaker")),
        ]
        if self.breaker is not None:
            others.insert(0, ("mine", _("Your class ({name})", name=getattr(self.breaker, "__name__", "?"))))
        errors = [("503", _("503 (server)")), ("404", _("404 (client)"))]
        return [
            *group(
                _("Traffic"),
                slider("rate", _("Call rate"), 1.0, 0.5, 4.0, 0.5, _("/s")),
                slider("failing", _("Baseline error rate"), 0, 0, 100, 1, "%"),
                slider("outage_start_s", _("Outage start"), 15, 0, 85, 1, _("s"), drawn=True),
                slider("outage_s", _("Outage duration"), 20, 0, 60, 1, _("s"), drawn=True),
                choice("pattern", _("Error pattern"), "random",
                       [("random", _("Random")), ("even", _("Periodic"))], more=True),
                choice("error", _("Baseline error code"), "503", errors, more=True),
            ),
            *group(
                _("Breaker A"),
                slider("threshold", _("Failure threshold"), 5, 1, 10, 1),
                slider("recovery_s", _("Wait before probing"), 30, 1, 60, 1, _("s"), help=_("Recovery time")),
                slider("window_s", _("Window size"), 10, 2, 30, 1, _("s"), more=True),
            ),
            *group(
                _("Breaker B"),
                choice("other", _("Breaker type"), "mine" if self.breaker else "none", others, menu=True),
                slider("threshold_b", _("Failure threshold (B)"), 5, 1, 10, 1, more=True),
                slider("recovery_b_s", _("Wait before probing (B)"), 10, 1, 60, 1, _("s"), more=True),
            ),
        ]  # fmt: skip

    def _presets(self) -> list[dict[str, Any]]:
        reach = _(
            "The client makes one call per second, and the service goes down for 20 s. How many of those 20 calls "
            "reach it?"
        )
        counts = [("none", _("None of them")), ("few", "1–10"), ("most", "11–19"), ("all", _("All of them"))]
        serves = _("An open breaker waits, then tries one call. Which breaker lets more calls succeed overall?")
        return [
            preset(
                "outage",
                _("Service outage"),
                _("An open breaker shields the service until a probe (◆) shows that it's back."),
                question=question(reach, counts, name="reach"),
            ),
            *self._error_presets(),
            preset(
                "short",
                _("Short or long wait"),
                _("Frequent probes (◆) cost a few errors, but they detect the recovery sooner."),
                question=self._which_serves(serves),
                outage_start_s=10,
                outage_s=38,
                recovery_s=3,
                other="mine" if self.breaker is not None else "numbers",
                recovery_b_s=30,
            ),
        ]

    def _error_presets(self) -> list[dict[str, Any]]:
        """Scenarios in which only some calls fail, so that opening does more harm than good."""

        def errors(name: str, title: str, takeaway: str, setup: str, **params: Any) -> dict[str, Any]:
            params["other"] = "mine" if self.breaker is not None else params.get("other", "naive")
            return preset(name, title, takeaway, question=self._which_opens(setup), outage_s=0, **params)

        dead = _("One of two servers is dead, so every other call fails. Which breaker lets more calls succeed?")
        return [
            preset(
                "flapping",
                _("One dead server"),
                _("Opening cuts off the healthy server too, so retry or eject the dead one instead."),
                question=self._which_serves(dead),
                outage_s=0,
                failing=50,
                pattern="even",
                other="mine" if self.breaker is not None else "naive",
            ),
            errors(
                "rare",
                _("Rare errors"),
                _("Old failures drop out of the window, so occasional errors don't reach the threshold."),
                _("A service gets one call per second, and 4% of the calls fail at random."),
                failing=4,
            ),
            errors(
                "not_found",
                _("Client errors"),
                _("A 404 means that the service is up, so it shouldn't count as a failure."),
                _("A client keeps requesting pages that don't exist, so 85% of its calls return 404."),
                failing=85,
                error="404",
            ),
            errors(
                "busy",
                _("Higher call rate"),
                _("Heavy traffic soon reaches a fixed failure count, so trip on the failure rate."),
                _("A service gets four calls per second, and 18% of the calls fail at random."),
                rate=4.0,
                failing=18,
                other="rate",
            ),
        ]

    @staticmethod
    def _which_serves(text: str) -> dict[str, Any]:
        return question(text, [("A", _("Breaker A")), ("B", _("Breaker B")), ("same", _("It's a tie"))], name="serves")

    @staticmethod
    def _which_opens(setup: str) -> dict[str, Any]:
        options = [("neither", _("Neither")), ("A", _("Only A")), ("B", _("Only B")), ("both", _("Both"))]
        return question(_("{setup} Which breaker opens at least once?", setup=setup), options, name="opens")

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "events": {event: _(words) for event, words in EVENT_WORDS.items()},
            "states": {state: _(words) for state, words in STATE_WORDS.items()},
            "service": _("Service"),
            "client": _("Client"),
            "calls": _("Calls"),
            "direct": _("Direct"),
            "via": _("Via {name}"),
            "legend": {"s": _("success"), "f": _("error"), "c": "404", "r": _("rejected")},
            "totals": {"s": _("{n} succeeded"), "f": _("{n} failed"), "c": "{n} × 404", "r": _("{n} rejected")},
            "results": {"opens": _("Breaker trips"), "reach": _("reached the service")},
            "reached": _("{n} of {all}"),
            "waits": _("waits {recovery_s} s"),
            "up": _("Healthy"),
            "error_rate": _("{share}% error rate"),
            "lost": _("{n} rejected needlessly"),
            "outage": _("Outage"),
            "outage_start": _("Outage start"),
            "outage_end": _("Outage end"),
            "in_window": _("Failure count: {n} of {threshold}"),
            "in_a_row": _("Consecutive failures: {n} of {threshold}"),
            "share": _("Failure rate: {share}% ({n} of {calls})"),
            "next_probe": _("Tries again in {seconds} s"),
            "probe_due": _("The next call will be a probe"),
            "probing": _("Probe in progress"),
            "stopped": _("Stopped by an error"),
            "seconds": _("{n} s"),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        calls = client_calls(params)
        fates = "".join(fate(call) for call in calls)
        make_a, rule_a = _windowed(params["threshold"], params["window_s"], params["recovery_s"])
        make_b, rule_b = self._second(params)
        run_b = run_lane if params["other"] == "mine" else _run_builtin_lane
        lanes = [
            _run_builtin_lane(make_a, calls) | {"name": "A", "rule": rule_a},
            run_b(make_b, calls) | {"name": "B", "rule": rule_b},
        ]
        for lane in lanes:
            lane["counts"] = count(lane, fates)
        a, b = (lane["counts"] for lane in lanes)
        calm_s = 0 if params["failing"] or self.breaker else max(0, min(params["outage_start_s"], 60) - 0.4)
        changes = [t for lane in lanes for t, _to, _state in lane["ribbon"] if t > 0]
        return {
            "calls": [call.at_s for call in calls],
            "fates": fates,
            "calm_s": calm_s,
            "latency_s": LATENCY_S,
            "outage": [params["outage_start_s"], params["outage_s"]],
            "transitions": [[old, event, new] for (old, event), new in model.TRANSITIONS.items()],
            "lanes": lanes,
            "guide": _guide(lanes, params, calm_s),
            "events": sorted({*changes, *(call.at_s for call in calls)}),
            "rest_s": round(min(changes) + 5, 1) if changes else DURATION_S / 2,
            "answers": self._answers(params, calls, lanes),
            "columns": ["A", "B"],
            "numbers": [
                number(_("Calls sent to the service"), a["sent"], b["sent"]),
                number(_("Successful calls"), a["succeeded"], b["succeeded"]),
                number(_("Failed calls"), a["failed"], b["failed"]),
                number(_("Rejected calls"), a["rejected"], b["rejected"]),
                number(_("Rejected calls that would have succeeded"), a["lost"], b["lost"]),
                number(_("Breaker trips"), a["opened"], b["opened"]),
            ],
            "summary": " ".join(in_words(name, c) for name, c in (("A", a), ("B", b))),
            "log": log(lanes, calls),
            "notice": _notice(lanes[1]),
        }

    def _second(self, params: Mapping[str, Any]) -> tuple[Callable[[VirtualClock], Any], dict[str, Any]]:
        """How to make breaker B, and the rule by which the picture counts."""
        kind, window_s = params["other"], params["window_s"]
        threshold, recovery_s = params["threshold"], params["recovery_s"]
        if kind == "none":
            return lambda clock: Unguarded(), {"kind": "none", "label": _("No breaker")}
        if kind == "numbers":
            return _windowed(params["threshold_b"], window_s, params["recovery_b_s"])
        if kind == "rate":
            config = model.BreakerConfig(
                window_s=window_s, failure_rate=RATE_SHARE, calls_min=RATE_CALLS_MIN, recovery_time_s=recovery_s
            )
            label = _(
                "{share}% errors in {window} s → open for {recovery} s",
                share=round(RATE_SHARE * 100),
                window=window_s,
                recovery=recovery_s,
            )
            rule = {"kind": "rate", "window_s": window_s, "recovery_s": recovery_s, "label": label}
            return lambda clock: model.CircuitBreaker(clock, config), rule
        settings = {
            "failure_threshold": threshold,
            "window_s": window_s,
            "recovery_time_s": recovery_s,
            "probes_max": 1,
        }
        if kind == "naive":
            label = ngettext(
                "{n} failure in a row → open for {recovery} s",
                "{n} failures in a row → open for {recovery} s",
                threshold,
                recovery=recovery_s,
            )
            rule = {"kind": "row", "threshold": threshold, "recovery_s": recovery_s, "label": label}
            return lambda clock: model.NaiveBreaker(clock, **settings), rule
        rule = window_rule(threshold, window_s, recovery_s)
        mine = {"label": _("Your class ({name})", name=getattr(self.breaker, "__name__", "?"))}
        return lambda clock: self.breaker(clock, **settings), rule | mine

    @staticmethod
    def _answers(
        params: Mapping[str, Any], calls: Sequence[model.Call], lanes: Sequence[dict[str, Any]]
    ) -> dict[str, Any]:
        a, b = lanes[0]["counts"], lanes[1]["counts"]
        opens = {(0, 0): "neither", (1, 0): "A", (0, 1): "B", (1, 1): "both"}[a["opened"] > 0, b["opened"] > 0]
        results = zip(calls, lanes[0]["outcomes"], strict=False)
        meanwhile = [kind for call, kind in results if 0 <= call.at_s - params["outage_start_s"] < params["outage_s"]]
        reached = sum(kind != "r" for kind in meanwhile)
        reach = "none" if not reached else "all" if reached == len(meanwhile) else "few"
        if 10 < reached < len(meanwhile):
            reach = "most"
        why_opens = " ".join(_openings(lane) for lane in lanes)
        if opens == "neither":
            why_opens = _("No breaker opened at any point in the run.")
        more = a["succeeded"] - b["succeeded"]
        return {
            "opens": outcome(opens, why_opens),
            "reach": outcome(reach, _reached(reached, len(meanwhile))),
            "serves": outcome(
                "same" if more == 0 else "A" if more > 0 else "B",
                _("Successful calls: {a} through breaker A and {b} through B.", a=a["succeeded"], b=b["succeeded"]),
            ),
        }


def _windowed(threshold: int, window_s: float, recovery_s: float) -> tuple[Callable[..., Any], dict[str, Any]]:
    config = model.BreakerConfig(threshold, window_s, recovery_time_s=recovery_s)
    return lambda clock: model.CircuitBreaker(clock, config), window_rule(threshold, window_s, recovery_s)


def _guide(lanes: Sequence[Mapping[str, Any]], params: Mapping[str, Any], calm_s: float) -> list[Step]:
    """The steps for one breaker or both, starting from `calm_s`. A learner's class gets them to itself."""
    other, down_s, back_s = params["other"], params["outage_start_s"], params["outage_start_s"] + params["outage_s"]
    opens = _("The failures reach the threshold, so {name} opens and cuts off the calls.")
    closes = _("As soon as a probe (◆) succeeds, {name} closes.")
    stories = {
        model.THRESHOLD_REACHED: opens,
        model.RECOVERY_ELAPSED: _("After its wait, {name} goes half-open and lets one call through as a probe (◆)."),
        model.PROBE_FAILED: _("The service returns an error, so {name} opens again."),
        model.PROBE_SUCCEEDED: closes,
    }
    if other == "mine":
        # The class may be wrong, so report what it did without claiming why.
        stories = dict.fromkeys([*EVENT_WORDS, ""], _("At {t} s, your breaker is {state}."))
    steps: list[Step] = []
    for index in {"none": [0], "mine": [1]}.get(other, [0, 1]):
        lane, rival = lanes[index], lanes[1 - index]["ribbon"]
        for before, (start_s, end_s, state) in pairwise(lane["ribbon"]):
            caption = stories.pop(EVENT_OF.get((before[2], state), ""), "")
            name = _("the breaker") if other == "none" else lane["name"]
            if caption == opens and any(at_s == start_s for at_s, _to, _state in rival):
                name = _("each breaker")
            text = caption.format(name=name, t=text_number(start_s, 1), state=_(STATE_WORDS[state]))
            later_s = min(start_s + 12.3, (start_s + end_s) / 2)
            key = caption == (closes if other == "numbers" else opens)
            waiting = any(a <= later_s < b and now == model.OPEN for a, b, now in rival)
            if caption == closes and waiting:
                early = [b for a, b, now in rival if down_s <= a < back_s and now == model.HALF_OPEN]
                why = _("{name} probed too early and waits again.", name="BA"[index])
                steps += [step(why, at_s + 0.3) for at_s in early[-1:]]
                text += " " + _("{name} is still waiting to probe.", name="BA"[index])
            if text:
                at_s = later_s if caption == closes and waiting else start_s + 0.3 * (before[2] == model.HALF_OPEN)
                steps.append(step(text, at_s, key=key))
            if key and other == "none":
                if not params["failing"] and start_s - 1.3 > down_s + 1:
                    text = _("The service goes down, and the breaker counts each error that comes back.")
                    steps.append(step(text, start_s - 1.3))
                text = _("While the breaker is open, calls fail fast and never reach the service.")
                steps.append(step(text, later_s))
                if params["outage_s"] and later_s < back_s < end_s - 3:
                    text = _("The service is back, but the breaker can't know that until its wait is over.")
                    steps.append(step(text, end_s - 2))
        if lane["broken"] or not lane["counts"]["opened"]:
            at_s = lane["end_s"] if lane["broken"] else (0.7 + 0.15 * index) * DURATION_S
            steps.append(step(_notice(lane) or _openings(lane), at_s))
    steps.sort(key=lambda one: one["at"])
    return [one | {"since": calm_s, "skip_ms": 0, "travel_ms": 4000} for one in [*steps, step("", DURATION_S)]]


def _openings(lane: Mapping[str, Any]) -> str:
    name, counts = lane["name"], lane["counts"]
    if lane["rule"]["kind"] == "none":
        return _("Run {name} has no breaker.", name=name)
    if not counts["opened"]:
        return _("Breaker {name} never opened.", name=name)
    return ngettext("Breaker {name} opened {n} time.", "Breaker {name} opened {n} times.", counts["opened"], name=name)


def _reached(reached: int, total: int) -> str:
    if not total:
        return _("No calls were made during an outage in this run.")
    if not reached:
        return _("Breaker A was already open, so none of the calls made during the outage reached the service.")
    if reached == total:
        return _("Breaker A didn't reject any calls during the outage, so they all reached the service.")
    return _("The breaker opened, so only {n} of the {total} calls reached the service.", n=reached, total=total)


def window_rule(threshold: int, window_s: float, recovery_s: float) -> dict[str, Any]:
    """Failures counted in a sliding window, as the picture shows them."""
    label = ngettext(
        "{n} failure in {window} s → open for {recovery} s",
        "{n} failures in {window} s → open for {recovery} s",
        threshold,
        window=window_s,
        recovery=recovery_s,
    )
    trips = ngettext("{n} failure in {window} s", "{n} failures in {window} s", threshold, window=window_s)
    edges = {model.THRESHOLD_REACHED: trips, model.RECOVERY_ELAPSED: _("after {n} s", n=recovery_s)}
    rule = {"kind": "window", "threshold": threshold, "window_s": window_s, "recovery_s": recovery_s}
    return rule | {"label": label, "edges": edges}


def count(lane: Mapping[str, Any], fates: str) -> dict[str, int]:
    """What became of the calls of a lane."""
    outcomes = lane["outcomes"]
    return {
        "sent": len(outcomes) - outcomes.count("r"),
        "succeeded": outcomes.count("s"),
        "failed": outcomes.count("f") + outcomes.count("c"),
        "rejected": outcomes.count("r"),
        "lost": sum(got == "r" and would == "s" for got, would in zip(outcomes, fates, strict=False)),
        "opened": sum(state == model.OPEN for _from, _to, state in lane["ribbon"]),
    }


def in_words(name: str, counts: Mapping[str, int]) -> str:
    """One lane in a sentence."""
    sent = ngettext(
        "In run {name}, {n} call reached the service and {failed} failed.",
        "In run {name}, {n} calls reached the service and {failed} of them failed.",
        counts["sent"],
        name=name,
        failed=counts["failed"],
    )
    if not counts["rejected"]:
        return sent + " " + _("No calls were rejected.")
    rejected = ngettext(
        "The breaker rejected {n} call, including {lost} that would have succeeded.",
        "The breaker rejected {n} calls, including {lost} that would have succeeded.",
        counts["rejected"],
        lost=counts["lost"],
    )
    return f"{sent} {rejected}"


def log(lanes: Sequence[Mapping[str, Any]], calls: Sequence[model.Call]) -> list[str]:
    """Every stretch between two changes of state, in the order of time."""
    lines = []
    for lane in lanes:
        before, unguarded = None, lane.get("rule", {}).get("kind") == "none"
        for start_s, end_s, state in lane["ribbon"]:
            within = [k for call, k in zip(calls, lane["outcomes"], strict=False) if start_s <= call.at_s < end_s]
            event = EVENT_OF.get((before, state))
            why = f" ({_(EVENT_WORDS[event])})" if event else ""
            text = _(
                "{start}–{end} s, run {name}: {state}. Calls: {ok} succeeded, {failed} failed, {refused} rejected.",
                start=text_number(start_s, 1), end=text_number(end_s, 1),
                name=lane["name"], state=_("no breaker") if unguarded else _(STATE_WORDS[state]) + why,
                ok=within.count("s"), failed=within.count("f") + within.count("c"), refused=within.count("r"),
            )  # fmt: skip
            lines.append((start_s, lane["name"], text))
            before = state
    return [text for _start, _name, text in sorted(lines)]


def _notice(lane: Mapping[str, Any]) -> str | None:
    if lane["broken"] is None:
        return None
    return _("Your class failed at {t} s: {what}", t=text_number(lane["end_s"], 1), what=lane["broken"])


def breaker_panel(breaker: Callable[..., Any] | None = None, **params: Any) -> BreakerPanel:
    """The circuit-breaker panel; `breaker` is your class, which then runs as lane B.

    `params` set the controls at the start, for example `breaker_panel(rate=2, outage_s=40)`; ValueError for one that
    it does not have. `reveal=True` shows the outcome without asking for a prediction.
    """
    return BreakerPanel(breaker, **params)
