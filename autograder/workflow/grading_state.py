"""The state of grading: who the students are, what they scored, and whose work still needs a grade.

Learner and instructor steps both use it. Where it can, `rows` avoids nbgrader to keep `faultlab progress` fast.
"""

import contextlib
import os
import sqlite3
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from autograder import errors
from autograder.grades import enrollment, gradebook, status, submission_times
from autograder.submissions import files, student_ids
from autograder.workflow import enrolled
from autograder.workflow.course import _INVALID_ID, NAME, Course, CourseError
from faultlab.i18n import N_, _


def student_id(course: Course, student: str | None) -> str:
    """Return the course's spelling of a student ID, which defaults to the current username."""
    from autograder.nbgrader_ext.exchange import known_students

    # Opening a SQLite gradebook creates it, and a learner who only submits needs none.
    has_no_gradebook = course.config.CourseDirectory.db_url.startswith("sqlite") and not course.database.exists()
    known = [] if has_no_gradebook else known_students(course.api.coursedir)
    known += files.students(course.grading / "submitted", "*")
    return student_ids.Spellings(known).of(student or id_or_username(None))


def id_or_username(student: str | None) -> str:
    """Return `student`, or the current username if it's None. Raises CourseError if the ID is invalid."""
    from nbgrader.utils import get_username

    if student is not None and not NAME.fullmatch(student):
        raise CourseError(_(_INVALID_ID, name=student))
    try:
        return student or get_username()
    except KeyError as error:
        raise CourseError(_("Can't determine your username. Pass your student ID with --student.")) from error


def _require_enrolled(course: Course, student: str | None) -> None:
    if student and student_ids.key(student) in enrollment.dropped(course.grading):
        text = N_("{student} has been dropped. To bring them back, run `faultlab drop --undo {student}`.")
        raise CourseError(_(text, student=student))


def rows(
    course: Course, only: tuple[str, str] | None = None, among: Iterable[str] | None = None
) -> list[dict[str, Any]]:
    """Return everyone's scores and statuses (see `status.rows`). Raises CourseError if the gradebook is unreadable.

    `only` selects an (assignment, student) pair, and `among` some students. An enrolled student gets their own rows."""
    if course.role == "student":
        return [row for row in enrolled.rows(course) if not only or row["assignment"] == only[0]]
    with _gradebook(course, only) as open_gradebook:
        return list(status.rows(open_gradebook, status.Folders(course.config, among), only))


@contextlib.contextmanager
def _gradebook(course: Course, only: tuple[str, str] | None = None) -> Iterator[Any]:
    """Open the gradebook for reading, without nbgrader if possible."""
    course.spare.check()
    url = str(course.config.CourseDirectory.db_url)
    if url.startswith("postgresql"):
        yield gradebook.read_postgres(url, only)
        return
    if not url.startswith("sqlite:///") or "?" in url:
        with course.api.gradebook as open_gradebook:
            yield open_gradebook
        return
    try:
        tables = gradebook.read_gradebook(course.database, only) if course.database.exists() else gradebook.Gradebook()
    except gradebook.OlderGradebook as error:
        text = N_(
            "The gradebook {path} was created by a different version of nbgrader. Run `nbgrader db "
            "upgrade` to migrate it."
        )
        raise CourseError(_(text, path=course.database)) from error
    except sqlite3.Error as error:
        raise CourseError(errors.of(error, course.database)) from error
    yield tables


def graded_students(course: Course, assignment: str) -> list[str]:
    """Return the students who have an autograded submission and haven't dropped the course."""
    dropped = enrollment.dropped(course.grading)
    students = files.students(course.grading / "autograded", assignment)
    return [student for student in students if student_ids.key(student) not in dropped]


def needs_grading(course: Course, assignment: str, student: str) -> bool:
    return bool(ungraded(course, assignment, [student]))


def ungraded(course: Course, assignment: str, students: Sequence[str]) -> list[str]:
    graded = {student for student, _record in current_records(course, assignment, students)}
    return [student for student in students if student not in graded]


def current_records(course: Course, assignment: str, students: Sequence[str]) -> Iterator[tuple[str, status.Record]]:
    """Yield those of `students` who don't need grading, each with the grader's record.

    A submission needs grading if it has no complete grade, has changed since, or has different scores in the gradebook,
    for example after a restore from a backup. Along the way, this normalizes each `timestamp.txt`."""
    from autograder.nbgrader_ext.recording import is_recorded

    if not students:
        return
    expected = course.expected(assignment)
    with _gradebook(course) as tables:
        for student in students:
            graded = course.grading.joinpath("autograded", student, assignment)
            submitted = course.grading.joinpath("submitted", student, assignment)
            try:
                stored = tables.find_submission(assignment, student).timestamp
            except ValueError:  # includes nbgrader's MissingEntry
                stored = None
            record = status.record_in(graded)
            try:
                submission_times.settle(course.root, submitted, stored)
                if not status.is_complete(graded, expected) or status.differs_from(record, submitted, expected):
                    continue
            except OSError:
                continue
            if is_recorded(tables, record):
                yield student, record


def came_by_exchange(course: Course, assignment: str, student: str) -> bool:
    """Return whether the student submitted this work through nbgrader, which can deliver feedback only if so."""
    return os.path.isfile(f"{course.grading}/submitted/{student}/{assignment}/{files.SECRET}")
