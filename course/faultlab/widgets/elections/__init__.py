"""The elections panel: how long a Raft cluster takes to replace a crashed leader, after Figure 16 of the paper.

Each curve is the cumulative distribution of that time for one range of election timeouts. One graph varies the range's
spread, and the other varies its minimum. The experiment is in `models/raft_elections.py`.

1. A full set of runs takes seconds, so each update simulates for about `SLICE_S` and reports its progress in `runs`.
   The browser keeps asking until they're all done.
2. Finished runs are cached in `_TIMES`, so returning to earlier settings costs nothing.
3. Each run's seed depends on its index, so the same settings give the same curves however the work is sliced.

The paper's results depend on its authors' cluster, for which it gives only the broadcast time. So expect to reproduce
the livelock without randomness and the order of the curves, but not the exact times in `PUBLISHED`.

Source: D. Ongaro, J. Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", 2014,
section 9.3 and Figure 16.
"""

import math
import time
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache, partial
from itertools import chain
from statistics import median, median_low
from types import MappingProxyType
from typing import Any, NamedTuple

from faultlab import sim
from faultlab.i18n import _, ngettext, number, plural_forms
from faultlab.models.raft_elections import LATENCY, LEVELS_S, SPREADS_S, LastHeartbeat, Survivor, _election_steps
from faultlab.sim.latency import Uniform
from faultlab.widgets.kit.answers import classify
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Json, Panel, choice, group, outcome, preset, question, slider
from faultlab.widgets.kit.panel import number as row

Range = tuple[float, float]  # The minimum and maximum election timeout, in seconds.
_Ranges = Sequence[Range]
_Curve = tuple[Range, int, int]  # The range, the broadcast time in ms, and the seed.

SLICE_S = 0.03
UNTIL_S = 10.0  # A run with no leader by then is recorded as infinite.
HOPELESS_RUNS = 10  # Give up on a curve whose first runs all livelock, since each one lasts the full `UNTIL_S`.
KEPT_MAX = 200  # The number of cached curves. The oldest is evicted first.
BROADCAST_MS = round(1000 * (LATENCY.low_s + LATENCY.high_s))  # The mean round trip in the paper's setup.
SLOW_BROADCAST_MS = 90
_ASKED_RANGES = {"same": SPREADS_S[0], "five": SPREADS_S[2], "slow": LEVELS_S[1]}  # By question.


class Published(NamedTuple):
    """A result from the paper: with timeouts in `range_s`, this `share` of runs had a leader within `at_ms`."""

    range_s: Range
    at_ms: float
    share: float


PUBLISHED = (
    Published((0.150, 0.150), 1000 * UNTIL_S, 0.0),
    Published((0.150, 0.155), 287, 0.5),
    Published((0.150, 0.200), 513, 1.0),
)

# Each curve's election times, in seconds, in the order they were simulated.
_TIMES: dict[_Curve, list[float]] = {}


def _latency(broadcast_ms: int) -> Uniform:
    """Return the one-way latency: between a third and two-thirds of the round trip, as in the model."""
    return Uniform(broadcast_ms / 3000, broadcast_ms / 1500)


def _next_run(range_s: Range, broadcast_ms: int, seed: int) -> Iterator[None]:
    """Add a run to a curve, yielding after each step. A whole run that livelocks would take many time slices."""
    key = (range_s, broadcast_ms, seed)
    if key not in _TIMES and len(_TIMES) >= KEPT_MAX:
        del _TIMES[next(iter(_TIMES))]
    times_s = _TIMES.setdefault(key, [])
    index = len(times_s)
    for time_s in _election_steps(range_s, f"{seed}/{index}/0", _latency(broadcast_ms), UNTIL_S):
        if len(times_s) > index:
            return  # another panel finished this run while it was paused
        if time_s is not None:
            times_s.append(time_s)
        yield


