"""The election-time panel: how long a cluster is without a leader, after Figure 16 of the Raft paper.

Each curve is one range from which election timeouts are drawn; it says which share of the runs had a leader within so
many milliseconds of the crash. On the one graph the amount of randomness grows, on the other the smallest timeout. The
experiment is that of `models/raft_elections.py`; the published values are marked beside it (`PUBLISHED`).

1. Five hundred runs and more take seconds. So each answer computes as many as fit into `SLICE_S` and says how far it is
   (`runs`); the browser asks again until all are there, and the curves settle while one looks.
2. What has been run stays (`_TIMES`): going back to values that were shown before costs nothing.
3. Runs are counted in the same order whatever is shown, so equal values give equal curves on every machine.

What the paper's authors measured depends on their cluster, of which the paper gives one number, the broadcast time. So
the livelock without randomness is to be expected here, and the order of the upper curves, not the milliseconds.

Source: D. Ongaro, J. Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", 2014,
section 9.3 and Figure 16.
"""

from __future__ import annotations

import math
import time
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache, partial
from statistics import median, median_low
from types import MappingProxyType
from typing import Any, NamedTuple

from faultlab import sim
from faultlab._compat import retired_names
from faultlab.i18n import _, ngettext, number, plural_forms
from faultlab.models.raft_elections import LATENCY, LEVELS_S, SPREADS_S, LastHeartbeat, Survivor, _election_steps
from faultlab.sim.latency import Uniform
from faultlab.widgets.kit import panel as shell
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import Json, Panel, choice, group, outcome, preset, question, slider

__getattr__ = retired_names(__name__)
Range = tuple[float, float]
_Ranges = Sequence[Range]

SLICE_S = 0.03
UNTIL_S = 10.0
# A curve whose first runs have all been without a leader is given up: each of them lasts the whole ten seconds.
HOPELESS_RUNS = 10
# So many curves are kept; the oldest goes first.
KEPT_MAX = 200
BROADCAST_MS = round(1000 * (LATENCY.low_s + LATENCY.high_s))

SLOW_BROADCAST_MS = 90


class Published(NamedTuple):
    """A value that the paper's text gives: of which range, after how many milliseconds which share had a leader."""

    range_s: Range
    at_ms: float
    share: float


PUBLISHED = (
    Published((0.150, 0.150), 1000 * UNTIL_S, 0.0),
    Published((0.150, 0.155), 287, 0.5),
    Published((0.150, 0.200), 513, 1.0),
)

# What has been run: by range, broadcast time in ms and seed, the seconds of the runs in their order.
_TIMES: dict[tuple[Range, int, int], list[float]] = {}


def _next_run(range_s: Range, broadcast_ms: int, seed: int) -> Iterator[None]:
    """Add a run to a curve, yielding after each step. A whole run that livelocks would take many time slices."""
    key = (range_s, broadcast_ms, seed)
    if key not in _TIMES and len(_TIMES) >= KEPT_MAX:
        del _TIMES[next(iter(_TIMES))]
    known = _TIMES.setdefault(key, [])
    # A message takes between a third and two thirds of what it takes together with its answer: as in the model.
    latency = Uniform(broadcast_ms / 3000, broadcast_ms / 1500)
    index = len(known)
    for time_s in _election_steps(range_s, f"{seed}/{index}/0", latency, UNTIL_S):
        if len(known) > index:
            return  # another panel finished this run while it was paused
        if time_s is not None:
            known.append(time_s)
        yield


