"""The timeouts panel: how timeouts interact along a call chain, and how to choose one from a latency distribution.

The first chart follows one request down a chain of layers (`Level`), each of which waits for the next. Each attempt is
a `Span`, and work that continues after a caller has given up is drawn in red. `models/timeouts.py` builds the tree.

The second chart shows one service's latency distribution. A short timeout cuts off healthy calls, and a long one wastes
time on hung calls. The browser gets the histogram, and recomputes both costs as the learner drags the timeout.
"""

import math
from bisect import bisect_right
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache, partial
from itertools import accumulate, pairwise
from typing import Any

from faultlab import i18n
from faultlab.i18n import _, ngettext, plural_forms
from faultlab.models import timeouts as model
from faultlab.models.timeouts import CallTree, Finding, Latency, Level, Span
from faultlab.widgets.kit.answers import classify, option_for
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel
from faultlab.widgets.kit.parts import choice, group, number, outcome, preset, question, slider, text_number, toggle

SAMPLES = 20_000
MEDIAN_S = 0.1
TAIL_SHARE, TAIL_S = 0.02, 2.0  # the fraction of slow responses, and their mean extra latency
BIN_S = 0.01  # the width of a histogram bin, and the step of the timeout slider
TIMEOUT_MIN_S, TIMEOUT_MAX_S = 0.02, 20.0
HISTOGRAM_MIN_S, BARS_PER_DECADE = 0.01, 20
AXIS_ENDS = (1, 2, 4, 6, 8)  # the time axis ends at one of these times a power of ten
LEVELS_MAX = 6
LOG_SPANS_MAX = 40  # how many attempts the text summary lists

GIVEN, ALL = "given", "all"  # which layers retry: those that do in the learner's chain, or all the middle ones
# What happens to a layer's timeout. `_words` spells these out.
FIRST, FIRES, LATE, NEVER, CUT, IDLE = "first", "fires", "late", "never", "cut", "idle"


def usual_names() -> dict[str, str]:
    return {
        "client": _("Client"),
        "balancer": _("Load balancer"),
        "application": _("Application"),
        "socket": _("DB driver"),
        "database": _("Database"),
    }


def own_levels(levels: Iterable[Level | Sequence[Any]]) -> list[Level]:
    """Convert a learner's chain to `Level`s. Raises ValueError if it's invalid."""
    chain = [level if isinstance(level, Level) else Level(*level) for level in levels]
    if not 2 <= len(chain) <= LEVELS_MAX:
        message = _("The number of layers must be between 2 and {n}, but your chain has {given}.")
        raise ValueError(message.format(n=LEVELS_MAX, given=len(chain)))
    return chain


@dataclass(frozen=True)
class Scale:
    """The step and range of the duration sliders. A chain with short or fractional timeouts gets finer steps."""

    step_s: float
    maximum_s: float

    @classmethod
    def of(cls, chain: Sequence[Level]) -> "Scale":
        longest_s = max(level.timeout_s for level in chain)
        if longest_s >= 10 and all(float(level.timeout_s).is_integer() for level in chain):
            return cls(step_s=1, maximum_s=max(math.ceil(2 * longest_s), 60))
        step_s = 0.1 if longest_s >= 1 else 0.01
        return cls(step_s, maximum_s=max(math.ceil(2 * longest_s / step_s), 100) * step_s)


def seconds(value: float) -> str:
    return i18n.number(value, 2)


def percent(share: float) -> str:
    """Format a fraction as a percentage without the sign, using two decimals below 1% and one below 10%."""
    value = 100 * share
    if value == 0 or value >= 10:
        return text_number(value)
    return text_number(value, 2 if value < 1 else 1)


def gave_up(level: Level, span: Span) -> bool:
    """Return whether an attempt timed out. That includes one whose callee failed just as its timeout fired."""
    out_of_time = span.end_s - span.start_s >= level.timeout_s - 1e-9 and span.outcome != model.ANSWERED
    return out_of_time or span.outcome == model.TIMED_OUT


def cut_short(level: Level, span: Span) -> bool:
    """Return whether an attempt ended before its own timeout, as it does when a propagated deadline expires."""
    return span.end_s - span.start_s < level.timeout_s - 1e-9


def somebody_waits(span: Span) -> bool:
    """Return whether every caller was still waiting when the attempt ended."""
    return span.orphan_from_s is None or span.orphan_from_s >= span.end_s


