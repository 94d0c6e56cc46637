"""Applies the scores and excusals from `faultlab score` to the rows of `status.rows`.

They're kept outside the gradebook, so regrading can't touch them. Apply them last, because late penalties are for
notebooks only. A row that has one gains `entered` (the change) and `notebook` (the original row).
"""

from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from pathlib import Path
from typing import Any

from autograder.grades import enrollment, final_grade, score_log, status, text
from autograder.grades.score_log import EXCUSED, Change
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Row
from autograder.submissions.student_ids import key
from faultlab.i18n import N_, _, number

Entries = Mapping[tuple[str, str], Change]  # by assignment and normalized student ID


def read(grading: Path) -> Entries:
    path = grading / score_log.ENTERED
    try:
        stat = path.stat()
    except FileNotFoundError, NotADirectoryError:
        return in_effect(score_log.read(path))  # raises if the log once had entries
    return _read(path, (stat.st_size, stat.st_ctime_ns))


@lru_cache(maxsize=1)  # called for every feedback page; `_version` only invalidates the cache
def _read(path: Path, _version: tuple[int, int]) -> Entries:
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
    score = "" if row["raw_score"] is None else round(float(row["raw_score"]), 2)
    return f"{row['status']}|{row['timestamp'] or ''}|{score}"


def remarks_of(row: Row) -> str:
    """`text.remarks_of` for a row that may have an entered score."""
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


def warnings(rows: Sequence[Row], entries: Entries, syllabus: Syllabus) -> list[str]:
    """Warn staff about entered scores whose notebook or maximum has changed, or whose exam has been removed."""
    notes = []
    for row in rows:
        if "entered" not in row:
            continue
        entry, name = row["entered"], row["assignment"]
        # An excusal isn't a judgment of the notebook, which may even be a teammate's.
        if entry.new != EXCUSED and notebook_state(row["notebook"]) not in ("", entry.notebook_state):
            message = N_(
                "{student}'s notebook for {name} has changed to {score}, but your earlier entry ({entry}) still "
                "counts. Enter it again to confirm it, or run `faultlab score {name} --student {student} --clear`."
            )
            values = {"score": text.score_of(row["notebook"]), "entry": shown(entry.new, entry.points)}
            notes.append(_(message, student=row["student_id"], name=name, **values))
        if row.get("is_exam") and row["score"] is not None and entry.points != row["max_score"]:
            message = N_(
                "Scores for {name} were entered out of {old}, but now count out of {new}. Enter them again to confirm."
            )
            notes.append(_(message, name=name, old=number(entry.points, 2), new=number(row["max_score"], 2)))
    for (name, _student), entry in entries.items():
        if entry.is_exam and name not in syllabus.scheme.cores:
            notes.append(_("The scores for {name} don't count, because it's no longer in course.toml.", name=name))
    return list(dict.fromkeys(notes))
