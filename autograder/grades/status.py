"""Each student's score and status for each assignment. The status keeps ungraded work from looking like a zero.

These functions accept either nbgrader's `Gradebook` or the much faster one in `gradebook.py`, and import neither.
"""

import contextlib
import datetime
import json
import os
from collections.abc import Container, Iterable, Iterator, Mapping
from itertools import chain, product
from pathlib import Path
from typing import Any, NamedTuple

from autograder.grades import calendar, enrollment, submission_times
from autograder.submissions import files as submission_files
from autograder.submissions import swapping, versions
from autograder.submissions.student_ids import Spellings, key
from faultlab.console import escape_controls
from faultlab.i18n import N_

UNGRADABLE = "ungradable"  # no test cell got a score
WAITING = "grader error"  # some test cells got no score
PENDING = "manual grading pending"
GRADED = "graded"
NOT_GRADED = "not graded yet"
NOT_COLLECTED = "not collected yet"
NOT_SUBMITTED = "not submitted"
OUTDATED = "newer work waits"

RECORD = "verdicts.json"  # the grader's record, in each autograded folder
_NAMES = ("first_name", "last_name", "email")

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

# How much of a graded notebook's tail to search for its metadata before parsing the whole file.
END_BYTES = 65_536
METADATA = b'\n "metadata": {'

_Time = datetime.datetime | None
_Row = Mapping[str, Any]
type Record = Mapping[str, Any]  # the contents of `RECORD`
_Versions = list[versions.Version]


class Part(NamedTuple):
    """One cell's `score` out of `points`. `waits` means that it still needs manual grading or review."""

    name: str
    score: float
    points: float
    waits: bool


class Folders:
    """The subset of nbgrader's `CourseDirectory` that `rows` needs, built from the same configuration.

    `students` leaves out everyone else. `verified` has (assignment, student) pairs whose work is known to be completely
    graded, and unchanged since."""

    def __init__(
        self, config: Any, students: Iterable[str] | None = None, verified: Container[tuple[str, str]] = ()
    ) -> None:
        settings = config.CourseDirectory
        self._students = None if students is None else set(students)
        self.verified = verified
        self.config = config
        self.root = os.path.abspath(settings.root)
        self.course_id = settings.course_id.strip()
        self.submitted_directory = settings.submitted_directory
        self.autograded_directory = settings.autograded_directory
        self.structure = settings.get("directory_structure", "{nbgrader_step}/{student_id}/{assignment_id}")

    def includes(self, student: str) -> bool:
        return self._students is None or student in self._students

    def format_path(self, nbgrader_step: str, student_id: str, assignment_id: str) -> str:
        path = self.structure.format(nbgrader_step=nbgrader_step, student_id=student_id, assignment_id=assignment_id)
        return os.path.join(self.root, path)


def is_complete(folder: Path, expected: list[str]) -> bool:
    """Whether autograding finished for each of the `expected` notebooks in a graded submission's folder."""
    try:
        return all(_metadata(folder / f"{name}.ipynb")["faultlab"]["judged"] for name in expected)
    except OSError, ValueError, KeyError, TypeError:
        return False


def record_in(graded: Path) -> Record:
    """Return the grader's record in a graded submission's folder, or {} if it's unreadable."""
    return submission_files._read_json_object(graded / RECORD)


def has_changed(submitted: Path, graded: Path, expected: list[str]) -> bool:
    return differs_from(record_in(graded), submitted, expected)


def differs_from(record: Record, submitted: Path, expected: list[str]) -> bool:
    """Whether the files in `submitted` differ from those that produced `record`. False if the record is incomplete."""
    try:
        fingerprint = record["submission"]
        notebook = (submitted / f"{record['notebook']}.ipynb").read_bytes()
    except OSError, ValueError, KeyError, TypeError:
        return False
    if fingerprint.get("sha256", "") != submission_files.digest(notebook):
        return True
    # Records from earlier releases don't list the supporting files.
    names = [f"{name}.ipynb" for name in expected]
    return "files" in fingerprint and fingerprint["files"] != submission_files.beside(submitted, names).digests()


def _is_replaced(submitted: Path, graded: Path, expected: list[str]) -> bool:
    """A faster `has_changed`, which reads the submission only if it was touched after it was graded."""
    try:
        graded_ns = (graded / RECORD).stat().st_mtime_ns
        paths = chain([submitted], submission_files.entries(submitted))
        is_touched = any(path.lstat().st_ctime_ns > graded_ns for path in paths)
        return is_touched and has_changed(submitted, graded, expected)
    except OSError:
        return False