def first_to_fire(chain: Sequence[Level], tree: CallTree) -> Span | None:
    """Return the first attempt to hit its own timeout while its callers were waiting. Ties go to the innermost."""
    timed_out = [span for span in tree.spans if gave_up(chain[span.depth], span)]
    candidates = [span for span in timed_out if somebody_waits(span) and not cut_short(chain[span.depth], span)]
    return min(candidates, key=lambda span: (span.end_s, -span.depth), default=None)


def statuses(chain: Sequence[Level], tree: CallTree, findings: Sequence[Finding], propagate: bool) -> list[str]:
    """Return what happens to each layer's timeout during this request."""
    first_timeout = first_to_fire(chain, tree)
    result = []
    for depth, level in enumerate(chain):
        fired = [span for span in tree.spans if span.depth == depth and gave_up(level, span)]
        awaited = [span for span in fired if somebody_waits(span)]
        if first_timeout is not None and depth == first_timeout.depth:
            result.append(FIRST)
        elif awaited:
            result.append(CUT if all(cut_short(level, span) for span in awaited) else FIRES)
        elif depth and findings[depth - 1].never_fires and not propagate:
            result.append(NEVER)
        else:
            result.append(LATE if fired else IDLE)
    return result


def axis_end_s(chain: Sequence[Level], tree: CallTree) -> float:
    """Return a round number that leaves some room after the last timeout or attempt."""
    latest_s = max(*(level.timeout_s for level in chain), *(span.end_s for span in tree.spans)) * 1.12
    power = 10 ** math.floor(math.log10(latest_s))
    return next(end * power for end in (*AXIS_ENDS, 10) if end * power >= latest_s - 1e-9)


@dataclass(frozen=True)
class Answers:
    """A service's sorted response times, with two histograms for the browser.

    `counts[k]` is the number of responses in ((k - 1) * BIN_S, k * BIN_S], and a final bin holds all the slower ones.
    `bars` has bins of equal width on a logarithmic axis."""

    samples_s: tuple[float, ...]
    counts: list[int]
    bars: list[int]

    def slower_than(self, share: float) -> float:
        """Return the shortest timeout that cuts off at most `share` of the responses, like `model.timeout_for`."""
        return self.samples_s[max(math.ceil(len(self.samples_s) * (1 - share) - 1e-9), 1) - 1]

    def false_share(self, timeout_s: float) -> float:
        """Return the fraction of responses that a timeout cuts off."""
        return 1 - bisect_right(self.samples_s, timeout_s) / len(self.samples_s)

    def wait_s(self, timeout_s: float, dead_share: float) -> float:
        """Return the mean wait per call if `dead_share` of the calls hang, like `model.mean_wait_s`."""
        within = bisect_right(self.samples_s, timeout_s)
        alive_s = (self._prefix_sums_s[within] + (len(self.samples_s) - within) * timeout_s) / len(self.samples_s)
        return (1 - dead_share) * alive_s + dead_share * timeout_s

    @property
    def mean_s(self) -> float:
        return self._prefix_sums_s[-1] / len(self.samples_s)

    @cached_property
    def _prefix_sums_s(self) -> list[float]:
        return list(accumulate(self.samples_s, initial=0.0))


@lru_cache(maxsize=32)
def answers(tail_share: float, tail_s: float, seed: int) -> Answers:
    """Sample the response times of a service in which `tail_share` of the calls take an extra `tail_s` on average."""
    samples_s = Latency(median_s=MEDIAN_S, tail_share=tail_share, tail_s=tail_s).samples(SAMPLES, seed)
    bins = round(TIMEOUT_MAX_S / BIN_S)
    counts = _bin_counts(samples_s, [k / round(1 / BIN_S) for k in range(bins + 1)])
    decades = math.log10(TIMEOUT_MAX_S / HISTOGRAM_MIN_S)
    edges = [HISTOGRAM_MIN_S * 10 ** (i / BARS_PER_DECADE) for i in range(1, math.ceil(decades * BARS_PER_DECADE))]
    return Answers(tuple(samples_s), counts, bars=_bin_counts(samples_s, edges))


def _bin_counts(samples: Sequence[float], edges: Iterable[float]) -> list[int]:
    """Count the sorted samples up to the first edge, between each pair of edges, and beyond the last one."""
    cumulative = [0, *(bisect_right(samples, edge) for edge in edges), len(samples)]
    return [upper - lower for lower, upper in pairwise(cumulative)]


