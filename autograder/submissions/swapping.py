"""Replacing a submission without losing it: the old folder moves to `grading/replaced/`.

A rename can't overwrite a nonempty folder, so a swap takes three: the new folder to a hidden name beside the target,
the old one to its backup, and the hidden one to the target. The first lets `files.finish_swaps` find the new folder
after a crash. It completes the swap if the old folder has already moved, and otherwise discards the new one.
"""

import contextlib
import datetime
import shutil
from itertools import chain, count
from pathlib import Path

from autograder.submissions import files as submission_files
from autograder.submissions import timestamps

LATEST = "-latest"


def state_of(target: Path) -> str:
    """Return "<fingerprint> <timestamp>" for the submission in `target`, or "" if it's missing or unreadable."""
    with contextlib.suppress(OSError):
        if target.is_dir():
            timestamp = timestamps.written_in(target / submission_files.TIMESTAMP)
            return f"{submission_files.fingerprint(target)} {timestamp}"
    return ""


def shelf_of(target: Path) -> Path:
    """Return `grading/replaced/<student>` for the folder `grading/<step>/<student>/<assignment>`."""
    return target.parents[2] / "replaced" / target.parent.name


def latest_of(target: Path) -> Path:
    """Return where the latest submission waits while `target` has an earlier one that counts instead."""
    return shelf_of(target) / f"{target.name}{LATEST}"


def time_of(folder: Path) -> datetime.datetime | None:
    text = timestamps.written_in(folder / submission_files.TIMESTAMP)
    return timestamps.time_in(text) if text else None


def swap(new: Path, target: Path) -> Path | None:
    """Rename `new` to `target`, and return where the previous submission went, if there was one."""
    return _swap(new, target, backup=_free_place(target) if target.exists() else None)


def _free_place(target: Path, shelf: Path | None = None) -> Path:
    """Return an unused path in `shelf` (by default, in `grading/replaced/`) to move `target` to."""
    shelf = shelf or shelf_of(target)
    shelf.mkdir(parents=True, exist_ok=True)
    stem = f"{target.name}-{datetime.datetime.now():%Y-%m-%d-%H%M%S}"
    names = chain([stem], (f"{stem}-{number}" for number in count(1)))
    return next(shelf / name for name in names if not (shelf / name).exists())


def _swap(new: Path, target: Path, backup: Path | None) -> Path | None:
    target.parent.mkdir(parents=True, exist_ok=True)
    if backup is None:
        new.rename(target)
        return None
    incoming = new.rename(target.with_name(f".{target.name}{submission_files.INCOMING}"))
    try:
        target.rename(backup)
        incoming.rename(target)
    finally:
        if not target.exists():  # the last rename failed, so roll back
            backup.rename(target)
        shutil.rmtree(incoming, ignore_errors=True)
    return backup
