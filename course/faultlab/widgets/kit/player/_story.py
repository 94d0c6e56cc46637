"""What the player's cluster view shows of a trace: `guide`, its captioned steps, and `cluster`, how things look.

    looks      [event, node index, look] for each change. A look is part of a node in `_cluster/view.js`.
    nodes      by name, the part of a look that never changes, such as `shape` and `place`
    logs       [event, node index, entries kept, entries added]. An entry turns solid at its `committed` event.
    messages   by number, [label, hue], and optionally its label once it has been ignored
    links      the pairs of nodes to connect; all of them by default
    table      `slots`, `rack`, and optionally a `legend` and the `names` of the nodes to list
    tidy       true to keep only the delivered messages once a step is over
    timers     the names of the timers to draw as rings, which `timer_label` explains

Only `looks` is required. With `clock`, the time always shows. A step's `pending` messages wait on their links, dimmed.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from faultlab.i18n import _
from faultlab.sim.trace import Trace
from faultlab.widgets.kit._guide import Step, step
from faultlab.wording import said


@dataclass
class Moment:
    """Something worth a caption, which lasts from event `first` to event `last`."""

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
    says: dict[str, Any] | None = None  # a callout


def listed(names: Iterable[str]) -> str:
    *others, last = list(names) or [""]
    if len(others) > 1:
        return _("{names}, and {last}", names=", ".join(others), last=last)
    return _("{one} and {other}", one=others[0], other=last) if others else last


def _partition(nodes: Sequence[str], cut: Iterable[Sequence[str]]) -> str:
    pairs = {(source, target) for source, target in cut}
    if not pairs:
        return _("The network heals.")
    reach = {name: tuple(other for other in nodes if (name, other) not in pairs) for name in nodes}
    sides = sorted(dict.fromkeys(reach.values()), key=len)
    if sum(map(len, sides)) == len(nodes):
        return _("The network splits, isolating {names}.", names=listed(name for side in sides[:-1] for name in side))
    links = [f"{a}–{b}" for a, b in sorted(pairs) if (b, a) in pairs and a < b]
    links += [f"{a} → {b}" for a, b in sorted(pairs) if (b, a) not in pairs]
    if len(links) == 1:
        return _("The link {link} fails.", link=links[0])
    return _("The links {links} are down.", links=listed(links))


def faults(trace: Trace) -> Iterator[Moment]:
    sentences = {
        ("crash", "fault"): _("{node} crashes"),
        ("crash", "error"): _("{node} crashes with an unhandled exception"),
        ("start", "again"): _("{node} restarts"),
        ("start", "without its disk"): _("{node} restarts with an empty disk"),
        ("pause", None): _("{node} is paused"),
        ("resume", None): _("{node} resumes"),
    }
    up = dict.fromkeys(trace.nodes, True)
    for event, (at_s, kind, node, _other, _number, detail) in enumerate(trace.rows):
        if kind in ("crash", "start"):
            up[node] = kind == "start"
        # Cutting a link takes two events, one for each direction.
        if kind == "cut" and [row[:2] for row in trace.rows[event + 1 : event + 2]] != [(at_s, kind)]:
            involved = [name for name in trace.nodes if up[name] or any(name in pair for pair in detail)]
            yield Moment("fault", _partition(involved, detail), event, event)
        elif kind in ("crash", "start", "pause", "resume") and (kind, detail) in sentences:
            yield Moment("fault", sentences[kind, detail].format(node=node) + ".", event, event, node)


def violations(trace: Trace) -> list[Moment]:
    """The first violated property, if any. Later ones usually follow from it."""
    violated = [finding for finding in trace.findings if finding.status == "violated" and finding.event >= 0]
    if not violated:
        return []
    finding = min(violated, key=lambda one: one.event)
    text = _("This violates “{name}”: {why}.", name=said(finding.name), why=said(finding.because).rstrip("."))
    spot = f"node-{trace.rows[finding.event][2]}"
    return [Moment("violation", text, finding.event, finding.event, spot=spot, key=True)]


def guide(trace: Trace, moments: Iterable[Moment]) -> list[Step]:
    return [
        step(
            one.text,
            trace.rows[one.last][0] + one.linger_s,
            spot=one.spot,
            key=one.key,
            since=trace.rows[one.first][0],
            # The wait before a timer fires is worth watching.
            skip_ms=1500 if "timer" in (row[1] for row in trace.rows[max(0, one.first - 2) : one.first + 1]) else 350,
            events=[one.first, one.last],
            messages=one.messages,
            calls=one.calls,
            says=one.says,
            both_ways=one.kind in ("deposed", "repeat"),
        )
        for one in sorted(moments, key=lambda one: one.last)
    ]
