"""The backoff panel: many clients want to write the same row, and wait in different ways after each lost race.

Two strategies run on the same clients and the same network, one above the other on one time axis. Arcs show the waits
between writes. A second view says how long each strategy
waits, and what it costs as the number of clients grows. The rules of the contention are those of
`faultlab.models.backoff`.

A learner's strategy takes the place of the model: a value with `delay(attempt, previous_s, rng)`, a function of these
three, or a `Retry` class of the exercise, whose waits are then listened to.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache
from itertools import pairwise
from typing import Any

from faultlab._compat import retired_names
from faultlab.i18n import _, ngettext, number, plural_forms
from faultlab.models import backoff
from faultlab.models.retry import STRATEGIES, Delays, Fixed
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import (
    LearnerTimeout,
    Panel,
    choice,
    explain,
    group,
    outcome,
    preset,
    question,
    slider,
)
from faultlab.widgets.kit.panel import number as row

__getattr__ = retired_names(__name__)
OWN = "yours"
CLIENTS = (5, 10, 20, 40, 70, 100)
PUBLISHED_BASE_S, PUBLISHED_CAP_S = 0.005, 2.0
# For each number of clients the calls and the seconds until all are through, with the published base and cap: the mean
# of the runs 0 and 1 of `models.backoff.curve`. They take seconds and never change, so a test runs them, not the panel.
COSTS: dict[str, tuple[tuple[float, ...], tuple[float, ...]]] = {
    "none": ((15, 55, 175.5, 464.5, 1288.5, 2408), (0.21, 0.41, 0.68, 0.95, 1.54, 2)),
    "fixed": ((15, 55, 178.5, 448, 1189, 2248), (0.23, 0.46, 0.78, 0.98, 1.56, 2.08)),
    "exponential": ((15, 55, 175.5, 433.5, 1074.5, 1816), (0.36, 4.96, 18.23, 28.41, 49.84, 62.08)),
    "plus-minus": ((15, 44.5, 112, 264.5, 529, 813.5), (0.37, 0.98, 2.23, 4.14, 6.78, 7.67)),
    "equal": ((15, 44.5, 112, 264.5, 527.5, 809), (0.34, 0.82, 1.75, 3.39, 5.62, 5.9)),
    "full": ((14, 39.5, 104, 246.5, 514, 799), (0.26, 0.42, 1.22, 2.6, 4.18, 5)),
    "decorrelated": ((14, 40.5, 105.5, 276, 610, 993), (0.31, 0.6, 0.96, 1.41, 3.59, 3.9)),
}
WAITS, WAIT_RUNS = 10, 6  # so many waits in a row are shown, of so many clients
ATTEMPTS_OF_A_RETRY_MAX = 400
# What the questions offer: a share in percent after so many seconds, calls in all, calls of one client.
THROUGH_S, SHARES_GUESSED = 5, (25, 50, 100)
CALLS_GUESSED, EACH_GUESSED = (50, 150, 500), (4, 8, 16, 32)


def strategy_names() -> dict[str, str]:
    """The model's strategies by key, in the order of the menu, in the learner's language."""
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
    """The strategy of that key. As in the published simulator, the first wait is twice the base (decorrelated: the
    base)."""
    if key == "none":
        return Fixed(0.0)
    return STRATEGIES[key](base_s if key in ("decorrelated", "fixed") else 2 * base_s, cap_s)


class WaitsOf:
    """The waits of an exercise's `Retry` class, as a strategy: the class retries a call that always fails, and its
    sleeps are noted."""

    def __init__(self, retry: type, base_s: float, cap_s: float) -> None:
        self._retry, self._base_s, self.cap_s = retry, base_s, cap_s
        self._waits: dict[int, list[float]] = {}

    def delay(self, attempt: int, previous_s: float | None, rng: random.Random) -> float:
        waits = self._waits.setdefault(id(rng), [])
        if attempt == 1 or len(waits) < attempt:
            waits[:] = self._listen(max(16, 2 * attempt), rng)
        return waits[attempt - 1]

    def _listen(self, attempts: int, rng: random.Random) -> list[float]:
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
        if len(waits) < attempts and len(waits) < ATTEMPTS_OF_A_RETRY_MAX:
            raise ValueError(
                ngettext(
                    "Retry gave up after {n} retry instead of {expected}. Check how it uses attempts_max.",
                    "Retry gave up after {n} retries instead of {expected}. Check how it uses attempts_max.",
                    len(waits),
                    expected=attempts,
                )
            )
        return waits

    def bounds(self, attempt: int) -> tuple[float, float]:
        """What was seen in 20 runs: the class says nothing about itself."""
        return FunctionStrategy(self.delay).bounds(attempt)


class FunctionStrategy:
    """A learner's function `f(attempt, previous_s, rng)` as a strategy."""

    cap_s = math.inf

    def __init__(self, function: Callable[[int, float | None, random.Random], float]) -> None:
        self.delay = function

    def bounds(self, attempt: int) -> tuple[float, float]:
        seen = [self.delay(attempt, None, random.Random(run)) for run in range(20)]
        return min(seen), max(seen)


