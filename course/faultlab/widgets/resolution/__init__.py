"""One pair of writes, three ways to settle them: the last writer wins, siblings, or a merge that knows what was meant.

A counter stands at 10 at both replicas. A adds a, B adds b, and each tells the other what it has then.
1. Last writer wins (`LWWRegister`): the whole value with the greater timestamp stays. The clocks decide, and that of B
   may be wrong. The other write is lost, and nobody is told.
2. Siblings (`MVRegister`): of concurrent writes both stay. Whoever has heard of both sees two values until somebody who
   sees them writes again. What that one forgets is lost then.
3. A merge that knows what was meant (`PNCounter`): not the values are merged but the additions, so nothing is lost.
Whether there is a conflict at all is no question of clocks: the writes are concurrent if B has not heard of A's write
when it makes its own, and `models/clocks.py` says so. If it has heard, B adds to what A has written.

Each value says whose additions it holds, so that what is lost is computed and not written down. Times are true seconds.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Any, NamedTuple

from faultlab.i18n import N_, _
from faultlab.models.clocks import CONCURRENT, VectorClock
from faultlab.models.crdt import LWWRegister, MVRegister, PNCounter
from faultlab.widgets.kit import guide
from faultlab.widgets.kit.panel import Panel, choice, number, outcome, preset, question, slider, text_number

START = 10
A, B = NAMES = ("A", "B")
# When what happens, in true seconds; only when B hears of A is free.
A_WRITES_S, B_WRITES_S, A_HEARS_S, SETTLE_S, SETTLED_S, END_S = 2.0, 6.0, 9.0, 10.0, 11.0, 12.0
HEARD_MIN_S, HEARD_MAX_S, SKEW_MAX_S, BY_MAX = 2.5, 8.5, 6.0, 9
LWW, SIBLINGS, MERGE = METHODS = ("lww", "siblings", "merge")
NOBODY, SUM, LARGER = "nobody", "sum", "larger"
WRITE_A, WRITE_B, B_HEARS, A_HEARS, SETTLE, SETTLED = "write_a", "write_b", "b_hears", "a_hears", "settle", "settled"


class Content(NamedTuple):
    """A value of a register, and whose additions it holds."""

    amount: int
    of: tuple[str, ...] = ()


class Case(NamedTuple):
    """The values of the controls."""

    heard_s: float
    skew_s: float
    by: Mapping[str, int]
    settle: str

    @property
    def moments(self) -> list[tuple[float, str]]:
        """What happens, in the order of true time. At the same moment B writes first and hears then."""
        fixed = [(A_WRITES_S, WRITE_A), (B_WRITES_S, WRITE_B), (A_HEARS_S, A_HEARS), (self.heard_s, B_HEARS)]
        after = [] if self.settle == NOBODY else [(SETTLE_S, SETTLE), (SETTLED_S, SETTLED)]
        order = [WRITE_A, WRITE_B, B_HEARS, A_HEARS, SETTLE, SETTLED]
        return sorted([*fixed, *after], key=lambda pair: (pair[0], order.index(pair[1])))

    @property
    def all(self) -> int:
        return START + sum(self.by.values())

    def clock_s(self, name: str, at_s: float) -> float:
        return at_s + (self.skew_s if name == B else 0.0)


# -------- the three resolutions: what a write, an arrival and a settling write do to a replica's state


class LastWriter:
    """The register with one value. B's write adds to the value that B has."""

    def __init__(self) -> None:
        self.start = LWWRegister(Content(START))

    def write(self, state: LWWRegister, name: str, case: Case, at_s: float) -> LWWRegister:
        return state.write(name, _more(state.value, name, case), case.clock_s(name, at_s))

    def seen(self, state: LWWRegister) -> list[Content]:
        return [state.value]

    def settled(self, state: LWWRegister, case: Case) -> LWWRegister:
        return state


class Siblings:
    """The register with every concurrent value. A write replaces what its writer sees."""

    def __init__(self) -> None:
        self.start = MVRegister().write("", Content(START))

    def write(self, state: MVRegister, name: str, case: Case, at_s: float) -> MVRegister:
        # Whoever writes before any conflict sees one value.
        return state.write(name, _more(self.seen(state)[0], name, case))

    def seen(self, state: MVRegister) -> list[Content]:
        return sorted(state.value)

    def settled(self, state: MVRegister, case: Case) -> MVRegister:
        """One value in the place of two: the larger of them, or what all additions come to."""
        values = self.seen(state)
        if len(values) < 2:
            return state
        both = Content(case.all, NAMES)
        return state.write(A, both if case.settle == SUM else max(values))


