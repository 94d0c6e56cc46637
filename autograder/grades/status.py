"""Where everybody stands: a grade with a status, so that "no grade yet" is never a zero.

It is asked of a gradebook: nbgrader's own, or the one that `gradebook.py` reads in a hundredth of the time. Both answer
to the same names, and this file needs neither.
"""

from __future__ import annotations

import datetime
import json
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from autograder.grades import _calendar, _submission_times, enrollment
from autograder.submissions import files as submission_files
from autograder.submissions import versions
from autograder.submissions.student_ids import Spellings, key
from faultlab.console import escape_controls
from faultlab.i18n import N_

UNGRADABLE, WAITING, PENDING, GRADED = "ungradable", "grader error", "manual grading pending", "graded"
NOT_GRADED, NOT_COLLECTED, NOT_SUBMITTED = "not graded yet", "not collected yet", "not submitted"
OUTDATED = "newer work waits"

RECORD = "verdicts.json"

STATUSES = {
    UNGRADABLE: N_("can't be autograded; needs manual review"),
    WAITING: N_("grader error; needs manual review"),
    PENDING: N_("awaiting manual grading"),
    GRADED: N_("graded"),
    NOT_GRADED: N_("submitted, not graded yet"),
    NOT_COLLECTED: N_("submitted, not collected yet"),
    NOT_SUBMITTED: N_("not submitted"),
    OUTDATED: N_("newer submission awaiting grading"),
}

# So much of a graded notebook's end is looked at first. Its metadata stands there, after the learner's outputs.
END_BYTES = 65_536
METADATA = b'\n "metadata": {'


class Part(NamedTuple):
    """A graded cell: what it has earned of its points. If it `waits`, a person has still to say."""

    name: str
    score: float
    points: float
    waits: bool


class Folders:
    """nbgrader's CourseDirectory, as far as `rows` asks for it, by the same configuration."""

    def __init__(self, config: Any) -> None:
        chosen = config.CourseDirectory
        self.config = config
        self.root = os.path.abspath(chosen.root)
        self.course_id = chosen.course_id.strip()
        self.submitted_directory = chosen.submitted_directory
        self.autograded_directory = chosen.autograded_directory
        self.structure = chosen.get("directory_structure", "{nbgrader_step}/{student_id}/{assignment_id}")

    def format_path(self, nbgrader_step: str, student_id: str, assignment_id: str) -> str:
        names = {"nbgrader_step": nbgrader_step, "student_id": student_id, "assignment_id": assignment_id}
        return os.path.join(self.root, self.structure.format(**names))


def is_complete(folder: Path, expected: list[str]) -> bool:
    """True if the run that made this folder of a graded submission came to its end."""
    for name in expected:
        try:
            if not _metadata(folder / f"{name}.ipynb")["faultlab"]["judged"]:
                return False
        except (OSError, ValueError, KeyError, TypeError):
            return False
    return True


def has_changed(submitted: Path, graded: Path, expected: list[str]) -> bool:
    """True if what lies in the folder `submitted` is not what the grade in `graded` was given for."""
    try:
        record = json.loads((graded / RECORD).read_text(encoding="utf-8"))
        before = record["submission"]
        notebook = (submitted / f"{record['notebook']}.ipynb").read_bytes()
    except (OSError, ValueError, KeyError, TypeError):
        return False
    if before.get("sha256", "") != submission_files.digest(notebook):
        return True
    # Records did not always tell of the other files.
    names = [f"{name}.ipynb" for name in expected]
    return "files" in before and before["files"] != submission_files.beside(submitted, names).digests()


def _is_replaced(submitted: Path, graded: Path, expected: list[str]) -> bool:
    """`has_changed`, without reading every submission of a class: only what was touched since its grade."""
    try:
        graded_ns = (graded / RECORD).stat().st_mtime_ns
        is_touched = any(p.lstat().st_ctime_ns > graded_ns for p in (submitted, *submission_files.entries(submitted)))
        return is_touched and has_changed(submitted, graded, expected)
    except OSError:
        return False


def _metadata(path: Path) -> Any:
    """A notebook's metadata. nbformat writes it last, and only its first line begins with one space: inside of a text
    there are no line breaks. Any other notebook is read whole."""
    with path.open("rb") as file:
        size = file.seek(0, os.SEEK_END)
        file.seek(max(0, size - END_BYTES))
        end = file.read()
    _before, found, rest = end.rpartition(METADATA)
    if found:
        try:
            return json.loads(b"{" + found + rest)["metadata"]
        except ValueError:
            pass
    return json.loads(path.read_text(encoding="utf-8"))["metadata"]


def status_of(submission: Any, complete: bool) -> str:
    """What became of a submission (nbgrader's SubmittedAssignment); `complete` says whether a run came to its end."""
    grades = [g for n in submission.notebooks for g in n.grades]
    tests = [g for g in grades if g.cell_type == "code"]
    unjudged = [g for g in tests if g.auto_score is None and g.manual_score is None and g.needs_manual_grade]
    if not complete:
        return NOT_GRADED
    if tests and len(unjudged) == len(tests):
        return UNGRADABLE
    if unjudged:
        return WAITING
    return PENDING if any(g.needs_manual_grade for g in grades) else GRADED


def as_text(value: Any) -> Any:
    """A name for a table that a spreadsheet opens: it takes what begins with one of these signs for a formula."""
    if not isinstance(value, str):
        return value
    return escape_controls(f"'{value}" if value.startswith(("=", "+", "-", "@", "\t", "\r")) else value)


