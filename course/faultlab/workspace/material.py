"""Where the course's material is: chapters, released exercises, and the text sources of the assignments.

In a clone they are the clone's own folders. The wheel carries the same ones inside this package, in `material/`
(pyproject.toml, `wheel.sources`). Paths below `ROOT` are the same in both.

A class server's install has only the chapters. The rest is in `STAFF_COPY`, which students can't read.
"""

from __future__ import annotations

import os
from pathlib import Path

from faultlab.i18n import LANGUAGES

HERE = Path(__file__).resolve().parents[1]


def is_clone(folder: Path) -> bool:
    """Whether `folder` holds the sources of the course, not only what is built from them."""
    return (folder / "course" / "src" / "index.md").is_file()


# The clone that this package runs from, if it does.
CLONE = HERE.parents[1] if is_clone(HERE.parents[1]) else None
INSTALLED = HERE / "material"
STAFF_COPY = Path("/var/lib/faultlab/material")
_is_staff = not (INSTALLED / "solutions").is_dir() and os.path.isdir(STAFF_COPY / "solutions")
ROOT = CLONE or (STAFF_COPY if _is_staff else INSTALLED)


def chapters(root: Path = ROOT) -> dict[str, Path]:
    """The chapters in every language, by their path below the root."""
    return _notebooks(root, "course/{}/*.ipynb")


def exercises(root: Path = ROOT) -> dict[str, Path]:
    """The released notebooks of the assignments, likewise."""
    return _notebooks(root, "exercises/{}/*/*.ipynb")


def _notebooks(root: Path, pattern: str) -> dict[str, Path]:
    found = [path for language in LANGUAGES for path in root.glob(pattern.format(language))]
    return {path.relative_to(root).as_posix(): path for path in sorted(found)}


def assignment_source(name: str) -> Path:
    """The text source of an assignment, with its answers; the file may not exist."""
    return ROOT / "solutions" / f"{name}.md"
