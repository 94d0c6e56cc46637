"""Append-only logs of manual scores: who changed what, when, and why.

    grading/scores/entered.jsonl  scores and excusals for whole assignments; a student's last one is in effect
    grading/scores/cells.jsonl    manual scores for single cells; the gradebook has the ones in effect

Each line is a JSON list with all the changes of one save or import, so a crash loses either all of them or none.

A save ends by recording the log's size in a file such as `grading/.entered.size`. That tells the two kinds of missing
bytes apart: a crash can only tear a line past that size, and a log below it has lost changes that were acknowledged.
"""

from __future__ import annotations

import dataclasses
import datetime
import getpass
import json
import math
import os
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, BinaryIO

from autograder.grades.calendar import as_utc
from autograder.grades.enrollment import EnrollmentError
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _
from faultlab.locks import locked

ENTERED = "scores/entered.jsonl"
CELLS = "scores/cells.jsonl"
EXCUSED = "excused"
TORN = b" #torn"  # how releases up to 0.5.0 marked a line that a crash cut short

Value = float | str | None  # a score, EXCUSED, or None for no score


@dataclass(frozen=True)
class Change:
    """One change to one student's score, out of `points`."""

    assignment: str
    student: str
    old: Value
    new: Value
    points: float
    by: str  # the grader's name
    source: str  # "command", "import", "view", "self", "formgrader", "rescaling", "resubmission", or "regrouping"
    reason: str = ""
    time: str = field(default_factory=lambda: datetime.datetime.now(datetime.UTC).isoformat(timespec="microseconds"))
    # For a cell:
    notebook: str = ""
    cell: str = ""
    is_extra_credit: bool = False
    # For a whole assignment:
    file: str = ""  # the name of the imported file, if any
    is_exam: bool = False
    is_adjustment: bool = False  # `new` is added to the notebook's score instead of replacing it
    notebook_state: str = ""  # `entered.notebook_state` when the score was entered

    @property
    def utc(self) -> datetime.datetime:
        """The time as naive UTC, like nbgrader's."""
        return as_utc(datetime.datetime.fromisoformat(self.time))


_TYPES_BY_ANNOTATION = {"str": str, "bool": bool, "float": int | float, "Value": int | float | str | None}
_FIELD_TYPES = {spec.name: _TYPES_BY_ANNOTATION[str(spec.type)] for spec in dataclasses.fields(Change)}
_DEFAULTS = {spec.name: spec.default for spec in dataclasses.fields(Change)}


def append(path: Path, changes: Sequence[Change]) -> None:
    """Add these changes as one line, and wait until it's on the disk."""
    if not changes:
        return
    line = dumps(changes) + b"\n"
    if loads(line) is None:  # one such line would make the whole log unreadable
        raise ValueError(f"Can't record an invalid score: {changes!r:.300}")
    with locked(path.with_name(".lock")):
        _require_whole(path)
        with path.open("a+b") as file:
            _finish_last_line(file)
            file.write(line)
            file.flush()
            os.fsync(file.fileno())
            atomic_write(_size_file(path), f"{file.tell()}\n")


def _finish_last_line(file: BinaryIO) -> None:
    """If a crash interrupted the previous write, make the file end with the last line that `read` accepts."""
    size = file.seek(0, os.SEEK_END)
    file.seek(max(0, size - 1))
    if file.read(1) in (b"", b"\n"):
        return
    file.seek(0)
    last_line = file.read().rpartition(b"\n")[2]
    if loads(last_line) is None:
        file.seek(file.truncate(size - len(last_line)))
    else:
        file.write(b"\n")


def _size_file(path: Path) -> Path:
    return path.parent.with_name(f".{path.stem}.size")  # outside the log's folder, which can be lost as a whole


def _require_whole(path: Path) -> None:
    try:
        acknowledged = int(_size_file(path).read_bytes())
    except FileNotFoundError, NotADirectoryError, ValueError:  # a new log, or one from release 0.5.0 or earlier
        return
    if acknowledged > (path.stat().st_size if path.exists() else 0):
        text = N_(
            "{path} has lost its latest entries. Put back a complete copy. If there's none, delete {size_file} to "
            "accept the loss, then check the recent scores."
        )
        raise EnrollmentError(_(text, path=path, size_file=_size_file(path)))


def read(path: Path) -> list[Change]:
    """Return the changes, oldest first. Raises EnrollmentError rather than leave one out and change a grade."""
    _require_whole(path)
    try:
        lines = path.read_bytes().split(b"\n")
    except FileNotFoundError, NotADirectoryError:
        return []
    changes = []
    for number, line in enumerate(lines, start=1):
        parsed = loads(line)
        is_torn = number == len(lines) or line.rstrip().endswith(TORN)  # every complete line ends in a line break
        if parsed is not None:
            changes += parsed
        elif line.strip() and not is_torn:
            location = f"{path}:{number}"
            raise EnrollmentError(_("{path} is corrupted. Restore it from your latest backup.", path=location))
    return changes


def dumps(changes: Sequence[Change]) -> bytes:
    records = []
    for change in changes:
        records.append({name: value for name, value in vars(change).items() if value != _DEFAULTS[name]})
    return json.dumps(records, ensure_ascii=False).encode("utf-8", "backslashreplace")


def loads(line: bytes) -> list[Change] | None:
    try:
        records = json.loads(line)
        return [_parse_change(record) for record in records] if isinstance(records, list) else None
    except ValueError, TypeError, AttributeError, OverflowError, RecursionError:
        return None


def _parse_change(record: dict[str, Any]) -> Change:
    known = {name: value for name, value in record.items() if name in _FIELD_TYPES}  # a later release may add keys
    if not all(isinstance(value, _FIELD_TYPES[name]) for name, value in known.items()):
        raise TypeError(record)
    if known.get("cell"):
        # Formgrader used to accept an infinite score. A cell's log is only history, so that reads as no score.
        known |= {name: None for name in ("old", "new") if known.get(name) in (math.inf, -math.inf)}
    change = Change(**known)
    for value in (change.old, change.new, change.points):
        is_finite_number = isinstance(value, int | float) and math.isfinite(value)
        if not is_finite_number and value not in (None, EXCUSED):
            raise ValueError(value)
    datetime.datetime.fromisoformat(record.get("time", ""))  # raises if the time is missing or invalid
    return change


def grader_name(user: Any = None) -> str:
    """Return the grader's name: the Jupyter `user` if that's a real login, and otherwise this process's user."""
    # With only a token or a password, Jupyter invents a name such as "Anonymous Themisto".
    if user is not None and not str(getattr(user, "name", "")).startswith("Anonymous "):
        return str(getattr(user, "username", user))
    return os.environ.get("JUPYTERHUB_USER") or os.environ.get("SUDO_USER") or login_name() or "?"


def login_name() -> str:
    try:
        return getpass.getuser()
    except KeyError, OSError:  # a container may give its user no name
        return ""
