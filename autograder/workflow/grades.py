"""Where the staff's commands get the grade record (`grades/record.py`)."""

import datetime
from collections.abc import Container, Iterable
from dataclasses import replace

from autograder.grades import archive_migration, archived, compute, status, syllabus_dates
from autograder.grades.record import ClassGrades
from autograder.workflow import grading_state
from autograder.workflow.course import Course

_FROM_SYLLABUS = ("duedate", "extension", "late_submission_penalty")


def read(
    course: Course,
    assignment: str | None = None,
    with_practice: bool = False,
    students: Iterable[str] | None = None,
    verified: Container[tuple[str, str]] = (),
) -> ClassGrades:
    """Return the grades for one assignment or, by default, for all of them. Only the latter has meaningful totals.

    `with_practice` includes work for the optional exercises that the course doesn't use. For the other
    arguments, see `status.Folders`."""
    syllabus = course.syllabus
    practice = [name for name in course.assignments() if not syllabus.uses(name)] if with_practice else []
    selected = [assignment] if assignment else []
    folders = status.Folders(course.config, students, verified)
    with grading_state._gradebook(course) as gradebook:
        if course.root.parent.match("grading/terms") and not (course.grading / archived.FILE).exists():
            record = compute.class_grades(gradebook, folders, syllabus)
            archived.write(course.grading, archive_migration.totals(record))
        return compute.class_grades(gradebook, folders, syllabus, selected, practice=practice)


def with_related(course: Course, assignment: str, verified: Iterable[str] = ()) -> ClassGrades:
    """Return an assignment's grades, and those of any assignments that share its free late days.

    `verified` names students that `grading_state.current_records` has just found, so their files aren't read again."""
    pairs = {(assignment, student) for student in verified}
    return read(course, None if course.syllabus._free_days else assignment, verified=pairs)


def for_export(course: Course, assignment: str | None = None, with_zeros: bool = False) -> ClassGrades:
    """`with_zeros` gives 0 for missing work that's past its deadline."""
    record = _with_current_penalties(course, assignment)
    if not with_zeros:
        return record
    now = datetime.datetime.now(datetime.UTC).replace(tzinfo=None)
    return replace(record, grades=[grade.with_zero_if_missing(now) for grade in record.grades])


def _with_current_penalties(course: Course, assignment: str | None) -> ClassGrades:
    """Like `read`, but first update the gradebook's stale due dates and penalties, which nbgrader's plugins rely on."""
    record = read(course, assignment)
    has_policy = course.syllabus.late or syllabus_dates.has_late_plugin(course.config)
    if not (has_policy or (course.root / "course.toml").exists() or (course.grading / "syllabus").exists()):
        return record
    stored = {(row["assignment"], row["student_id"]): row for row in grading_state.rows(course)}
    stale = set(record.outdated)
    for grade in record.grades:
        if old := stored.get((grade.assignment, grade.student)):
            may_have_penalty = has_policy and (old["late"] or old["late_submission_penalty"])
            if may_have_penalty or any(old[name] != grade.notebook.row[name] for name in _FROM_SYLLABUS):
                stale.add(grade.assignment)
    stale -= course.syllabus._exams.keys()
    if not stale:
        return record
    from autograder.workflow import deadlines  # imports nbgrader, which takes seconds

    for name in sorted(stale):
        deadlines.recalculate(course, name)
    return record if course.syllabus.late else read(course, assignment)  # only a plugin's penalties are read back
