"""A story as a sequence diagram: a column for each node that takes part, and a row for each moment that matters."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import pairwise, permutations
from statistics import median
from typing import Any

from faultlab.i18n import _, number
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._looks import ROLE_FIELDS, leads, phrases

COLUMNS_MAX = 5
# For a pair of nodes, time is to scale between these multiples of the median gap between rows.
GAP_MIN, GAP_MAX = 0.5, 4


def history(
    trace: Trace, fields: Mapping[str, Sequence[str]], times: list[float], arrows: list[Any], notes: Mapping[int, str]
) -> dict[str, Any] | None:
    """What `_history.js` draws, or None if the cluster view suits the trace better."""
    pairs = [(arrow["from"], arrow["to"]) for arrow in arrows]
    # Count requests twice, so that a client stands next to its server.
    pairs += [pair for pair in pairs if pair[0] in trace.clients]
    active = {name for row in trace.rows if row[1] != "start" for name in row[2:4]}
    names = [name for name in (*trace.nodes, *trace.clients) if name in active]
    # With as many links as nodes, the links form a loop, and arrows would tangle.
    if not 0 < len(set(map(frozenset, pairs))) < len(names) <= COLUMNS_MAX:
        return None
    columns = min(permutations(names), key=lambda order: sum(abs(order.index(a) - order.index(b)) for a, b in pairs))
    hues = dict.fromkeys(columns, 0) | {columns[0]: 1, columns[-1]: 2}
    times = sorted({*times, *(arrow[end] or times[0] for arrow in arrows for end in ("sent", "arrived"))})
    usual_s = median([b - a for a, b in pairwise(times)] or [1])
    rows: list[dict[str, Any]] = []
    depth, before = 0.0, dict.fromkeys(trace.nodes, "")
    for previous_s, at_s in pairwise([times[0], *times]):
        event = trace.index_at(at_s + 1e-9)
        nodes = trace.state(event).items()
        states = {node: phrases(state, [*ROLE_FIELDS, *fields[node]]) for node, state in nodes}
        row = {"at": at_s, "event": event, "states": states, "leaders": [n for n, one in nodes if leads(one)]}
        gap = 1 if trace.untimed or len(columns) > 2 else (at_s - previous_s) / usual_s
        depth += min(max(gap, GAP_MIN), GAP_MAX)
        badges = {node: _badge(state, fields[node]) for node, state in nodes}
        row["owners"] = {n: n if leads(one) else badges[n] for n, one in nodes if leads(one) or badges[n] in columns}
        row["badges"], before = dict(sorted(badges.items() - before.items())), badges
        rows.append(row | {"depth": depth, "skips": gap > GAP_MAX, "tick": _("{t} ms", t=number(at_s * 1000, 0))})
    row_at = {at_s: i for i, at_s in enumerate(times)}
    arrows = [{"hue": hues[a["from"]]} | a | {end: row_at.get(a[end]) for end in ("sent", "arrived")} for a in arrows]
    ends = [end for a in arrows for end in ((a["from"], a["sent"]), (a["to"], a["arrived"] or 0))]
    view: dict[str, Any] = {"timers": [], "notes": [], "slow": _("slow network")}
    for event, text in notes.items():
        if (node := trace[event].node) in columns and (due := row_at.get(trace[event].at_s)) is not None:
            since = max((i for name, i in ends if name == node and i < due), default=0)
            spare = 0 if trace[event].kind == "timer" else _spare(trace, event)
            kind = "notes" if spare is None else "timers"
            view[kind].append({"node": node, "text": text, "since": since, "due": due, "spare": spare})
    return view | {"columns": columns, "hues": hues, "rows": rows, "arrows": arrows}


def _spare(trace: Trace, event: int) -> float | None:
    """The fraction of a running timer that's left when this event restarts it, or None if it restarts none."""
    now = trace[event]
    last = max((i for i in trace.timers if i < event and trace[i].node == now.node), default=-1)
    due_s = max((trace.timers.get(last, {}).get(name) or 0 for name in trace.timers.get(event, ())), default=0)
    return (due_s - now.at_s) / (due_s - trace[last].at_s) if due_s > now.at_s and not trace.untimed else None


def _badge(state: Mapping[str, Any], fields: Sequence[str]) -> str:
    """What marks a new state on a lifeline: the name of an icon, or a short value such as a counter."""
    if leads(state):
        return "lock" if state.get("holds") else "crown"
    return next((str(state[one]) for one in fields if state.get(one) and len(str(state[one])) < 3), "")
