"""`pytest --progress`: an estimate up front and a status line every half minute, instead of thousands of dots."""

from __future__ import annotations

import time
from collections.abc import Sequence

import pytest

from tests.runner.durations import Durations

INTERVAL_S = 30
# The first few tests say little about the machine's speed, so the estimate starts out trusting the record this much.
PRIOR_S = 120


def approximately(seconds: float) -> str:
    if seconds < 60:
        return "less than a minute"
    return f"about {round(seconds / 60)} min"


class Progress:
    def __init__(self, config: pytest.Config, durations: Durations) -> None:
        self.config = config
        self.durations = durations
        self.workers = config.getoption("numprocesses") or 1
        self.total = 0
        self.total_s = 0.0
        self.finished = 0
        self.finished_expected_s = 0.0
        self.finished_actual_s = 0.0
        self.failed: set[str] = set()
        self.started_at = self.reported_at = time.monotonic()

    def write(self, line: str, **markup: bool) -> None:
        terminal = self.config.pluginmanager.get_plugin("terminalreporter")
        terminal.write_line(line, **markup)
        terminal.flush()

    def remaining_s(self) -> float:
        slowdown = (self.finished_actual_s + PRIOR_S) / (self.finished_expected_s + PRIOR_S)
        return (self.total_s - self.finished_expected_s) * slowdown / self.workers

    def start(self, test_ids: Sequence[str]) -> None:
        if self.total or not test_ids:
            return
        self.total = len(test_ids)
        self.total_s = self.durations.total_s(test_ids)
        estimate = approximately(self.remaining_s())
        self.write(f"Tests to run: {self.total:,}. This takes {estimate} on a fast machine.", bold=True)
        if self.remaining_s() > 5 * 60:
            self.write("To test only what you've changed, in under a minute, use `make quick`.")
        self.reported_at = time.monotonic()

    def status(self) -> str:
        minutes, seconds = divmod(int(time.monotonic() - self.started_at), 60)
        return (
            f"[{minutes:2}:{seconds:02}] {self.finished_expected_s / self.total_s:4.0%} done, "
            f"{approximately(self.remaining_s())} left "
            f"({self.finished:,} of {self.total:,} tests, {len(self.failed)} failed)"
        )

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        self.start([item.nodeid for item in session.items])

    @pytest.hookimpl(optionalhook=True)
    def pytest_xdist_node_collection_finished(self, ids: Sequence[str]) -> None:
        self.start(ids)

    @pytest.hookimpl(wrapper=True)
    def pytest_report_teststatus(self, report: pytest.TestReport):
        category, letter, word = yield
        if not report.skipped and self.config.get_verbosity() <= 0:
            return category, "", ""
        return category, letter, word

    @pytest.hookimpl(trylast=True)
    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.finished_actual_s += report.duration
        if report.failed and report.nodeid not in self.failed:
            self.failed.add(report.nodeid)
            self.write(f"FAILED {report.nodeid}", red=True)
        if report.when != "teardown":
            return
        self.finished += 1
        self.finished_expected_s += self.durations.total_s([report.nodeid])
        if time.monotonic() - self.reported_at >= INTERVAL_S:
            self.reported_at = time.monotonic()
            self.write(self.status())
