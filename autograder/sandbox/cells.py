"""Run notebook cells in a sandboxed worker, even if they hang or kill it."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from autograder.sandbox.kernel import NOTE_CHARS_MAX, NOTES_MAX
from autograder.sandbox.process import LAUNCH_TIMEOUT_S, Message, ProcessEnded, SandboxedProcess


@dataclass
class CellResult:
    """What became of one cell. `error` holds type, message and traceback.

    `notes` has (kind, what, error) for each magic or shell command that ran differently than in a kernel.
    """

    id: str
    ok: bool = False
    error: dict[str, str] | None = None
    stdout: str = ""
    stderr: str = ""
    # Set by `run_notebook_cells` for a cell that was skipped or killed the process.
    ended: str | None = None
    detail: str = ""
    notes: list[tuple[str, ...]] = field(default_factory=list)


def run_cell(process: SandboxedProcess, id_: str, source: str, cell_wall_s: float) -> CellResult:
    """Run one cell. ProcessEnded if it hangs, ends the process or answers nonsense."""
    deadline_s = time.monotonic() + cell_wall_s
    # The start of IPython is not the cell's time. Each word counts once: the learner's code can say them too.
    allowances_s = {"starting": cell_wall_s + LAUNCH_TIMEOUT_S, "started": cell_wall_s}
    process.send({"op": "run_cell", "id": id_, "source": source, "timeout_s": cell_wall_s})
    while True:
        message = process.receive(max(0.0, deadline_s - time.monotonic()))
        if message is None:
            process.kill("killed: wall time", f"the cell ran longer than {cell_wall_s:g} s")
            raise ProcessEnded(process.reason() or "killed: wall time", process.detail())
        if (allowed_s := allowances_s.pop(str(message.get("ev")), None)) is not None:
            deadline_s = time.monotonic() + allowed_s
        # Threads of an earlier cell may speak too; only the answer to this cell counts.
        if message.get("ev") == "cell" and message.get("id") == id_:
            return _cell_result(id_, message)


def _cell_result(id_: str, message: Message) -> CellResult:
    """What a learner's process wrote, as what it should be, whatever it is."""
    error = message.get("error")
    if isinstance(error, dict):
        error = {key: str(error.get(key, "")) for key in ("type", "message", "traceback")}
    else:
        error = None
    return CellResult(
        id_,
        message.get("ok") is True and error is None,
        error,
        str(message.get("stdout", "")),
        str(message.get("stderr", "")),
        notes=_notes(message.get("notes")),
    )


def _notes(notes: object) -> list[tuple[str, ...]]:
    kept = notes[:NOTES_MAX] if isinstance(notes, list) else []
    well_formed = [note for note in kept if isinstance(note, list) and len(note) == 3]
    return [tuple(str(part)[:NOTE_CHARS_MAX] for part in note) for note in well_formed]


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