def rows(gradebook: Any, course: Any, only: tuple[str, str] | None = None) -> Iterator[dict[str, Any]]:
    """One row for each student and assignment that the gradebook, the submitted folder or the exchange knows. Where
    there is no grade the score is None; `parts` has the graded cells, as far as they are graded. Dropped students
    have no rows. `late` is elapsed time, and `late_span` is the same time on the course's calendar."""
    grading = Path(course.root, "grading")
    dropped = enrollment.dropped(grading)
    zone = _submission_times.calendar_zone(Path(course.root))
    known = {s.id: s for s in gradebook.students}
    for assignment in gradebook.assignments:
        if only and assignment.name != only[0]:
            continue
        expected = [n.name for n in assignment.notebooks]
        points = {c.name: c.max_score for n in assignment.notebooks for c in [*n.grade_cells, *n.task_cells]}
        ungraded = [Part(name, 0.0, most, True) for name, most in points.items()]
        there = _collected(course, assignment.name, only[1] if only else None)
        spellings = Spellings([*known, *sorted(there)])
        teams = enrollment.teams(grading, assignment.name)
        sent = _in_exchange(course, assignment.name, spellings, only[1] if only and not teams else None)
        for team in teams:
            if theirs := sorted(version for member in team for version in sent.get(member, ())):
                sent |= dict.fromkeys(team, theirs)
        for student in [only[1]] if only else sorted({*known, *there, *sent}):
            if key(student) in dropped:
                continue
            row = {"assignment": assignment.name, "student_id": student, "max_score": assignment.max_score}
            row |= {"duedate": assignment.duedate, "timestamp": "", "late_submission_penalty": 0.0}
            row |= {k: getattr(known.get(student), k, "") for k in ("first_name", "last_name", "email")}
            status = NOT_GRADED if student in there else NOT_COLLECTED if student in sent else NOT_SUBMITTED
            row |= {"raw_score": None, "score": None, "status": status, "parts": ungraded}
            row |= {"extension": None, "late": None, "late_span": None}
            try:
                graded = gradebook.find_submission(assignment.name, student)
            except ValueError:  # nbgrader's MissingEntry is one
                yield row
                continue
            folder = Path(course.format_path(course.autograded_directory, student, assignment.name))
            penalty = graded.late_submission_penalty or 0.0
            complete = is_complete(folder, expected)
            # An extension that is given beforehand makes an entry too.
            if complete or student in there or graded.timestamp:
                row["status"] = status_of(graded, complete)
            row |= {"extension": graded.extension, "late": _late(graded, assignment.duedate)}
            row["late_span"] = _calendar.lateness(graded.timestamp, row["late"], zone)
            row |= {"timestamp": graded.timestamp, "late_submission_penalty": penalty}
            if complete and row["status"] != UNGRADABLE:
                row["parts"] = [
                    Part(g.name, g.score, points.get(g.name, 0.0), g.needs_manual_grade and g.manual_score is None)
                    for n in graded.notebooks
                    for g in n.grades
                ]
                # nbgrader's own sum, `graded.score`, reads every grade of the course.
                score = sum(part.score for part in row["parts"])
                row |= {"raw_score": score, "score": max(0.0, score - penalty)}
                submitted = Path(course.format_path(course.submitted_directory, student, assignment.name))
                is_sent = graded.timestamp and student in sent
                is_newer = is_sent and _is_superseded(course, submitted, graded.timestamp, sent[student])
                if is_newer or _is_replaced(submitted, folder, expected):
                    row["status"] = OUTDATED
            yield row


def _late(graded: Any, due: datetime.datetime | None) -> datetime.timedelta | None:
    """How long after the due date, with its extension, a submission came; None if it was not late."""
    if not (due and graded.timestamp):
        return None
    late = graded.timestamp - due - (graded.extension or datetime.timedelta())
    return late if late.total_seconds() > 0 else None


def handed_in_by(course: Any, assignment: str) -> set[str]:
    """Whose work for the assignment is here, also if the gradebook has never heard of it."""
    there = _collected(course, assignment)
    everyone = there | _in_exchange(course, assignment, Spellings(sorted(there))).keys()
    dropped = enrollment.dropped(Path(course.root, "grading"))
    return {student for student in everyone if key(student) not in dropped}


def _collected(course: Any, assignment: str, only: str | None = None) -> set[str]:
    if only is not None:
        return {only} if os.path.isdir(course.format_path(course.submitted_directory, only, assignment)) else set()
    place = Path(course.format_path(course.submitted_directory, "*", assignment))
    return set(submission_files.students(place.parent.parent, assignment))


def _in_exchange(
    course: Any, assignment: str, spellings: Spellings, only: str | None = None
) -> dict[str, list[versions.Version]]:
    """Each learner's submissions in the exchange, collected or not."""
    sent = versions.received(course.config, assignment, only)
    return versions.by_student(sent, spellings)


def _is_superseded(course: Any, submitted: Path, time: datetime.datetime, sent: list[versions.Version]) -> bool:
    """Whether the exchange has newer, different work that the next collection will take."""
    if course.config.ExchangeCollect.get("before_duedate"):
        return False
    if sent[-1].time <= time or versions.same_work(submitted, sent[-1:]):
        return False
    # The instructor may have corrected the collected copy of this same work.
    return versions.same_work(sent[-1].path, sent)[0].time != time
