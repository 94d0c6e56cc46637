"""Distinguishes a student's own submission from a copy of their team's.

A team's copy has a marker file. The marker is inside the folder, so it's swapped in atomically, and it goes away with
the copy when the student submits work of their own.
"""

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
    """Return the origin of a team copy, or None if the folder is missing or is the student's own work."""
    # Work with a secret was collected from the exchange.
    if not os.path.exists(f"{folder}/{FILE}") or os.path.exists(folder / submission_files.SECRET):
        return None
    try:
        saved = json.loads((folder / FILE).read_bytes())
        origin = Origin(str(saved["author"]), str(saved["group"]), Path(saved["previous"]).name)
        old_fingerprint, _, old_time = saved["state"].partition(" ")
    except OSError, ValueError, KeyError, TypeError, AttributeError:
        return None
    # A change to only the files or only the timestamp is a correction to the copy. If both changed, it's new work.
    new_fingerprint, _, new_time = swapping.state_of(folder).partition(" ")
    return origin if new_fingerprint == old_fingerprint or new_time == old_time else None


def write(folder: Path, origin: Origin) -> None:
    atomic_write(folder / FILE, json.dumps({**origin._asdict(), "state": swapping.state_of(folder)}))


def swap_in(new: Path, target: Path, origin: Origin) -> Path | None:
    """Like `swapping.swap`, but marks `new` as a copy and records what it displaces."""
    backup = swapping._free_place(target) if target.exists() else None
    old_origin = read(target)
    previous = backup.name if backup else ""
    # If this displaces another copy, keep that copy's fallback. But a group's copy is the fallback for a member's work.
    if old_origin is not None and not (old_origin.group and origin.author):
        previous = old_origin.previous
    write(new, origin._replace(previous=previous))
    return swapping._swap(new, target, backup)


def displaced(target: Path) -> Iterator[tuple[Path, Origin | None]]:
    """Yield (folder, origin) for the submission in `target`, then the one it displaced, and so on."""
    folder = target
    seen = set()
    while folder.is_dir() and folder not in seen:
        seen.add(folder)
        origin = read(folder)
        yield folder, origin
        if origin is None or not origin.previous.startswith(f"{target.name}-"):
            return
        folder = swapping.shelf_of(target) / origin.previous


def import_digest(files: dict[str, Path]) -> str:
    """Return the digest by which `grading/lms.json` identifies an imported submission's files."""
    digests = {name: submission_files.digest(path.read_bytes()) for name, path in files.items()}
    return submission_files.digest(json.dumps(digests, sort_keys=True).encode())