class TimeoutsPanel(Panel):
    topic = "timeouts"

    def __init__(self, levels: Iterable[Level | Sequence[Any]] | None = None, **params: Any) -> None:
        self.is_own = levels is not None
        self.chain_given = list(model.LISTED) if levels is None else own_levels(levels)
        self.step_scale = Scale.of(self.chain_given)
        # Fill the cache now, so that sampling doesn't count against the time limit on `compute`.
        answers(TAIL_SHARE, TAIL_S, params.get("seed", 1))
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        if self.is_own:
            self.level_keys = [f"level_{i}" for i in range(1, len(self.chain_given) + 1)]
            self.level_names = [level.name[:24] for level in self.chain_given]
        else:
            names = usual_names()
            self.level_keys = list(names)
            self.level_names = [names[level.name] for level in self.chain_given]
        hung_query = _("A query hangs. How long does the database keep working after the request has been abandoned?")
        return {
            "title": _("Timeouts and deadlines"),
            "question": _own_question() if self.is_own else _waste_question(hung_query),
            "controls": self._controls(),
            "presets": _own_presets() if self.is_own else _builtin_presets(),
            "words": _words(),
            "views": {"tree": _("Call tree")},
            "reading": _("A timeout limits how long a layer spends on one attempt."),
        }

    def _controls(self) -> list[dict[str, Any]]:
        step_s = self.step_scale.step_s
        duration = partial(slider, minimum=step_s, maximum=self.step_scale.maximum_s, step=step_s, unit=_("s"))
        longest_s = max(level.timeout_s for level in self.chain_given)
        slow_call_s = round(round(0.4 * longest_s / step_s) * step_s, 2)
        retriers = self._retriers()
        axes = [("log", _("Logarithmic")), ("linear", _("Linear"))]
        timeout = partial(slider, minimum=TIMEOUT_MIN_S, maximum=TIMEOUT_MAX_S, step=BIN_S, unit=_("s"))
        return [
            *group(
                _("Single request"),
                choice("work", _("Innermost call"), "hangs", [("hangs", _("Hung")), ("slow", _("Slow"))]),
                duration("work_s", _("Slow call duration"), slow_call_s),
                choice("retrier", _("Retrying layer"), retriers[0][0], retriers, menu=True),
                slider("attempts", _("Max attempts"), 1, 1, 4, 1),
                toggle("propagate", _("Propagate the deadline"), False),
                slider("pause_s", _("Retry delay"), step_s, 0, 10 * step_s, step_s, _("s"), more=True),
            ),
            *(
                duration(f"{key}_s", _("Timeout: {name}", name=name), level.timeout_s, more=True, drawn=True)
                for key, name, level in zip(self.level_keys, self.level_names, self.chain_given, strict=True)
            ),
            timeout("timeout_s", _("Call timeout"), 1.0, logarithmic=True, local=True, drawn=True),
            *group(
                _("Latency distribution"),
                slider("tail", _("Slow responses"), 100 * TAIL_SHARE, 0, 10, 0.5, "%"),
                slider("tail_s", _("Mean extra latency"), TAIL_S, 0.5, 5.0, 0.5, _("s"), more=True),
                slider("dead", _("Hung calls"), 1, 0, 20, 1, "%", more=True),
                choice("axis", _("Time axis"), "log", axes, more=True, local=True),
            ),
        ]

    def _retriers(self) -> list[tuple[str, str]]:
        """Return the options for which layer retries. The first one is the default."""
        options = list(zip(self.level_keys, self.level_names, strict=True))[1:]
        if not self.is_own:
            options = [(key, name) for key, name in options if key in ("application", "socket")]
        elif any(level.attempts > 1 for level in self.chain_given):
            options.insert(0, (GIVEN, _("As in your chain")))
        return [*options, (ALL, _("All middle layers"))]

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        chain = self._chain(params)
        propagate = params["propagate"]
        work_s = math.inf if params["work"] == "hangs" else params["work_s"]
        without_deadline = model.call_tree(chain, work_s, propagate=False)
        with_deadline = model.call_tree(chain, work_s, propagate=True)
        tree = with_deadline if propagate else without_deadline
        findings = model.analyse(chain)
        levels = zip(self.level_keys, chain, statuses(chain, tree, findings, propagate), strict=True)

        latency = answers(params["tail"] / 100, params["tail_s"], params["seed"])
        cut_off_text, hung_text = _describe_timeout_costs(params, latency)
        tail_guide = [step(cut_off_text, spot="late", key=True), step(hung_text)]
        # Changing the latency distribution switches the panel to its second chart.
        about_tail = (params["tail"], params["tail_s"]) != (100 * TAIL_SHARE, TAIL_S)
        return {
            "subject": "latency" if about_tail else "chain",
            "guide": tail_guide if about_tail else _chain_guide(chain, tree),
            "featured": None if about_tail else "propagate",
            "levels": [
                {
                    "name": level.name,
                    "control": f"{key}_s",
                    "timeout_s": level.timeout_s,
                    "attempts": level.attempts,
                    "status": status,
                }
                for key, level, status in levels
            ],
            "spans": [_span_row(chain[span.depth], span) for span in tree.spans],
            "end_s": axis_end_s(chain, tree),
            "wasted_s": round(tree.wasted_s, 3),
            "answered": tree.answered,
            "took_s": tree.took_s,
            "counts": latency.counts,
            "bars": latency.bars,
            "answers": {**_chain_answers(chain, tree), "tail": _tail_outcome(latency)},
            "columns": [_("Timeouts only"), _("Deadline propagation")],
            "numbers": _numbers(chain, without_deadline, with_deadline),
            "summary": f"{_describe_chain(chain, tree, findings, propagate)} {cut_off_text}",
            "log": [*_chain_log(chain, tree, findings), *_describe_percentiles(latency), cut_off_text, hung_text],
        }

    def _chain(self, params: Mapping[str, Any]) -> list[Level]:
        retrier = params["retrier"]
        # A two-layer chain has no middle layer, so its inner one retries instead.
        middle = self.level_keys[1:-1] or self.level_keys[1:]
        retrying = middle if retrier == ALL else [retrier]
        chain = []
        for key, name, level in zip(self.level_keys, self.level_names, self.chain_given, strict=True):
            level = replace(level, name=name, timeout_s=params[f"{key}_s"])
            if retrier != GIVEN:
                attempts = params["attempts"] if key in retrying else 1
                level = replace(level, attempts=attempts, backoff_s=params["pause_s"])
            chain.append(level)
        return chain


