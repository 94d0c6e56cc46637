"""Reads and writes a task's `ranges.md`."""

from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from autograder.calibration.loading import ANSWERS, GateError, Task

HEADER = """\
# Values that earn full marks

Each row changes the reference solution. `python -m autograder.calibration._ranges` writes the third column.

| Setting | Also varied | Full marks | Review |
|---|---|---|---|
"""


class Row(NamedTuple):
    setting: str
    partner: str = ""
    full_marks: str = ""
    review: str = ""


def path_of(task: Task) -> Path:
    return ANSWERS / task.title / "ranges.md"


def read(task: Task) -> list[Row]:
    path = path_of(task)
    lines = path.read_text("utf-8").splitlines() if path.exists() else []
    rows = []
    for number, line in enumerate(lines, 1):
        if not line.startswith("|") or line in HEADER.splitlines():
            continue
        cells = [cell.strip() for cell in line.strip().removeprefix("|").removesuffix("|").split("|")]
        if len(cells) != len(Row._fields):
            raise GateError(f"{path}, line {number}: expected {len(Row._fields)} columns, but found {len(cells)}")
        rows.append(Row(*cells))
    return rows


def write(task: Task, rows: Iterable[Row]) -> None:
    path_of(task).write_text(HEADER + "".join(f"| {' | '.join(row)} |\n" for row in rows), "utf-8")
