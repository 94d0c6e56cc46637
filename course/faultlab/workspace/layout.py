"""Finds the course folder, and installs or updates the course in it.

A new course goes into the current directory if that's empty and isn't the home folder, and otherwise into `faultlab/`
below it. There, the learner edits the notebooks in place. In a clone, they edit copies of the chapters in `work/`
instead (`chapters.py`). Either way, `copies.py` has the rules for updates.
"""

import contextlib
import os
from pathlib import Path

from faultlab.i18n import N_, _
from faultlab.workspace import builds, material
from faultlab.workspace.copies import Copies

RECORD = ".faultlab.json"
NAME = "faultlab"  # the subfolder to use when the current directory isn't empty


class LayoutError(Exception):
    """The course can't be found or installed. The message is one line that says why and what to do."""


def has_course(folder: Path) -> bool:
    return (folder / RECORD).is_file() or material.is_clone(folder)


def find() -> Path | None:
    """Return `FAULTLAB_ROOT`, or else the course that we're in, or else the clone that we run from, or `faultlab/`.

    JupyterLab's terminals inherit the variable, so it may still be set in a restored copy. That raises LayoutError."""
    here = Path.cwd()
    nearest = next((folder for folder in (here, *here.parents) if has_course(folder) or _is_graded(folder)), None)
    if not (chosen := os.environ.get("FAULTLAB_ROOT")):
        return nearest or material.CLONE or (here / NAME if has_course(here / NAME) else None)
    if nearest and _competes_with(nearest, Path(chosen)):
        text = N_(
            "You're in the course {here}, but FAULTLAB_ROOT is {chosen}. Run `unset FAULTLAB_ROOT` to use this course, "
            "or change to the other one's folder."
        )
        raise LayoutError(_(text, here=nearest, chosen=chosen))
    return Path(chosen)


def _is_graded(folder: Path) -> bool:
    return all(os.path.isdir(folder / name) for name in ("exercises", "grading"))


def _competes_with(nearest: Path, chosen: Path) -> bool:
    """Whether a command typed in `nearest` could be meant for that course's grades rather than those of `chosen`."""
    is_archive_or_same = chosen.resolve().is_relative_to(nearest)
    is_only_the_program = nearest == material.CLONE and not material.is_clone(chosen)
    return _is_graded(nearest) and not is_archive_or_same and not is_only_the_program


def find_or_choose() -> Path:
    return find() or _choose_new_folder(Path.cwd())


def ready(root: Path | None = None, with_exercises: bool = True) -> tuple[Path, list[str]]:
    """Install or update the course. Returns its folder and messages for the user, or raises LayoutError.

    An enrolled student gets assignments from the exchange, so their folder is set up without the exercises."""
    root = root or find_or_choose()
    is_new = not has_course(root)
    if is_new and any((root / name).exists() for name in ("course", "exercises")):
        return root, []  # an instructor's own course
    try:
        copies = own_chapters(root) if material.is_clone(root) else _installed_copies(root, with_exercises)
        updates = copies.update()
    except OSError as error:
        text = _(
            "Can't write the course files to {path}: {why}. Check the folder's permissions and the free disk space.",
            path=error.filename or root,
            why=error.strerror,
        )
        if not (root / "course").is_dir():
            raise LayoutError(text) from error
        return root, [text]
    _link_docs(root)
    notes = [_("Set up the course in {folder}.", folder=root)] if is_new else []
    return root, [*notes, *updates]


def _link_docs(root: Path) -> None:
    """Make the chapters' links to `docs/` work, unless the user has something else by that name."""
    link, docs = root / "docs", material.ROOT / "docs"
    with contextlib.suppress(OSError):  # The name is taken, or the file system has no symbolic links.
        # The target changes when the course is reinstalled elsewhere.
        if link.is_symlink() and link.readlink() != docs and link.readlink().match("material/docs"):
            link.unlink()
        link.symlink_to(docs, target_is_directory=True)


def update_exercise(root: Path, name: str) -> list[str]:
    """Update an installed course's copies of one built-in exercise, and return messages for the user."""
    if not (root / RECORD).is_file():
        return []
    copies = _installed_copies(root, with_exercises=True)
    present = [path.relative_to(root).as_posix() for path in root.glob(f"exercises/*/{name}/*.ipynb")]
    return copies.update(only=present)


def own_chapters(clone: Path) -> Copies:
    record = clone / "work" / "course" / ".chapters.json"
    return Copies(clone, record, material.chapters(clone), shows_originals=True)


def _installed_copies(root: Path, with_exercises: bool) -> Copies:
    customized = builds.customized(root)
    exercises = {name: path for name, path in material.exercises().items() if path.parent.name not in customized}
    return Copies(root, root / RECORD, material.chapters() | (exercises if with_exercises else {}))


def _choose_new_folder(cwd: Path) -> Path:
    try:
        if _is_empty(cwd) and cwd != Path.home():
            return cwd
        folder = cwd / NAME
        if folder.exists() and not (folder.is_dir() and _is_empty(folder)):
            text = N_("Can't set up the course because {path} already exists. Run this command in an empty folder.")
            raise LayoutError(_(text, path=folder))
    except OSError as error:
        raise LayoutError(f"{error.filename}: {error.strerror}") from error
    return folder


def _is_empty(folder: Path) -> bool:
    return all(path.name.startswith(".") or (path / "pyvenv.cfg").is_file() for path in folder.iterdir())
