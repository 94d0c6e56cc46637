"""The history of manual scores, as a table for an appeal."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from autograder.grades import _entered, _score_log
from autograder.grades._score_log import Change
from autograder.grades.text import aligned
from autograder.submissions.student_ids import key
from autograder.workflow import grading_state
from autograder.workflow.course import Course
from faultlab.i18n import N_, _, number

SOURCES = {
    "command": N_("terminal"),
    "view": N_("grading view"),
    "self": N_("self-assessment"),
    "formgrader": N_("Formgrader"),
    "rescaling": N_("points changed"),
    "regrouping": N_("teams changed"),
}


def changes(course: Course) -> list[Change]:
    """Every recorded change, oldest first."""
    logs = (_score_log.read(course.grading / name) for name in (_score_log.ENTERED, _score_log.CELLS))
    return sorted((change for log in logs for change in log), key=lambda change: change.utc)


def table(course: Course, recorded: Sequence[Change], assignment: str | None, students: Sequence[str]) -> str:
    """The history of one assignment and these students. By default, of all of them."""
    syllabus, chosen = course.syllabus, set(map(key, students))
    rows = []
    for change in [*_unrecorded(course, recorded), *recorded]:
        if assignment not in (None, change.assignment) or (chosen and key(change.student) not in chosen):
            continue
        what = f"{change.assignment}/{change.cell}" if change.cell else change.assignment
        if change.is_extra_credit:
            what += " " + _("(extra credit)")
        if change.source:
            where = change.file or _(SOURCES.get(change.source, change.source))
            when, who = syllabus.local(change.utc), f"{change.by} ({where})"
        else:
            when, who = _("no record"), "–"
        cells = (when, change.student, what, _change_text(change), who, change.reason)
        rows.append(tuple(" ".join(cell.split()) for cell in cells))
    if not rows:
        return _("No manual scores found.")
    return aligned(
        [(_("When"), _("Student"), _("Assignment"), _("Score"), _("Changed by"), _("Reason")), *rows], "<" * 6
    )


def _change_text(change: Change) -> str:
    new = _entered.shown(change.new, change.points)
    if change.is_extra_credit and isinstance(change.new, int | float):
        new = number(change.new, 2)
    if change.old is None:
        return new
    return f"{_('excused') if isinstance(change.old, str) else number(change.old, 2)} → {new}"


def _unrecorded(course: Course, recorded: Sequence[Change]) -> Iterator[Change]:
    """The gradebook's manual scores that the log doesn't explain: from before it existed, or written by a script."""
    last = {(one.assignment, one.student, one.notebook, one.cell, one.is_extra_credit): one.new for one in recorded}
    # The fast gradebook reader doesn't name a submission's notebooks.
    explained = {(name, student, cell, is_extra, new) for (name, student, _nb, cell, is_extra), new in last.items()}
    with grading_state._gradebook(course) as gradebook:
        for assignment in gradebook.assignments:
            points = {c.name: c.max_score for n in assignment.notebooks for c in [*n.grade_cells, *n.task_cells]}
            for student in sorted(one.id for one in gradebook.students):
                try:
                    notebooks = gradebook.find_submission(assignment.name, student).notebooks
                except ValueError:
                    continue
                for grade in (grade for notebook in notebooks for grade in notebook.grades):
                    for is_extra, value in ((False, grade.manual_score), (True, grade.extra_credit)):
                        if (
                            value is not None
                            and (assignment.name, student, grade.name, is_extra, value) not in explained
                        ):
                            fields = (assignment.name, student, None, value, points[grade.name], "", "")
                            yield Change(*fields, cell=grade.name, is_extra_credit=is_extra)