@lru_cache(maxsize=KEPT_MAX)
def _replay(range_s: Range, broadcast_ms: int, seed: int, runs: int) -> dict[str, Json]:
    """Replay the median run to find its elections and their candidates. A livelock is cut off after a second."""
    known = _TIMES[range_s, broadcast_ms, seed][:runs]
    length_s = median_low(known) if median_low(known) < math.inf else 1.0
    run: Any = f"{seed}/{known.index(median_low(known))}/0"
    crash_s = sim.stream(run, "crash").uniform(0, range_s[0] / 2)
    nodes: dict[str, Any] = {name: partial(Survivor, i, range_s, []) for i, name in enumerate("BCDE", 1)}
    network = sim.Network(Uniform(broadcast_ms / 3000, broadcast_ms / 1500))
    trace = sim.simulate({"A": LastHeartbeat} | nodes, crash_s + length_s + 1e-6, seed=run, network=network)
    won, winner = max((one.detail[1], one.node) for one in trace.of("send") if one.detail[0] == "append_entries")
    sent: list[Any] = [(one.node, *one.detail[:2], round(1000 * (one.at_s - crash_s), 1)) for one in trace.of("send")]
    began = {(node, term): ms for node, kind, term, ms in sent if kind == "request_vote"}
    granted = {one.number: one.detail[1] for one in trace.of("send") if one.detail[::2] == ("vote", True)}
    votes = [(one, granted[one.number]) for one in trace.of("send", "deliver") if one.number in granted]
    voted = {(one.node, term): 1000 * (one.at_s - crash_s) for one, term in votes if one.kind == "send"}
    # Only D and E have logs long enough to win, so a term without either counts as waiting.
    terms = {term for node, term in began if node in "DE" and (term <= won or length_s not in known)}
    starts = sorted(min(ms for (_node, term), ms in began.items() if term == one) for one in terms)
    lanes: dict[str, list[Json]] = {node: [] for node in sorted(nodes, key=lambda node: node != winner)}
    for (node, term), ms in sorted((began | voted).items()):
        if term in terms and ms < 1000 * length_s:
            until = min([1000 * length_s, *(at for who, _kind, later, at in sent if who == node and later > term)])
            kind = "voted" if (node, term) in voted else "ok" if (term, node) == (won, winner) else "failed"
            arrivals = [one.at_s for one, its in votes if (one.kind, one.node, its) == ("deliver", node, term)]
            tally = 3 if kind == "ok" else 1 + sum(round(1000 * (at - crash_s), 1) < until for at in arrivals)
            lanes[node].append([ms, until, kind, tally])
    end_ms = 1000 * min(length_s, 5.5 * range_s[1])
    return {"starts": starts, "lanes": list(lanes.values()), "names": list(lanes), "end": end_ms}


def wanted(range_s: Range, broadcast_ms: int, seed: int, runs: int) -> int:
    """How many runs this curve gets, as far as one knows by now."""
    known = _TIMES.get((range_s, broadcast_ms, seed), ())[:HOPELESS_RUNS]
    hopeless = len(known) == HOPELESS_RUNS and min(known) == math.inf
    return min(runs, HOPELESS_RUNS) if hopeless else runs


def ranges(params: Mapping[str, Json]) -> dict[str, tuple[Range, ...]]:
    """The ranges of the two graphs; the learner's own is in both."""
    own = own_range(params)
    return {
        "spreads": tuple(dict.fromkeys((*SPREADS_S, own))),
        "levels": tuple(dict.fromkeys((*LEVELS_S, own))),
    }


def own_range(params: Mapping[str, Json]) -> Range:
    low_ms, spread_ms = params["base_ms"], params["spread_ms"]
    return low_ms / 1000, round((low_ms + spread_ms) / 1000, 6)


