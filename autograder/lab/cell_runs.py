"""A chapter's kernel remembers the last run of each cell, because the kernel outlives the page that shows it.

1. It announces each run to every open tab. A reloaded page asks for all of them again, with their outputs, so it never
   has to repeat a lab's step to find out what happened.
2. Before a cell runs again, it stops the servers that the cell started last time.

The extension's kernel-runs.js calls `announce_runs`, and cell-status.js decides what's out of date.
"""

import functools
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from IPython import get_ipython
from IPython.core.interactiveshell import ExecutionInfo, ExecutionResult, InteractiveShell

from faultlab.authoring.chapter_cells import LABS_PACKAGE, STOP_METHODS, defined_and_used

MIME = "application/vnd.faultlab.runs+json"
SERVER_PACKAGES = (LABS_PACKAGE, "distributed")
OUTPUT_TYPES = ("stream", "display_data", "execute_result", "error")


@dataclass
class Run:
    cell_id: str
    source: str
    count: int = 0
    changed_at: int = 0  # the count of the first run with this code and these inputs
    failed: bool = False
    inputs: dict[str, list[str]] = field(default_factory=dict)  # for each name it read, the cells that set that value
    input_versions: dict[str, int] = field(default_factory=dict)
    values: dict[str, object] = field(default_factory=dict)  # what it assigned
    servers: list[object] = field(default_factory=list)
    outputs: list[dict[str, object]] = field(default_factory=list)

    def describe(self) -> dict[str, object]:
        return {
            "id": self.cell_id,
            "source": self.source,
            "count": self.count,
            "changedAt": self.changed_at,
            "failed": self.failed,
            "inputs": self.inputs,
            "defines": list(self.values),
            "outputs": self.outputs,
        }


class Recorder:
    def __init__(self, shell: InteractiveShell) -> None:
        self.shell = shell
        self.runs: dict[str, Run] = {}
        self._current: Run | None = None
        self._defined: set[str] = set()
        self._earlier_values: list[object] = []
        shell.events.register("pre_run_cell", self._before)
        shell.events.register("post_run_cell", self._after)

    def keep_outputs(self, send: Callable[..., Any]) -> Callable[..., Any]:
        """Wrap the kernel's `Session.send`, which is the only place that sees every kind of output."""

        def send_and_keep(*args: Any, **kwargs: Any) -> Any:
            message = send(*args, **kwargs)
            if self._current and message and message["header"]["msg_type"] in OUTPUT_TYPES:
                # nbformat has a function for this, but importing it would delay a chapter's first panel by 0.3 s.
                output = {key: value for key, value in message["content"].items() if key != "transient"}
                self._current.outputs.append(output | {"output_type": message["header"]["msg_type"]})
            return message

        return send_and_keep

    def announce(self, runs: list[Run]) -> None:
        """Update a display that no cell has, which reaches every tab and shows nothing."""
        overwritten = {
            run.cell_id: [name for name in run.values if not self._holds(run, name)] for run in self.runs.values()
        }
        news = {"runs": [run.describe() for run in runs], "overwritten": overwritten}
        self.shell.display_pub.publish({MIME: news}, transient={"display_id": MIME}, update=True)

    def _holds(self, run: Run, name: str) -> bool:
        """Whether a name still has the value that this run gave it."""
        return name in run.values and name in self.shell.user_ns and self.shell.user_ns[name] is run.values[name]

    def _before(self, info: ExecutionInfo) -> None:
        if not info.cell_id:
            return
        run = self._current = Run(info.cell_id, info.raw_cell)
        try:
            self._defined, used = defined_and_used(self.shell.transform_cell(run.source))
        except SyntaxError:
            self._defined, used = set(), set()
        for name in used:
            if setters := [other for other in self.runs.values() if self._holds(other, name)]:
                run.inputs[name] = [other.cell_id for other in setters]
                run.input_versions[name] = min(other.changed_at for other in setters)
        self._earlier_values = list(self.shell.user_ns.values())
        previous = self.runs.get(run.cell_id)
        while previous and previous.servers:
            stop_method(previous.servers.pop())()

    def _after(self, result: ExecutionResult | None) -> None:
        run = self._current
        if not run:
            return
        for stream in (sys.stdout, sys.stderr):
            stream.flush()
        self._current = None
        namespace = self.shell.user_ns
        run.count = self.shell.execution_count - 1
        run.failed = not (result and result.success)
        run.values = {name: namespace[name] for name in self._defined if name in namespace}
        # In `lab = db`, the server belongs to the cell that started `db`.
        earlier = set(map(id, self._earlier_values))
        run.servers = [value for value in run.values.values() if id(value) not in earlier and is_server(value)]
        self._earlier_values = []
        previous = self.runs.get(run.cell_id)
        run.changed_at = previous.changed_at if previous and is_repeat(run, previous) else run.count
        self.runs[run.cell_id] = run
        self.announce([run])


def is_repeat(run: Run, previous: Run) -> bool:
    return (run.source, run.input_versions, run.failed) == (previous.source, previous.input_versions, previous.failed)


def is_server(value: object) -> bool:
    return type(value).__module__.startswith(SERVER_PACKAGES) and any(hasattr(value, name) for name in STOP_METHODS)


def stop_method(server: object) -> Callable[[], object]:
    return next(getattr(server, name) for name in STOP_METHODS if hasattr(server, name))


@functools.cache
def recorder() -> Recorder:
    shell: Any = get_ipython()
    started = Recorder(shell)
    shell.kernel.session.send = started.keep_outputs(shell.kernel.session.send)
    return started


def announce_runs() -> None:
    """Start recording in this kernel, if it hasn't yet, and announce every cell's last run."""
    recorder().announce(list(recorder().runs.values()))
