"""Where the staff's commands get the grade record (`grades/record.py`)."""

from dataclasses import replace

from autograder.grades import compute, status, syllabus_dates
from autograder.grades.record import ClassGrades
from autograder.workflow import grading_state
from autograder.workflow.course import Course
from faultlab.i18n import N_, _


def read(
    course: Course, assignment: str | None = None, warn_about: str | None = None, with_practice: bool = False
) -> ClassGrades:
    """Return the grades for one assignment or, by default, for all of them. Only the latter has meaningful totals.

    `with_practice` includes work for the optional exercises that the course doesn't use."""
    syllabus = course.syllabus
    practice = [name for name in course.assignments() if not syllabus.uses(name)] if with_practice else []
    selected = [assignment] if assignment else []
    folders = status.Folders(course.config)
    with grading_state._gradebook(course) as gradebook:
        return compute.class_grades(gradebook, folders, syllabus, selected, warn_about=warn_about, practice=practice)


def for_export(course: Course, assignment: str | None = None) -> ClassGrades:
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
            if may_have_penalty or old != grade.notebook.row:
                stale.add(grade.assignment)
    stale -= course.syllabus._exams.keys()
    if not stale:
        return record
    from autograder.workflow import deadlines  # imports nbgrader, which takes seconds

    for name in sorted(stale):
        deadlines.recalculate(course, name)
    changed = set()
    for row in grading_state.rows(course):
        if row["score"] != stored.get((row["assignment"], row["student_id"]), row)["score"]:
            changed.add(row["assignment"])
    text = N_("Updated the late penalties for {name}. Run `faultlab feedback {name}` to update the feedback pages.")
    record = read(course, assignment)
    return replace(record, warnings=[*(_(text, name=name) for name in sorted(changed)), *record.warnings])
