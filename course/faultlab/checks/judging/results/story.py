"""The story of a failed check: what happened, in order, as data, as text and as a picture.

A story is a list of events in virtual time, in which everything stands that passed between the check, the learner's
code and whatever the check plays (a server, a clock, a sleep). It is plain JSON, so it can be kept with the grade and
drawn again later. The picture is a sequence diagram in which time runs downwards; it is one self-contained piece of
HTML, so that it looks the same in a notebook and in a feedback page. A slider moves through it where scripts may run;
without them the whole picture is shown.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from markupsafe import Markup

from faultlab import html_tags
from faultlab.checks.runtime.shapes import member_of
from faultlab.html_tags import tag
from faultlab.i18n import _, number
from faultlab.sim.plain import Plain
from faultlab.sim.text import readable
from faultlab.sim.trace import Event as TraceEvent
from faultlab.sim.trace import Trace
from faultlab.wording import said

SHOWN_PX = 440
ROW_PX = 26
WIDTH_PX = 760
SIZE = f"max-width:{WIDTH_PX}px;min-width:640px"  # with less room it is scrolled, or its letters would be too small
TOP_PX = 44
ROWS_SHOWN_MAX = 50
EVENT_CHARS_MAX = 600
# Where the three lanes stand; the times and the passing of time have the room to the left of them.
LANES_PX = {"check": 200, "code": 440, "world": 680}


class Event(NamedTuple):
    """One line of a story: at `at_s` of virtual time, in lane `lane`, an event of `kind` call, done, ask, reply, time,
    note or wrong."""

    at_s: float
    lane: int
    kind: str
    text: str
    failed: bool = False


@dataclass
class Story:
    """Events in the order in which they happened."""

    events: list[Event] = field(default_factory=list)

    def add(self, at_s: float, lane: int | None, kind: str, text: str, failed: bool = False) -> None:
        self.events.append(Event(round(at_s, 6), lane or 0, kind, text[:EVENT_CHARS_MAX], failed))

    def to_json(self) -> list[dict[str, Any]]:
        return [e._asdict() for e in self.events]

    @classmethod
    def from_json(cls, data: list[dict[str, Any]]) -> Story:
        return cls([Event(**e) for e in data])

    def to_text(self) -> str:
        """One line an event: time, direction, what."""
        arrow = {
            "call": "->",
            "done": "<-",
            "ask": "   =>",
            "reply": "   <=",
            "time": "~~",
            "note": "--",
            "wrong": "!!",
        }
        lanes = self._lanes()
        lines = []
        for e in self.events:
            lane = f"[{lanes[e.lane]}] " if len(lanes) > 1 and e.lane in lanes else ""
            lines.append(f"{e.at_s:9.3f} s  {arrow.get(e.kind, '  ')} {lane}{e.text}")
        return "\n".join(lines)

    def _lanes(self) -> dict[int, int]:
        """Concurrent calls numbered from 1; empty when the calls only follow one another."""
        numbers: dict[int, int] = {}
        running: set[int] = set()
        concurrent = False
        for e in self.events:
            if e.kind == "call":
                running.add(e.lane)
                numbers.setdefault(e.lane, len(numbers) + 1)
                concurrent = concurrent or len(running) > 1
            elif e.kind == "done":
                running.discard(e.lane)
        return numbers if concurrent else {}

    def to_html(self) -> str:
        """The sequence diagram with its slider, and the same as text."""
        rows = _rows(self.events)
        shown = rows[-ROWS_SHOWN_MAX:]
        left_out = sum(map(len, rows)) - sum(map(len, shown))
        told = _("Earlier events omitted: {n}.", n=left_out)
        head = tag("p", told) if left_out else None
        # A long story is scrolled, from its end: that is where it fails.
        diagram = html_tags.scrollable(tag("div", self._svg(shown)), style=f"max-height:{SHOWN_PX}px", from_end=True)
        text = html_tags.disclosure(_("View as text"), tag("pre", self.to_text()))
        return str(tag("div", head, _slider(len(shown)), diagram, text, class_="fl-story"))

    def _svg(self, rows: list[list[Event]]) -> Markup:
        lanes = self._lanes()
        heads = {"check": _("the check"), "code": _("your code"), "world": _("its dependencies")}
        height = TOP_PX + ROW_PX * len(rows)
        parts = []
        for key, x in LANES_PX.items():
            parts.append(tag("text", heads[key], x=x, y=18, text_anchor="middle", font_weight=600))
            parts.append(tag("line", x1=x, y1=26, x2=x, y2=height, stroke="currentColor", stroke_opacity=0.35))
        before = None
        for step, row in enumerate(rows):
            y = TOP_PX + ROW_PX * step
            time = None
            if row[0].at_s != before:
                time = tag("text", f"{number(row[0].at_s, 3)} {_('s')}", x=4, y=y + 4)
                before = row[0].at_s
            parts.append(tag("g", time, _draw(row, y, lanes), data_step=step + 1))
        return html_tags.image(_("sequence diagram"), WIDTH_PX, height, parts, font_family="sans-serif", style=SIZE)


def _rows(events: list[Event]) -> list[list[Event]]:
    """The events, with a question and the answer that follows it at once in one row."""
    rows: list[list[Event]] = []
    answers = {"call": "done", "ask": "reply"}
    for event in events:
        last = rows[-1][-1] if rows else None
        at_once = last is not None and (last.lane, last.at_s) == (event.lane, event.at_s)
        if at_once and len(rows[-1]) == 1 and answers.get(last.kind) == event.kind:
            rows[-1].append(event)
        else:
            rows.append([event])
    return rows


def _short(text: str, chars_max: int) -> str:
    return text if len(text) <= chars_max else text[: chars_max - 1] + "…"


def _draw(row: list[Event], y: int, lanes: dict[int, int]) -> Markup:
    event, failed = row[0], row[-1].failed
    full = tag("title", " → ".join(e.text for e in row))
    if event.kind == "wrong":
        sign = tag("tspan", html_tags.WARNING.sign, fill=html_tags.VERMILLION)
        return tag("text", sign, " ", _short(event.text, 88), full, x=80, y=y + 4, font_weight=700)
    if event.kind in ("time", "note"):
        return tag("text", _short(event.text, 88), full, x=80, y=y + 4, font_style="italic")
    ends = {"call": ("check", "code"), "done": ("code", "check"), "ask": ("code", "world"), "reply": ("world", "code")}
    start, end = (LANES_PX[c] for c in ends[event.kind])
    inset = 4 if start < end else -4
    dash = "5 3" if event.kind in ("done", "reply") else None
    colour = html_tags.VERMILLION if failed else "currentColor"
    lane = f"{lanes[event.lane]}: " if event.lane in lanes else ""
    words = " → ".join(("✕ " if e.failed else "") + _short(e.text, 38 if len(row) == 1 else 24) for e in row)
    heads = _head(end - inset, y, -inset, colour) + (_head(start + inset, y, inset, colour) if len(row) == 2 else "")
    line = tag("line", x1=start + inset, y1=y, x2=end - inset, y2=y, stroke=colour, stroke_dasharray=dash)
    return line + heads + tag("text", lane, words, full, x=(start + end) / 2, y=y - 4, text_anchor="middle")


def _head(x: int, y: int, back: int, colour: str) -> Markup:
    """An arrow head at (x, y); `back` has the sign of the way back along the arrow. No SVG marker: those go by an id,
    and the ids of a page with many stories, some of them hidden, get in each other's way."""
    return tag("path", d=f"M{x} {y}l{7 if back > 0 else -7} -3.5v7z", fill=colour)


