"""Work goes into `grading/submitted/<student>/<assignment>/`.

1. The folder is made elsewhere and then renamed, so a grader finds it whole or not at all.
2. The same contents change nothing.
3. What lay there moves to `grading/replaced/`.
4. Work that was imported once does not come back over what has replaced it: the next download of the class still has
   the version that a learner has since corrected by mail.
"""

from __future__ import annotations

import datetime
import enum
import json
import shutil
import tempfile
from itertools import count
from pathlib import Path

from autograder import handed_in, submission
from autograder.lms.notebooks import Work


class Outcome(enum.Enum):
    NEW = enum.auto()
    REPLACED = enum.auto()
    SAME = enum.auto()
    SUPERSEDED = enum.auto()


def place(work: Work, target: Path, scratch: Path, before: list[str], force: bool) -> Outcome:
    """`before` has the digests of what was imported to `target`, and gets this one. `force` sets rule 4 aside."""
    contents = _digest(work.files)
    version = f"{contents} {work.time}".strip()
    if not target.exists():
        outcome = Outcome.NEW
    elif _digest(_files(target)) == contents and work.time in ("", handed_in.written_in(target / submission.TIMESTAMP)):
        outcome = Outcome.SAME
    else:
        outcome = Outcome.SUPERSEDED if version in before and not force else Outcome.REPLACED
    if outcome in (Outcome.NEW, Outcome.REPLACED):
        _swap(_made(work, scratch), target)
    if version not in before:
        before.append(version)
    return outcome


def _files(folder: Path) -> dict[str, Path]:
    return {path.relative_to(folder).as_posix(): path for path in submission.entries(folder) if path.is_file()}


def _digest(files: dict[str, Path]) -> str:
    digests = {name: submission.digest(path.read_bytes()) for name, path in files.items()}
    return submission.digest(json.dumps(digests, sort_keys=True).encode())


def _made(work: Work, scratch: Path) -> Path:
    # One level down, because mkdtemp's own folder is closed to everybody else.
    folder = Path(tempfile.mkdtemp(dir=scratch), work.assignment)
    for name, path in work.files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(path, folder / name)
    if work.time:
        (folder / submission.TIMESTAMP).write_text(work.time, encoding="utf-8")
    return folder


def _swap(new: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    if not target.exists():
        new.rename(target)
        return
    shelf = target.parents[2] / "replaced" / target.parent.name
    shelf.mkdir(parents=True, exist_ok=True)
    name = f"{target.name}-{datetime.datetime.now():%Y-%m-%d-%H%M%S}"
    kept = next(path for n in count() if not (path := shelf / (f"{name}-{n}" if n else name)).exists())
    try:
        target.rename(kept)
        new.rename(target)
    finally:
        if not target.exists():
            kept.rename(target)
