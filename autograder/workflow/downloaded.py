"""A notebook that was written elsewhere, as in a browser, and downloaded: it becomes the learner's copy in `work/`.

1. Its cells say which assignment it answers. Its name need not: a browser calls the second download
   "3.2-resilience (1).ipynb".
2. It is looked at first. From a file that cannot be graded nothing is taken, and nothing is lost.
3. The copy that was in `work/` moves to `work/kept/`, as `faultlab fetch --again` moves it.
"""

from __future__ import annotations

import filecmp
from pathlib import Path

from autograder.submissions import files, sanitize
from autograder.workflow import learner
from autograder.workflow.course import Course, CourseError, trusted_in
from faultlab.atomic import atomic_write
from faultlab.i18n import _


def is_file_name(argument: str) -> bool:
    """Whether this names a notebook's file; assignments have no such ending."""
    return argument.lower().endswith(".ipynb")


def newer_download(path: Path, assignment: str) -> Path | None:
    """A later download next to `path`. Browsers number each new download, so the plain name is the oldest one."""
    downloads = [other for other in path.parent.glob("*.ipynb") if assignment in other.name and other.is_file()]
    newest = max([path, *downloads], key=lambda one: one.stat().st_mtime)
    return None if filecmp.cmp(newest, path, shallow=False) else newest


def take_in(course: Course, path: Path) -> tuple[str, Path | None]:
    """Make the notebook the copy in `work/`. Returns its assignment, and where an older copy is kept.

    CourseError if it answers no assignment, or cannot be graded."""
    if not path.is_file():
        raise CourseError(_("No notebook found at {path}. Check the path and try again.", path=path))
    try:
        data = path.read_bytes()
        marks = sanitize.marks(sanitize.read(data))
    except (sanitize.Ungradable, OSError, RecursionError) as error:
        raise CourseError(_("Couldn't submit {path}. {why}", path=path, why=error)) from error
    cells = {name: trusted_in(course.released_notebook(name)) for name in course.assignments()}
    shared = {name: sanitize.shared_cells(marks, found) for name, found in cells.items()}
    name = max(shared, key=lambda one: (shared[one], path.stem.startswith(one)), default="")
    if not shared.get(name):
        why = _("This notebook doesn't match any assignment. Available assignments: {known}.", known=", ".join(cells))
        raise CourseError(_("Couldn't submit {path}. {why}", path=path, why=why))
    if reason := sanitize.examine(data, cells[name]).ungradable:
        raise CourseError(_("Couldn't submit {path}. {why}", path=path, why=reason))
    target = course.work / name / f"{name}.ipynb"
    if (current := files.notebook_named(target.parent, name)) and current.read_bytes() == data:
        return name, None
    if path.resolve().parent == target.parent.resolve():
        kept = learner.move_to_kept(course, target, ".ipynb") if target.exists() else None
    else:
        _folder, kept = learner.fetch(course, name, sanitize.language_of(sanitize.read(data)), again=True)
    atomic_write(target, data)
    return name, kept