def _numbers(chain: Sequence[Level], *trees: CallTree) -> list[dict[str, Any]]:
    top, bottom = chain[0].name, chain[-1].name
    return [
        number(_("{name}: response time (s)", name=top), *(round(tree.took_s, 2) for tree in trees)),
        number(_("{name}: calls received", name=bottom), *(_bottom_calls(tree) for tree in trees)),
        number(_("{name}: total work (s)", name=bottom), *(round(tree.work_s, 2) for tree in trees)),
        number(_("Wasted work (s)"), *(round(tree.wasted_s, 2) for tree in trees)),
    ]


def _chain_answers(chain: Sequence[Level], tree: CallTree) -> dict[str, dict[str, str]]:
    work = _describe_work(chain, tree)
    calls = _bottom_calls(tree)
    amplification = ngettext(
        "One request turned into {n} call to “{name}”.",
        "One request turned into {n} calls to “{name}”.",
        calls,
        name=chain[-1].name,
    )
    how_long = option_for(tree.wasted_s, {"none": 1e-9, "short": 10}, otherwise="long")
    how_many = option_for(calls, {"few": 5, "some": 20}, otherwise="many")
    return {
        "main": outcome(how_long, work),
        "orphans": outcome("no" if how_long == "none" else "yes", work),
        "calls": outcome(how_many, f"{amplification} {work}"),
    }


def _tail_outcome(latency: Answers) -> dict[str, str]:
    p999_s = latency.slower_than(0.001)
    because = _(
        "The timeout has to cover the p99.9 latency, which is {enough} s. The mean is only {mean} s, "
        "and a timeout of twice that would cut off {share}% of calls.",
        enough=text_number(p999_s, 1),
        mean=text_number(latency.mean_s, 2),
        share=percent(latency.false_share(2 * latency.mean_s)),
    )
    return outcome(classify(p999_s, 0.5, 2, below="low", within="middle", above="high"), because)


