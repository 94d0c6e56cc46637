"""The backoff panel: many clients compete to update one row, and back off after each conflict.

Two strategies run with the same clients and network, on a shared time axis. A second view compares their delays and
shows how their costs grow with the number of clients. `faultlab.models.backoff` simulates the contention.

A learner can add a strategy in any of three forms: an object with `delay` and `bounds` methods, a function
`f(attempt, previous_s, rng)`, or the exercise's `Retry` class.
"""

import math
import random
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache
from itertools import pairwise
from typing import Any

from faultlab.i18n import _, ngettext, number, plural_forms
from faultlab.models import backoff
from faultlab.models.retry import STRATEGIES, Delays, Fixed
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.learner import LearnerTimeout, explain
from faultlab.widgets.kit.panel import Panel, choice, group, outcome, preset, question, slider
from faultlab.widgets.kit.panel import number as row

OWN = "yours"
CLIENTS = (5, 10, 20, 40, 70, 100)
PUBLISHED_BASE_S, PUBLISHED_CAP_S = 0.005, 2.0
# Each strategy's (total calls, seconds to finish) for each of `CLIENTS`, with the published base and cap. These are
# the means of runs 0 and 1 of `models.backoff.curve`, stored because they're slow to compute. A test verifies them.
COSTS: dict[str, tuple[tuple[float, ...], tuple[float, ...]]] = {
    "none": ((15, 55, 175.5, 464.5, 1288.5, 2408), (0.21, 0.41, 0.68, 0.95, 1.54, 2)),
    "fixed": ((15, 55, 178.5, 448, 1189, 2248), (0.23, 0.46, 0.78, 0.98, 1.56, 2.08)),
    "exponential": ((15, 55, 175.5, 433.5, 1074.5, 1816), (0.36, 4.96, 18.23, 28.41, 49.84, 62.08)),
    "plus-minus": ((15, 44.5, 112, 264.5, 529, 813.5), (0.37, 0.98, 2.23, 4.14, 6.78, 7.67)),
    "equal": ((15, 44.5, 112, 264.5, 527.5, 809), (0.34, 0.82, 1.75, 3.39, 5.62, 5.9)),
    "full": ((14, 39.5, 104, 246.5, 514, 799), (0.26, 0.42, 1.22, 2.6, 4.18, 5)),
    "decorrelated": ((14, 40.5, 105.5, 276, 610, 993), (0.31, 0.6, 0.96, 1.41, 3.59, 3.9)),
}
WAITS, WAIT_RUNS = 10, 6  # The delay chart shows 10 consecutive retries for each of 6 clients.
ATTEMPTS_OF_A_RETRY_MAX = 400  # The most delays to record from a learner's `Retry`.
THROUGH_S, SHARES_GUESSED = 5, (25, 50, 100)  # The options for the percentage of clients that finish within 5 s.
CALLS_GUESSED, EACH_GUESSED = (50, 150, 500), (4, 8, 16, 32)  # The options for total calls and for calls per client.


def strategy_names() -> dict[str, str]:
    return {
        "none": _("No delay"),
        "fixed": _("Fixed delay"),
        "exponential": _("Exponential, no jitter"),
        "plus-minus": _("±25% jitter"),
        "equal": _("Equal jitter"),
        "full": _("Full jitter"),
        "decorrelated": _("Decorrelated jitter"),
    }


def make_strategy(key: str, base_s: float, cap_s: float) -> Delays:
    """Build a strategy. As in the published simulator, those that double their delay start at twice the base."""
    if key == "none":
        return Fixed(0.0)
    return STRATEGIES[key](base_s if key in ("decorrelated", "fixed") else 2 * base_s, cap_s)