class _Elections:
    """The candidacies and votes in a trace, keyed by (node, term). Times are in milliseconds since the crash."""

    def __init__(self, trace: sim.Trace, crash_s: float) -> None:
        self.candidacies: dict[tuple[str, int], float] = {}
        self.votes_cast: dict[tuple[str, int], float] = {}
        self.votes_received: dict[tuple[str, int], list[float]] = defaultdict(list)
        self.sent: dict[str, list[tuple[int, float]]] = defaultdict(list)  # Each node's messages, as (term, time).
        self.leader = (0, "")  # The latest (term, node) to send a heartbeat.
        vote_terms: dict[int, int] = {}  # The term of each granted vote, by message number.
        for event in trace.of("send", "deliver"):
            at_ms = 1000 * (event.at_s - crash_s)
            if event.kind == "deliver":
                if event.number in vote_terms:
                    self.votes_received[event.node, vote_terms[event.number]].append(round(at_ms, 1))
                continue
            kind, term, *arguments = event.detail
            self.sent[event.node].append((term, round(at_ms, 1)))
            if kind == "append_entries":
                self.leader = max(self.leader, (term, event.node))
            elif kind == "request_vote":
                self.candidacies[event.node, term] = round(at_ms, 1)
            elif kind == "vote" and arguments[0]:
                self.votes_cast[event.node, term] = at_ms
                vote_terms[event.number] = term

    def started_ms(self, term: int) -> float:
        return min(at_ms for (_node, its_term), at_ms in self.candidacies.items() if its_term == term)

    def timeline_bar(self, node: str, term: int, start_ms: float, run_ms: float) -> list[Json]:
        """Return a node's part in a term as [start, end, outcome, votes]. A later term cuts it short."""
        end_ms = min([run_ms, *(at_ms for sent_term, at_ms in self.sent[node] if sent_term > term)])
        votes = 1 + sum(at_ms < end_ms for at_ms in self.votes_received[node, term])
        if (node, term) in self.votes_cast:
            return [start_ms, end_ms, "voted", votes]
        if (term, node) == self.leader:
            return [start_ms, end_ms, "ok", 3]  # A majority of five.
        return [start_ms, end_ms, "failed", votes]


@lru_cache(maxsize=KEPT_MAX)
def _replay(range_s: Range, broadcast_ms: int, seed: int, runs: int) -> dict[str, Json]:
    """Replay a curve's median run with tracing on, and lay out its elections. A livelock is cut off after a second."""
    times_s = _TIMES[range_s, broadcast_ms, seed][:runs]
    median_s = median_low(times_s)
    livelocked = median_s == math.inf
    length_s = 1.0 if livelocked else median_s
    run_seed: Any = f"{seed}/{times_s.index(median_s)}/0"
    crash_s = sim.stream(run_seed, "crash").uniform(0, range_s[0] / 2)
    followers: dict[str, Any] = {name: partial(Survivor, i, range_s, []) for i, name in enumerate("BCDE", 1)}
    network = sim.Network(_latency(broadcast_ms))
    trace = sim.simulate({"A": LastHeartbeat} | followers, crash_s + length_s + 1e-6, seed=run_seed, network=network)

    elections = _Elections(trace, crash_s)
    winning_term, winner = elections.leader
    # Only D and E have logs long enough to win, so a term without either counts as waiting.
    terms = {term for node, term in elections.candidacies if node in "DE" and (livelocked or term <= winning_term)}
    names = sorted(followers, key=lambda node: node != winner)  # The winner comes first.
    lanes: dict[str, list[Json]] = {node: [] for node in names}
    for (node, term), start_ms in sorted((elections.candidacies | elections.votes_cast).items()):
        if term in terms and start_ms < 1000 * length_s:
            lanes[node].append(elections.timeline_bar(node, term, start_ms, run_ms=1000 * length_s))
    starts_ms = sorted(elections.started_ms(term) for term in terms)
    end_ms = 1000 * min(length_s, 5.5 * range_s[1])  # Show only the first few elections of a long run.
    return {"starts": starts_ms, "lanes": list(lanes.values()), "names": names, "end": end_ms}


def wanted(range_s: Range, broadcast_ms: int, seed: int, runs: int) -> int:
    """Return how many runs a curve needs: `runs`, or fewer once it's known to livelock."""
    earliest_runs_s = _TIMES.get((range_s, broadcast_ms, seed), [])[:HOPELESS_RUNS]
    hopeless = earliest_runs_s == [math.inf] * HOPELESS_RUNS
    return min(runs, HOPELESS_RUNS) if hopeless else runs


