"""What holds for every test: English is spoken, the browser comes last, and what is thorough waits to be asked for.

Playwright keeps an event loop in the thread as long as its browser is open; a test that starts one of its own could not
run beside it. pytest-xdist hands out the tests in the order in which they are collected, so this holds for each worker.
"""

from __future__ import annotations

import gc
import os
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest
from hypothesis import settings
from xdist.scheduler import LoadFileScheduling

from faultlab import i18n
from faultlab.live.conda import cache_folder
from tests.sampling import THOROUGH, examples

settings.register_profile("course", max_examples=examples(100))
settings.load_profile("course")

# Tests that change HOME still share one copy of each downloaded server.
os.environ["FAULTLAB_PROGRAMS"] = str(cache_folder())

HERE = Path(__file__).parent
# Files whose cases take long and do not lean on each other: each `[case]` may go to another worker.
SPREAD = ("tests/browser/test_notebooks.py", "tests/browser/test_every_panel.py")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    browser = HERE / "browser"
    items.sort(key=lambda item: browser in item.path.parents)
    if not THOROUGH:
        left_out = [item for item in items if item.get_closest_marker("thorough")]
        config.hook.pytest_deselected(items=left_out)
        items[:] = [item for item in items if not item.get_closest_marker("thorough")]


def pytest_runtest_teardown(item: pytest.Item, nextitem: pytest.Item | None) -> None:
    """What a file leaves in memory (modules, caches) is not looked through again: a whole collection of garbage takes
    seconds in the end, and a time limit that a test has set runs meanwhile."""
    if nextitem is not None and nextitem.path != item.path:
        gc.collect()
        gc.freeze()


class ByFile(LoadFileScheduling):
    """A file's tests share what they set up, so they stay with one worker."""

    def _split_scope(self, nodeid: str) -> str:
        file = super()._split_scope(nodeid)
        return file + nodeid.partition("[")[2] if file in SPREAD else file


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: object) -> ByFile:
    return ByFile(config, log)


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