class WaitsOf:
    """Adapts the exercise's `Retry` class to a strategy, by recording its sleeps on a call that always fails."""

    def __init__(self, retry: type, base_s: float, cap_s: float) -> None:
        self._retry, self._base_s, self.cap_s = retry, base_s, cap_s
        self._waits_by_rng: dict[int, list[float]] = {}  # Keyed by the identity of each client's random stream.

    def delay(self, attempt: int, previous_s: float | None, rng: random.Random) -> float:
        waits = self._waits_by_rng.setdefault(id(rng), [])
        # A `Retry` yields its delays only by running to the end, so record a batch ahead of time.
        if attempt == 1 or len(waits) < attempt:
            waits[:] = self._record_sleeps(max(16, 2 * attempt), rng)
        return waits[attempt - 1]

    def _record_sleeps(self, attempts: int, rng: random.Random) -> list[float]:
        waits: list[float] = []

        def fail() -> None:
            raise ConnectionError

        retry = self._retry(
            attempts_max=min(attempts, ATTEMPTS_OF_A_RETRY_MAX) + 1,
            base_s=self._base_s,
            cap_s=self.cap_s,
            deadline_s=float("inf"),
            is_retryable=lambda error: True,
            clock=lambda: sum(waits),
            sleep=waits.append,
            uniform=rng.uniform,
        )
        with suppress(ConnectionError):
            retry.call(fail)
        if len(waits) < min(attempts, ATTEMPTS_OF_A_RETRY_MAX):
            message = ngettext(
                "Retry gave up after {n} retry instead of {expected}. Check how it uses attempts_max.",
                "Retry gave up after {n} retries instead of {expected}. Check how it uses attempts_max.",
                len(waits),
                expected=attempts,
            )
            raise ValueError(message)
        return waits

    def bounds(self, attempt: int) -> tuple[float, float]:
        """Estimate the range of delays by sampling, since a `Retry` class doesn't declare it."""
        return FunctionStrategy(self.delay).bounds(attempt)


class FunctionStrategy:
    """Adapts a learner's function `f(attempt, previous_s, rng)` to a strategy."""

    cap_s = math.inf

    def __init__(self, function: Callable[[int, float | None, random.Random], float]) -> None:
        self.delay = function

    def bounds(self, attempt: int) -> tuple[float, float]:
        samples = [self.delay(attempt, None, random.Random(seed)) for seed in range(20)]
        return min(samples), max(samples)


def own_strategy(given: Any, base_s: float, cap_s: float) -> Delays:
    """Adapt a learner's class, object, or function to a strategy. Raises TypeError for anything else."""
    if isinstance(given, type) and hasattr(given, "call"):
        return WaitsOf(given, base_s, cap_s)
    if hasattr(given, "delay") and hasattr(given, "bounds"):
        return given
    if callable(given):
        return FunctionStrategy(given)
    message = _(
        "This isn't a backoff strategy. Pass a Retry class or a function f(attempt, previous_s, rng) "
        "that returns a delay in seconds."
    )
    raise TypeError(message)


@lru_cache(maxsize=64)
def run(key: str, base_s: float, cap_s: float, clients: int, seed: int) -> backoff.Contention:
    return backoff.simulate(make_strategy(key, base_s, cap_s), clients, seed)