def _slider(steps: int) -> Markup:
    """A range input that hides what lies after the chosen step. The handler is inline, because a notebook drops script
    elements."""
    move = (
        "for(const g of this.closest('.fl-story').querySelectorAll('[data-step]'))"
        "g.style.opacity=+g.dataset.step<=+this.value?1:.12"
    )
    slider = tag("input", type="range", min=1, max=steps, value=steps, style="flex:1", oninput=move)
    style = f"display:flex;gap:.6em;align-items:center;max-width:{WIDTH_PX}px"
    return tag("label", _("step"), " ", slider, style=style)


# A trace as text

LINES_MAX = 120
VALUE_CHARS_MAX = 100


def trace_text(trace: Trace, at: int | None = None) -> str:
    """What nodes did in a run or in a schedule of the model checker, one line an event, up to event `at` (default: to
    its end). Sendings are left out of an untimed schedule: there only the order of what arrives matters."""
    sent: dict[int, Plain] = {}
    lines = []
    for index, event in enumerate(trace):
        if event.kind == "send":
            sent[event.number] = event.detail
        elif event.kind == "duplicate":
            sent[event.number] = sent.get(event.detail)
        if at is not None and index > at and event.kind not in ("reply", "refuse", "error"):
            break
        if not (trace.untimed and event.kind == "send"):
            moment = f"{index:5d}" if trace.untimed else f"{number(event.at_s, 3):>8} {_('s')}"
            lines.append(f"{moment}  {_told(event, sent)}{_became(trace.changes.get(index, {}))}")
    left_out = len(lines) - LINES_MAX
    head = [_("Earlier events omitted: {n}.", n=left_out)] if left_out > 0 else []
    violated = [f"!! {f.name}{': ' + f.because if f.because else ''}" for f in trace.findings if f.status == "violated"]
    return "\n".join([*head, *lines[-LINES_MAX:], *violated])


