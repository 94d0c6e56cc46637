"""Run the cells of a chapter that use `db`, against real PostgreSQL and against its recording."""

import re
import time

import pytest

from faultlab.authoring import build
from faultlab.authoring.markdown import language_of
from faultlab.live.postgres.lab import PostgresLab
from faultlab.live.postgres.recorded import RecordedLab, recorded_sessions

PICTURE = re.compile(r"^(from faultlab\.widgets import|\w+_panel\(|asynchronous = |synchronous = )", re.MULTILINE)

with_each_lab = pytest.mark.parametrize(
    "lab",
    [pytest.param(PostgresLab, marks=pytest.mark.server), lambda **_options: RecordedLab(recorded_sessions())],
    ids=["real", "recorded"],
)


def wait_until(condition):
    deadline_s = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline_s
        time.sleep(0.02)


def cells(name):
    """The code of a chapter, without pictures and without the failovers, which `recorded_failovers` has."""
    source = build.read_source(build.ROOT / build.CHAPTERS / f"{name}.md", build.ROOT).notebook.cells
    code = [cell.source for cell in source if cell.cell_type == "code" and language_of(cell) != "ru"]
    return [source for source in code if not PICTURE.search(source)]


def shown(name, lab):
    """What the cells that ask the laboratory show, in order."""
    names, found = {"db": lab}, []
    for source in cells(name):
        if not re.search(r"\bdb\b", source) or "postgres_lab" in source:
            continue
        *before, last = source.rstrip().splitlines()
        exec("\n".join(before), names)
        if re.match(r"\w+ = ", last):
            exec(last, names)
        else:
            found.append(repr(eval(last, names)))
    return found
