"""Make targets, and the variables that a user can set (written as `TESTS=`), in the section `[make]`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import autograder

MAKEFILE = Path(autograder.__file__).parents[1] / "Makefile"
BUILT_IN = {"CURDIR", "MAKE", "MAKEFILE_LIST"}


def entries() -> Iterator[tuple[str, str]]:
    text = MAKEFILE.read_text("utf-8")
    internal = {*re.findall(r"^(\w+) *:?=", text, re.MULTILINE), *BUILT_IN}
    variables = set(re.findall(r"\$\(([A-Z_]+)\)", text)) - internal
    yield from (("", target) for target in re.findall(r"^([a-z][\w-]*):(?!=)", text, re.MULTILINE))
    yield from (("", f"{name}=") for name in sorted(variables))


def problem(_subject: str, name: str) -> str | None:
    return None if ("", name) in entries() else "missing"
