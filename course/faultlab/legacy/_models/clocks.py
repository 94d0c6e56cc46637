"""Released names of `faultlab.models.clocks`."""

from __future__ import annotations

from faultlab.models.clocks import LOCAL, RECEIVE, SEND, Event, Stamp, stamps
from faultlab.sim.trace import AT_NODE, Trace


def trace_stamps(trace: Trace) -> dict[int, Stamp]:
    """Lamport and vector timestamps for each node event in a trace, keyed by event index.

    Every event ticks the clock, even if one handler produces several. Clients don't count as processes. A duplicated
    message carries the timestamp of the original send.
    """
    origin: dict[int, object] = {}
    events, indexes = [], []
    for index, row in enumerate(trace.rows):
        _at_s, kind, node, _other, number, detail = row
        if kind == "duplicate":
            origin[number] = origin.get(detail, detail)
        if kind not in AT_NODE or not node:
            continue
        form = {"send": SEND, "deliver": RECEIVE}.get(kind, LOCAL)
        events.append(Event(node, form, str(origin.get(number, number)) if form != LOCAL else ""))
        indexes.append(index)
    return dict(zip(indexes, stamps(events), strict=True))