def _chain_guide(chain: Sequence[Level], tree: CallTree) -> list[Step]:
    first_timeout = first_to_fire(chain, tree)
    first_timeout_s = first_timeout.end_s if first_timeout else tree.took_s
    text = _("Each layer waits for the one below it, up to its own limit (the dashed outline).")
    steps = [step(text, until=0.8 * first_timeout_s, depth=tree.bottom, says=_("No response yet"))]
    if first_timeout and first_timeout_s < tree.took_s:
        text = _("The first attempt fails, but a retry follows, so the layers above keep waiting.")
        note = _("Gives up at {n} s", n=seconds(first_timeout_s))
        steps.append(step(text, until=first_timeout_s, depth=first_timeout.depth, says=note))

    end_s = max(span.end_s for span in tree.spans)
    work_continues = end_s > tree.took_s
    if tree.answered:
        text = _("The client gets a response.")
    elif work_continues:
        text = _("The client gets an error, but nothing cancels the work in the layers below.")
    else:
        text = _("The client gets an error, and every layer stops.")
    timed_out = [span.depth for span in tree.spans if span.end_s == tree.took_s and gave_up(chain[span.depth], span)]
    note = _("Gives up at {n} s", n=seconds(tree.took_s)) if timed_out else ""
    steps.append(step(text, until=tree.took_s, key=True, depth=min(timed_out, default=0), says=note))

    # The remaining steps keep the callout of the one before.
    if work_continues:
        steps.append(steps[-1] | step(_("The work in red continues after the client has left."), until=end_s))
    return [*(one | {"travel_ms": 2000} for one in steps), steps[-1] | step("")]


def _words() -> dict[str, Any]:
    return {
        "seconds": _("{n} s"),
        "percent": _("{n}%"),
        "status": {
            FIRST: _("fires first"),
            FIRES: _("fires"),
            LATE: _("fires too late"),
            NEVER: _("exceeds the caller's timeout"),
            CUT: _("cut short by the deadline"),
            IDLE: _("doesn't fire"),
        },
        "deadline": _("request deadline"),
        "drag": _("Timeout: {name}"),
        "answered": _("Success"),
        "waiting": _("Waiting"),
        "attempt": _("Try {n}"),
        "working": _("Working"),
        "tries": plural_forms("{n} try, {s} s", "{n} tries, ≤ {s} s each"),
        "limit": _("limit {n} s"),
        "gave_up": _("Timeout"),
        "error": _("Error"),
        "orphaned": _("Wasted work"),
        "wasted": _("Wasted work: {n} s"),
        "nothing_wasted": _("✓ No wasted work"),
        "share": plural_forms(
            "Latency distribution of {n} call (square-root scale)",
            "Latency distribution of {n} calls (square-root scale)",
        ),
        "false_share": _("False timeout rate"),
        "wait": _("Mean wait (s) when {dead}% of calls hang"),
        "timeout": _("Timeout: {n} s"),
        "timeout_text": _("Timeout: {n} s, false timeout rate: {share}, mean wait: {wait} s"),
        "dead_costs": _("{n} s per hung call"),
        "timeout_label": _("Call timeout"),
    }


def _own_question() -> dict[str, Any]:
    text = _(
        "The innermost call in your chain hangs. Does that layer keep working after the request has been abandoned?"
    )
    return question(text, [("no", _("No")), ("yes", _("Yes"))], name="orphans")


def _waste_question(text: str) -> dict[str, Any]:
    return question(text, [("none", _("0 s")), ("short", _("Up to 10 s")), ("long", _("Over 10 s"))])


def _calls_question(text: str) -> dict[str, Any]:
    return question(text, [("few", _("1–5")), ("some", _("6–20")), ("many", _("Over 20"))], name="calls")


