"""A shortcut to the learner's step, for when the demos above it take longer than its checks.

The preview leaves out the demos' calls, but keeps their definitions. Its verdicts are only for display:
the step is judged again after the real cells, and that's what goes into the grade.
"""

import ast
from collections.abc import Mapping, Sequence
from dataclasses import replace

from autograder.judge.ahead import CellRuns, EarlyVerdict
from autograder.judge.job import Job
from autograder.judge.runner import Cell
from autograder.lab.scheduler import Item

SLOW_CELL_S = 0.05
SAVING_MIN_S = 0.25  # about what the preview's own sandbox takes to start

Durations = dict[str, float]  # in seconds, by a cell's source


def durations(job: Job, runs: CellRuns, verdicts: Mapping[int, EarlyVerdict]) -> Durations:
    of_tests = {job.cells[position].source: early.seconds for position, early in verdicts.items()}
    return of_tests | {source: seconds for (_position, source), (_run, seconds) in runs.items()}


def preview_of(job: Job, step: Sequence[Item], items: Sequence[Item], previous: Durations) -> Job | None:
    """Return the job without its slow demos, or None if that wouldn't have paid off on the previous click."""
    cells, saved_s = list(job.cells), 0.0
    for position, cell in enumerate(job.cells[: step[-1].position] if step else []):
        if cell.grade_id is None and previous.get(cell.source, 0) > SLOW_CELL_S:
            cells[position] = Cell(_without_calls(cell.source))
            if cells[position] != cell:
                saved_s += previous[cell.source]
    pools = {item.pool for item in step}  # whichever check comes first pays for its whole pool
    repeated_s = sum(previous.get(job.cells[item.position].source, 0) for item in items if item.pool in pools)
    return replace(job, cells=cells) if saved_s > max(repeated_s, SAVING_MIN_S) else None


def _without_calls(source: str) -> str:
    """Cut off the calls, and the loops of calls, at the end of a cell. The other lines keep their numbers."""
    try:
        statements = ast.parse(source).body
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return source
    lines = source.split("\n")
    while statements and _is_call(statements[-1]) and statements[-1].col_offset == 0:
        del lines[statements.pop().lineno - 1 :]
    return "\n".join(lines)


def _is_call(statement: ast.stmt) -> bool:
    match statement:
        case ast.Try(body, orelse=[], finalbody=[]) | ast.For(body=body, orelse=[]):
            return all(map(_is_call, body))
        case ast.Expr(ast.Call(ast.Name(name))):
            return name not in ("setattr", "exec")
    return False
