"""A story as a sequence diagram: a column for each node that takes part, and a row for each moment with a caption."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import permutations
from typing import Any

from faultlab.i18n import _
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._looks import ROLE_FIELDS, phrases

COLUMNS_MAX = 5


def history(
    trace: Trace, fields: Mapping[str, Sequence[str]], times: Sequence[float], arrows: Sequence[dict[str, Any]]
) -> dict[str, Any] | None:
    """What `_history.js` draws, or None if the cluster view suits the trace better."""
    pairs = [(arrow["from"], arrow["to"]) for arrow in arrows if not arrow.get("brief")]
    # Count requests twice, so that a client stands next to its server.
    pairs += [pair for pair in pairs if pair[0] in trace.clients]
    active = {name for row in trace.rows if row[1] != "start" for name in row[2:4]}
    names = [name for name in (*trace.nodes, *trace.clients) if name in active]
    if not pairs or len(names) > COLUMNS_MAX:
        return None
    columns = min(permutations(names), key=lambda order: sum(abs(order.index(a) - order.index(b)) for a, b in pairs))
    rows: list[dict[str, Any]] = []
    for at_s in times:
        event = trace.index_at(at_s)
        states = {node: phrases(state, [*ROLE_FIELDS, *fields[node]]) for node, state in trace.state(event).items()}
        rows.append({"at": at_s, "event": event, "states": states})
    if len(times) > 1 and any(row[1] == "send" and times[-2] < row[0] < times[-1] for row in trace.rows):
        rows.insert(-1, rows[-2] | {"at": (times[-2] + times[-1]) / 2, "note": _("and so on")})
    return {"columns": columns, "rows": rows, "arrows": arrows}
