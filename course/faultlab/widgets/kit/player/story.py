"""Building blocks for narrating a trace in the player's cluster view.

A story has a `guide`, which is a list of captioned steps, and a `cluster`, which says what to draw. In both, an event
is an index into the trace, and -1 is the initial state. The main keys of `cluster`:

    looks      [event, node index, look] for each change. A look is part of a node in `cluster/view.js`.
    nodes      by name, the part of a look that never changes, such as `shape` and `place`
    logs       [event, node index, entries kept, entries added]. An entry turns solid at its `committed` event.
    messages   by number, [label, hue], and optionally its label once it has been ignored
    links      the pairs of nodes to connect; all of them by default
    table      `slots`, `rack`, and optionally a `legend` and the `names` of the nodes to list
    tidy       true to keep only the delivered messages once a step is over
    timers     the names of the timers to draw as rings, which `timer_label` explains

Only `looks` is required. With `clock`, the time always shows. A step's `pending` messages wait on their links, dimmed.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from faultlab.i18n import _
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.guide import Step, step
from faultlab.wording import said


@dataclass
class Moment:
    """A stretch of the trace that gets one caption, from event `first` to event `last`.

    `spot` and `key` are as for `guide.step`. `node` is the node or client that it's about."""

    kind: str
    text: str
    first: int
    last: int
    node: str = ""
    spot: str = ""
    key: bool = False
    # The numbers of the messages to draw.
    messages: list[int] = field(default_factory=list)
    # Client requests and responses to draw: `event`, `client`, `node`, `text`, and optionally `reply` and `hue`.
    calls: list[dict[str, Any]] = field(default_factory=list)
    # How long to keep playing after the last event, so that the messages it sent are visibly on their way.
    linger_s: float = 0.0
    says: dict[str, Any] | None = None  # a callout, with `node`, `text`, and `tone`
    preface: "Moment | None" = None  # an earlier moment whose text this one starts with


def listed(names: Iterable[str]) -> str:
    """Join names as prose: "A, B, and C"."""
    *others, last = list(names) or [""]
    if len(others) > 1:
        return _("{names}, and {last}", names=", ".join(others), last=last)
    return _("{one} and {other}", one=others[0], other=last) if others else last


def _partition_caption(nodes: Sequence[str], cut: Iterable[Sequence[str]]) -> str:
    pairs = {(source, target) for source, target in cut}
    if not pairs:
        return _("The network heals.")
    reachable = {name: tuple(other for other in nodes if (name, other) not in pairs) for name in nodes}
    sides = sorted(dict.fromkeys(reachable.values()), key=len)
    if sum(map(len, sides)) == len(nodes):  # the sides don't overlap, so this is a clean split
        return _("The network splits, isolating {names}.", names=listed(name for side in sides[:-1] for name in side))
    links = [f"{a}–{b}" for a, b in sorted(pairs) if (b, a) in pairs and a < b]
    links += [f"{a} → {b}" for a, b in sorted(pairs) if (b, a) not in pairs]
    if len(links) == 1:
        return _("The link {link} fails.", link=links[0])
    return _("The links {links} are down.", links=listed(links))


def faults(trace: Trace) -> Iterator[Moment]:
    """Yield a moment for each crash, restart, pause, resume, and change in connectivity."""
    sentences = {
        ("crash", "fault"): _("{node} crashes"),
        ("crash", "error"): _("{node} crashes with an unhandled exception"),
        ("start", "again"): _("{node} restarts"),
        ("start", "without its disk"): _("{node} restarts with an empty disk"),
        ("pause", None): _("{node} is paused"),
        ("resume", None): _("{node} resumes"),
    }
    is_up = dict.fromkeys(trace.nodes, True)
    for event, (at_s, kind, node, _other, _number, detail) in enumerate(trace.rows):
        if kind in ("crash", "start"):
            is_up[node] = kind == "start"
        # Cutting a link takes two events at the same instant, one for each direction. Caption only the last.
        is_superseded = event + 1 < len(trace) and trace.rows[event + 1][:2] == (at_s, kind)
        if kind == "cut" and not is_superseded:
            involved = [name for name in trace.nodes if is_up[name] or any(name in pair for pair in detail)]
            yield Moment("fault", _partition_caption(involved, detail), event, event)
        elif kind in ("crash", "start", "pause", "resume") and (kind, detail) in sentences:
            yield Moment("fault", sentences[kind, detail].format(node=node) + ".", event, event, node)


def violations(trace: Trace) -> list[Moment]:
    """Return a moment for the first violated property, if any. Later violations usually follow from it."""
    violated = [finding for finding in trace.findings if finding.status == "violated" and finding.event >= 0]
    if not violated:
        return []
    first = min(violated, key=lambda finding: finding.event)
    text = _("This violates “{name}”: {why}.", name=said(first.name), why=said(first.because).rstrip("."))
    return [Moment("violation", text, first.event, first.event, spot=f"node-{trace[first.event].node}", key=True)]


def in_order(moments: Iterable[Moment]) -> list[Moment]:
    return sorted(moments, key=lambda moment: moment.last)


def guide(trace: Trace, moments: Iterable[Moment]) -> list[Step]:
    return [_step(trace, moment) for moment in in_order(moments)]


def _step(trace: Trace, moment: Moment) -> Step:
    # Fast-forward more slowly up to a timeout, because the wait is worth watching.
    follows_timer = any(trace[i].kind == "timer" for i in range(max(0, moment.first - 2), moment.first + 1))
    return step(
        moment.text,
        trace[moment.last].at_s + moment.linger_s,
        spot=moment.spot,
        key=moment.key,
        since=trace[moment.first].at_s,
        skip_ms=1500 if follows_timer else 350,
        events=[moment.first, moment.last],
        messages=moment.messages,
        calls=moment.calls,
        says=moment.says,
        preface=moment.preface and _step(trace, moment.preface),
        both_ways=moment.kind in ("deposed", "repeat"),
    )
