"""Applies the scores, excusals, and adjustments from `faultlab score` to the rows of `status.rows`.

They're kept outside the gradebook, so regrading can't touch them, and a student has at most one for each assignment.
An adjustment goes in before the late penalty, and its row gains `adjusted` (the change). The others go in last, since
they have no penalty, and their row gains `entered` (the change) and `notebook` (the original row).
"""

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from autograder.grades import enrollment, final_grade, score_log, status, text
from autograder.grades.file_cache import until_changed
from autograder.grades.score_log import EXCUSED, Change
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Row
from autograder.submissions.student_ids import key
from faultlab.i18n import _, number

Entries = Mapping[tuple[str, str], Change]  # by assignment and normalized student ID


def read(grading: Path) -> Entries:
    return overrides(read_all(grading))


def overrides(entries: Entries) -> Entries:
    """Return the entries that replace a grade, which leaves out adjustments."""
    return {pair: entry for pair, entry in entries.items() if not entry.is_adjustment}


def read_all(grading: Path) -> Entries:
    return _read(grading / score_log.ENTERED)


@until_changed
def _read(path: Path) -> Entries:
    return in_effect(score_log.read(path))


def in_effect(changes: Iterable[Change]) -> Entries:
    """Return the latest change for each assignment and student, unless it cleared the score."""
    latest = {(change.assignment, key(change.student)): change for change in changes}
    return {entry_key: change for entry_key, change in latest.items() if change.new is not None}


def class_list(rows: Iterable[Row], students: Iterable[Any], grading: Path) -> dict[str, Row]:
    """Return each enrolled student's names and email, by ID, from the `rows` and the gradebook's `students`."""
    dropped = enrollment.dropped(grading)
    people: dict[str, Row] = {entry.id: {name: getattr(entry, name) for name in status._NAMES} for entry in students}
    people |= {row["student_id"]: row for row in rows}
    return {student: names for student, names in sorted(people.items()) if key(student) not in dropped}


def adjust(row: Row, entries: Entries) -> Row:
    """Add any adjustment to a notebook's score, as far as its cells have room for it."""
    entry = entries.get((row["assignment"], key(row["student_id"])))
    if not (entry and entry.is_adjustment):
        return row
    if row["raw_score"] is None:  # as after a change of teams; it can still be cleared
        return {**row, "adjusted": entry}
    wanted = float(entry.new or 0) * row["max_score"] / entry.points  # rescaled if the notebook's points have changed
    room = sum(final_grade.room_in(part, wanted) for part in row["parts"])
    points = max(-room, min(room, wanted))
    raw_score = row["raw_score"] + points
    # The penalty stays the same fraction of the score.
    penalty = row["late_submission_penalty"] * raw_score / row["raw_score"] if row["raw_score"] else 0.0
    parts = [*row["parts"], status.Part(final_grade.ADJUSTMENT, points, points=0.0, waits=False)]
    scores = {"raw_score": raw_score, "late_submission_penalty": penalty, "score": max(0.0, raw_score - penalty)}
    return {**row, **scores, "parts": parts, "adjusted": entry}


def apply(rows: Sequence[Row], people: Mapping[str, Row], entries: Entries, syllabus: Syllabus) -> list[dict[str, Any]]:
    """Add a row for each student and exam, and replace the rows that have an entered score."""
    table = {(row["assignment"], row["student_id"]): dict(row) for row in rows}
    for assignment, points in syllabus._exams.items():
        for student, names in people.items():
            table[assignment, student] = status._empty_row(assignment, student, names, points)
            table[assignment, student] |= {"duedate": syllabus.due(assignment), "is_exam": True}
    # On a hub, a student has no row for an unreleased assignment, so add one to hold the entry.
    id_by_key = {key(student): student for student in people}
    for (assignment, student_key), entry in entries.items():
        if student_key in id_by_key and not entry.is_exam and syllabus.uses(assignment):
            student = id_by_key[student_key]
            empty = status._empty_row(assignment, student, people[student], entry.points)
            table.setdefault((assignment, student), empty)
    for (assignment, student), row in table.items():
        if change := entries.get((assignment, key(student))):
            table[assignment, student] = _with_entry(row, change)
    return list(table.values())


def _with_entry(row: Row, entry: Change) -> dict[str, Any]:
    updated = {**row, "entered": entry, "notebook": row}
    updated |= {"late": None, "late_span": None, "late_charge": None, "late_submission_penalty": 0.0}
    if entry.new == EXCUSED:
        return updated | {"status": EXCUSED, "raw_score": None, "score": None, "parts": []}
    score = float(entry.new or 0)
    if not row.get("is_exam") and entry.points and entry.points != row["max_score"]:
        # Like a cell's manual score, an entered score is rescaled when the notebook's points change.
        score = round(score * row["max_score"] / entry.points, 2)
    required = required_points(row)
    parts = [status.Part("", min(score, required), required, waits=False)]
    if required < row["max_score"]:
        bonus_score = max(0.0, score - required)
        parts.append(status.Part(final_grade.BONUS.task, bonus_score, row["max_score"] - required, waits=False))
    return updated | {"status": status.GRADED, "raw_score": score, "score": score, "parts": parts}


def required_points(row: Row) -> float:
    """Return the score that counts as 100%. The capstone has optional work on top of that."""
    parts = row["parts"] if row["assignment"] == final_grade.CAPSTONE else ()
    return float(row["max_score"] - sum(part.points for part in parts if part.name.startswith(final_grade.BONUS.task)))


def notebook_state(row: Row) -> str:
    """Return a fingerprint that changes when the student resubmits or a grader changes the notebook's score."""
    if row["status"] == status.NOT_SUBMITTED:
        return ""
    score = "" if row["raw_score"] is None else round(float(row["raw_score"] - text.adjustment_of(row)), 2)
    return f"{row['status']}|{row['timestamp'] or ''}|{score}"


def remarks_of(row: Row) -> str:
    """`text.remarks_of` for a row that may have an entered score or a doubt."""
    if "doubt" not in row:
        return _usual_remarks(row)
    usual = "" if row["status"] == status.NOT_SUBMITTED else _usual_remarks(row)
    return "; ".join(filter(None, [usual, row["doubt"].reason]))


def _usual_remarks(row: Row) -> str:
    if row["status"] == EXCUSED:
        return _("excused")
    if row.get("is_exam"):
        return _("no score yet") if row["score"] is None else ""
    if "entered" not in row:
        return text.remarks_of(row)
    if row["notebook"]["status"] == status.NOT_SUBMITTED:
        return _("entered by staff")
    return _("entered by staff; the notebook doesn't count: {score}", score=text.score_of(row["notebook"]))


def score_of(row: Row) -> str:
    """`text.score_of` for a row that may have an entered score."""
    return text._with_remarks(text.points_of(row), remarks_of(row))


def shown(value: score_log.Value, points: float) -> str:
    if value is None:
        return "–"
    if isinstance(value, str):
        return _("excused")
    return _("{score} of {points}", score=number(value, 2), points=number(points, 2))


def removed_exams(entries: Entries, syllabus: Syllabus) -> list[str]:
    """Warn staff about entered scores for an exam that isn't in the course anymore."""
    names = {entry.assignment for entry in entries.values() if entry.is_exam} - syllabus.scheme.cores.keys()
    return [
        _("The scores for {name} don't count, because it's no longer in course.toml.", name=n) for n in sorted(names)
    ]