class Merge:
    """The counter: each replica's additions are kept apart, and what they come to is computed."""

    def __init__(self) -> None:
        self.start = PNCounter().add("", START)

    def write(self, state: PNCounter, name: str, case: Case, at_s: float) -> PNCounter:
        return state.add(name, case.by[name])

    def seen(self, state: PNCounter) -> list[Content]:
        return [Content(state.value, tuple(name for name in NAMES if state.added.counts[name]))]

    def settled(self, state: PNCounter, case: Case) -> PNCounter:
        return state


RESOLUTIONS = {LWW: LastWriter, SIBLINGS: Siblings, MERGE: Merge}


def _more(seen: Content, name: str, case: Case) -> Content:
    return Content(seen.amount + case.by[name], (*seen.of, name))


def play(method: str, case: Case) -> list[dict[str, Any]]:
    """What each replica shows after each moment: rows of `at_s`, `what`, and the values at A and at B."""
    how = RESOLUTIONS[method]()
    state: dict[str, Any] = dict.fromkeys(NAMES, how.start)
    sent: dict[str, Any] = {}
    rows = [_row(0.0, "start", how, state, None)]
    for at_s, what in case.moments:
        before = dict(state)
        if what in (WRITE_A, WRITE_B):
            name = A if what == WRITE_A else B
            state[name] = sent[name] = how.write(state[name], name, case, at_s)
        elif what == SETTLE:
            state[A] = sent[A] = how.settled(state[A], case)
        else:
            to, source = (A, B) if what == A_HEARS else (B, A)
            state[to] = state[to].merge(sent[source])
        rows.append(_row(at_s, what, how, state, before))
    return rows


Row = dict[str, Any]


def _row(at_s: float, what: str, how: Any, state: Mapping[str, Any], before: Mapping[str, Any] | None) -> Row:
    values = {name: how.seen(state[name]) for name in NAMES}
    changed = [name for name in NAMES if before is not None and state[name] != before[name]]
    texts = {name: " | ".join(str(one.amount) for one in seen) for name, seen in values.items()}
    held = {name: sorted({who for one in seen for who in one.of}) for name, seen in values.items()}
    return {"at_s": at_s, "what": what, "values": texts, "held": held, "changed": changed, "idle": not changed}


def lost(row: Mapping[str, Any]) -> list[str]:
    """Whose addition no replica holds any more."""
    return [name for name in NAMES if not any(name in held for held in row["held"].values())]


def relation(case: Case) -> str:
    """How A's write stands to B's, by vector clocks: `before` or `concurrent`."""
    a = VectorClock().tick(A)
    heard = [what for _at, what in case.moments]
    known = a if heard.index(B_HEARS) < heard.index(WRITE_B) else VectorClock()
    return a.compare(known.tick(B))


# -------- the panel


