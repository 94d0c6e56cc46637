"""Divides the tests among machines (`--shard`) and among each machine's workers.

The unit of work is a file, because its tests share fixtures. Workers take the longest units first, so that they finish
at about the same time.
"""

from __future__ import annotations

import argparse
import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass

import pytest
from xdist.scheduler import LoadFileScheduling

from tests.runner.durations import Durations

# In these files, the cases are slow and independent, so each `[case]` is a unit of its own.
SPLIT_BY_CASE = ("tests/browser/test_notebooks.py", "tests/browser/test_every_panel.py")
# Playwright keeps an event loop running in its thread, and other tests can't start their own beside it.
RUN_LAST = "tests/browser/"


@dataclass(frozen=True)
class Shard:
    number: int
    count: int

    @classmethod
    def parse(cls, text: str) -> Shard:
        match = re.fullmatch(r"([0-9]+)/([0-9]+)", text)
        if not match or not 1 <= int(match[1]) <= int(match[2]):
            raise argparse.ArgumentTypeError(f"expected a shard such as 2/4, not {text!r}")
        return cls(int(match[1]), int(match[2]))


def unit_of(test_id: str) -> str:
    file = test_id.partition("::")[0]
    if file in SPLIT_BY_CASE:
        return file + test_id.partition("[")[2]
    return file


def unit_seconds(test_ids: Iterable[str], durations: Durations) -> dict[str, float]:
    seconds: dict[str, float] = defaultdict(float)
    for test_id in test_ids:
        seconds[unit_of(test_id)] += durations.total_s([test_id])
    return seconds


def units_in_shard(seconds: dict[str, float], shard: Shard) -> set[str]:
    """A shard is a run of neighboring units, so that few shards need the same fixtures, such as the site."""
    shard_s = sum(seconds.values()) / shard.count
    chosen = set()
    start_s = 0.0
    for unit in sorted(seconds):
        middle_s = start_s + seconds[unit] / 2
        if int(middle_s / shard_s) + 1 == shard.number:
            chosen.add(unit)
        start_s += seconds[unit]
    return chosen


class ByUnit(LoadFileScheduling):
    def _split_scope(self, nodeid: str) -> str:
        return unit_of(nodeid)


class Scheduler:
    def __init__(self, durations: Durations) -> None:
        self.durations = durations

    # A wrapper, so that it sees only the tests that are left after `-k`, `-m`, and `thorough`.
    @pytest.hookimpl(wrapper=True)
    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]):
        result = yield
        seconds = unit_seconds((item.nodeid for item in items), self.durations)
        if shard := config.getoption("shard"):
            chosen = units_in_shard(seconds, shard)
            config.hook.pytest_deselected(items=[item for item in items if unit_of(item.nodeid) not in chosen])
            items[:] = [item for item in items if unit_of(item.nodeid) in chosen]
        # A serial run keeps the order of its arguments, which `make quick` and `make mutants` rely on.
        if hasattr(config, "workerinput"):
            items.sort(key=lambda item: -seconds[unit_of(item.nodeid)])
        items.sort(key=lambda item: item.nodeid.startswith(RUN_LAST))
        return result

    @pytest.hookimpl(optionalhook=True)
    def pytest_xdist_make_scheduler(self, config: pytest.Config, log: object) -> ByUnit:
        # Otherwise, xdist would start with the units that have the most tests.
        config.option.loadscopereorder = False
        return ByUnit(config, log)
