"""A worker of the judge that lives in a sandbox: `sandbox` confines, `runner.py` asks, this file joins them.

It says why a process ended in the learner's language, and turns what a cell printed into bounded notebook outputs.
"""

from __future__ import annotations

import base64
import functools
import itertools
from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from autograder import sandbox
from autograder.judge.runner import CellRun, WorkerFailed
from autograder.sandbox import watch
from autograder.sandbox.process import LAUNCH_TIMEOUT_S
from faultlab.checks.judging.results.hangs import with_place
from faultlab.checks.judging.subject import SubjectLost
from faultlab.i18n import N_, _, ngettext

REASONS = {
    "exit": N_("its process exited unexpectedly"),
    "killed: memory": N_("it exceeded the memory limit"),
    "killed: cpu time": N_("it exceeded the CPU time limit"),
    "killed: wall time": N_("it timed out"),
    "killed: processes": N_("it started too many processes or threads"),
    "killed: disk": N_("it exceeded the disk space limit"),
    "too much output": N_("it printed too much output"),
    "protocol": N_("its process sent an invalid response"),
    "stopped": N_("its process was stopped"),
}
NOTES = {
    "skipped": N_("The grader skipped `{what}` and continued."),
    "failed": N_("`{what}` failed in the grader ({error}). The cell continued."),
    "stopped": N_("`{what}` took too long, so the grader stopped it and continued."),
    "once": N_("The grader ran `{what}` only once, so the timing is an estimate."),
}
LINES_MAX = 400
# Of a file, in one message.
PART_BYTES = 1 << 20


def why(ended: sandbox.ProcessEnded) -> str:
    """The reason of an end as a clause whose subject is the learner's code."""
    return _(REASONS.get(ended.reason, REASONS["exit"]))


class ConfinedWorker:
    """One sandboxed process; see `judge.Worker`."""

    def __init__(
        self,
        box: sandbox.Sandbox,
        limits: sandbox.Limits,
        hash_seed: str = sandbox.HASH_SEED,
        files: Mapping[str, bytes] | None = None,
    ) -> None:
        try:
            self._process = box.start_worker(limits, hash_seed)
            for name, data in (files or {}).items():
                self._put(name, data)
        except (sandbox.ProcessEnded, sandbox.NoSandbox, OSError) as error:
            raise WorkerFailed(f"the sandbox couldn't start a process: {error}") from error
        self._numbers = itertools.count(1)

    def _put(self, name: str, data: bytes) -> None:
        """Write a file into the folder in which the cells will run."""
        for at in range(0, max(1, len(data)), PART_BYTES):
            part = base64.b64encode(data[at : at + PART_BYTES]).decode()
            self._process.send({"op": "put", "name": name, "data": part})

    def run_cell(self, source: str, timeout_s: float) -> CellRun:
        try:
            result = sandbox.run_cell(self._process, str(next(self._numbers)), source, timeout_s)
        except sandbox.ProcessEnded as ended:
            return CellRun(lost=why(ended))
        error = f"{result.error['type']}: {result.error['message']}"[:500] if result.error else ""
        return CellRun(_outputs(result), error, stopped=result.hang, stopped_line=result.stopped_line)

    def send(self, message: dict[str, Any]) -> None:
        try:
            self._process.send(message)
        except sandbox.ProcessEnded as ended:
            raise SubjectLost(why(ended)) from ended

    def receive(self, timeout_s: float) -> dict[str, Any] | None:
        try:
            return self._process.receive(timeout_s)
        except sandbox.ProcessEnded as ended:
            raise SubjectLost(why(ended)) from ended

    @property
    def received_bytes(self) -> int:
        return self._process.received_bytes

    def warm_up(self) -> int:
        """Start the threads that running any cell needs, and return the number of tasks with those."""
        sandbox.run_cell(self._process, "warm-up", "", LAUNCH_TIMEOUT_S)
        return self.count_tasks()

    def count_tasks(self) -> int:
        return watch.usage(self._process._popen.pid).tasks

    def park(self) -> None:
        self._process._park()

    def resume(self) -> bool:
        return self._process._resume()

    def close(self) -> None:
        self._process.kill()


def _outputs(result: sandbox.CellResult) -> list[dict[str, Any]]:
    """What the cell printed and raised: text only, because a page shows it to the person who grades."""
    outputs: list[dict[str, Any]] = []
    notes = "".join(_(NOTES[kind], what=what, error=why) + "\n" for kind, what, why in result.notes if kind in NOTES)
    for name, text in (("stdout", result.stdout), ("stderr", notes + result.stderr)):
        if text:
            outputs.append({"output_type": "stream", "name": name, "text": _shortened(text)})
    if result.error is not None:
        outputs.append(
            {
                "output_type": "error",
                "ename": result.error["type"][:200],
                "evalue": with_place(result.error["message"][:2_000], result.hang if result.stopped_line else None),
                "traceback": _shortened(result.error["traceback"][-8_000:]).split("\n"),
            }
        )
    return outputs


def _shortened(text: str) -> str:
    lines = text.split("\n")
    if len(lines) > LINES_MAX:
        half = LINES_MAX // 2
        gap = ngettext("... {n} line omitted ...", "... {n} lines omitted ...", len(lines) - LINES_MAX)
        lines = [*lines[:half], gap, *lines[-half:]]
    return "\n".join(lines)


@functools.cache
def _box(name: str, unsafe: bool, hidden: tuple[Path, ...], option: str, course: bool) -> sandbox.Sandbox:
    return sandbox.choose(name or None, unsafe, hidden=hidden, unsafe_option=option, course=course)


def starter(
    limits: sandbox.Limits | None = None,
    *,
    name: str = "",
    unsafe: bool = False,
    hidden: tuple[Path, ...] = (),
    option: str = "--unsafe-no-sandbox",
    files: Mapping[str, bytes] | None = None,
    course: bool = False,
) -> Callable[..., ConfinedWorker]:
    """A function that starts workers in the sandbox called `name` (default: the best one), with the hash seed that it
    is given and `files` (by path) where the cells run; its attribute `box_name` says which. With `course` the cells
    find all of the course. sandbox.NoSandbox if there is none."""
    box = _box(name, unsafe, hidden, option, course)
    base = limits or sandbox.Limits()
    # Released files can be larger than a submission's own, and mustn't use up its disk space.
    sizes = [len(data) for data in (files or {}).values()]
    with_files = replace(base, file_bytes=max([base.file_bytes, *sizes]), disk_bytes=base.disk_bytes + sum(sizes))

    def start(hash_seed: str = sandbox.HASH_SEED) -> ConfinedWorker:
        return ConfinedWorker(box, with_files, hash_seed, files)

    start.box_name = box.name
    vars(start)["_start_spares"] = functools.partial(box._start_spares, limits=with_files)
    return start
