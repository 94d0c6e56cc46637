"""`work/kept/` holds every version of a learner's work that the course has replaced."""

import datetime
from pathlib import Path


def new_path(work: Path, name: str, suffix: str = "") -> Path:
    """Return an unused path in the folder, which is `name` with a timestamp before `suffix`."""
    stem = f"{name.removesuffix(suffix)}-{datetime.datetime.now():%Y-%m-%d-%H%M%S}"
    path = work / "kept" / f"{stem}{suffix}"
    number = 1
    while path.exists():
        number += 1
        path = path.with_name(f"{stem}-{number}{suffix}")
    path.parent.mkdir(parents=True, exist_ok=True)
    return path


def move(work: Path, path: Path, suffix: str = "") -> Path:
    """Move a file or folder there, and return its new path."""
    return path.rename(new_path(work, path.name, suffix))