def _metadata(path: Path) -> Any:
    """Return a notebook's metadata, without parsing its outputs if possible.

    nbformat writes the top-level metadata last, indented by one space. JSON strings can't contain a line break, so an
    output can't imitate that line."""
    with path.open("rb") as file:
        size = file.seek(0, os.SEEK_END)
        file.seek(max(0, size - END_BYTES))
        tail = file.read()
    _before, marker, after = tail.rpartition(METADATA)
    if marker:
        with contextlib.suppress(ValueError):
            return json.loads(b"{" + marker + after)["metadata"]
    return json.loads(path.read_text(encoding="utf-8"))["metadata"]


def status_of(submission: Any, complete: bool) -> str:
    """Return the status of nbgrader's `SubmittedAssignment`. `complete` is whether autograding finished."""
    if not complete:
        return NOT_GRADED
    grades = [grade for notebook in submission.notebooks for grade in notebook.grades]
    tests = [grade for grade in grades if grade.cell_type == "code"]
    unscored = [test for test in tests if test.auto_score is None and _needs_manual_score(test)]
    if unscored:
        return UNGRADABLE if len(unscored) == len(tests) else WAITING
    return PENDING if any(grade.needs_manual_grade for grade in grades) else GRADED


def _needs_manual_score(grade: Any) -> bool:
    return bool(grade.needs_manual_grade) and grade.manual_score is None


def _cell_points(assignment: Any) -> dict[str, float]:
    cells = (cell for notebook in assignment.notebooks for cell in (*notebook.grade_cells, *notebook.task_cells))
    return {cell.name: cell.max_score for cell in cells}


def _graded_parts(submission: Any, points: Mapping[str, float]) -> list[Part]:
    grades = (grade for notebook in submission.notebooks for grade in notebook.grades)
    return [
        Part(grade.name, grade.score, points.get(grade.name, 0.0), bool(grade.needs_manual_grade)) for grade in grades
    ]


def as_text(value: Any) -> Any:
    """Escape a CSV value so that a spreadsheet won't evaluate it as a formula."""
    if not isinstance(value, str):
        return value
    if value.startswith(("=", "+", "-", "@", "\t", "\r")):
        value = f"'{value}"
    return escape_controls(value)


def rows(gradebook: Any, course: Any, only: tuple[str, str] | None = None) -> Iterator[dict[str, Any]]:
    """Yield a row for each assignment and student, or `only` for one (assignment, student) pair.

    Students come from the gradebook, the submitted folder, and the exchange. Dropped students are left out."""
    dropped = enrollment.dropped(Path(course.root, "grading"))
    zone = submission_times.calendar_zone(Path(course.root))
    names = {student.id: {name: getattr(student, name) for name in _NAMES} for student in gradebook.students}
    only_assignment, only_student = only or (None, None)
    for assignment in gradebook.assignments:
        if only and assignment.name != only_assignment:
            continue
        ungraded_parts = [Part(name, 0.0, points, waits=True) for name, points in _cell_points(assignment).items()]
        collected = _collected(course, assignment.name, only_student)
        sent = _sent_with_teams(course, assignment.name, Spellings([*names, *sorted(collected)]), only_student)
        students = [only_student] if only_student is not None else sorted({*names, *collected, *sent})
        for student in students:
            if key(student) in dropped or (isinstance(course, Folders) and not course.includes(student)):
                continue
            row = _empty_row(assignment.name, student, names.get(student, {}), assignment.max_score)
            row |= {"duedate": assignment.duedate, "parts": ungraded_parts}
            if student in collected:
                row["status"] = NOT_GRADED
            elif student in sent:
                row["status"] = NOT_COLLECTED
            try:
                submission = gradebook.find_submission(assignment.name, student)
            except ValueError:  # includes nbgrader's MissingEntry
                yield row
                continue
            _add_grade(row, course, assignment, submission, sent.get(student))
            row["late_span"] = calendar.lateness(submission.timestamp, row["late"], zone)
            yield row


def _recorded_rows(gradebook: Any, course: Folders, students: Iterable[str], names: Container[str]) -> Iterator[_Row]:
    """Yield `rows` for these students' recorded work on the assignments `names`, without scanning the exchange."""
    dropped = enrollment.dropped(Path(course.root, "grading"))
    zone = submission_times.calendar_zone(Path(course.root))
    for student, assignment in product(students, gradebook.assignments):
        if assignment.name not in names or key(student) in dropped:
            continue
        try:
            submission = gradebook.find_submission(assignment.name, student)
        except ValueError:  # includes nbgrader's MissingEntry
            continue
        row = _empty_row(assignment.name, student, {}, assignment.max_score) | {"duedate": assignment.duedate}
        _add_grade(row, course, assignment, submission, sent=None)
        row["late_span"] = calendar.lateness(submission.timestamp, row["late"], zone)
        yield row


