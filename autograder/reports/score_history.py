"""The history of manual scores, as a table for an appeal."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from typing import Any

from autograder.grades import entered, score_log, status
from autograder.grades.score_log import Change
from autograder.grades.text import aligned, signed
from autograder.submissions import student_ids
from autograder.workflow import grading_state
from autograder.workflow.course import Course
from faultlab.i18n import N_, _, number

SITTING = timedelta(minutes=10)
SOURCES = {
    "command": N_("terminal"),
    "view": N_("grading view"),
    "self": N_("self-assessment"),
    "formgrader": N_("Formgrader"),
    "rescaling": N_("points changed"),
    "resubmission": N_("answer changed"),
    "regrouping": N_("teams changed"),
}


def changes(course: Course) -> list[Change]:
    logs = (score_log.read(course.grading / name) for name in (score_log.ENTERED, score_log.CELLS))
    return sorted((change for log in logs for change in log), key=lambda change: change.utc)


def table(course: Course, recorded: Sequence[Change], assignment: str | None, students: Sequence[str]) -> str:
    """Format the history for one assignment and these students. None and an empty list mean all of them."""
    chosen = set(map(student_ids.key, students))
    rows = []
    for change in [*_unrecorded(course, recorded), *_merge_clicks(recorded)]:
        is_chosen = not chosen or student_ids.key(change.student) in chosen
        if not is_chosen or assignment not in (None, change.assignment):
            continue
        subject = f"{change.assignment}/{change.cell}" if change.cell else change.assignment
        if change.is_extra_credit:
            subject += " " + _("(extra credit)")
        if change.source:
            where = change.file or _(SOURCES.get(change.source, change.source))
            when, who = course.syllabus.local(change.utc), f"{change.by} ({where})"
        else:
            when, who = _("no record"), "–"
        cells = (when, change.student, subject, _change_text(change), who, change.reason)
        rows.append(tuple(" ".join(cell.split()) for cell in cells))
    if not rows:
        return _("No manual scores found.")
    header = (_("When"), _("Student"), _("Assignment"), _("Score"), _("Changed by"), _("Reason"))
    return aligned([header, *rows], "<" * len(header))


def _merge_clicks(recorded: Sequence[Change]) -> list[Change]:
    """The grading view saves on every click, so show one grader's run of changes to an answer as a single change."""
    runs: list[list[Change]] = []
    latest_run: dict[tuple[str, ...], list[Change]] = {}
    for change in recorded:
        answer = (change.assignment, change.student, change.notebook, change.cell)
        if answer not in latest_run or not _continues(latest_run[answer], change):
            latest_run[answer] = []
            runs.append(latest_run[answer])
        latest_run[answer].append(change)
    return sorted((replace(run[-1], old=run[0].old) for run in runs), key=lambda change: change.utc)


def _continues(run: Sequence[Change], change: Change) -> bool:
    last = run[-1]
    is_same_grader = change.source == last.source == "view" and change.by == last.by
    return is_same_grader and change.old == last.new and change.utc - run[0].utc <= SITTING


def _change_text(change: Change) -> str:
    if change.is_adjustment:
        points = [signed(float(value or 0)) for value in (change.old, change.new)]
        return _("adjusted by {points}", points=points[1] if change.old is None else " → ".join(points))
    new = entered.shown(change.new, change.points)
    if change.is_extra_credit and isinstance(change.new, int | float):
        new = number(change.new, 2)
    if change.old is None:
        return new
    old = _("excused") if isinstance(change.old, str) else number(change.old, 2)
    return f"{old} → {new}"


def _unrecorded(course: Course, recorded: Sequence[Change]) -> Iterator[Change]:
    """Yield the gradebook's manual scores that aren't in the log, because they predate it or a script wrote them."""
    latest = {(row.assignment, row.student, row.notebook, row.cell, row.is_extra_credit): row.new for row in recorded}
    # Compare without the notebook, because the fast gradebook reader doesn't provide its name.
    logged = {(name, student, cell, is_extra, new) for (name, student, _nb, cell, is_extra), new in latest.items()}
    for name, student, grade, points in _grades(course):
        for is_extra, score in ((False, grade.manual_score), (True, grade.extra_credit)):
            if score is not None and (name, student, grade.name, is_extra, score) not in logged:
                change = Change(name, student, old=None, new=score, points=points[grade.name], by="", source="")
                yield replace(change, cell=grade.name, is_extra_credit=is_extra)


def _grades(course: Course) -> Iterator[tuple[str, str, Any, dict[str, float]]]:
    """Yield (assignment, student, grade, maximum score by cell) for every graded cell."""
    with grading_state._gradebook(course) as gradebook:
        for assignment in gradebook.assignments:
            points = status._cell_points(assignment)
            for student in sorted(entry.id for entry in gradebook.students):
                with suppress(ValueError):  # the student has no submission
                    for notebook in gradebook.find_submission(assignment.name, student).notebooks:
                        yield from ((assignment.name, student, grade, points) for grade in notebook.grades)