def _turns(every: Sequence[Range], runs: int, broadcast_ms: int, seed: int) -> Iterator[Range]:
    """What to run next, so that all curves grow together."""
    for upto in range(HOPELESS_RUNS // 2, runs + 1, HOPELESS_RUNS // 2):
        for range_s in every:
            key = (range_s, broadcast_ms, seed)
            while len(_TIMES.get(key, ())) < min(upto, wanted(*key, runs)):
                yield range_s


class ElectionsPanel(Panel):
    """What `elections_panel` opens. `slice_s`: how long one answer may compute."""

    topic = "elections"
    recorded_with: Mapping[str, Json] = MappingProxyType({"runs": 20})

    def __init__(self, *, slice_s: float = SLICE_S, **params: Any) -> None:
        self._slice_s = slice_s
        # The run that the last time slice ended in, by its curve.
        self._paused: dict[tuple[Range, int, int], Iterator[None]] = {}
        super().__init__(**params)

    def describe(self) -> dict[str, Json]:
        shown = [("levels", _("Timeout length")), ("spreads", _("Timeout spread"))]
        return {
            "title": _("Time to elect a new leader"),
            "question": self._shortest(),
            "reading": _("Each row is a node, and each dot is a vote. A new leader needs three."),
            "featured": "broadcast_ms",
            "controls": [
                choice("shown", _("Comparison"), "levels", shown, menu=True),
                *group(
                    _("Your timeout range"),
                    slider("base_ms", _("Minimum timeout"), 150, 10, 400, 5, _("ms")),
                    slider("spread_ms", _("Random spread"), 100, 0, 400, 5, _("ms")),
                ),
                *group(
                    _("All ranges"),
                    slider(
                        "broadcast_ms", _("Time to collect votes"), BROADCAST_MS, 3, 120, 3, _("ms"),
                        help=_("Each message takes a random time between one-third and two-thirds of this."),
                    ),
                    slider("runs", _("Runs per range"), 100, 20, 400, 20),
                ),
            ],
            "presets": self._presets(),
            "words": elections_words(),
        }  # fmt: skip

    def _presets(self) -> list[dict[str, Json]]:
        when = [("soon", _("Under 1 s")), ("slow", _("1 to 10 s")), ("never", _("More than 10 s"))]
        finer = [("short", _("Under 0.5 s")), ("long", _("0.5 to 10 s")), ("none", _("More than 10 s"))]
        facts = {"ms": SLOW_BROADCAST_MS, "range": range_text(LEVELS_S[1])}
        slow = _("Votes take {ms} ms, and timeouts are {range}. How long does a new leader typically take?", **facts)
        same = _("All nodes have the same election timeout. How long does it take to replace a crashed leader?")
        five = _("Election timeouts are 150–155 ms. How long does it typically take to replace a crashed leader?")
        return [
            preset("short", _("Short timeouts"),
                   _("Long timeouts waste time waiting. Very short ones make candidates interrupt each other."),
                   self._shortest()),
            preset("far", _("High network latency"),
                   _("Timeouts that suit a {ms} ms round trip now expire before the votes arrive.",
                     ms=BROADCAST_MS),
                   question(slow, when, name="slow"), broadcast_ms=SLOW_BROADCAST_MS),
            preset("figure", _("Identical timeouts"),
                   _("Without randomness, the nodes time out together and split the vote again and again."),
                   question(same, when, name="same"), shown="spreads"),
            preset("five", _("5 ms of randomness"), _("A little randomness is enough to elect a leader, but repeated "
                                                     "split votes still cause a long tail."),
                   question(five, finer, name="five"), spread_ms=5, shown="spreads"),
        ]  # fmt: skip

    @staticmethod
    def _shortest() -> dict[str, Json]:
        options = [(str(place), range_text(range_s)) for place, range_s in enumerate(LEVELS_S)]
        text = _("When the leader crashes, each node waits a random timeout, then asks for votes, which takes about "
                 "{ms} ms. Which timeouts give a new leader soonest?", ms=BROADCAST_MS)  # fmt: skip
        return question(text, options, name="level")

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        runs, broadcast_ms, seed = int(params["runs"]), int(params["broadcast_ms"]), int(params["seed"])
        graphs = ranges(params)
        every = tuple(dict.fromkeys(r for rs in graphs.values() for r in rs))
        rows = SPREADS_S if params["shown"] == "spreads" else LEVELS_S
        self._run_slice(every, runs, broadcast_ms, seed, first=graphs[params["shown"]])
        needed = {r: wanted(r, broadcast_ms, seed, runs) for r in every}
        times = {r: sorted(_TIMES.get((r, broadcast_ms, seed), ())[:n]) for r, n in needed.items()}
        done, total = sum(map(len, times.values())), sum(needed.values())
        own = own_range(params)
        percent = int(100 * sum(len(times[r]) / needed[r] for r in rows) / len(rows))
        replays = [_replay(r, broadcast_ms, seed, needed[r]) for r in rows if percent == 100]
        return {
            "graphs": {name: [curve(r, times[r], r == own) for r in rs] for name, rs in graphs.items()},
            "replays": replays,
            "published": [[range_text(p.range_s), p.at_ms, p.share] for p in PUBLISHED],
            "runs": [done, total],
            "conclusion": _("Simulating: {percent}%", percent=percent),
            "guide": _guide(rows, times, replays),
            "answers": self._answers({r: t for r, t in times.items() if len(t) == needed[r]}),
            "columns": [_("Median (ms)"), _("Worst case (ms)")],
            "numbers": [shell.number(range_text(r), *_ms(times[r])) for r in every],
            "summary": in_words(times, own, done, total),
            "log": [line(r, times[r]) for r in every],
        }

    def _run_slice(self, every: _Ranges, runs: int, broadcast_ms: int, seed: int, first: _Ranges = ()) -> None:
        stop_s = time.perf_counter() + self._slice_s
        for range_s in (one for some in (first, every) for one in _turns(some, runs, broadcast_ms, seed)):
            key = (range_s, broadcast_ms, seed)
            run = self._paused.pop(key, None) or _next_run(*key)
            for _step in run:
                if time.perf_counter() >= stop_s:
                    self._paused = {key: run}
                    return

    def view_of(self, values: Mapping[str, Json]) -> dict[str, Json]:
        """With all runs: a page without Python has nobody to ask for more."""
        view = super().view_of(values)
        while "runs" in view and view["runs"][0] < view["runs"][1]:
            view = super().view_of(values)
        return view

    def complete(self) -> ElectionsPanel:
        """Run all that is missing, without a browser that asks for it: for a text, or a test. It may take seconds."""
        while "runs" in self.view and self.view["runs"][0] < self.view["runs"][1]:
            self._answer(self.params)
        return self

    @staticmethod
    def _answers(times: Mapping[Range, Sequence[float]]) -> dict[str, Json]:
        """What came true, from ranges of which every run is there: with some of them it may still change."""
        same, five, short = (times.get(r) for r in (SPREADS_S[0], SPREADS_S[2], LEVELS_S[1]))
        found = {}
        if same:
            found["same"] = outcome(_by_when(same), line(SPREADS_S[0], same))
        if five:
            answer = "none" if median(five) == math.inf else "long" if median(five) > 0.5 else "short"
            found["five"] = outcome(answer, line(SPREADS_S[2], five))
        if all(r in times for r in LEVELS_S):
            medians = [median(times[r]) for r in LEVELS_S]
            best = medians.index(min(medians))
            facts = {"range": range_text(LEVELS_S[best]), "ms": number(1000 * medians[best])}
            found["level"] = outcome(str(best), _("{range} is fastest, with a median of {ms} ms.", **facts))
        if short:
            found["slow"] = outcome(_by_when(short), line(LEVELS_S[1], short))
        return found


def _guide(rows: _Ranges, times: Mapping[Range, Sequence[float]], replays: Sequence[Json]) -> list[Step]:
    """Close-ups of the safest and the riskiest timeouts, then the comparison. Until they've run, the sketch."""
    if not replays:
        return [step(_("The first node to time out asks for votes. We're now simulating each range."), key=True)]
    steps = []
    for i in (len(rows) - 1, 0):
        name, contested = range_text(rows[i]), len(replays[i]["starts"]) > 1
        text = _("With {range}, the nodes sit idle until a timer fires, and one election is enough.", range=name)
        if contested:
            text = _("With {range}, timers fire again before a candidate has the 3 votes it needs.", range=name)
            steps.append(step(text, run=i, key=i == 0, until=replays[i]["starts"][1]))
            text = _("Each retry starts the vote count over, so a failed election is wasted time.")
        steps.append(step(text, run=i))
    asked = {"same": range_text(SPREADS_S[0]), "five": range_text(SPREADS_S[2]), "slow": range_text(LEVELS_S[1])}
    return [*steps, step("", row=range_text(min(rows, key=lambda one: median(times[one]))), asked=asked)]


def _by_when(times_s: Sequence[float]) -> str:
    half_s = median(times_s)
    return "never" if half_s == math.inf else "slow" if half_s > 1 else "soon"


def range_text(range_s: Range) -> str:
    low, high = (round(1000 * s) for s in range_s)
    return _("{low}–{high} ms", low=low, high=high)


def curve(range_s: Range, times_s: Sequence[float], own: bool) -> dict[str, Json]:
    """A curve: the milliseconds of its runs in ascending order (those without a leader are left out), their number."""
    return {
        "name": range_text(range_s),
        "own": own,
        "median": round(1000 * median(times_s)) if times_s and median(times_s) < math.inf else None,
        "runs": len(times_s),
        "ms": [round(1000 * s, 1) for s in times_s if s < math.inf],
    }


def _ms(times_s: Sequence[float]) -> list[Json]:
    """Median and longest in milliseconds, as text where there was no leader."""
    return [_shown_ms(median(times_s)), _shown_ms(max(times_s))] if times_s else ["–", "–"]


def _shown_ms(seconds: float) -> Json:
    return f"> {number(1000 * UNTIL_S)}" if seconds == math.inf else round(1000 * seconds)


def line(range_s: Range, times_s: Sequence[float]) -> str:
    """A curve in a sentence."""
    if not times_s:
        return _("Timeouts of {range} haven't been simulated yet.", range=range_text(range_s))
    led = sum(s < math.inf for s in times_s)
    if led < len(times_s):
        return ngettext(
            "With timeouts of {range}, {led} of {n} run elected a leader within {limit} s.",
            "With timeouts of {range}, {led} of {n} runs elected a leader within {limit} s.",
            len(times_s),
            range=range_text(range_s),
            led=led,
            limit=round(UNTIL_S),
        )
    ms = number(1000 * median(times_s))
    return _("With {range}, a new leader typically takes {ms} ms.", range=range_text(range_s), ms=ms)


def in_words(times: Mapping[Range, Sequence[float]], own: Range, done: int, total: int) -> str:
    running = _("The simulation is still running. Runs completed: {done} of {total}.", done=done, total=total)
    told = [running] if done < total else []
    told += [line(SPREADS_S[0], times[SPREADS_S[0]]), line(SPREADS_S[2], times[SPREADS_S[2]])]
    told += [_("Your range is {range}.", range=range_text(own)), line(own, times[own])]
    told.append(_("Times depend on the network. The Raft paper's round trip was about {ms} ms.", ms=BROADCAST_MS))
    return " ".join(told)


def elections_words() -> dict[str, Json]:
    return {
        "x": _("Time without a leader (ms, log scale)"),
        "crash": _("Leader crashes"),
        "parts": {"wait": _("waiting"), "failed": _("failed elections"), "ok": _("gets votes"), "voted": _("voted")},
        "tally": _("Ends with {n} of the 3 votes it needs"),
        "quorum": _("3 of 5 votes: new leader"),
        "elected": _("New leader"),
        "over": _("> {limit} s", limit=round(UNTIL_S)),
        "y": _("Election timeout"),
        "own": _("your range"),
        "median": _("median {ms} ms"),
        "never": _("no leader after {limit} s", limit=round(UNTIL_S)),
        "within": _("Runs with a leader within {ms} ms"),
        "paper": _("Result from the Raft paper"),
        "published": _("Raft paper, timeouts of {range}: {n}% of runs had a leader within {ms} ms"),
        "progress": plural_forms("{done} of {n} run", "{done} of {n} runs"),
        "stroke": _("Time without a leader"),
        "ms": _("{ms} ms"),
    }


def elections_panel(**params: Any) -> ElectionsPanel:
    """Election times for different timeout ranges. `params` set the controls (`base_ms`, `spread_ms`, `broadcast_ms`,
    `runs`, `seed`); ValueError for one that the panel does not have. `reveal=True` asks for no prediction."""
    return ElectionsPanel(**params)


__all__ = ["PUBLISHED", "ElectionsPanel", "elections_panel"]