def ranges(params: Mapping[str, Json]) -> dict[str, tuple[Range, ...]]:
    """Return the ranges in each of the two graphs. Both include the learner's."""
    own = own_range(params)
    return {"spreads": tuple(dict.fromkeys((*SPREADS_S, own))), "levels": tuple(dict.fromkeys((*LEVELS_S, own)))}


def own_range(params: Mapping[str, Json]) -> Range:
    low_ms, spread_ms = params["base_ms"], params["spread_ms"]
    return low_ms / 1000, round((low_ms + spread_ms) / 1000, 6)


def _schedule(ranges_s: Sequence[Range], runs: int, broadcast_ms: int, seed: int) -> Iterator[Range]:
    """Yield the range to simulate next, in rounds of a few runs each, so that the curves grow together."""
    for target in range(HOPELESS_RUNS // 2, runs + 1, HOPELESS_RUNS // 2):
        for range_s in ranges_s:
            key = (range_s, broadcast_ms, seed)
            while len(_TIMES.get(key, ())) < min(target, wanted(*key, runs)):
                yield range_s


class ElectionsPanel(Panel):
    """`slice_s` is how long one update may spend simulating."""

    topic = "elections"
    recorded_with: Mapping[str, Json] = MappingProxyType({"runs": 20})

    def __init__(self, *, slice_s: float = SLICE_S, **params: Any) -> None:
        self._slice_s = slice_s
        self._paused: dict[_Curve, Iterator[None]] = {}  # The run that was in progress when the last slice ended.
        super().__init__(**params)

    def describe(self) -> dict[str, Json]:
        scenarios = self._presets()
        graph_options = [("levels", _("Timeout length")), ("spreads", _("Timeout spread"))]
        hint = _("Each message takes a random time between one-third and two-thirds of this.")
        return {
            "title": _("Time to elect a new leader"),
            "question": scenarios[0]["question"],
            "reading": _("Each row is a node, and each dot is a vote. A new leader needs three."),
            "featured": "broadcast_ms",
            "controls": [
                choice("shown", _("Comparison"), "levels", graph_options, menu=True),
                *group(
                    _("Your timeout range"),
                    slider("base_ms", _("Minimum timeout"), 150, 10, 400, 5, _("ms")),
                    slider("spread_ms", _("Random spread"), 100, 0, 400, 5, _("ms")),
                ),
                *group(
                    _("All ranges"),
                    slider("broadcast_ms", _("Time to collect votes"), BROADCAST_MS, 3, 120, 3, _("ms"), help=hint),
                    slider("runs", _("Runs per range"), 100, 20, 400, 20),
                ),
            ],
            "presets": scenarios,
            "words": elections_words(),
        }

    def _presets(self) -> list[dict[str, Json]]:
        options = [(str(index), range_text(range_s)) for index, range_s in enumerate(LEVELS_S)]
        text = _(
            "When the leader crashes, each node waits a random timeout, then asks for votes, which takes about "
            "{ms} ms. Which timeouts give a new leader soonest?",
            ms=BROADCAST_MS,
        )
        prediction = question(text, options, name="level")
        takeaway = _("Long timeouts waste time waiting. Very short ones make candidates interrupt each other.")
        scenarios = [preset("short", _("Short timeouts"), takeaway, prediction)]

        text = _("Votes take {ms} ms, and timeouts are {range}. How long does a new leader typically take?")
        text = text.format(ms=SLOW_BROADCAST_MS, range=range_text(_ASKED_RANGES["slow"]))
        options = [("soon", _("Under 1 s")), ("slow", _("1 to 10 s")), ("never", _("More than 10 s"))]
        prediction = question(text, options, name="slow")
        takeaway = _("Timeouts that suit a {ms} ms round trip now expire before the votes arrive.", ms=BROADCAST_MS)
        scenarios.append(preset("far", _("High network latency"), takeaway, prediction, broadcast_ms=SLOW_BROADCAST_MS))

        text = _("All nodes have the same election timeout. How long does it take to replace a crashed leader?")
        prediction = question(text, options, name="same")
        takeaway = _("Without randomness, the nodes time out together and split the vote again and again.")
        scenarios.append(preset("figure", _("Identical timeouts"), takeaway, prediction, shown="spreads"))

        text = _("Election timeouts are 150–155 ms. How long does it typically take to replace a crashed leader?")
        options = [("short", _("Under 0.5 s")), ("long", _("0.5 to 10 s")), ("none", _("More than 10 s"))]
        prediction = question(text, options, name="five")
        takeaway = _(
            "A little randomness is enough to elect a leader, but repeated split votes still cause a long tail."
        )
        scenarios.append(preset("five", _("5 ms of randomness"), takeaway, prediction, spread_ms=5, shown="spreads"))
        return scenarios

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        runs, broadcast_ms, seed = (int(params[name]) for name in ("runs", "broadcast_ms", "seed"))
        graphs = ranges(params)
        all_ranges = tuple(dict.fromkeys(chain(*graphs.values())))
        self._run_slice(all_ranges, runs, broadcast_ms, seed, first=graphs[params["shown"]])

        runs_needed = {r: wanted(r, broadcast_ms, seed, runs) for r in all_ranges}
        times = {r: sorted(_TIMES.get((r, broadcast_ms, seed), ())[: runs_needed[r]]) for r in all_ranges}
        finished = {r: times[r] for r in all_ranges if len(times[r]) == runs_needed[r]}
        done = sum(map(len, times.values()))
        total = sum(runs_needed.values())
        own = own_range(params)
        compared = SPREADS_S if params["shown"] == "spreads" else LEVELS_S
        percent = int(100 * sum(len(times[r]) / runs_needed[r] for r in compared) / len(compared))
        replays = [_replay(r, broadcast_ms, seed, runs_needed[r]) for r in compared] if percent == 100 else []
        return {
            "graphs": {name: [curve(r, times[r], own=r == own) for r in graph] for name, graph in graphs.items()},
            "replays": replays,
            "published": [[range_text(p.range_s), p.at_ms, p.share] for p in PUBLISHED],
            "runs": [done, total],
            "conclusion": _("Simulating: {percent}%", percent=percent),
            "guide": _guide(compared, times, replays),
            "answers": self._answers(finished),
            "columns": [_("Median (ms)"), _("Worst case (ms)")],
            "numbers": [row(range_text(r), *_median_and_max(times[r])) for r in all_ranges],
            "summary": in_words(times, own, done, total),
            "log": [line(r, times[r]) for r in all_ranges],
        }

    def _run_slice(self, ranges_s: _Ranges, runs: int, broadcast_ms: int, seed: int, first: _Ranges = ()) -> None:
        """Simulate until the time slice is used up, giving priority to the ranges in `first`."""
        stop_s = time.perf_counter() + self._slice_s
        for range_s in chain(_schedule(first, runs, broadcast_ms, seed), _schedule(ranges_s, runs, broadcast_ms, seed)):
            key = (range_s, broadcast_ms, seed)
            run = self._paused.pop(key, None) or _next_run(*key)
            for _step in run:
                if time.perf_counter() >= stop_s:
                    self._paused = {key: run}
                    return

    def view_of(self, values: Mapping[str, Json]) -> dict[str, Json]:
        """Finish every run before returning, since a static page can't ask for more."""
        view = super().view_of(values)
        while "runs" in view and view["runs"][0] < view["runs"][1]:
            view = super().view_of(values)
        return view

    def complete(self) -> "ElectionsPanel":
        """Finish the remaining runs without a browser, which may take seconds."""
        while "runs" in self.view and self.view["runs"][0] < self.view["runs"][1]:
            self._answer(self.params)
        return self

    @staticmethod
    def _answers(times: Mapping[Range, Sequence[float]]) -> dict[str, Json]:
        """Answer the questions whose ranges are in `times`. Pass only finished ranges, so that no answer changes."""
        answers = {}
        for name, range_s in _ASKED_RANGES.items():
            if range_s in times:
                times_s = times[range_s]
                answers[name] = outcome(_option_for(name, median(times_s)), line(range_s, times_s))
        if all(range_s in times for range_s in LEVELS_S):
            best = min(LEVELS_S, key=lambda range_s: median(times[range_s]))
            text = _("{range} is fastest, with a median of {ms} ms.")
            text = text.format(range=range_text(best), ms=number(1000 * median(times[best])))
            answers["level"] = outcome(str(LEVELS_S.index(best)), text)
        return answers


def _guide(compared: _Ranges, times: Mapping[Range, Sequence[float]], replays: Sequence[Json]) -> list[Step]:
    """Return the captions for guided playback: close-ups of the last and first ranges, then the comparison."""
    if not replays:
        return [step(_("The first node to time out asks for votes. We're now simulating each range."), key=True)]
    steps = []
    for i in (len(compared) - 1, 0):
        name = range_text(compared[i])
        starts_ms = replays[i]["starts"]
        if len(starts_ms) > 1:
            text = _("With {range}, timers fire again before a candidate has the 3 votes it needs.", range=name)
            steps.append(step(text, run=i, key=i == 0, until=starts_ms[1]))
            text = _("Each retry starts the vote count over, so a failed election is wasted time.")
        else:
            text = _("With {range}, the nodes sit idle until a timer fires, and one election is enough.", range=name)
        steps.append(step(text, run=i))
    fastest = min(compared, key=lambda range_s: median(times[range_s]))
    asked = {name: range_text(range_s) for name, range_s in _ASKED_RANGES.items()}
    return [*steps, step("", row=range_text(fastest), asked=asked)]


def _option_for(question_name: str, median_s: float) -> str:
    if question_name == "five":
        return classify(median_s, 0.5, UNTIL_S, below="short", within="long", above="none")
    return classify(median_s, 1, UNTIL_S, below="soon", within="slow", above="never")


def range_text(range_s: Range) -> str:
    low, high = (round(1000 * s) for s in range_s)
    return _("{low}–{high} ms", low=low, high=high)


def curve(range_s: Range, times_s: Sequence[float], own: bool) -> dict[str, Json]:
    """Convert sorted election times to a curve. Runs with no leader count toward `runs` but have no point in `ms`."""
    return {
        "name": range_text(range_s),
        "own": own,
        "median": round(1000 * median(times_s)) if times_s and median(times_s) < math.inf else None,
        "runs": len(times_s),
        "ms": [round(1000 * s, 1) for s in times_s if s < math.inf],
    }


def _median_and_max(times_s: Sequence[float]) -> list[Json]:
    return [_format_ms(median(times_s)), _format_ms(max(times_s))] if times_s else ["–", "–"]


def _format_ms(seconds: float) -> Json:
    return f"> {number(1000 * UNTIL_S)}" if seconds == math.inf else round(1000 * seconds)


def line(range_s: Range, times_s: Sequence[float]) -> str:
    if not times_s:
        return _("Timeouts of {range} haven't been simulated yet.", range=range_text(range_s))
    elected = sum(s < math.inf for s in times_s)
    if elected < len(times_s):
        return ngettext(
            "With timeouts of {range}, {led} of {n} run elected a leader within {limit} s.",
            "With timeouts of {range}, {led} of {n} runs elected a leader within {limit} s.",
            len(times_s),
            range=range_text(range_s),
            led=elected,
            limit=round(UNTIL_S),
        )
    ms = number(1000 * median(times_s))
    return _("With {range}, a new leader typically takes {ms} ms.", range=range_text(range_s), ms=ms)


def in_words(times: Mapping[Range, Sequence[float]], own: Range, done: int, total: int) -> str:
    sentences = [line(range_s, times[range_s]) for range_s in (_ASKED_RANGES["same"], _ASKED_RANGES["five"])]
    sentences += [_("Your range is {range}.", range=range_text(own)), line(own, times[own])]
    sentences.append(_("Times depend on the network. The Raft paper's round trip was about {ms} ms.", ms=BROADCAST_MS))
    if done < total:
        progress = _("The simulation is still running. Runs completed: {done} of {total}.", done=done, total=total)
        sentences.insert(0, progress)
    return " ".join(sentences)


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
    """Open the panel. `params` sets the controls, as in `spread_ms=5`, and `reveal=True` skips the prediction."""
    return ElectionsPanel(**params)


__all__ = ["PUBLISHED", "ElectionsPanel", "elections_panel"]
