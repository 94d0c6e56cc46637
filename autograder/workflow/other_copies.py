"""Warns about answers in a second copy of a notebook, because only the copy with the released name is graded.

A copy is recognized by its cells, since JupyterLab, browsers, file managers, and sync clients each name it differently.
Its answer is new if the graded notebook has none for that cell, or has a different one that isn't more recent.
"""

import datetime
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from autograder.submissions import files, sanitize, versions
from autograder.workflow.course import Course, trusted_in
from faultlab.formatting import first_few
from faultlab.i18n import N_, _
from faultlab.workspace import untouched

Answers = dict[str, str]  # by grade ID
CELLS_SHOWN_MAX = 5


def warnings(course: Course, assignment: str, just_saved: bool = False) -> list[str]:
    """Return a warning for each copy that has new answers.

    Pass `just_saved` if the caller has saved the graded notebook, so its modification time says nothing."""
    graded = {name: files.notebook_named(course.work / assignment, name) for name in course.expected(assignment)}
    others = [path for path in _nearby_notebooks(course, assignment) if path not in graded.values()]
    found: list[str] = []
    for name, path in graded.items():
        if path and others:
            notebook = _GradedNotebook(course, assignment, name, path, just_saved)
            found += filter(None, map(notebook.warning_about, others))
    return found


def _nearby_notebooks(course: Course, assignment: str) -> Iterator[Path]:
    """Yield the notebooks directly in `work/`, in the assignment's folder, and in duplicates of that folder."""
    yield from files.notebooks(course.work)
    other_assignments = set(course.assignments()) - {assignment}
    for folder in sorted(course.work.glob("[!.]*/")):
        if assignment in folder.name and folder.name not in other_assignments:
            yield from filter(files.is_notebook, files.entries(folder))


class _GradedNotebook:
    def __init__(self, course: Course, assignment: str, name: str, path: Path, just_saved: bool) -> None:
        self._course, self._assignment, self._name, self._path = course, assignment, name, path
        self._just_saved = just_saved
        self._released = course.released_versions(assignment, name)
        self._trusted = trusted_in(self._released[0])
        self._answers = self._answers_in(path)

    def warning_about(self, copy: Path) -> str | None:
        different = [cell for cell, answer in self._answers_in(copy).items() if answer != self._answers.get(cell)]
        if not different:
            return None
        changed_later = self._changed_after(copy.stat().st_mtime)
        new = [cell for cell in different if cell not in changed_later]
        if not new:
            return None
        text = N_(
            "{other} has answers that won't be graded ({cells}). Copy them into {path}, or delete that file if you "
            "don't need them."
        )
        other = files.readable(self._course.shown(copy))
        return _(text, other=other, cells=first_few(new, CELLS_SHOWN_MAX), path=self._course.shown(self._path))

    def _changed_after(self, time_s: float) -> set[str]:
        """Return the cells whose current answer seems to have been written after this Unix time."""
        if not self._just_saved:
            return set(self._answers) if self._answers and self._path.stat().st_mtime > time_s else set()
        # An answer that differs from a later submission's was written later still.
        for version in versions.in_exchange(self._course.cache, self._assignment):
            submitted = files.notebook_named(version.path, self._name)
            if submitted and version.time.replace(tzinfo=datetime.UTC).timestamp() > time_s:
                earlier = self._answers_in(submitted)
                return {cell for cell, answer in self._answers.items() if answer != earlier.get(cell)}
        return set()

    def _answers_in(self, path: Path) -> Answers:
        """Return the answers that differ from the starters. A file that isn't a copy of this notebook has none."""
        with suppress(OSError, sanitize.Ungradable, RecursionError):
            with path.open("rb") as file:
                data = file.read(sanitize.BYTES_MAX + 1)
            claims = sanitize.claims(sanitize.read(data))
            own_ids = {cell.grade_id for cell in self._trusted}
            # Two assignments can have a few cell IDs in common.
            if len(claims & own_ids) >= len(claims - own_ids):
                return dict(self._written(sanitize.examine(data, self._trusted, self._released)))
        return {}

    def _written(self, examined: sanitize.Examined) -> Iterator[tuple[str, str]]:
        starters = {cell.grade_id: _normalized(cell.source) for cell in self._trusted if cell.solution}
        for cell in examined.notebook["cells"]:
            grade_id = cell["metadata"].get("nbgrader", {}).get("grade_id")
            answer = _normalized(cell["source"])
            if grade_id in starters and answer not in ("", starters[grade_id]) and not untouched.is_untouched(cell):
                yield grade_id, answer


def _normalized(source: str) -> str:
    return "\n".join(line.rstrip() for line in source.splitlines() if line.strip())
