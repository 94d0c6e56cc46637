"""The sentences in which a feedback page explains its score. The staff's reasons and commands are never among them."""

import datetime
from pathlib import Path

from nbgrader import api

from autograder.grades import calendar, counting, enrollment, rubric_lines, status
from autograder.grades.record import Grade
from autograder.grades.syllabus import Syllabus
from autograder.submissions import provenance, swapping
from faultlab.i18n import _, number


def name_of(gradebook: api.Gradebook, student: str) -> str:
    # Loading a whole `Student` would add up all of their grades.
    names = gradebook.db.query(api.Student.first_name, api.Student.last_name).filter(api.Student.id == student).first()
    return " ".join(filter(None, names or ())) or student


def whose_work(gradebook: api.Gradebook, grade: Grade, grading: Path, rules: Syllabus) -> list[str]:
    """Name the student or the team, and then say who submitted the graded work, when, and by what deadline.

    Teammates with the same grade get the same page, so that an LMS can give the group one file."""
    submitted, graded = (grading / step / grade.student / grade.assignment for step in ("submitted", "autograded"))
    # Grading changes a copy's files, so once its time is corrected too, the graded copy no longer matches its marker.
    is_current = grade.row["timestamp"] and swapping.time_of(submitted) == grade.row["timestamp"]
    origin = provenance.read(submitted if is_current else graded) or provenance.Origin()
    members = enrollment.teammates(grading, grade.assignment, grade.student)
    names = ", ".join(name_of(gradebook, member) for member in members)
    sentences = [_("Team: {names}.", names=names) if len(members) > 1 else names]
    # An LMS's download names only the group.
    if len(members) > 1 and (origin.author or not origin.group):
        sentences.append(_("Submitted by: {name}.", name=name_of(gradebook, origin.author or grade.student)))
    if time := grade.row["timestamp"]:
        sentences.append(_("Submitted: {time}.", time=rules.local(time)))
    if due := grade.row["duedate"]:
        extension = grade.row["extension"] or datetime.timedelta()
        deadline = rules.local(due + extension)
        if extension:
            sentences.append(_("Deadline, with your extension: {time}.", time=deadline))
        else:
            sentences.append(_("Deadline: {time}.", time=deadline))
    history = counting.history_of(grading, grade.assignment, grade.student)
    if history and history.is_latest_passed_over:
        sentences.append(history.explain(rules))
    return sentences


def lateness(grade: Grade, rules: Syllabus) -> list[str]:
    """Give what it takes to work out the penalty's percentage."""
    late_by: calendar.Span | None = grade.row["late_span"]
    if not late_by or grade.entry:
        return []
    sentences = [_("Submitted {time} after your deadline.", time=str(late_by))]
    if days := grade.late.free_days:
        left = grade.late.free_days_left
        sentences.append(_("Free late days used: {days}. Left after this submission: {left}.", days=days, left=left))
    if rules.late:
        sentences.append(str(rules.late))
    return sentences


def why_not_final(grade: Grade | None, has_ungraded_cells: bool) -> list[str]:
    sentences = []
    if has_ungraded_cells and not (grade and grade.entry):
        sentences.append(_("Some answers still need manual grading, so this score isn't final."))
        if grade and grade.late.percent:
            percent = number(grade.late.percent, 2)
            sentences.append(_("The {percent}% late penalty applies to those points too.", percent=percent))
    if grade and grade.waiting and not (sentences and grade.exported_status == status.PENDING):
        sentences.append(_("For now, this score isn't final: {reason}.", reason=grade.waiting.reason))
    return sentences


def staff_changes(grade: api.Grade, comment: str, points: float) -> list[str]:
    """Say how a cell's score differs from what its check, or the rubric in its `comment`, gave."""
    sentences = []
    expected = rubric_lines.total(comment, points) if grade.auto_score is None else grade.auto_score
    score = grade.manual_score
    if score is not None and expected is not None and round(score, 2) != round(expected, 2):
        old, new = number(expected, 2), number(score, 2)
        sentences.append(_("Staff changed this score from {old} to {new}.", old=old, new=new))
    if score and grade.needs_manual_grade:
        sentences.append(_("This score still has to be confirmed."))
    if grade.extra_credit:
        sentences.append(_("Extra credit from staff: {points}.", points=number(grade.extra_credit, 2)))
    return sentences