def own_strategy(given: Any, base_s: float, cap_s: float) -> Delays:
    """What a learner handed in, as a strategy; TypeError if it is none of the three."""
    if isinstance(given, type) and hasattr(given, "call"):
        return WaitsOf(given, base_s, cap_s)
    if hasattr(given, "delay") and hasattr(given, "bounds"):
        return given
    if callable(given):
        return FunctionStrategy(given)
    raise TypeError(
        _(
            "This isn't a backoff strategy. Pass a Retry class or a function f(attempt, previous_s, rng) "
            "that returns a delay in seconds."
        )
    )


@lru_cache(maxsize=64)
def run(key: str, base_s: float, cap_s: float, clients: int, seed: int) -> backoff.Contention:
    return backoff.simulate(make_strategy(key, base_s, cap_s), clients, seed)


class BackoffPanel(Panel):
    topic = "backoff"

    def __init__(self, strategy: Any = None, **params: Any) -> None:
        self.strategy = strategy
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        menu = {"exponential": _("No jitter"), "decorrelated": _("Decorrelated")}
        names = strategy_names() | menu | ({OWN: _("Your strategy")} if self.strategy is not None else {})
        options = list(names.items())
        spans = [("1", _("1 s")), ("5", _("5 s")), ("20", _("20 s")), ("0", _("Entire run"))]
        return {
            "title": _("Backoff and jitter"),
            "question": _who_is_sooner(),
            "reading": _("Each arc is one client's wait, which jitter picks at random from the blue range."),
            "featured": "a",
            "views": {"curves": _("Strategy comparison")},
            "controls": [
                *group(
                    _("Backoff"),
                    choice("a", _("How group A waits"), OWN if self.strategy is not None else "plus-minus", options),
                    choice("b", _("How group B waits"), "full", options),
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
            # Of each strategy: its name beside a curve, the calls and the seconds.
            "costs": {key: [name, *COSTS[key]] for key, name in short_names().items()},
            "contenders": CLIENTS,
        }  # fmt: skip

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        base_s, cap_s = params["base_ms"] / 1000, params["cap_ms"] / 1000
        if cap_s < base_s:
            raise ValueError(
                _(
                    "The delay cap ({cap} ms) is lower than the base delay ({base} ms). Raise the cap or lower the "
                    "base delay.",
                    cap=params["cap_ms"],
                    base=params["base_ms"],
                )
            )
        names = strategy_names() | {OWN: _("Your strategy")}
        notice, sides, waits = None, [], []
        for key in (params["a"], params["b"]):
            try:
                result, waited = self._side(key, base_s, cap_s, params)
            except (Exception, LearnerTimeout) as error:
                if key != OWN:
                    raise
                notice = _("Your strategy failed: {what}", what=explain(error))
                result, waited = backoff.Contention(params["clients"]), None
            sides.append((names[key], result))
            waits.append(waited)
        end_s = float(params["span"]) or max(0.1, *(result.finish_s for _name, result in sides))
        answers = _answers(*(result for _name, result in sides))
        return {
            "sides": [_side(name, result) for name, result in sides],
            "guide": _guide(sides[0][1], sides[1][1], end_s),
            "waits": waits,
            "clients": params["clients"],
            "time_end_s": end_s,
            "events": _events(sides[0][1], end_s),
            "answers": {name: {"because": notice} for name in answers} if notice else answers,
            "columns": [name for name, _result in sides],
            "numbers": [
                row(_("Total calls"), *(r.calls for _name, r in sides)),
                row(_("Calls per client"), *(round(r.calls / params["clients"], 1) for _name, r in sides)),
                row(_("Time to finish (s)"), *(round(r.finish_s, 2) for _name, r in sides)),
            ],
            "summary": notice or " ".join(
                ngettext("With the “{name}” strategy, the clients made {n} call and finished in {time} s.",
                         "With the “{name}” strategy, the clients made {n} calls and finished in {time} s.",
                         r.calls, name=name, time=number(r.finish_s, 2))
                for name, r in sides
            ),
            "log": _log(sides, end_s),
            "notice": notice,
        }  # fmt: skip

    def _side(
        self, key: str, base_s: float, cap_s: float, params: Mapping[str, Any]
    ) -> tuple[backoff.Contention, dict[str, Any]]:
        """The run of one strategy, and how long it waits."""
        if key != OWN:
            return run(key, base_s, cap_s, params["clients"], params["seed"]), waits_of(key, base_s, cap_s)
        own = own_strategy(self.strategy, base_s, cap_s)
        return backoff.simulate(own, params["clients"], params["seed"]), _waits(own)


# ---------------------------------------------------------------- words and scenarios


def short_names() -> dict[str, str]:
    """Names that fit beside a curve."""
    return {
        "none": _("no delay"),
        "fixed": _("fixed"),
        "exponential": _("no jitter"),
        "plus-minus": _("±25%"),
        "equal": _("equal"),
        "full": _("full"),
        "decorrelated": _("decorrelated"),
    }


def _who_is_sooner() -> dict[str, Any]:
    text = _("Clients compete to update one row, doubling their delay after each conflict. Which group finishes first?")
    return question(
        text, [("A", _("Group A")), ("B", _("Group B")), ("same", _("Both at about the same time"))], name="sooner"
    )


def _presets() -> list[dict[str, Any]]:
    through = question(
        _(
            "In group A, 100 clients update the same row, using exponential backoff without jitter. About what "
            "percentage of them finish within 5 s?"
        ),
        [(str(n), _("{n}%", n=n)) for n in SHARES_GUESSED],
        name="through",
    )
    twenty = question(
        _("When 100 clients update the same row and retry with no delay, they make about {n} calls in total. How "
          "many calls do 20 clients make?",
          n=number(round(COSTS["none"][0][-1], -2))),
        [(str(n), _("About {n}", n=n)) for n in CALLS_GUESSED], name="twenty",
    )  # fmt: skip
    each = question(
        _("With full jitter and a 2 s delay cap, each of 100 clients needs about 8 calls to update a row. How many "
          "does each need if the cap is 50 ms?"),
        [(str(n), _("About {n}", n=n)) for n in EACH_GUESSED], name="each",
    )  # fmt: skip
    return [
        preset("source", _("Partial jitter"),
               _("Full jitter spreads the retries into the gaps, so the database idles less."), _who_is_sooner()),
        preset("in-step", _("No jitter"),
               _("Without jitter, clients that fail together retry together and collide again."),
               through, a="exponential", span="5"),
        preset("herd", _("Immediate retries"),
               _("Without a delay, twice as many clients make about three times the calls."),
               twenty, a="none", clients=20, span="1"),
        preset("low-cap", _("Low delay cap"), _("A low cap keeps delays too short to spread the clients out."),
               each, a="full", b="decorrelated", cap_ms=50, span="5"),
    ]  # fmt: skip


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


# ---------------------------------------------------------------- what the picture needs


@lru_cache(maxsize=64)
def waits_of(key: str, base_s: float, cap_s: float) -> dict[str, Any]:
    return _waits(make_strategy(key, base_s, cap_s))


def _waits(strategy: Delays) -> dict[str, Any]:
    """After each failed attempt the interval from which a strategy chooses, and what some clients drew from it."""
    runs = []
    for client in range(WAIT_RUNS):
        rng, waits = random.Random(client), list[float]()
        for attempt in range(1, WAITS + 1):
            waits.append(strategy.delay(attempt, waits[-1] if waits else None, rng))
        runs.append(waits)
    return {"bounds": [strategy.bounds(attempt) for attempt in range(1, WAITS + 1)], "runs": runs}


def _side(name: str, result: backoff.Contention) -> dict[str, Any]:
    """What the picture needs of one run: the times of each client's writes."""
    writes: dict[int, list[float]] = {}
    for client, at_s, _won in result.writes:
        writes.setdefault(client, []).append(round(at_s, 4))
    finish_s = round(result.finish_s, 3)
    return {"name": name, "writes": list(writes.values()), "calls": result.calls, "finish_s": finish_s}


def _guide(a: backoff.Contention, b: backoff.Contention, end_s: float) -> list[Step]:
    name, slower = ("B", b) if b.finish_s > a.finish_s else ("A", a)
    text = _("All the clients write at the same time, so one succeeds (green) and the rest must retry.")
    steps = [step(text, min(0.045, end_s), travel_ms=900)]
    # Look for a pause while most of the slower group is still waiting.
    wins = _events(slower, end_s)[: a.clients // 2]
    times = [at_s for _client, at_s, _won in slower.writes if wins and at_s <= wins[-1]]
    from_s, to_s = max(pairwise(times), key=lambda gap: gap[1] - gap[0], default=(0, 0))
    if to_s - from_s > 0.1:
        text = _("After each conflict (red), a client waits (an arc) and retries until it succeeds (green).")
        steps.append(step(text, max(0.05, 0.9 * from_s)))
        text = _("Group {name}'s delays are now long and similar, so the database idles while all wait.", name=name)
        steps.append(step(text, 0.15 * from_s + 0.85 * to_s, key=True, group=name, says=_("All waiting")))
        if (later_s := 1.27 * to_s) < end_s:
            text = _("Then they come back in a wave, so many of them collide again.")
            steps.append(step(text, later_s, group=name, says=_("Retry wave")))
    else:
        text = _("Retries that arrive together collide again, but one that arrives alone succeeds.")
        steps.append(step(text, max(0.05, min(a.finish_s, b.finish_s, end_s) / 2), key=True))
    return [{"travel_ms": 4000} | one for one in [*steps, step("", end_s)]]


def _events(result: backoff.Contention, end_s: float) -> list[float]:
    """The moments at which a client gets through: what stepping goes to."""
    return [round(at_s, 4) for _client, at_s, won in result.writes if won and at_s <= end_s]


# ---------------------------------------------------------------- in words


def _nearest(value: float, guesses: Sequence[int]) -> str:
    """The guess that is nearest as a multiple: 150 is nearer to 300 than to 50."""
    return str(min(guesses, key=lambda guess: abs(math.log(max(value, 0.1) / guess))))


def _answers(a: backoff.Contention, b: backoff.Contention) -> dict[str, dict[str, str]]:
    """What came true, for every question of the panel."""
    alike = abs(a.finish_s - b.finish_s) < 0.1 * max(a.finish_s, b.finish_s)
    through = sum(won for _client, at_s, won in a.writes if at_s <= THROUGH_S)
    calls = ngettext("Group A made {n} call in total, or {each} per client.",
                     "Group A made {n} calls in total, or {each} per client.",
                     a.calls, each=number(a.calls / a.clients, 1))  # fmt: skip
    return {
        "sooner": outcome(
            "same" if alike else "A" if a.finish_s < b.finish_s else "B",
            _("Group A finished in {a} s (calls: {a_calls}), and group B in {b} s (calls: {b_calls}).",
              a=number(a.finish_s, 1), b=number(b.finish_s, 1), a_calls=number(a.calls), b_calls=number(b.calls)),
        ),
        "through": outcome(
            _nearest(100 * through / a.clients, SHARES_GUESSED),
            ngettext("In group A, {n} client out of {clients} finished within {s} s. The last one took {end} s.",
                     "In group A, {n} clients out of {clients} finished within {s} s. The last one took {end} s.",
                     through, clients=a.clients, s=THROUGH_S, end=number(a.finish_s, 1)),
        ),
        "twenty": outcome(_nearest(a.calls, CALLS_GUESSED), calls),
        "each": outcome(_nearest(a.calls / a.clients, EACH_GUESSED), calls),
    }  # fmt: skip


def _log(sides: Sequence[tuple[str, backoff.Contention]], end_s: float) -> list[str]:
    """How far each side is after a tenth, a quarter, half and all of the time shown."""
    lines = []
    for name, result in sides:
        for until_s in (end_s * share for share in (0.1, 0.25, 0.5, 1)):
            seen = [won for _client, at_s, won in result.writes if at_s <= until_s]
            lines.append(ngettext("{name}: {n} call in the first {time} s, {done} successful",
                                  "{name}: {n} calls in the first {time} s, {done} successful",
                                  len(seen), name=name, time=number(until_s, 2), done=sum(seen)))  # fmt: skip
            if len(seen) == result.calls:
                break
    return lines


def backoff_panel(strategy: Any = None, **params: Any) -> BackoffPanel:
    """Show the panel. `strategy`: the learner's own (see the module); `params` are start values of the controls, such
    as `clients=50`."""
    return BackoffPanel(strategy, **params)
