"""`pytest --tier`: every test is in exactly one tier, which has a make target of its own.

The fast tier, which `make test` runs, depends only on paths and markers, so it's the same on every machine and for
every change. It has the tests that nothing below calls slow, plus those marked `essential`, but none marked `server`.
"""

from __future__ import annotations

import os
from collections.abc import Collection
from fnmatch import fnmatchcase
from pathlib import Path

import pytest
from xdist.workermanage import WorkerController

from tests.sampling import THOROUGH

FAST, COURSE, GRADING, SERVERS, BROWSER = TIERS = ("fast", "course", "grading", "servers", "browser")
SELECTIONS: dict[str, tuple[str, ...]] = {tier: (tier,) for tier in TIERS} | {"rest": TIERS[1:], "all": TIERS}
AUTO = "auto"

SLOW_MARKERS = {"slow", "sandbox", "browser"}
# Using one of these counts as the `server` marker.
SERVER_FIXTURES = {"postgres", "postgres_server"}
# These are slow as a whole. The `slow` marker would also hide them from `make quick`.
SLOW_PATHS = (
    "tests/binder/*",
    "tests/browser/*",
    "tests/browser_python/*",
    "tests/hub/*",
    "tests/installed/*",
    "tests/grading/calibration/test_correct_solutions.py",
    "tests/grading/calibration/test_ledger_answers.py",
    "tests/grading/calibration/test_mutants.py",
    "tests/grading/calibration/test_penalties.py",
    "tests/grading/calibration/test_snippets.py",
    "tests/grading/calibration/test_step_audit.py",
    "tests/grading/lab/test_examples.py",
    "tests/notebooks/test_*_steps.py",
    "tests/unit/live/test_untrusted_postgres.py",
    "tests/unit/project/test_touched.py",
    "tests/unit/web/test_pages.py",
)
# Where a slow test goes. The default is COURSE.
PATHS_BY_TIER = {
    BROWSER: ("tests/browser_python/*", "tests/unit/web/*"),
    GRADING: ("tests/grading/*", "tests/compatibility/*"),
    SERVERS: ("tests/unit/live/*", "tests/hub/*", "tests/binder/*", "tests/installed/*", "tests/unit/project/*"),
}


def matches(path: str, patterns: Collection[str]) -> bool:
    return any(fnmatchcase(path, pattern) for pattern in patterns)


def tier_of(path: str, markers: Collection[str]) -> str:
    if "server" in markers:
        return SERVERS
    is_slow = not SLOW_MARKERS.isdisjoint(markers) or matches(path, SLOW_PATHS)
    if "essential" in markers or not is_slow:
        return FAST
    if "browser" in markers:
        return BROWSER
    for tier, patterns in PATHS_BY_TIER.items():
        if matches(path, patterns):
            return tier
    return COURSE


def tier_of_item(item: pytest.Item) -> str:
    markers = {marker.name for marker in item.iter_markers()}
    if not SERVER_FIXTURES.isdisjoint(getattr(item, "fixturenames", ())):
        markers.add("server")
    return tier_of(item.nodeid.partition("::")[0], markers)


def is_all_slow(root: Path, path: str) -> bool:
    return matches(path, SLOW_PATHS) and "mark.essential" not in (root / path).read_text("utf-8")


def selection_of(config: pytest.Config) -> str:
    """The selection that `--tier` names. "auto" is the fast tier, unless other options ask for particular tests."""
    if hasattr(config, "workerinput"):
        return config.workerinput["tier"]
    if config.getoption("tier") != AUTO:
        return config.getoption("tier")
    has_paths = config.args_source == pytest.Config.ArgsSource.ARGS
    has_filter = any(config.getoption(name, None) for name in ("keyword", "markexpr", "lf"))
    needs_every_test = THOROUGH or config.getoption("record_durations")
    return "all" if has_paths or has_filter or needs_every_test else FAST


class TierFilter:
    def __init__(self, config: pytest.Config) -> None:
        self.selection = selection_of(config)
        self.has_browser = not config.getoption("without_browser")

    @pytest.hookimpl(optionalhook=True)
    def pytest_configure_node(self, node: WorkerController) -> None:
        node.workerinput["tier"] = self.selection

    def pytest_ignore_collect(self, collection_path: Path, config: pytest.Config) -> bool | None:
        """Spare the fast tier from importing the slow files that can't have a test for it."""
        if self.selection != FAST or not collection_path.match("test_*.py"):
            return None
        path = Path(os.path.relpath(collection_path, config.rootpath)).as_posix()
        return True if is_all_slow(config.rootpath, path) else None

    def is_selected(self, item: pytest.Item) -> bool:
        if item.get_closest_marker("browser") and not self.has_browser:
            return False
        return tier_of_item(item) in SELECTIONS[self.selection]

    # Last, because a folder's conftest.py may add markers.
    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        selected, deselected = [], []
        for item in items:
            (selected if self.is_selected(item) else deselected).append(item)
        config.hook.pytest_deselected(items=deselected)
        items[:] = selected

    # This is the only hook that runs after pytest's own summary.
    def pytest_unconfigure(self, config: pytest.Config) -> None:
        if hasattr(config, "workerinput"):
            return
        if not self.has_browser:
            print("Skipped the browser tests because Chromium wasn't found. Install it to run them.")
        if self.selection == FAST:
            print("Left out the slow course, grading, server, and browser tests. To run them, use `make test-rest`.")
