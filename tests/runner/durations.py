"""How long each test takes, including the fixtures that it's the first to use.

`pytest --record-durations` updates the record for the tests that it runs. A stale record makes a run less balanced and
its estimate less accurate, but never changes which tests run.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

import pytest

RECORD = Path("tests", "durations.json")
# Faster tests are left out of the record, which keeps it small. Each counts as their approximate mean.
SHORTEST_RECORDED_S = 0.25
UNRECORDED_S = 0.025


class Durations:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.recorded: dict[str, float] = {}
        if (root / RECORD).exists():
            self.recorded = json.loads((root / RECORD).read_text("utf-8"))

    def total_s(self, test_ids: Iterable[str]) -> float:
        return sum(self.recorded.get(test_id, UNRECORDED_S) for test_id in test_ids)

    def save(self, measured: dict[str, float]) -> None:
        merged = self.recorded | measured
        self.recorded = {
            test_id: round(seconds, 1)
            for test_id, seconds in sorted(merged.items())
            if seconds >= SHORTEST_RECORDED_S and (test_id in measured or self.exists(test_id))
        }
        text = json.dumps(self.recorded, indent=0, ensure_ascii=False)
        (self.root / RECORD).write_text(text + "\n", encoding="utf-8")

    def exists(self, test_id: str) -> bool:
        file, *names = test_id.partition("[")[0].split("::")
        path = self.root / file
        return path.exists() and f"def {names[-1]}(" in path.read_text("utf-8")


class Recorder:
    def __init__(self, durations: Durations) -> None:
        self.durations = durations
        self.measured: dict[str, float] = defaultdict(float)
        self.incomplete: set[str] = set()

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.measured[report.nodeid] += report.duration
        if not report.passed:
            self.incomplete.add(report.nodeid)

    def pytest_sessionfinish(self) -> None:
        # A test that failed or was skipped may have stopped early or waited for a timeout.
        for test_id in self.incomplete:
            del self.measured[test_id]
        self.durations.save(self.measured)
