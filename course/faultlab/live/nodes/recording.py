"""A stored drill on the reference Raft, for places that can't start processes, such as a browser.

To record a new one, run `python -m faultlab.live.nodes.drill`.
"""

from __future__ import annotations

import gzip
import json
from dataclasses import replace
from pathlib import Path
from typing import Any

from faultlab.live.nodes import delta
from faultlab.live.nodes.report import DrillReport, Failover
from faultlab.sim.history import from_json, to_json
from faultlab.sim.messages import msg
from faultlab.sim.trace import GONE, Trace

PATH = Path(__file__).with_name("drill.json.gz")


def save(report: DrillReport, path: Path = PATH) -> None:
    """Store a report. A trace's own JSON repeats the whole log at each change, so we store the changes as deltas."""
    trace = report.trace
    latest: dict[tuple[str, str], Any] = {}
    changes: dict[int, dict[str, Any]] = {}
    for index, fields in sorted(trace.changes.items()):
        for name, value in fields.items():
            field = trace[index].node, name
            if value is GONE:
                changes.setdefault(index, {})[name] = GONE
            else:
                changes.setdefault(index, {})[name] = delta.diff(latest.get(field), value)
                latest[field] = value
    data = {
        "trace": replace(trace, changes={}, _checkpoints={}).to_json(),
        "changes": changes,
        "history": to_json(report.history),
        "failovers": report.failovers,
    }
    path.write_bytes(gzip.compress(json.dumps(data, separators=(",", ":")).encode(), mtime=0))


def load(path: Path = PATH) -> DrillReport:
    """The stored report, marked as a recording."""
    data = json.loads(gzip.decompress(path.read_bytes()))
    failovers = [Failover(*row) for row in data["failovers"]]
    return DrillReport(from_json(data["history"]), failovers, lambda: _trace(data), recorded=True)


def _trace(data: dict[str, Any]) -> Trace:
    trace = Trace.from_json(data["trace"])
    latest: dict[tuple[str, str], Any] = {}
    changes: dict[int, dict[str, Any]] = {}
    for index, fields in data["changes"].items():
        changed = changes[int(index)] = {}
        for name, change in fields.items():
            field = trace[int(index)].node, name
            if change == GONE:
                changed[name] = GONE
            else:
                changed[name] = latest[field] = delta.patch(latest.get(field), change)
    return replace(trace, changes=changes, title=msg("Recording of the reference Raft"))
