"""The releases whose promises are kept: a folder each, written by that release's own code (`record.py`)."""

from pathlib import Path

import pytest


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "release" in metafunc.fixturenames:
        folders = sorted(path.parent for path in Path(__file__).parent.glob("*/used.txt"))
        metafunc.parametrize("release", folders, ids=[path.name for path in folders], scope="session")
