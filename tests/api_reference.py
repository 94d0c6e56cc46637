"""The API reference for the tests: what its sources declare, and one build that all workers share."""

from __future__ import annotations

import fcntl
import os
import re
from pathlib import Path
from typing import NamedTuple

import pytest

from web import reference

SOURCES = reference.SOURCES
# One directive can list several names, on consecutive lines.
DIRECTIVE = re.compile(r"^(?P<indent> *)\.\. (?P<kind>\w+):: (?P<names>.+(?:\n +\w.*)*)", re.MULTILINE)
OBJECTS = {"function", "class", "exception", "data", "method", "property", "attribute"}


class Name(NamedTuple):
    """A name in a module, such as `explore` or `Trace.at`. It's empty for the module itself."""

    module: str
    path: str = ""

    def __str__(self) -> str:
        return f"{self.module}.{self.path}".removesuffix(".")


def documented() -> set[Name]:
    """Every module, export, and member that has an entry."""
    found = set()
    for page in SOURCES.glob("*.rst"):
        module = owner = ""
        for directive in DIRECTIVE.finditer(page.read_text("utf-8")):
            names = [line.strip().partition("(")[0] for line in directive["names"].splitlines()]
            if directive["kind"] in ("module", "currentmodule"):
                module = names[0]
                found.add(Name(module))
            elif directive["kind"].removeprefix("auto") not in OBJECTS:
                continue
            elif directive["indent"]:
                found.update(Name(module, f"{owner}.{name}") for name in names)
            else:
                owner = names[0]
                found.update(Name(module, name) for name in names)
    return found


def built(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder with the reference's HTML. The first worker builds it, and the others wait."""
    shared = tmp_path_factory.getbasetemp()
    if "PYTEST_XDIST_WORKER" in os.environ:
        shared = shared.parent
    target = shared / "api-reference" / "reference"
    with (shared / "api-reference.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not target.exists():
            reference.build(target)
    return target
