"""Run a notebook cell in a sandboxed worker, and notice if it hangs or kills the worker."""

from dataclasses import dataclass, field
from typing import NamedTuple

from autograder.sandbox import watch
from autograder.sandbox.fair_time import Deadline
from autograder.sandbox.kernel import NOTE_CHARS_MAX, NOTES_MAX
from autograder.sandbox.process import LAUNCH_TIMEOUT_S, Message, ProcessEnded, SandboxedProcess
from faultlab.sim import hangs

GRACE = 1.1  # the worker stops a cell at its limit, and needs time to say so


class _Note(NamedTuple):
    """A magic or shell command that ran differently than it would in a kernel."""

    kind: str  # "skipped", "failed", "stopped", or "once"
    code: str
    error: str


@dataclass
class CellResult:
    """The result of running one cell. `error` has the keys "type", "message", and "traceback"."""

    id: str
    ok: bool = False
    error: dict[str, str] | None = None
    stdout: str = ""
    stderr: str = ""
    notes: list[_Note] = field(default_factory=list)
    hang: hangs.Hang | None = None  # where some code was stopped while the cell ran
    stopped_line: int = 0  # the cell's own line, if that also ended the cell


def run_cell(process: SandboxedProcess, id_: str, source: str, cell_wall_s: float) -> CellResult:
    """Run one cell. Raises ProcessEnded if it hangs, kills the process, or breaks the protocol."""
    patience = watch.patience()  # the caller has already scaled the limit by this
    deadline = Deadline(cell_wall_s * GRACE, patience)
    # These events reset the deadline, to exclude IPython's startup. Learners can forge them, so each works only once.
    timeouts_s = {"starting": cell_wall_s + LAUNCH_TIMEOUT_S, "started": cell_wall_s * GRACE}
    process.send(
        {"op": "run_cell", "id": id_, "source": source, "timeout_s": cell_wall_s, "cpu_s": cell_wall_s / patience}
    )
    while True:
        message = process.receive(max(0.0, deadline.left_s()))
        if message is None:
            if deadline.left_s() > 0:
                continue
            process.kill("killed: wall time", f"the cell ran longer than {cell_wall_s:g} s")
            raise ProcessEnded(process.reason() or "killed: wall time", process.detail())
        event = str(message.get("ev"))
        if event in timeouts_s:
            deadline = Deadline(timeouts_s.pop(event), patience)
        # An earlier cell's threads may still be sending messages.
        if event == "cell" and message.get("id") == id_:
            return _cell_result(id_, message)


def _cell_result(id_: str, message: Message) -> CellResult:
    """Coerce an untrusted message to a well-typed result."""
    error = None
    if isinstance(message.get("error"), dict):
        error = {key: str(message["error"].get(key, "")) for key in ("type", "message", "traceback")}
    notes = []
    if isinstance(message.get("notes"), list):
        for note in message["notes"][:NOTES_MAX]:
            if isinstance(note, list) and len(note) == len(_Note._fields):
                notes.append(_Note(*(str(part)[:NOTE_CHARS_MAX] for part in note)))
    ok = message.get("ok") is True and error is None
    stdout, stderr = str(message.get("stdout", "")), str(message.get("stderr", ""))
    hang, line = hangs.parse(message.get("hang")), message.get("stopped_line")
    return CellResult(id_, ok, error, stdout, stderr, notes, hang, line if hang and type(line) is int else 0)
