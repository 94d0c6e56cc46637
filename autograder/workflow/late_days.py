"""Follows up when free late days move, since a change to one assignment can change the penalty on another."""

from collections.abc import Iterable

from autograder.grades import score_summary
from autograder.grades.late_charge import LateCharge
from autograder.grades.record import Grade
from autograder.grades.text import score_of
from autograder.submissions import files
from autograder.workflow import feedback, grades, grading_state
from autograder.workflow.course import Course
from faultlab.i18n import N_, _


def settle(course: Course, students: Iterable[str] | None = None, without: str = "") -> list[str]:
    """Apply `settle_grades` to `students`, or else to everyone, in every assignment but `without`."""
    if not course.syllabus._free_days:
        return []
    record = grades.read(course, students=students)
    return settle_grades(course, [grade for grade in record.grades if grade.assignment != without])


def settle_grades(course: Course, current: Iterable[Grade]) -> list[str]:
    """Update the stored penalties and the feedback that shows the old days. Returns notes for staff."""
    moved: dict[str, list[str]] = {}
    for grade in current if course.syllabus._free_days else ():
        if grade.entry or grade.is_exam:
            continue
        shown = _shown_charges(course, grade.assignment, grade.student)
        if any(charge._replace(percent=grade.late.percent) != grade.late for charge in shown):
            moved.setdefault(grade.assignment, []).append(grade.student)
    if not moved:
        return []
    from autograder.workflow import deadlines  # imports nbgrader, which takes seconds

    for name, ids in moved.items():
        deadlines.recalculate(course, name, set(ids))
        feedback.refresh(course, name, ids)
    text = N_("The free late days of {names} have changed for {name}.")
    return [_(text, name=name, names=", ".join(ids)) for name, ids in moved.items()]


def score_line(course: Course, assignment: str, student: str) -> str:
    """Format the score of work that has just been graded, as its feedback page gives it."""
    from autograder.nbgrader_ext.grades import of_student  # imports nbgrader, which takes seconds

    grade = of_student(course.config, course.config.CourseDirectory.db_url, assignment, student)
    return score_of(grade.notebook.row if grade else grading_state.rows(course, (assignment, student))[0])


def _shown_charges(course: Course, assignment: str, student: str) -> list[LateCharge]:
    folder = course.grading.joinpath("feedback", student, assignment)
    pages = [folder / name for name in files._names_in(folder) if name.endswith(".html")]
    return [score_summary.read(page).get("late_charge", LateCharge()) for page in pages]