def _builtin_presets() -> list[dict[str, Any]]:
    nested_timeouts: dict[str, Any] = {"socket_s": 15, "database_s": 10}
    takeaway = _("The driver times out before the database does, so the query outlives its caller.")
    scenarios = [preset("listed", _("Hung query"), takeaway)]

    takeaway = _("When each timeout is shorter than its caller's, no work is wasted.")
    scenarios.append(preset("mended", _("Different timeouts"), takeaway, **nested_timeouts))

    text = _(
        "Every database query hangs, and the application makes up to three attempts, with 1 s pauses. How long does "
        "the database keep working after the request has been abandoned?"
    )
    takeaway = _("One attempt fits within the load balancer's timeout, but three don't.")
    settings: dict[str, Any] = {"retrier": "application", "attempts": 3, **nested_timeouts}
    scenarios.append(preset("three", _("Retries in one layer"), takeaway, _waste_question(text), **settings))

    text = _(
        "Every database query hangs. The load balancer, application, and driver each make up to three attempts. How "
        "many queries does one client request generate?"
    )
    takeaway = _("Each layer multiplies the attempts of the layer above it, and most of the resulting work is wasted.")
    settings = {"retrier": ALL, "attempts": 3, **nested_timeouts}
    scenarios.append(preset("everywhere", _("Retries in three layers"), takeaway, _calls_question(text), **settings))

    text = _(
        "Every database query hangs. Three layers each make up to three attempts, but they propagate the client's 30 s "
        "deadline. How many queries does one request generate?"
    )
    takeaway = _("Every layer stops at the deadline, so the wasted work disappears without any change to the timeouts.")
    settings = {"propagate": True, "retrier": ALL, "attempts": 3, **nested_timeouts}
    scenarios.append(preset("deadline", _("Shared deadline"), takeaway, _calls_question(text), **settings))
    return [*scenarios, _tail_preset()]


def _own_presets() -> list[dict[str, Any]]:
    takeaway = _("Each layer knows how much time is left, so it stops as soon as its caller stops waiting.")
    return [
        preset("chain", _("Your chain"), _("Any work that continues after an upstream layer has timed out is wasted.")),
        preset("deadline", _("Shared deadline"), takeaway, propagate=True),
        _tail_preset(),
    ]


def _tail_preset() -> dict[str, Any]:
    text = _(
        "A service has a median latency of 0.1 s, but 2% of calls take an extra 0.5 s on average. What's the "
        "shortest timeout that cuts off at most 0.1% of calls?"
    )
    options = [("low", _("Under 0.5 s")), ("middle", _("0.5–2 s")), ("high", _("Over 2 s"))]
    prediction = question(text, options, name="tail")
    takeaway = _("A short timeout cuts off healthy calls, and a long one wastes time on hung calls.")
    return preset("tail", _("Tail latency"), takeaway, prediction, timeout_s=0.3, tail_s=0.5)


def _describe_chain(chain: Sequence[Level], tree: CallTree, findings: Sequence[Finding], propagate: bool) -> str:
    """Say how the request ended. Without `propagate`, also name the outermost timeout that exceeds its caller's."""
    result = _describe_result(chain, tree)
    for (outer, inner), finding in zip(pairwise(chain), findings, strict=True):
        if finding.never_fires and not propagate:
            text = _(
                "The {timeout} s timeout on “{inner}” comes too late, because “{outer}” gives up after {outer_s} s."
            )
            limits = {"timeout": seconds(inner.timeout_s), "outer_s": seconds(outer.timeout_s)}
            return f"{result} {text.format(inner=inner.name, outer=outer.name, **limits)}"
    return result


def _describe_result(chain: Sequence[Level], tree: CallTree) -> str:
    first_timeout = first_to_fire(chain, tree)
    values = {"top": chain[0].name, "took": seconds(tree.took_s)}
    if first_timeout is None:
        return _("“{top}” got a response after {took} s, before any timeout fired.", **values)
    values |= {"name": first_timeout.level, "at": seconds(first_timeout.end_s)}
    if tree.answered:
        return _("“{name}” timed out first, at {at} s, but “{top}” still got a response at {took} s.", **values)
    return _("“{name}” timed out first, at {at} s, and “{top}” got an error at {took} s.", **values)


def _describe_work(chain: Sequence[Level], tree: CallTree) -> str:
    values = {"name": chain[-1].name, "work": seconds(tree.work_s), "wasted": seconds(tree.wasted_s)}
    if tree.wasted_s > 1e-9:
        return _("{name}: {wasted} s of work after the request was abandoned.", **values)
    return _("The “{name}” layer worked for {work} s, and none of that work was wasted.", **values)


def _chain_log(chain: Sequence[Level], tree: CallTree, findings: Sequence[Finding]) -> list[str]:
    lines = [_describe_finding(finding) for finding in findings]
    lines += [_describe_span(chain[span.depth], span) for span in tree.spans[:LOG_SPANS_MAX]]
    if hidden := len(tree.spans[LOG_SPANS_MAX:]):
        lines.append(ngettext("{n} more attempt isn't shown.", "{n} more attempts aren't shown.", hidden))
    return [*lines, _describe_work(chain, tree)]