class BackoffPanel(Panel):
    topic = "backoff"

    def __init__(self, strategy: Any = None, **params: Any) -> None:
        self.strategy = strategy
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        names = strategy_names() | {"exponential": _("No jitter"), "decorrelated": _("Decorrelated")}
        default = "plus-minus"
        if self.strategy is not None:
            names[OWN] = _("Your strategy")
            default = OWN
        spans = [("1", _("1 s")), ("5", _("5 s")), ("20", _("20 s")), ("0", _("Entire run"))]
        return {
            "title": _("Backoff and jitter"),
            "question": _main_question(),
            "reading": _("Each arc is one client's wait, which jitter picks at random from the blue range."),
            "featured": "a",
            "views": {"curves": _("Strategy comparison")},
            "controls": [
                *group(
                    _("Backoff"),
                    choice("a", _("How group A waits"), default, names.items()),
                    choice("b", _("How group B waits"), "full", names.items()),
                    slider("base_ms", _("Base delay"), 5, 1, 200, 1, _("ms"), logarithmic=True),
                    slider("cap_ms", _("Delay cap"), 2000, 50, 10_000, 50, _("ms"), logarithmic=True),
                ),
                *group(
                    _("Contention"),
                    slider("clients", _("Clients"), 100, 2, 150, 1),
                    choice("span", _("Time range"), "0", spans),
                ),
            ],
            "presets": _presets(),
            "words": _words(),
            "time": {"end_s": 5, "speeds": [0.2, 1, 5]},
            "costs": {key: [name, *COSTS[key]] for key, name in short_names().items()},
            "contenders": CLIENTS,
        }

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        cap_s = params["cap_ms"] / 1000
        base_s = min(params["base_ms"] / 1000, cap_s)  # the cap applies to the first delay too
        names = strategy_names() | {OWN: _("Your strategy")}
        notice = None
        sides, delay_charts = [], []
        for key in (params["a"], params["b"]):
            try:
                result, chart = self._run_and_chart(key, base_s, cap_s, params)
            except (Exception, LearnerTimeout) as error:
                if key != OWN:
                    raise
                notice = _("Your strategy failed: {what}", what=explain(error))
                result, chart = backoff.Contention(params["clients"]), None
            sides.append((names[key], result))
            delay_charts.append(chart)
        a, b = (result for _name, result in sides)
        end_s = float(params["span"]) or max(0.1, a.finish_s, b.finish_s)  # A span of 0 means the entire run.
        answers = _answers(a, b)
        return {
            "sides": [_group_view(name, result) for name, result in sides],
            "guide": _guide(a, b, end_s),
            "waits": delay_charts,
            "clients": params["clients"],
            "time_end_s": end_s,
            "events": _success_times(a, end_s),
            "answers": {name: {"because": notice} for name in answers} if notice else answers,
            "columns": [name for name, _result in sides],
            "numbers": [
                row(_("Total calls"), a.calls, b.calls),
                row(_("Calls per client"), round(a.calls / a.clients, 1), round(b.calls / b.clients, 1)),
                row(_("Time to finish (s)"), round(a.finish_s, 2), round(b.finish_s, 2)),
            ],
            "summary": notice or " ".join(_summary(name, result) for name, result in sides),
            "log": [line for name, result in sides for line in _progress_lines(name, result, end_s)],
            "notice": notice,
        }

    def _run_and_chart(
        self, key: str, base_s: float, cap_s: float, params: Mapping[str, Any]
    ) -> tuple[backoff.Contention, dict[str, Any]]:
        if key != OWN:
            return run(key, base_s, cap_s, params["clients"], params["seed"]), waits_of(key, base_s, cap_s)
        strategy = own_strategy(self.strategy, base_s, cap_s)
        return backoff.simulate(strategy, params["clients"], params["seed"]), _delay_chart(strategy)


def short_names() -> dict[str, str]:
    """Return strategy names that are short enough to label a curve."""
    return {
        "none": _("no delay"),
        "fixed": _("fixed"),
        "exponential": _("no jitter"),
        "plus-minus": _("±25%"),
        "equal": _("equal"),
        "full": _("full"),
        "decorrelated": _("decorrelated"),
    }


def _main_question() -> dict[str, Any]:
    text = _("Clients compete to update one row, doubling their delay after each conflict. Which group finishes first?")
    options = [("A", _("Group A")), ("B", _("Group B")), ("same", _("Both at about the same time"))]
    return question(text, options, name="sooner")


