"""Folders whose names look like patterns.

nbgrader hands whole paths to `glob.glob`. In a folder called `Courses [2026]`, or of a student called `Ivanov [2]`, it
then finds nothing, because `[2026]` stands for one character. Here a part of a pattern that is the name of something
there is taken for that name. What a caller has escaped is no such name, and is left alone.
"""

from __future__ import annotations

import glob
import importlib
from types import SimpleNamespace
from typing import Any

from faultlab.workspace.globs import escape_names

# Every module of nbgrader that calls `glob.glob`.
MODULES = (
    "apps.api",
    "apps.validateapp",
    "converters.base",
    "exchange.default.collect",
    "exchange.default.exchange",
    "exchange.default.fetch_feedback",
    "exchange.default.list",
    "exchange.default.release_feedback",
    "utils",
)


def take_names_literally() -> None:
    """Give nbgrader its own `glob` module that does this. The standard library's stays as it is."""
    for name in MODULES:
        importlib.import_module(f"nbgrader.{name}").glob = SimpleNamespace(**vars(glob) | {"glob": _find})


def _find(pathname: Any, *args: Any, **kwargs: Any) -> list[Any]:
    if isinstance(pathname, str) and "[" in pathname:
        pathname = escape_names(pathname)
    return glob.glob(pathname, *args, **kwargs)