def _describe_finding(finding: Finding) -> str:
    texts = {
        model.FITS: _("“{inner}” takes at most {inner_s} s, which fits within the {outer_s} s timeout on “{outer}”."),
        model.RACE: _(
            "“{inner}” can take {inner_s} s and “{outer}” waits {outer_s} s, so either one may time out first."
        ),
        model.TOO_LONG: _(
            "“{inner}” can take {inner_s} s, but “{outer}” gives up after {outer_s} s, before the inner timeout can "
            "fire."
        ),
        model.TOO_MANY_ATTEMPTS: _(
            "With retries, “{inner}” can take {inner_s} s, but “{outer}” gives up after {outer_s} s. Up to {orphan} s "
            "of work is wasted."
        ),
    }
    return texts[finding.kind].format(
        outer=finding.outer,
        inner=finding.inner,
        outer_s=seconds(finding.outer_timeout_s),
        inner_s=seconds(finding.inner_takes_s),
        orphan=seconds(finding.orphan_s),
    )


def _describe_span(level: Level, span: Span) -> str:
    texts = {
        "a": _("{start}–{end} s: attempt {attempt} by “{name}” succeeded."),
        "t": _("{start}–{end} s: attempt {attempt} by “{name}” timed out."),
        "f": _("{start}–{end} s: attempt {attempt} by “{name}” failed with an error."),
    }
    text = texts[_ending(level, span)]
    line = text.format(start=seconds(span.start_s), end=seconds(span.end_s), name=span.level, attempt=span.attempt)
    wasted_from_s = _wasted_from_s(span)
    if wasted_from_s is not None:
        line += " " + _("Its work was wasted from {at} s on.", at=seconds(wasted_from_s))
    return line


def _describe_percentiles(latency: Answers) -> list[str]:
    text = _("{share}% of calls finish within {time} s.")
    return [
        text.format(share=i18n.number(100 * (1 - slower), 1), time=text_number(latency.slower_than(slower), 2))
        for slower in (0.5, 0.1, 0.01, 0.001)
    ]


def _describe_timeout_costs(params: Mapping[str, Any], latency: Answers) -> tuple[str, str]:
    """Return a sentence about the healthy calls that the timeout cuts off, and one about the wait for hung calls."""
    timeout_s = params["timeout_s"]
    values = {
        "timeout": seconds(timeout_s),
        "share": percent(latency.false_share(timeout_s)),
        "dead": i18n.number(params["dead"], 2),
        "wait": text_number(latency.wait_s(timeout_s, params["dead"] / 100), 2),
    }
    return (
        _("A {timeout} s timeout cuts off {share}% of the calls that would have succeeded.", **values),
        _("Each hung call waits the full {timeout} s. If {dead}% of calls hang, the mean wait is {wait} s.", **values),
    )


def _span_row(level: Level, span: Span) -> list[Any]:
    """Return an attempt as [depth, attempt, start, end, ending, start of wasted work or None]."""
    wasted_from_s = _wasted_from_s(span)
    if wasted_from_s is not None:
        wasted_from_s = round(wasted_from_s, 3)
    return [span.depth, span.attempt, round(span.start_s, 3), round(span.end_s, 3), _ending(level, span), wasted_from_s]


def _ending(level: Level, span: Span) -> str:
    """Return the picture's code for how an attempt ended: "a" (answered), "t" (timed out), or "f" (failed)."""
    if span.outcome == model.ANSWERED:
        return "a"
    return "t" if gave_up(level, span) else "f"


def _wasted_from_s(span: Span) -> float | None:
    if span.orphan_from_s is None or not span.orphan_s:
        return None
    return max(span.start_s, span.orphan_from_s)


def _bottom_calls(tree: CallTree) -> int:
    return sum(span.depth == tree.bottom for span in tree.spans)


def timeouts_panel(levels: Iterable[Level | Sequence[Any]] | None = None, **params: Any) -> TimeoutsPanel:
    """Show the panel. `params` set the controls, as in `propagate=True`. An invalid one raises ValueError.

    To use your own chain, list its layers from the outermost in. Each is (name, timeout_s), or (name, timeout_s,
    attempts, backoff_s) if it retries: `timeouts_panel([("client", 5), ("service", 2, 3, 0.5)])`."""
    return TimeoutsPanel(levels, **params)
