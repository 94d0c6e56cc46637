"""Replacing a submission without losing it: the old folder moves to `grading/replaced/`.

If a swap is interrupted, `files.finish_swaps` completes it.
"""

from __future__ import annotations

import contextlib
import datetime
import shutil
from itertools import count
from pathlib import Path

from autograder.submissions import files as submission_files
from autograder.submissions import timestamps


def state_of(target: Path) -> str:
    """Changes whenever the submission in `target` is replaced or corrected. Empty if there's none that can be read."""
    with contextlib.suppress(OSError):
        if target.is_dir():
            return (
                f"{submission_files.fingerprint(target)} {timestamps.written_in(target / submission_files.TIMESTAMP)}"
            )
    return ""


def shelf_of(target: Path) -> Path:
    return target.parents[2] / "replaced" / target.parent.name


def swap(new: Path, target: Path) -> Path | None:
    """Rename `new` to `target`. Returns where the previous submission went, if there was one."""
    return _swap(new, target, _free_place(target) if target.exists() else None)


def _free_place(target: Path, shelf: Path | None = None) -> Path:
    """An unused path in `grading/replaced/` to move `target` to."""
    shelf = shelf or shelf_of(target)
    shelf.mkdir(parents=True, exist_ok=True)
    name = f"{target.name}-{datetime.datetime.now():%Y-%m-%d-%H%M%S}"
    return next(path for n in count() if not (path := shelf / (f"{name}-{n}" if n else name)).exists())


def _swap(new: Path, target: Path, kept: Path | None) -> Path | None:
    target.parent.mkdir(parents=True, exist_ok=True)
    if kept is None:
        new.rename(target)
        return None
    incoming = new.rename(target.with_name(f".{target.name}{submission_files.INCOMING}"))
    try:
        target.rename(kept)
        incoming.rename(target)
    finally:
        if not target.exists():
            kept.rename(target)
        shutil.rmtree(incoming, ignore_errors=True)
    return kept