def _presets() -> list[dict[str, Any]]:
    takeaway = _("Full jitter spreads the retries into the gaps, so the database idles less.")
    scenarios = [preset("source", _("Partial jitter"), takeaway, _main_question())]

    text = _(
        "In group A, 100 clients update the same row, using exponential backoff without jitter. About what percentage "
        "of them finish within 5 s?"
    )
    prediction = question(text, [(str(n), _("{n}%", n=n)) for n in SHARES_GUESSED], name="through")
    takeaway = _("Without jitter, clients that fail together retry together and collide again.")
    scenarios.append(preset("in-step", _("No jitter"), takeaway, prediction, a="exponential", span="5"))

    text = _(
        "When 100 clients update the same row and retry with no delay, they make about {n} calls in total. How many "
        "calls do 20 clients make?",
        n=number(round(COSTS["none"][0][-1], -2)),
    )
    prediction = question(text, [(str(n), _("About {n}", n=n)) for n in CALLS_GUESSED], name="twenty")
    takeaway = _("Without a delay, twice as many clients make about three times the calls.")
    scenarios.append(preset("herd", _("Immediate retries"), takeaway, prediction, a="none", clients=20, span="1"))

    text = _(
        "With full jitter and a 2 s delay cap, each of 100 clients needs about 8 calls to update a row. How many does "
        "each need if the cap is 50 ms?"
    )
    prediction = question(text, [(str(n), _("About {n}", n=n)) for n in EACH_GUESSED], name="each")
    takeaway = _("A low cap keeps delays too short to spread the clients out.")
    settings: dict[str, Any] = {"a": "full", "b": "decorrelated", "cap_ms": 50, "span": "5"}
    scenarios.append(preset("low-cap", _("Low delay cap"), takeaway, prediction, **settings))
    return scenarios


def _words() -> dict[str, Any]:
    return {
        "groups": [_("Group A"), _("Group B")],
        "crowd": plural_forms("{n} client", "{n} clients"),
        "delay": _("Retry {n} would wait {seconds} s"),
        "capped": _("Retry {n} would wait {seconds} s (capped)"),
        "row": _("1 row"),
        "conflict": _("conflict"),
        "seconds": _("{n} s"),
        "won": _("Clients done"),
        "made": _("Tries"),
        "done": _("All done in"),
        "idle": _("idle"),
        "waits": _("Delay (s)"),
        "attempt": _("Retry number"),
        "published": _("The charts below always use a 5 ms base delay and a 2 s cap."),
        "calls": _("Total calls"),
        "finish": _("Time to finish (s)"),
        "clients": _("Clients"),
    }


@lru_cache(maxsize=64)
def waits_of(key: str, base_s: float, cap_s: float) -> dict[str, Any]:
    return _delay_chart(make_strategy(key, base_s, cap_s))


def _delay_chart(strategy: Delays) -> dict[str, Any]:
    """Return the range of delays for each retry, and the delays that a few sample clients draw."""
    attempts = range(1, WAITS + 1)
    runs = []
    for client in range(WAIT_RUNS):
        rng = random.Random(client)
        delays: list[float] = []
        for attempt in attempts:
            previous_s = delays[-1] if delays else None
            delays.append(strategy.delay(attempt, previous_s, rng))
        runs.append(delays)
    return {"bounds": [strategy.bounds(attempt) for attempt in attempts], "runs": runs}


def _group_view(name: str, result: backoff.Contention) -> dict[str, Any]:
    """Return a run's totals and the times of each client's writes."""
    writes: dict[int, list[float]] = {}
    for client, at_s, _won in result.writes:
        writes.setdefault(client, []).append(round(at_s, 4))
    finish_s = round(result.finish_s, 3)
    return {"name": name, "writes": list(writes.values()), "calls": result.calls, "finish_s": finish_s}


