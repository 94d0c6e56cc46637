"""The record of what the build wrote for each assignment, which is how we tell an instructor's edits from our output.

It's kept outside `build/`, which people expect to be able to delete.
"""

import contextlib
import json
import os
from dataclasses import asdict, dataclass, field
from pathlib import Path

from faultlab.atomic import atomic_write
from faultlab.locks import locked

RECORD = ".faultlab-builds.json"
LOCK = ".faultlab.lock"


@dataclass
class Entry:
    """The record of one assignment. Paths are relative to the course folder."""

    is_custom: bool = False  # whether the release comes from the instructor's own material
    written: dict[str, str] = field(default_factory=dict)  # by folder, a digest of the cells that we last wrote
    edits: dict[str, str] = field(default_factory=dict)  # the text of each edited notebook, by path, as a backup
    upstream: str = ""  # a digest of the built-in Markdown, if the instructor has their own copy
    fingerprint: str = ""  # `assignments.fingerprint` after the last build
    # A digest of each data file that the build copied to `exercises/`, by path. None if an earlier release built it.
    _copied: dict[str, str] | None = None


def read(root: Path) -> dict[str, Entry]:
    """Return the record by assignment. It's empty if the file is missing or corrupted."""
    try:
        assignments = json.loads((root / RECORD).read_bytes())["assignments"]
        return {name: Entry(**entry) for name, entry in assignments.items()}
    except OSError, ValueError, KeyError, TypeError, AttributeError:
        return {}


def write(root: Path, name: str, entry: Entry) -> None:
    """Update one assignment's record. Call this while holding `lock`."""
    entries = read(root)
    if entries.get(name) != entry:
        assignments = {key: asdict(value) for key, value in (entries | {name: entry}).items()}
        atomic_write(root / RECORD, json.dumps({"version": 1, "assignments": assignments}, indent=1) + "\n")


def customized(root: Path) -> set[str]:
    """Return the assignments whose release is the instructor's own, which an update must leave alone."""
    return {name for name, entry in read(root).items() if entry.is_custom}


def lock(folder: Path) -> contextlib.AbstractContextManager[None]:
    """Make other builds and updates in this folder wait. A read-only folder has nothing to protect."""
    return locked(folder / LOCK) if os.access(folder, os.W_OK) else contextlib.nullcontext()
