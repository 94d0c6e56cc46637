"""The folder of the course: which one a command means, and how the course gets there.

A command means FAULTLAB_ROOT; else the clone that the package runs from; else the nearest folder from the current one
upwards that has the course, or `faultlab/` in the current one. Where there is none, `ready` lays the course out: in the
current folder if that is empty, else in `faultlab/` in it, because nobody wants five new folders among their own.

In a clone the notebooks are the course's, and the reader's copies lie in `work/` (`faultlab.workspace.chapters`).
Elsewhere they are the reader's own files. `faultlab.workspace.copies` tells what an update may do to either.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

from faultlab.i18n import N_, _
from faultlab.workspace import builds, material
from faultlab.workspace.copies import Copies, Update

RECORD = ".faultlab.json"
# The folder that is made among other things.
NAME = "faultlab"


class LayoutError(Exception):
    """The course cannot be laid out; the message is one line that says why and what to do."""


def has_course(folder: Path) -> bool:
    """Whether the course was laid out in `folder`, or is a clone there."""
    return (folder / RECORD).is_file() or material.is_clone(folder)


def find() -> Path | None:
    """The folder of the course that a command means when it is called here."""
    if chosen := os.environ.get("FAULTLAB_ROOT"):
        return Path(chosen)
    if material.CLONE:
        return material.CLONE
    here = Path.cwd()
    return next((folder for folder in (here, *here.parents, here / NAME) if has_course(folder)), None)


def find_or_choose() -> Path:
    """Return the course's folder, or the one that `ready` would set it up in."""
    return find() or _new_place(Path.cwd())


def ready(root: Path | None = None, with_exercises: bool = True) -> tuple[Path, list[str]]:
    """The folder of the course, with the course's present version in it, and a sentence on each thing that the reader
    should know. LayoutError if there is no course and none can be laid out.

    An enrolled student gets assignments from the exchange, so their folder is set up without the exercises."""
    root = root or find_or_choose()
    is_new = not has_course(root)
    if is_new and any((root / name).exists() for name in ("course", "exercises")):
        return root, []  # an instructor's own course
    try:
        done = (own_chapters(root) if material.is_clone(root) else _laid_out(root, with_exercises)).update()
    except OSError as error:
        text = _(
            "Can't write the course files to {path}: {why}. Check the folder's permissions and the free disk space.",
            path=error.filename or root,
            why=error.strerror,
        )
        if not (root / "course").is_dir():
            raise LayoutError(text) from error
        return root, [text]
    return root, [*([_("Set up the course in {folder}.", folder=root)] if is_new else []), *_told(done)]


def own_chapters(clone: Path) -> Copies:
    """The copies of a clone's chapters that belong to the reader."""
    record = clone / "work" / "course" / RECORD.replace("faultlab", "chapters")
    return Copies(clone / "work", record, material.chapters(clone), shows_originals=True)


def _laid_out(root: Path, with_exercises: bool) -> Copies:
    customized = builds.customized(root)
    exercises = {name: path for name, path in material.exercises().items() if path.parent.name not in customized}
    return Copies(root, root / RECORD, material.chapters() | (exercises if with_exercises else {}))


def _new_place(here: Path) -> Path:
    """Where to lay out the course when it is called for in the folder `here`."""
    try:
        if _is_free(here) and here != Path.home():
            return here
        place = here / NAME
        if place.exists() and not (place.is_dir() and _is_free(place)):
            text = N_("Can't set up the course because {path} already exists. Run this command in an empty folder.")
            raise LayoutError(_(text, path=place))
    except OSError as error:
        raise LayoutError(f"{error.filename}: {error.strerror}") from error
    return place


def _is_free(folder: Path) -> bool:
    """Whether there is nothing of a person's in it: hidden files and virtual environments do not count."""
    return all(path.name.startswith(".") or (path / "pyvenv.cfg").is_file() for path in folder.iterdir())


def _told(done: Update) -> Iterator[str]:
    for name, new in done.new.items():
        text = N_("Didn't update {name} because you've edited it. The new version is saved as {new}.")
        yield _(text, name=name, new=new)
    if done.earlier:
        names = ", ".join(done.earlier)
        where = ", ".join(sorted({str(Path(path).parent) for path in done.earlier.values()}))
        yield _(
            "Updated {names}. Your previous copies, including their outputs, are saved in {where}.",
            names=names,
            where=where,
        )
