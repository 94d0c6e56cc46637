"""A story as a sequence diagram: a column for each node that takes part, and a row for each moment that matters."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import permutations
from typing import Any

from faultlab.i18n import _, number
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._looks import ROLE_FIELDS, leads, phrases

COLUMNS_MAX = 5


def history(
    trace: Trace, fields: Mapping[str, Sequence[str]], times: Sequence[float], arrows: Sequence[dict[str, Any]]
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
    times = sorted({*times, *(arrow[end] or 0.0 for arrow in arrows for end in ("sent", "arrived"))})
    quiet_s = max(times[:-1], default=0)
    gap_s = times[-1] - quiet_s
    # A long final stretch gets more rows, with room to say what fills it.
    filler = [quiet_s + gap_s * share for share in (0.25, 0.5, 0.75) if gap_s > quiet_s > 0]
    times = sorted(times + filler)
    rows: list[dict[str, Any]] = []
    for at_s in times:
        event = trace.index_at(at_s)
        nodes = trace.state(event).items()
        states = {node: phrases(state, [*ROLE_FIELDS, *fields[node]]) for node, state in nodes}
        rows.append({"at": at_s, "event": event, "states": states, "leaders": [n for n, one in nodes if leads(one)]})
        rows[-1]["tick"] = "⋮" if at_s in filler else _("{t} ms", t=number(at_s * 1000, 0))
    if filler:
        busy = any(one.at_s > quiet_s for one in trace.of("send"))
        rows[-3]["gap"] = _("and so on") if busy else _("{t} ms of silence", t=number(gap_s * 1000, 0))
    row_at = {at_s: i for i, at_s in enumerate(times)}
    arrows = [arrow | {end: row_at.get(arrow[end]) for end in ("sent", "arrived")} for arrow in arrows]
    return {"columns": columns, "rows": rows, "arrows": arrows, "violated": bool(trace.violated)}
