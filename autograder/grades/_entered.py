"""Applies the scores and excusals from `faultlab score` to the rows of `status.rows`.

They're kept outside the gradebook, so regrading can't touch them. Apply them last, because late penalties are for
notebooks only. A row that has one gains `entered` (the change) and `notebook` (the original row).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from pathlib import Path
from typing import Any

from autograder.grades import _score_log, enrollment, final_grade, status, text
from autograder.grades._score_log import EXCUSED, Change
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Row
from autograder.submissions.student_ids import key
from faultlab.i18n import N_, _, number

# By assignment and normalized student ID.
Entries = Mapping[tuple[str, str], Change]
NAMES = ("first_name", "last_name", "email")


def read(grading: Path) -> Entries:
    """Return the scores and excusals that are in effect."""
    path = grading / _score_log.ENTERED
    try:
        found = path.stat()
    except (FileNotFoundError, NotADirectoryError):
        return {}
    return _read(path, (found.st_size, found.st_ctime_ns))


@lru_cache(maxsize=1)  # every feedback page asks
def _read(path: Path, _version: tuple[int, int]) -> Entries:
    return in_effect(_score_log.read(path))


def in_effect(changes: Iterable[Change]) -> Entries:
    latest = {(change.assignment, key(change.student)): change for change in changes}
    return {place: change for place, change in latest.items() if change.new is not None}


def class_list(rows: Iterable[Row], students: Iterable[Any], grading: Path) -> dict[str, Row]:
    """The enrolled students' names by ID. The gradebook's `students` have no rows until it has an assignment."""
    dropped = enrollment.dropped(grading)
    people: dict[str, Row] = {one.id: {name: getattr(one, name) for name in NAMES} for one in students}
    people |= {row["student_id"]: row for row in rows}
    return {student: names for student, names in sorted(people.items()) if key(student) not in dropped}


def apply(rows: Sequence[Row], people: Mapping[str, Row], entries: Entries, syllabus: Syllabus) -> list[dict[str, Any]]:
    """Add a row for each student and exam, and replace the rows that have an entered score."""
    found = {(row["assignment"], row["student_id"]): dict(row) for row in rows}
    for name, points in syllabus._exams.items():
        for student, names in people.items():
            found[name, student] = empty_row(name, student, names, points) | {"duedate": syllabus.due(name)}
            found[name, student]["is_exam"] = True
    # A student on a hub has no row for an assignment that isn't released.
    ids = {key(student): student for student in people}
    for (name, student), entry in entries.items():
        if student in ids and not entry.is_exam and syllabus.uses(name):
            found.setdefault((name, ids[student]), empty_row(name, ids[student], people[ids[student]], entry.points))
    for (name, student), row in found.items():
        if change := entries.get((name, key(student))):
            found[name, student] = _replaced(row, change)
    return list(found.values())


def empty_row(assignment: str, student: str, names: Row, points: float) -> dict[str, Any]:
    row: dict[str, Any] = {"assignment": assignment, "student_id": student, "max_score": float(points)}
    row |= {name: names.get(name, "") for name in NAMES}
    row |= {
        "duedate": None,
        "timestamp": "",
        "extension": None,
        "late": None,
        "late_span": None,
        "late_submission_penalty": 0.0,
    }
    return row | {"raw_score": None, "score": None, "status": status.NOT_SUBMITTED, "parts": []}


def _replaced(row: Row, entry: Change) -> dict[str, Any]:
    new = {**row, "entered": entry, "notebook": row, "late": None, "late_span": None, "late_submission_penalty": 0.0}
    if entry.new == EXCUSED:
        return new | {"status": EXCUSED, "raw_score": None, "score": None, "parts": []}
    score = float(entry.new or 0)
    if not row.get("is_exam") and entry.points and entry.points != row["max_score"]:
        # Like a cell's manual score, it keeps its share when the notebook's points change.
        score = round(score * row["max_score"] / entry.points, 2)
    required = required_points(row)
    parts = [status.Part("", min(score, required), required, False)]
    if required < row["max_score"]:
        parts.append(
            status.Part(final_grade.BONUS.task, max(0.0, score - required), row["max_score"] - required, False)
        )
    return new | {"status": status.GRADED, "raw_score": score, "score": score, "parts": parts}


def required_points(row: Row) -> float:
    """The score that means 100%. The capstone has optional work on top of that."""
    parts = row["parts"] if row["assignment"] == final_grade.CAPSTONE else ()
    return float(row["max_score"] - sum(part.points for part in parts if part.name.startswith(final_grade.BONUS.task)))


def notebook_state(row: Row) -> str:
    """Changes when a student submits again or a grader changes the notebook's score."""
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
    score, remarks = text.points_of(row), remarks_of(row)
    return f"{score} ({remarks})" if score and remarks else score or remarks


def shown(value: _score_log.Value, points: float) -> str:
    if value is None:
        return "–"
    if isinstance(value, str):
        return _("excused")
    return _("{score} of {points}", score=number(value, 2), points=number(points, 2))


def warnings(rows: Sequence[Row], entries: Entries, syllabus: Syllabus) -> list[str]:
    """Tell staff about entered scores that may no longer mean what they did."""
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
