"""Follows up when free late days move, since a change to one assignment can change the penalty on another."""

from autograder.grades import score_summary
from autograder.grades.late_charge import LateCharge
from autograder.grades.text import score_of
from autograder.workflow import feedback, grades, grading_state
from autograder.workflow.course import Course
from faultlab.i18n import N_, _


def settle(course: Course) -> list[str]:
    """Update the stored penalties and the feedback that shows the old days. Returns notes for staff."""
    if not course.syllabus._free_days:
        return []
    moved: dict[str, list[str]] = {}
    for grade in grades.read(course).grades:
        if grade.entry:
            continue
        shown = _shown_charges(course, grade.assignment, grade.student)
        if any(charge._replace(percent=grade.late.percent) != grade.late for charge in shown):
            moved.setdefault(grade.assignment, []).append(grade.student)
    if not moved:
        return []
    from autograder.workflow import deadlines  # imports nbgrader, which takes seconds

    for name, students in moved.items():
        deadlines.recalculate(course, name, students)
        feedback.refresh(course, name, students)
    text = N_("The free late days of {names} have changed for {name}.")
    return [_(text, name=name, names=", ".join(students)) for name, students in moved.items()]


def score_line(course: Course, assignment: str, student: str) -> str:
    """Format the score of work that has just been graded, as its feedback page gives it."""
    from autograder.nbgrader_ext.grades import of_student  # imports nbgrader, which takes seconds

    grade = of_student(course.config, course.config.CourseDirectory.db_url, assignment, student)
    return score_of(grade.notebook.row if grade else grading_state.rows(course, (assignment, student))[0])


def _shown_charges(course: Course, assignment: str, student: str) -> list[LateCharge]:
    pages = (course.grading / "feedback" / student / assignment).glob("*.html")
    return [score_summary.read(page).get("late_charge", LateCharge()) for page in pages]