def _guide(a: backoff.Contention, b: backoff.Contention, end_s: float) -> list[Step]:
    """Return the captions for guided playback, which stops in the slower group's longest early pause, if any.

    The factors place a step just before that pause, near its end, and in the wave of retries that follows."""
    name, slower = ("B", b) if b.finish_s > a.finish_s else ("A", a)
    text = _("All the clients write at the same time, so one succeeds (green) and the rest must retry.")
    steps = [step(text, min(0.045, end_s), travel_ms=900)]
    # Look for a pause while most of the slower group is still waiting.
    successes = _success_times(slower, end_s)[: a.clients // 2]
    times = [at_s for _client, at_s, _won in slower.writes if successes and at_s <= successes[-1]]
    pause_start_s, pause_end_s = max(pairwise(times), key=lambda gap: gap[1] - gap[0], default=(0, 0))
    if pause_end_s - pause_start_s > 0.1:
        text = _("After each conflict (red), a client waits (an arc) and retries until it succeeds (green).")
        steps.append(step(text, max(0.05, 0.9 * pause_start_s)))
        text = _("Group {name}'s delays are now long and similar, so the database idles while all wait.", name=name)
        late_in_pause_s = 0.15 * pause_start_s + 0.85 * pause_end_s
        steps.append(step(text, late_in_pause_s, key=True, group=name, says=_("All waiting")))
        if (wave_s := 1.27 * pause_end_s) < end_s:
            text = _("Then they come back in a wave, so many of them collide again.")
            steps.append(step(text, wave_s, group=name, says=_("Retry wave")))
    else:
        text = _("Retries that arrive together collide again, but one that arrives alone succeeds.")
        steps.append(step(text, max(0.05, min(a.finish_s, b.finish_s, end_s) / 2), key=True))
    return [{"travel_ms": 4000} | caption for caption in [*steps, step("", end_s)]]


def _success_times(result: backoff.Contention, end_s: float) -> list[float]:
    return [round(at_s, 4) for _client, at_s, won in result.writes if won and at_s <= end_s]


def _nearest_option(value: float, guesses: Sequence[int]) -> str:
    """Return the nearest option on a log scale, where 150 is closer to 300 than to 50."""
    return str(min(guesses, key=lambda guess: abs(math.log(max(value, 0.1) / guess))))


def _answers(a: backoff.Contention, b: backoff.Contention) -> dict[str, dict[str, str]]:
    sooner = "A" if a.finish_s < b.finish_s else "B"
    if abs(a.finish_s - b.finish_s) < 0.1 * max(a.finish_s, b.finish_s):
        sooner = "same"
    comparison = _("Group A finished in {a} s (calls: {a_calls}), and group B in {b} s (calls: {b_calls}).").format(
        a=number(a.finish_s, 1), b=number(b.finish_s, 1), a_calls=number(a.calls), b_calls=number(b.calls)
    )
    finished = sum(won for _client, at_s, won in a.writes if at_s <= THROUGH_S)
    progress = ngettext(
        "In group A, {n} client out of {clients} finished within {s} s. The last one took {end} s.",
        "In group A, {n} clients out of {clients} finished within {s} s. The last one took {end} s.",
        finished,
        clients=a.clients,
        s=THROUGH_S,
        end=number(a.finish_s, 1),
    )
    call_counts = ngettext(
        "Group A made {n} call in total, or {each} per client.",
        "Group A made {n} calls in total, or {each} per client.",
        a.calls,
        each=number(a.calls / a.clients, 1),
    )
    return {
        "sooner": outcome(sooner, comparison),
        "through": outcome(_nearest_option(100 * finished / a.clients, SHARES_GUESSED), progress),
        "twenty": outcome(_nearest_option(a.calls, CALLS_GUESSED), call_counts),
        "each": outcome(_nearest_option(a.calls / a.clients, EACH_GUESSED), call_counts),
    }


def _summary(name: str, result: backoff.Contention) -> str:
    return ngettext(
        "With the “{name}” strategy, the clients made {n} call and finished in {time} s.",
        "With the “{name}” strategy, the clients made {n} calls and finished in {time} s.",
        result.calls,
        name=name,
        time=number(result.finish_s, 2),
    )


def _progress_lines(name: str, result: backoff.Contention, end_s: float) -> Iterator[str]:
    """Describe a group's progress at a few points in time, until it finishes."""
    for fraction in (0.1, 0.25, 0.5, 1):
        until_s = end_s * fraction
        outcomes = [won for _client, at_s, won in result.writes if at_s <= until_s]
        yield ngettext(
            "{name}: {n} call in the first {time} s, {done} successful",
            "{name}: {n} calls in the first {time} s, {done} successful",
            len(outcomes),
            name=name,
            time=number(until_s, 2),
            done=sum(outcomes),
        )
        if len(outcomes) == result.calls:
            return


def backoff_panel(strategy: Any = None, **params: Any) -> BackoffPanel:
    """Open the panel, optionally with your own `strategy`. `params` sets the controls, as in `clients=50`."""
    return BackoffPanel(strategy, **params)
