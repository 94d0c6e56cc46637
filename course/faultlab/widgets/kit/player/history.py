"""Lay out a run as a sequence diagram, with a column for each active node and a row for each notable moment."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise, permutations
from statistics import median
from typing import Any

from faultlab.i18n import _, number
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player.looks import ROLE_FIELDS, is_leader, phrases

COLUMNS_MAX = 5
# In a timed run with two columns, time is to scale between these multiples of the median gap between rows.
GAP_MIN, GAP_MAX = 0.5, 4

Json = dict[str, Any]
Fields = Mapping[str, Sequence[str]]  # the fields to show for each node


def history(
    trace: Trace, fields: Fields, times: list[float], arrows: list[Json], notes: Mapping[int, str]
) -> Json | None:
    """Return the diagram for `history.js`, or None if the cluster view suits the trace better.

    There's a row for each of `times`, and for both ends of each arrow. An arrow's `sent` and `arrived` are
    converted from seconds to rows, and `arrived` stays None if it never arrives.

    `notes` labels events by index. A note whose event has a row and a column goes in `timers` if it has a `spare`, the
    fraction left on the timer that the event fires (0) or interrupts. It's drawn as a wait from row `since`, the node's
    previous arrow or else row 0, to the event's row, `due`. The other such notes go in `notes`."""
    columns = _order_columns(trace, arrows)
    if not columns:
        return None
    hues = dict.fromkeys(columns, 0) | {columns[0]: 1, columns[-1]: 2}
    endpoints_s = [arrow[end] for arrow in arrows for end in ("sent", "arrived") if arrow[end]]
    times = sorted({*times, *endpoints_s})
    row_at = {at_s: row for row, at_s in enumerate(times)}
    arrows = [
        {
            "hue": hues[arrow["from"]],
            **arrow,
            "sent": row_at.get(arrow["sent"]),
            "arrived": row_at.get(arrow["arrived"]),
        }
        for arrow in arrows
    ]
    endpoints = [(arrow["from"], arrow["sent"]) for arrow in arrows]
    endpoints += [(arrow["to"], arrow["arrived"] or 0) for arrow in arrows]  # row 0 is the default for `since`
    diagram: Json = {"timers": [], "notes": [], "slow": _("slow network")}
    for index, text in notes.items():
        event = trace[index]
        if event.node in columns and event.at_s in row_at:
            due = row_at[event.at_s]
            since = max((row for node, row in endpoints if node == event.node and row < due), default=0)
            spare = 0 if event.kind == "timer" else _fraction_left(trace, index)
            kind = "notes" if spare is None else "timers"
            diagram[kind].append({"node": event.node, "text": text, "since": since, "due": due, "spare": spare})
    rows = list(_build_rows(trace, fields, times, columns))
    return diagram | {"columns": columns, "hues": hues, "rows": rows, "arrows": arrows}


def _order_columns(trace: Trace, arrows: list[Json]) -> tuple[str, ...]:
    """Order the active nodes and clients to minimize the arrows' total length, or return () for no diagram."""
    pairs = [(arrow["from"], arrow["to"]) for arrow in arrows]
    # Count requests twice, to keep a client next to its server.
    pairs += [(sender, receiver) for sender, receiver in pairs if sender in trace.clients]
    active = {name for event in trace if event.kind != "start" for name in (event.node, event.other)}
    names = [name for name in (*trace.nodes, *trace.clients) if name in active]
    links = set(map(frozenset, pairs))
    # With as many links as nodes, the links form a cycle, and the arrows would tangle.
    if not links or len(links) >= len(names) or len(names) > COLUMNS_MAX:
        return ()
    return min(permutations(names), key=lambda order: sum(abs(order.index(a) - order.index(b)) for a, b in pairs))


def _build_rows(trace: Trace, fields: Fields, times: list[float], columns: Sequence[str]) -> Iterator[Json]:
    median_gap_s = median([later - earlier for earlier, later in pairwise(times)] or [1])  # one row has no gaps
    depth = 0.0
    previous_badges = dict.fromkeys(trace.nodes, "")
    for previous_s, at_s in pairwise([times[0], *times]):
        event = trace.index_at(at_s + 1e-9)  # allow for rounding error
        states = trace.state(event)
        gap = 1 if trace.untimed or len(columns) > 2 else (at_s - previous_s) / median_gap_s
        depth += min(max(gap, GAP_MIN), GAP_MAX)
        leaders = [node for node in states if is_leader(states[node])]
        badges = {node: _badge(states[node], fields[node]) for node in states}
        yield {
            "at": at_s,
            "event": event,
            "states": {node: phrases(states[node], [*ROLE_FIELDS, *fields[node]]) for node in states},
            "leaders": leaders,
            # Each node's view of the leader or lock holder: the column that its badge names, or the node itself.
            "owners": {node: name for node, name in badges.items() if name in columns} | {n: n for n in leaders},
            "badges": dict(sorted(badges.items() - previous_badges.items())),  # only those that changed
            "depth": depth,  # the vertical position, which the browser scales to fit
            "skips": gap > GAP_MAX,  # drawn as a break in the lifelines
            "tick": _("{t} ms", t=number(at_s * 1000, 0)),
        }
        previous_badges = badges


def _fraction_left(trace: Trace, index: int) -> float | None:
    """Return the fraction left on a timer that this event restarts or cancels.

    Only the timers from the node's previous timer update count. Return None if the event touches none of those, if
    they're already due, or if the trace is untimed."""
    event = trace[index]
    previous_update = max((i for i in trace.timers if i < index and trace[i].node == event.node), default=-1)
    running_timers = trace.timers.get(previous_update, {})
    due_s = max((running_timers.get(name) or 0 for name in trace.timers.get(index, ())), default=0)
    if trace.untimed or due_s <= event.at_s:
        return None
    return (due_s - event.at_s) / (due_s - trace[previous_update].at_s)


def _badge(state: Mapping[str, Any], fields: Sequence[str]) -> str:
    """Return the marker for a state on a lifeline: the name of an icon, or a short value such as a counter."""
    if is_leader(state):
        return "lock" if state.get("holds") else "crown"
    values = (str(state[field]) for field in fields if state.get(field))
    return next((value for value in values if len(value) < 3), "")
