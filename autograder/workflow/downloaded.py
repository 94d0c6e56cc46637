"""Makes a downloaded notebook, such as one from the browser version of the course, the learner's copy in `work/`.

1. The assignment is identified by the notebook's cells, because its name is unreliable: a browser calls the second
   download "3.2-resilience (1).ipynb". The name only breaks ties.
2. The notebook is validated first. If it can't be graded, nothing changes.
3. The previous copy moves to `work/kept/`.
"""

import filecmp
from pathlib import Path

from autograder.submissions import files, sanitize
from autograder.workflow import learner
from autograder.workflow.course import Course, CourseError, trusted_in
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _
from faultlab.workspace import kept


def is_file_name(argument: str) -> bool:
    return argument.lower().endswith(".ipynb")


def newer_download(path: Path, assignment: str) -> Path | None:
    """Return the newest download next to `path` if it differs. Browsers number them, so the plain name is oldest."""
    downloads = [sibling for sibling in path.parent.glob("*.ipynb") if assignment in sibling.name and sibling.is_file()]
    newest = max([path, *downloads], key=lambda download: download.stat().st_mtime)
    return None if filecmp.cmp(newest, path, shallow=False) else newest


def take_in(course: Course, path: Path) -> tuple[str, Path | None]:
    """Make a notebook the copy in `work/`. Returns its assignment, and the previous copy's new path if it moved.

    Raises CourseError if the notebook matches no assignment or can't be graded."""
    if not path.is_file():
        raise CourseError(_("No notebook found at {path}. Check the path and try again.", path=path))
    rejection = N_("Couldn't submit {path}. {why}")
    try:
        data = path.read_bytes()
        marks = sanitize.marks(sanitize.read(data))
    except (sanitize.Ungradable, OSError, RecursionError) as error:
        raise CourseError(_(rejection, path=path, why=error)) from error
    cells = {name: trusted_in(course.released_notebook(name)) for name in course.assignments()}
    shared_cells = {name: sanitize.shared_cells(marks, trusted) for name, trusted in cells.items()}
    assignment = max(shared_cells, key=lambda name: (shared_cells[name], path.stem.startswith(name)), default="")
    if not shared_cells.get(assignment):
        why = _("This notebook doesn't match any assignment. Available assignments: {known}.", known=", ".join(cells))
        raise CourseError(_(rejection, path=path, why=why))
    if reason := sanitize.examine(data, cells[assignment]).ungradable:
        raise CourseError(_(rejection, path=path, why=reason))
    target = course.work / assignment / f"{assignment}.ipynb"
    if (current := files.notebook_named(target.parent, assignment)) and current.read_bytes() == data:
        return assignment, None
    if path.resolve().parent == target.parent.resolve():
        previous = kept.move(course.work, target, ".ipynb") if target.exists() else None
    else:
        language = sanitize.language_of(sanitize.read(data))
        _folder, previous = learner.fetch(course, assignment, language, start_over=True)
    atomic_write(target, data)
    return assignment, previous