class ResolutionPanel(Panel):
    """Two writes and three resolutions; see the module's docstring."""

    topic = "resolution"

    def describe(self) -> dict[str, Any]:
        settles = [(NOBODY, _("Leave unresolved")), (SUM, _("Combine both")), (LARGER, _("Keep the larger"))]
        return {
            "title": _("Resolving a write conflict"),
            "chance": False,
            "question": self._presets()[0]["question"],
            "controls": [
                slider("heard", _("Arrival time at B"), 7.5, HEARD_MIN_S, HEARD_MAX_S, 0.5, _("s"), drawn=True),
                slider("skew", _("B's clock error"), 0, -SKEW_MAX_S, SKEW_MAX_S, 0.5, _("s")),
                choice("settle", _("Sibling resolution"), SUM, settles, menu=True),
                slider("a", _("A's increment"), 3, 1, BY_MAX, 1),
                slider("b", _("B's increment"), 5, 1, BY_MAX, 1),
            ],
            "presets": self._presets(),
            "words": self._words(),
            "reading": _("Each replica stamps its write by its own clock, then sends the new total to the other."),
            "featured": "skew",
            "time": {"end_s": END_S, "speeds": [0.5, 1, 2]},
        }

    @staticmethod
    def _what_is_left(text: str) -> dict[str, Any]:
        options = [("a", _("A's increment")), ("b", _("B's increment")), ("none", _("Neither increment"))]
        return question(text, options, name="lww")

    def _presets(self) -> list[dict[str, Any]]:
        options = [("one", _("Yes")), ("none", _("No"))]
        larger = _("A counter keeps concurrent writes as siblings, and A picks the larger. Is an increment lost?")
        concurrent = _("A and B add to a counter independently. The higher timestamp wins. Which increment is lost?")
        heard = _("B adds to a counter after receiving A's write. The higher timestamp wins. Which increment is lost?")
        return [
            preset("concurrent", _("Concurrent writes"),
                   _("LWW loses a concurrent write even with perfect clocks."),
                   self._what_is_left(concurrent)),
            preset("behind", _("Slow clock on B"),
                   _("Either order loses an increment. The clocks only decide which one."),
                   self._what_is_left(concurrent), skew=-5),
            preset("heard", _("Sequential writes"),
                   _("B had already received A's write, so there's no conflict and all three strategies agree."),
                   self._what_is_left(heard), heard=4),
            preset("heard_behind", _("Sequential writes, slow clock"),
                   _("With a slow clock, LWW can lose a write even without a conflict."),
                   self._what_is_left(heard), heard=4, skew=-5),
            preset("larger", _("Keeping the larger sibling"),
                   _("Siblings keep both writes, but resolving them can still lose one."),
                   question(larger, options, name="siblings"), settle=LARGER),
        ]  # fmt: skip

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "handle": _("Time when A's write reaches B"),
            "concurrent": _("The writes are concurrent: B wrote before receiving A's write."),
            "before": _("A's write happened before B's: B wrote after receiving it."),
            "replica": _("Replica {name}"),
            "clocks": [_("Clock {n} s slow"), _("Accurate clock"), _("Clock {n} s fast")],
            "turns": {A: _("Writes first"), B: _("{n} s later", n=round(B_WRITES_S - A_WRITES_S))},
            "stamp": _("Stamp {time}"),
            "result": _("Expected {all}, got {value}"),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        case = Case(params["heard"], params["skew"], {A: params["a"], B: params["b"]}, params["settle"])
        runs = {method: play(method, case) for method in METHODS}
        stamps = {A: case.clock_s(A, A_WRITES_S), B: case.clock_s(B, B_WRITES_S)}
        ends = [verdict(method, rows, case) | {"guide": _steps(method, rows, case)} for method, rows in runs.items()]
        return {
            "heard_s": case.heard_s, "by": dict(case.by), "expected": case.all,
            "writes_s": {A: A_WRITES_S, B: B_WRITES_S}, "a_hears_s": A_HEARS_S, "stamps_s": stamps,
            "range_s": [HEARD_MIN_S, HEARD_MAX_S],
            "relation": relation(case),
            "runs": [{"method": m, "rows": rows, **end} for (m, rows), end in zip(runs.items(), ends, strict=True)],
            "answers": answers(runs, case),
            "columns": [_(TITLES[method]) for method in METHODS],
            "numbers": numbers(runs),
            "events": [at_s for at_s, _what in case.moments],
            "summary": " ".join(f"{_(TITLES[m])}: {end['text']}" for m, end in zip(METHODS, ends, strict=True)),
            "log": log(runs, case),
        }  # fmt: skip


TITLES = {LWW: N_("Last writer wins"), SIBLINGS: N_("Siblings"), MERGE: N_("Merged updates")}
LOST_TEXT = {
    (): N_("Both increments count, so the total is {value}."),
    (A,): N_("A's +{a} is lost, so the total is {value} instead of {all}."),
    (B,): N_("B's +{b} is lost, so the total is {value} instead of {all}."),
}
_LWW_TEXT = {
    (): N_("B's write wins, but it already includes A's increment, so the counter ends at {value}."),
    (A,): N_("B's stamp wins, but B hadn't seen A's write, so both replicas end at {value}."),
    (B,): N_("B wrote last, but A's stamp is higher, so both replicas end at {value}."),
}


def verdict(method: str, rows: Sequence[Mapping[str, Any]], case: Case) -> dict[str, Any]:
    """What is left at the end, and in one sentence what is lost; `open` if two values are left."""
    last = rows[-1]
    gone, value = lost(last), last["values"][A]
    still_two = method == SIBLINGS and "|" in value
    if still_two:
        text = _("Both values ({value}) are kept until a client resolves them.", value=value)
    else:
        text = _(LOST_TEXT[tuple(gone)], value=value, a=case.by[A], b=case.by[B], all=case.all)
    return {"lost": gone, "open": still_two, "value": value, "text": text}


def answers(runs: Mapping[str, Sequence[Mapping[str, Any]]], case: Case) -> dict[str, Any]:
    gone = {method: lost(rows[-1]) for method, rows in runs.items()}
    lww = _(_LWW_TEXT[tuple(gone[LWW])], value=runs[LWW][-1]["values"][A])
    return {
        "lww": outcome(gone[LWW][0].lower() if gone[LWW] else "none", lww),
        "siblings": outcome("one" if gone[SIBLINGS] else "none", verdict(SIBLINGS, runs[SIBLINGS], case)["text"]),
    }