def _became(changed: Mapping[str, Plain]) -> str:
    """What the event changed in its node, as far as it fits into a line: numbers, strings, bools, and enums."""
    scalars = {name: value for name, value in changed.items() if type(value) in (int, bool, str) or member_of(value)}
    short = [f"{name}={readable(value)}" for name, value in scalars.items()]
    shown = ", ".join(part for part in short if "disk." not in part and len(part) <= 40)
    return f"   [{shown}]" if shown else ""


def _told(event: TraceEvent, sent: Mapping[int, Plain]) -> str:
    node, other, detail = event.node, event.other, event.detail

    def value(data: Plain) -> str:
        text = readable(data)
        return text if len(text) <= VALUE_CHARS_MAX else text[: VALUE_CHARS_MAX - 1] + "…"

    match event.kind:
        case "send":
            return f"{node} -> {other}: {value(detail)}"
        case "deliver":
            return _("{node} receives from {other}: {what}", node=node, other=other, what=value(sent.get(event.number)))
        case "lose":
            return _("{what} from {other} to {node} is lost", node=node, other=other,
                     what=value(sent.get(event.number)))  # fmt: skip
        case "duplicate":
            return _("{what} from {node} to {other} is duplicated", node=node, other=other,
                     what=value(sent.get(event.number)))  # fmt: skip
        case "timer":
            return _("{node}: timer {timer} fires", node=node, timer=value(detail))
        case "request":
            return _("client {other} calls {node}: {call}", node=node, other=other, call=value(detail))
        case "reply":
            return _("{node} replies to client {other}: {call}", node=node, other=other, call=value(detail))
        case "refuse":
            return _("{node} rejects client {other}: {call}", node=node, other=other, call=value(detail))
        case "give up":
            return _("client {other} gives up: {call}", other=other, call=value(detail))
        case "start":
            return _("{node} starts", node=node)
        case "crash":
            return _("{node} crashes", node=node)
        case "cut":
            links = ", ".join(f"{source} -> {target}" for source, target in detail)
            return _("network partition: {links} blocked", links=links) if links else _("the network partition heals")
        case "error":
            return _("{node} raises {error}", node=node, error=said(detail))
        case "note":
            return f"{node}: {detail}"
    return f"{node} {event.kind} {'' if detail is None else value(detail)}".strip()
