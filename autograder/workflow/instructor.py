"""The instructor's steps: collect, grade, give feedback, export, and move the gradebook.

Each step calls nbgrader with the course's configuration. nbgrader takes seconds to import, so it's imported on demand.
To grade a whole class, see `autograder.batch`.
"""

import contextlib
import os
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from autograder import errors
from autograder.grades import enrollment, gradebook, private_tests, released
from autograder.submissions import files, student_ids
from autograder.workflow import feedback, grading_state, scores, teams
from autograder.workflow.course import Course, CourseError, _as_course_error, run_step
from faultlab.i18n import N_, _


@dataclass
class Collected:
    students: list[str]  # with a submission, even an unreadable one, unless they're dropped or their folder is blocked
    # For each student with two versions of their work, a message that says which one is graded.
    version_notes: dict[str, str]
    # What was done about misspelled folder names. Its notes also cover rejected submissions and teams.
    renamed: student_ids.Renamed


def collect(course: Course, assignment: str) -> Collected:
    """Copy new submissions from the exchange to `grading/submitted/`, and normalize folder and notebook names."""
    from autograder.nbgrader_ext.exchange import known_students

    course.require_staff()
    submitted = course.grading / "submitted"
    files.finish_swaps(submitted)
    renamed = student_ids.rename_folders(submitted, assignment, known_students(course.api.coursedir))
    version_notes = {}
    if (course.exchange / "inbound").is_dir():
        step = run_step(course, course.api.exchange.Collect, assignment, "*", update=True, chooses=False)
        version_notes = dict(getattr(step, "told", {}))
        renamed.notes += getattr(step, "notes", ())
    renamed.notes += teams.share(course, assignment, renamed.blocked)
    dropped = enrollment.dropped(course.grading)
    students = files.students(submitted, assignment)
    students = [name for name in students if name not in renamed.blocked and student_ids.key(name) not in dropped]
    expected = course.expected(assignment) if students else []
    for student in students:
        with contextlib.suppress(OSError):
            files.settle_names(submitted.joinpath(student, assignment), expected)
    return Collected(students, version_notes, renamed)


def resolve_student(course: Course, collected: Collected, student: str) -> str:
    """Return `student` if a submission folder has exactly that name, or else the course's spelling of the ID."""
    if student in collected.students or student in collected.renamed.blocked:
        return student
    return grading_state.student_id(course, student)


def misplaced(course: Course) -> list[str]:
    """Return the paths in `grading/submitted/` that don't follow the pattern <student>/<assignment>/<notebook>."""
    return files.misplaced(course.grading / "submitted", course.assignments())


def choose_private_tests(course: Course, assignment: str, folder: str | None, seeds: str | None) -> None:
    """Use this folder and these seeds for every later grading of the assignment. None keeps the earlier choice."""
    from autograder.judge.private import RANGES, Private

    stored = private_tests.read(course.grading, assignment)
    if folder is not None:
        stored = replace(stored, folder_option=folder and os.path.abspath(folder))
    if seeds is not None:
        is_file = seeds and not RANGES.fullmatch(seeds)
        stored = replace(stored, seeds_option=os.path.abspath(seeds) if is_file else seeds)
    with _as_course_error(ValueError):
        Private.load(folder, seeds or "")  # so that a typo isn't remembered
    private_tests.write(course.grading, assignment, stored)


def autograde(course: Course, assignment: str, student: str, ahead: list[Any] | None = None) -> None:
    """Grade one submission and record the result. Raises CourseError if nbgrader fails.

    If the submission has already been judged, pass its (job, result) pairs as `ahead`."""
    from nbgrader.converters import Autograde

    course.require_staff()
    try:
        os.listdir(course.grading / "submitted" / student / assignment)
    except OSError as error:
        raise CourseError(errors.of(error, course.database)) from error
    run_step(course, Autograde, assignment, student, force=True, ahead=ahead)


def with_feedback(course: Course, assignment: str) -> list[str]:
    """Return everyone who has a graded submission, or an entered score that hasn't been released."""
    changes = [change for change in released.unreleased_changes(course.grading) if change.assignment == assignment]
    students = {student_ids.key(change.student): change.student for change in changes}
    students |= {student_ids.key(name): name for name in grading_state.graded_students(course, assignment)}
    return sorted(students.values())


def select_graded(course: Course, assignment: str, student: str | None) -> list[str]:
    """Return everyone `with_feedback`, or only `student`. Raises CourseError if there's no match, except in an exam."""
    course.require_staff()
    student = student and grading_state.student_id(course, student)
    students = [name for name in with_feedback(course, assignment) if student in (None, name)]
    if students or assignment in course.syllabus._exams:
        return students
    course.released(assignment)
    if student:
        text = N_("{student} has no graded submission for {name}. Check the ID, or run `faultlab grade {name}` first.")
    else:
        text = N_("No submissions for {name} have been graded yet. Run `faultlab grade {name}` first.")
    raise CourseError(_(text, student=student, name=assignment))


def regenerate_feedback(
    course: Course, assignment: str, students: list[str]
) -> Iterator[tuple[str, list[Path] | CourseError]]:
    """Release these students' marks and entered scores. Yields each one with their new pages, or with an error."""
    from autograder.workflow import deadlines

    graded = set(grading_state.graded_students(course, assignment))
    if graded:
        deadlines.bring_up_to_date(course, assignment, students)
    released.release_changes(course.grading, assignment, students)
    scores.publish(course)
    for student in filter(graded.__contains__, students):
        try:
            yield student, feedback.deliver(course, assignment, student, release=True)
        except CourseError as error:
            yield student, error


def update_feedback(course: Course, assignment: str, students: list[str]) -> list[list[Path]]:
    """Update late penalties without releasing any marks. Returns the new pages of each affected student."""
    from autograder.workflow import deadlines

    up_to_date = sorted(set(students).difference(grading_state.ungraded(course, assignment, students)))
    deadlines.bring_up_to_date(course, assignment, up_to_date)
    return feedback.refresh(course, assignment, up_to_date)


def export(course: Course, path: Path) -> None:
    from traitlets.utils.importstring import import_item

    course.require_staff()
    exporter = import_item(str(course.config.ExportApp.plugin_class))(parent=course.api, to=str(path))
    with course.api.gradebook as open_gradebook:
        exporter.export(open_gradebook)


def move_gradebook(course: Course, url: str) -> bool:
    """Move the gradebook to the database at `url` and use it from now on. Returns False if it's already there."""
    from sqlalchemy.exc import DBAPIError

    from autograder.nbgrader_ext import database

    course.require_staff()
    source = course.api.coursedir.db_url
    try:
        target = database.address(url)
        is_already_there = target == database.address(source)
        if source != gradebook.address_in(course.grading):  # the instructor's own configuration sets the URL
            if is_already_there:
                return False
            text = N_(
                "--db can't move the gradebook because nbgrader_config.py sets db_url. Remove that setting and try "
                "again."
            )
            raise CourseError(_(text))
        # Run this even if it's already there, to finish the last step of an interrupted move.
        database.move(source, source if is_already_there else target, course.grading, course.api.coursedir.course_id)
    except database.NotMoved as error:
        raise CourseError(str(error)) from error
    except DBAPIError as error:
        text = N_("Couldn't move the gradebook ({why}). Check the --db URL and that the database is running.")
        raise CourseError(_(text, why=" ".join(str(error.orig).split()))) from error
    del course.api, course.config  # both are cached with the old URL
    return not is_already_there
