"""Settings and fixtures for every test. Tests run in English, and `thorough` ones run only on request."""

from __future__ import annotations

import gc
import os
import signal
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest
from hypothesis import settings

from autograder.judge.job import ALLOCATIONS_PER_COLLECTION
from autograder.sandbox import backends
from faultlab import i18n
from faultlab.live.conda import cache_folder
from tests.sampling import THOROUGH, examples

pytest_plugins = ["tests.runner.plugin"]

settings.register_profile("course", max_examples=examples(100))
settings.load_profile("course")

# Many tests run simulations, so collect garbage as seldom as the grader does.
gc.set_threshold(ALLOCATIONS_PER_COLLECTION)

# Tests that change HOME still share one copy of each downloaded server.
os.environ["FAULTLAB_PROGRAMS"] = str(cache_folder())


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if not THOROUGH:
        left_out = [item for item in items if item.get_closest_marker("thorough")]
        config.hook.pytest_deselected(items=left_out)
        items[:] = [item for item in items if not item.get_closest_marker("thorough")]


def pytest_runtest_setup(item: pytest.Item) -> None:
    # A Mac has no sandbox. CI must have one, so there, these tests run and fail without it.
    is_ci = os.environ.get("CI", "").lower() in ("1", "true")
    if item.get_closest_marker("sandbox") and not is_ci and not has_sandbox():
        pytest.skip("Grading in the sandbox needs Linux with bubblewrap or Landlock.")


@cache
def has_sandbox() -> bool:
    return bool(backends.available())


def pytest_runtest_teardown(item: pytest.Item, nextitem: pytest.Item | None) -> None:
    """What a file leaves in memory (modules, caches) is not looked through again: a whole collection of garbage takes
    seconds in the end, and a time limit that a test has set runs meanwhile."""
    if nextitem is not None and nextitem.path != item.path:
        gc.collect()
        gc.freeze()


@pytest.fixture(autouse=True)
def english(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Whatever a test before it, or the machine's locale, has chosen."""
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    before = i18n._current[:]
    i18n.use_language("en")
    yield
    i18n._current[:] = before


@pytest.fixture
def no_downloads(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    """An empty cache of downloaded servers, with downloads turned off."""
    monkeypatch.setenv("FAULTLAB_PROGRAMS", str(tmp_path / "programs"))
    monkeypatch.setenv("FAULTLAB_DOWNLOADS", "0")
    return cache_folder()


@pytest.fixture
def interruptible() -> Iterator[None]:
    """SIGINT raises KeyboardInterrupt, as in a kernel. In a shell's background job, it starts out ignored."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, before)