def _empty_row(assignment: str, student: str, names: Mapping[str, Any], max_score: float) -> dict[str, Any]:
    """Return the row of a student who hasn't submitted. Times are naive UTC."""
    return {
        "assignment": assignment,
        "student_id": student,
        **{name: names.get(name, "") for name in _NAMES},
        "status": NOT_SUBMITTED,
        "duedate": None,
        "extension": None,
        "timestamp": "",
        "late": None,  # as elapsed time
        "late_span": None,  # in days on the course's calendar
        "parts": [],
        "raw_score": None,  # before the penalty
        "late_submission_penalty": 0.0,
        "score": None,
        "max_score": float(max_score),
    }


def _add_grade(row: dict[str, Any], course: Any, assignment: Any, submission: Any, sent: _Versions | None) -> None:
    """Fill in a row from its gradebook entry. `sent` has the student's submissions in the exchange."""
    expected = [notebook.name for notebook in assignment.notebooks]
    graded = Path(course.format_path(course.autograded_directory, row["student_id"], assignment.name))
    is_verified = isinstance(course, Folders) and (assignment.name, row["student_id"]) in course.verified
    complete = is_verified or is_complete(graded, expected)
    # Granting an extension also creates an entry, so an entry alone doesn't mean that there's a submission.
    if complete or submission.timestamp:
        row["status"] = status_of(submission, complete)
    penalty = submission.late_submission_penalty or 0.0
    row |= {"timestamp": submission.timestamp, "extension": submission.extension, "late_submission_penalty": penalty}
    row["late"] = _late(submission.timestamp, assignment.duedate, submission.extension)
    if not complete or row["status"] == UNGRADABLE:
        return
    parts = _graded_parts(submission, _cell_points(assignment))
    # nbgrader's own `submission.score` would read every grade in the course.
    raw_score = sum(part.score for part in parts)
    row |= {"parts": parts, "raw_score": raw_score, "score": max(0.0, raw_score - penalty)}
    submitted = Path(course.format_path(course.submitted_directory, row["student_id"], assignment.name))
    is_replaced = not is_verified and _is_replaced(submitted, graded, expected)
    if is_replaced or _is_superseded(course, submitted, submission.timestamp, sent):
        row["status"] = OUTDATED


def _late(time: _Time, due: _Time, extension: datetime.timedelta | None) -> datetime.timedelta | None:
    """Return how long after the extended due date a submission at `time` arrived, or None if it wasn't late."""
    if not (due and time):
        return None
    late = time - due - (extension or datetime.timedelta())
    return late if late.total_seconds() > 0 else None


def handed_in_by(course: Any, assignment: str) -> set[str]:
    """Return the enrolled students who have submitted an assignment, even if it isn't in the gradebook yet."""
    collected = _collected(course, assignment)
    sent = versions.by_student(versions.received(course.config, assignment), Spellings(sorted(collected)))
    dropped = enrollment.dropped(Path(course.root, "grading"))
    return {student for student in (*collected, *sent) if key(student) not in dropped}


def _collected(course: Any, assignment: str, only: str | None = None) -> set[str]:
    if only is not None:
        folder = course.format_path(course.submitted_directory, only, assignment)
        return {only} if os.path.isdir(folder) else set()
    pattern = Path(course.format_path(course.submitted_directory, "*", assignment))
    return set(submission_files.students(pattern.parent.parent, assignment))


def _sent_with_teams(course: Any, assignment: str, spellings: Spellings, only: str | None) -> dict[str, _Versions]:
    """Return each student's submissions in the exchange, collected or not, including those of their teammates."""
    grading = Path(course.root, "grading")
    roster = enrollment.Enrollment.read(grading)
    has_teams = bool(roster.roster_teams or roster.recorded)
    teams = roster.teams_for(assignment, enrollment.is_team_work(grading, assignment)) if has_teams else []
    received = versions.received(course.config, assignment, None if teams else only)
    sent = versions.by_student([one for one in received if roster.was_enrolled(one.student, one.time)], spellings)
    for team in teams:
        members = [spellings.of(member) for member in roster.contributors(team)]
        if team_versions := sorted(version for member in members for version in sent.get(member, ())):
            sent |= dict.fromkeys(members, team_versions)
    return sent


def _is_superseded(course: Any, submitted: Path, time: _Time, sent: _Versions | None) -> bool:
    """Whether the exchange has newer, different work that the next collection will take."""
    if not sent:
        return False
    if (passed_over := swapping.latest_of(submitted)).is_dir():  # compare with the latest work, not with what counts
        submitted, time = passed_over, swapping.time_of(passed_over)
    if not time:
        return False
    latest = sent[-1]
    if latest.time <= time or versions.same_work(submitted, [latest]):
        return False
    # The instructor may have edited the collected copy, so also check whether `latest` repeats the collected version.
    return versions.same_work(latest.path, sent)[0].time != time