def two_values_s(rows: Sequence[Mapping[str, Any]], name: str) -> float:
    """How long this replica shows two values, in seconds, up to the end of the picture."""
    ends = [row["at_s"] for row in rows[1:]] + [END_S]
    return sum(end - row["at_s"] for row, end in zip(rows, ends, strict=True) if "|" in row["values"][name])


def numbers(runs: Mapping[str, Sequence[Mapping[str, Any]]]) -> list[dict[str, Any]]:
    return [
        number(_("Final value"), *(rows[-1]["values"][A] for rows in runs.values())),
        number(_("Lost increments"), *(len(lost(rows[-1])) for rows in runs.values())),
        number(_("Time with siblings on A (s)"), *(two_values_s(rows, A) for rows in runs.values())),
        number(_("Time with siblings on B (s)"), *(two_values_s(rows, B) for rows in runs.values())),
    ]


HAPPENS = {
    WRITE_A: N_("{at} s: A adds {a}."),
    WRITE_B: N_("{at} s: B adds {b}."),
    B_HEARS: N_("{at} s: B receives A's write."),
    A_HEARS: N_("{at} s: A receives B's write."),
    SETTLE: N_("{at} s: A resolves the conflict, if there is one."),
    SETTLED: N_("{at} s: B receives A's final value."),
}


def _steps(method: str, rows: Sequence[Row], case: Case) -> list[guide.Step]:
    """`says` is a callout at the message from `sender`."""
    steps = []
    for previous, row in pairwise(rows[: 6 if method == SIBLINGS else 5]):
        what, at_s = row["what"], row["at_s"]
        name = B if what in (WRITE_B, B_HEARS) else A
        sender = B if what in (WRITE_B, A_HEARS) else A
        text, says = N_("{name} adds {n} and sends the new total."), ""
        if what == SETTLE:
            text = N_("A replaces any siblings with one value and sends it to B.")
        elif method == LWW and name == sender:
            text = N_("Replica {name} adds {n} and stamps the new total with the time on its own clock.")
            if case.clock_s(name, at_s) < A_WRITES_S:
                text = N_("B writes later, but its slow clock gives the write an earlier stamp than A's.")
                says = N_("Later write, earlier stamp")
        elif method == LWW and case.clock_s(B, B_WRITES_S) == A_WRITES_S and at_s > B_WRITES_S:
            text = N_("The stamps are equal, so the replica name breaks the tie in B's favor.")
        elif method == LWW and row["idle"]:
            text, says = N_("The incoming stamp loses, so {name} keeps {value}."), N_("Lower stamp loses")
        elif method == LWW:
            text, says = N_("The incoming stamp wins, so {name} replaces {old} with {value}."), N_("Higher stamp wins")
        elif name != sender:
            text = N_("{name} receives the write, and keeps both values if they conflict.")
        values = {"name": name, "n": case.by[name], "value": row["values"][name], "old": previous["values"][name]}
        key = what == (WRITE_B if method == LWW else SETTLE)
        steps.append(guide.step(_(text, **values), at_s, key=key, sender=sender, says=says and _(says)))
    gone = lost(rows[-1])
    says = _("{name}'s +{n} is lost", name=gone[0], n=case.by[gone[0]]) if gone else _("Both increments survive")
    return [*steps, guide.step("", END_S, travel_ms=300, sender=gone[0] if gone else B, says=says)]


def log(runs: Mapping[str, Sequence[Mapping[str, Any]]], case: Case) -> list[str]:
    """Each moment, and what A and B show after it in the three cases."""
    lines = []
    for i, (at_s, what) in enumerate(case.moments, 1):
        text = _(HAPPENS[what], at=text_number(at_s, 1), a=case.by[A], b=case.by[B])
        shown = "; ".join(
            f"{_(TITLES[m])}: A {rows[i]['values'][A]}, B {rows[i]['values'][B]}" for m, rows in runs.items()
        )
        lines.append(f"{text} {shown}.")
    known = _("The writes are concurrent.") if relation(case) == CONCURRENT else _("A's write happened before B's.")
    return [known, *lines]


def resolution_panel(**params: Any) -> ResolutionPanel:
    """The panel of two writes and three resolutions.

    `heard` is the second at which B hears of A's write, `skew` how many seconds B's clock is ahead, `a` and `b` what is
    added, `settle` one of "nobody", "sum", "larger". `reveal=True` shows the outcome without asking for a prediction.
    ValueError for a value that the panel does not offer.
    """
    return ResolutionPanel(**params)
