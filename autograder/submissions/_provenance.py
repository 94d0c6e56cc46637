"""Tells a student's own submission from one that they have only because of their team.

A team's copy has a marker file. The marker is inside the folder, so it's swapped in atomically, and it goes away with
the copy when the student submits work of their own.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from autograder.submissions import files as submission_files
from autograder.submissions import swapping
from faultlab.atomic import atomic_write

FILE = ".team-copy.json"


class Origin(NamedTuple):
    """Whose work a copy is: either a teammate's or an LMS group's."""

    author: str = ""
    group: str = ""
    # The folder in `grading/replaced/<student>/` that counts again if the student leaves the team.
    previous: str = ""


def read(folder: Path) -> Origin | None:
    """Return None if the folder is missing or is the student's own work."""
    if os.path.exists(folder / submission_files.SECRET):
        return None
    try:
        saved = json.loads((folder / FILE).read_bytes())
        origin = Origin(str(saved["author"]), str(saved["group"]), Path(saved["previous"]).name)
        then = saved["state"].partition(" ")
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return None
    # Editing the files or the time corrects the team's work. Changing both is a new submission.
    now = swapping.state_of(folder).partition(" ")
    return origin if now[0] == then[0] or now[2] == then[2] else None


def write(folder: Path, origin: Origin) -> None:
    atomic_write(folder / FILE, json.dumps({**origin._asdict(), "state": swapping.state_of(folder)}))


def swap_in(new: Path, target: Path, origin: Origin) -> Path | None:
    """Like `swapping.swap`, but marks `new` as a copy and records what it displaces."""
    kept = swapping._free_place(target) if target.exists() else None
    old = read(target)
    previous = kept.name if kept else ""
    # A displaced copy isn't worth returning to, unless it's the group's and one member's work displaces it.
    if old is not None and not (old.group and origin.author):
        previous = old.previous
    write(new, origin._replace(previous=previous))
    return swapping._swap(new, target, kept)


def displaced(target: Path) -> Iterator[tuple[Path, Origin | None]]:
    """Yield the submission in `target`, then the one it displaced, and so on."""
    shelf, folder, seen = swapping.shelf_of(target), target, set()
    while folder.is_dir() and folder not in seen:
        seen.add(folder)
        origin = read(folder)
        yield folder, origin
        if origin is None or not origin.previous.startswith(f"{target.name}-"):
            return
        folder = shelf / origin.previous


def import_digest(files: dict[str, Path]) -> str:
    """How `grading/lms.json` identifies the files of an imported submission."""
    digests = {name: submission_files.digest(path.read_bytes()) for name, path in files.items()}
    return submission_files.digest(json.dumps(digests, sort_keys=True).encode())
