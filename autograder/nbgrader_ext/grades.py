"""Where nbgrader's steps and pages get the grade record (`grades/record.py`)."""

import contextlib
from collections.abc import Collection, Iterator
from itertools import product
from pathlib import Path

from nbgrader.api import Gradebook
from traitlets.config import Config

from autograder.grades import compute, gradebook, status, syllabus
from autograder.grades.record import ClassGrades, Grade
from autograder.nbgrader_ext import unreleased
from autograder.nbgrader_ext.spare import Spare


def of_class(config: Config, url: str, assignment: str | None = None) -> ClassGrades:
    """Raises SyllabusError."""
    folders = status.Folders(config)
    rules = syllabus.load(Path(folders.root, syllabus.FILE))
    with _open(folders, url) as tables:
        return compute.class_grades(tables, folders, rules, [assignment] if assignment else [])


def of_student(config: Config, url: str, assignment: str, student: str) -> Grade | None:
    """Return None for unrecorded work, a dropped student, or an unused assignment. Raises SyllabusError."""
    folders = status.Folders(config)
    rules = syllabus.load(Path(folders.root, syllabus.FILE))
    with _open(folders, url, (None, student)) as tables:
        stored = list(status._recorded_rows(tables, folders, [student], {assignment, *rules._free_days_limits}))
        if view := unreleased.visible.get():
            stored = [unreleased.without_hidden_scores(row, tables, view) for row in stored]
    changes = view.changes if view else None
    return compute.notebook_grades(stored, Path(folders.root, "grading"), rules, assignment, changes).get(student)


def free_days(config: Config, url: str, assignment: str, students: Collection[str]) -> dict[str, int]:
    """Return the free late days that these students spend on an assignment. Raises SyllabusError."""
    rules = syllabus.load(Path(config.CourseDirectory.root, syllabus.FILE))
    names = {assignment, *rules._free_days_limits}
    folders = status.Folders(config, verified=set(product(names, students)))  # the days depend on times, not on files
    with _open(folders, url) as tables:
        stored = list(status._recorded_rows(tables, folders, students, names))
    grades = compute.notebook_grades(stored, Path(folders.root, "grading"), rules, assignment)
    return {student: grade.late.free_days for student, grade in grades.items()}


@contextlib.contextmanager
def _open(
    folders: status.Folders, url: str, only: tuple[None, str] | None = None
) -> Iterator[gradebook.Gradebook | Gradebook]:
    """Avoid nbgrader's models if possible, because listing the students through them sums every grade in the course."""
    Spare(Path(folders.root, "grading"), url).check()
    if url.startswith("postgresql"):
        yield gradebook.read_postgres(url, only)
    elif url.startswith("sqlite:///") and "?" not in url:
        yield gradebook.read_gradebook(Path(url.removeprefix("sqlite:///")), only)
    else:
        with Gradebook(url) as models:
            yield models
