"""Follows up when free late days move, since a change to one assignment can change the penalty on another."""

from autograder.grades import score_summary
from autograder.grades._late_charge import LateCharge
from autograder.workflow import _grades, grading_state
from autograder.workflow.course import Course
from faultlab.i18n import N_, _


def settle(course: Course) -> list[str]:
    """Update the stored penalties and mark the feedback that shows the old days. Returns notes for staff.

    The pages aren't regenerated, because that would release manual scores that a grader may still be working on."""
    if not course.syllabus._free_days:
        return []
    moved: dict[str, list[str]] = {}
    for grade in _grades.read(course).grades:
        if not grade.notebook.row["late"] or grade.entry:
            continue
        pages = (course.grading / "feedback" / grade.student / grade.assignment).glob("*.html")
        shown = [score_summary.read(page).get("late_charge", LateCharge()) for page in pages]
        if any(charge._replace(percent=grade.late.percent) != grade.late for charge in shown):
            grading_state.outdate_feedback(course, grade.assignment, grade.student)
            moved.setdefault(grade.assignment, []).append(grade.student)
    if not moved:
        return []
    from autograder.workflow import deadlines  # imports nbgrader, which takes seconds

    for name in moved:
        deadlines.recalculate(course, name)
    text = N_("The free late days of {names} have changed for {name}. Run `faultlab feedback {name}` to show them.")
    return [_(text, name=name, names=", ".join(students)) for name, students in moved.items()]
