"""Run a whole notebook in a sandboxed worker, and restart the worker if a cell hangs or kills it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from autograder.sandbox.cells import CellResult, run_cell
from autograder.sandbox.process import ProcessEnded, SandboxedProcess


@dataclass
class NotebookRun:
    """Results by cell id, and the live process that ran every runnable cell (None if no process survived)."""

    results: dict[str, CellResult] = field(default_factory=dict)
    process: SandboxedProcess | None = None
    restarts: int = 0


def run_notebook_cells(
    start: Callable[[], SandboxedProcess],
    cells: Sequence[tuple[str, str]],
    *,
    cell_wall_s: float = 10.0,
    restarts_max: int = 4,
    skip: Mapping[str, str] | None = None,
) -> NotebookRun:
    """Run `(id, source)` cells in order, in a worker created by `start`.

    If a cell hangs or kills the worker, its result says why in `ended`, and the other cells run again in a new worker.
    After `restarts_max` restarts, the remaining cells are reported as not run. `skip` maps the ids of cells to leave
    out to the reason.
    """
    run = NotebookRun()
    left_out = dict(skip or {})
    for id_, reason in left_out.items():
        run.results[id_] = CellResult(id_, ended=reason)
    while run.restarts <= restarts_max:
        process = start()
        killer = _run_until_death(process, cells, left_out, run, cell_wall_s)
        if killer is None:
            run.process = process
            return run
        left_out[killer] = run.results[killer].ended or "exit"
        run.restarts += 1
    for id_, _ in cells:
        run.results.setdefault(
            id_, CellResult(id_, ended="not run", detail="too many cells before it ended the process")
        )
    return run


def _run_until_death(
    process: SandboxedProcess,
    cells: Sequence[tuple[str, str]],
    left_out: Mapping[str, str],
    run: NotebookRun,
    cell_wall_s: float,
) -> str | None:
    """Run the cells that aren't left out. Return the id of the cell that killed the process, or None."""
    for id_, source in cells:
        if id_ in left_out:
            continue
        try:
            result = run_cell(process, id_, source, cell_wall_s)
        except ProcessEnded as ended:
            process.kill()
            run.results[id_] = CellResult(id_, ended=ended.reason, detail=ended.detail)
            return id_
        # Keep the first result, because nondeterministic code may give another on a rerun.
        run.results.setdefault(id_, result)
    return None
