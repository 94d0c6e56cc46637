"""Due dates, extensions, and late penalties. nbgrader stores them, and this module updates them without regrading.

nbgrader computes a penalty only once, when it grades. After that, staff may still move the due date, grant an
extension, add manual points, or correct a timestamp.
"""

import contextlib
import datetime
import re
from collections.abc import Container, Iterable, Iterator, Sequence
from typing import Any

from nbgrader.api import Assignment, MissingEntry, SubmittedAssignment

from autograder.grades import calendar, compute, status, submission_times, timezones
from autograder.grades.extensions import Extensions
from autograder.grades.record import Grade, waiting_lines
from autograder.grades.syllabus import FILE, Syllabus
from autograder.grades.syllabus_dates import Applied, has_late_plugin
from autograder.grades.syllabus_file import SyllabusError
from autograder.grades.text import Row, aligned
from autograder.nbgrader_ext.penalties import update_penalties
from autograder.submissions import files, provenance, versions
from autograder.submissions.student_ids import Spellings
from autograder.submissions.time_text import TimeError
from autograder.workflow import enrolled, grading_state, regrouping
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _

UNITS = {"w": "weeks", "d": "days", "h": "hours", "m": "minutes"}
PART = re.compile(r"\s*(\d{1,4})\s*([wdhm])\s*")  # one count and its unit, such as the "12h" in "1d 12h"
# A date alone could mean the start or the end of that day, and 03/04 could be in March or April.


def apply_syllabus(course: Course, assignment: str) -> None:
    """Copy a registered assignment's due date from `course.toml`, and update its penalties if the rules have changed.

    A conflicting date in the gradebook is left alone here. Grading, feedback, and exports report it."""
    applied = Applied(course.grading, course.syllabus, assignment)
    with course.api.gradebook as gradebook:
        record = gradebook.find_assignment(assignment)
        applied.copy_due(gradebook)
        if not applied.has_current_penalties and course.syllabus.due(assignment) in (None, record.duedate):
            with contextlib.suppress(SyllabusError):  # the conflict is in an assignment that shares the free late days
                update_penalties(course.api, gradebook, assignment)
                applied.mark_penalties_current()


def _extensions(record: Assignment) -> dict[str, datetime.timedelta]:
    return {submission.student_id: submission.extension for submission in record.submissions if submission.extension}


def _checked_due_date(course: Course, assignment: str) -> datetime.datetime | None:
    """Return the gradebook's due date. Raises SyllabusError if it conflicts with `course.toml`."""
    with course.api.gradebook as gradebook:
        due = gradebook.find_assignment(assignment).duedate
    Applied(course.grading, course.syllabus, assignment).check(due)
    return due


def bring_up_to_date(course: Course, assignment: str, students: Iterable[str]) -> None:
    """Update the timestamps and penalties of graded work."""
    try:
        apply_syllabus(course, assignment)
    except MissingEntry:
        return
    _checked_due_date(course, assignment)  # raises if the dates conflict
    students = set(students)
    with course.api.gradebook as gradebook:
        submissions = [row for row in gradebook.find_assignment(assignment).submissions if row.student_id in students]
        _sync_timestamps(course, assignment, submissions)
        gradebook.db.commit()
        update_penalties(course.api, gradebook, assignment, students)


def recalculate(course: Course, assignment: str, students: Container[str] | None = None) -> None:
    """Update an assignment's penalties, or only those of `students`, including any that a manual score made stale."""
    apply_syllabus(course, assignment)
    with course.api.gradebook as gradebook:
        update_penalties(course.api, gradebook, assignment, students)


def _sync_timestamps(course: Course, assignment: str, submissions: Sequence[SubmittedAssignment]) -> None:
    """Copy changed timestamps to work that's already graded, along with the secrets that fetch its feedback."""
    grading, changed = course.grading, {}
    for submission in submissions:
        submitted = grading.joinpath("submitted", submission.student_id, assignment)
        timestamp = submission_times.settle(course.root, submitted, submission.timestamp)
        if timestamp != submission.timestamp and submitted.is_dir():
            changed[submission.student_id] = submission, timestamp
    for student in changed.keys() - grading_state.ungraded(course, assignment, list(changed)):
        submitted, graded = (grading / step / student / assignment for step in ("submitted", "autograded"))
        for name in (files.TIMESTAMP, files.SECRET):
            if (submitted / name).is_file():
                atomic_write(graded / name, (submitted / name).read_text(encoding="utf-8"))
            else:
                (graded / name).unlink(missing_ok=True)
        submission, timestamp = changed[student]
        submission.timestamp = timestamp


def _convert_times(course: Course, assignment: str) -> list[str]:
    """Rewrite hand-written timestamps in UTC, and return what staff should know about them and about `timezone`."""
    submitted = course.grading / "submitted"
    folders = [submitted.joinpath(student, assignment) for student in files.students(submitted, assignment)]
    return [*timezones.warnings(course.syllabus._timezone_name), *submission_times.convert(course.root, folders)]


def _parse_span(text: str) -> calendar.Span:
    """Parse an extension. Weeks and days are calendar days, but hours and minutes are elapsed time."""
    total = duration_in(text)
    days = sum(int(count) * {"w": 7, "d": 1}.get(unit, 0) for count, unit in PART.findall(text))
    return calendar.Span(days, total - datetime.timedelta(days=days))


def duration_in(text: str) -> datetime.timedelta:
    """Parse a duration such as "3d", "1d 12h", "90m", or "0". Raises CourseError if it's invalid."""
    if text != "0" and (not text or PART.sub("", text)):
        message = N_("Invalid duration {text!r}. Use a value like 1w, 3d, 1d12h, or 90m, or 0 to remove the extension.")
        raise CourseError(_(message, text=text))
    parts = [datetime.timedelta(**{UNITS[unit]: int(count)}) for count, unit in PART.findall(text)]
    return sum(parts, datetime.timedelta())


def set_due(course: Course, assignment: str, text: str) -> None:
    syllabus = course.syllabus
    try:
        due = timezones.read(text, syllabus.timezone if syllabus._timezone_name else None)
    except TimeError as error:
        raise CourseError(f"--due: {error}") from error
    if (configured := syllabus.due(assignment)) and configured != due:
        message = N_("{name} is due {when} in {file}. Change the date there, or remove it to use --due.")
        raise CourseError(_(message, name=assignment, when=syllabus.local(configured), file=FILE))
    with course.api.gradebook as gradebook:
        gradebook.update_or_create_assignment(assignment, duedate=due)
    apply_syllabus(course, assignment)


def extend(
    course: Course, assignment: str, students: Iterable[str], extension: datetime.timedelta, days: int = 0
) -> None:
    """Extend the deadline by `days` calendar days and then the elapsed time `extension`, even before any submission."""
    students = list(students)
    known = {row["student_id"] for row in grading_state.rows(course, among=students)}
    if unknown := sorted(set(students) - known):
        text = N_(
            "Unknown student {student}. Check the ID, or add the student with `nbgrader db student add {student}`."
        )
        raise CourseError(_(text, student=unknown[0]))
    _store_extension(course, assignment, students, calendar.Span(days, extension))


def _store_extension(course: Course, assignment: str, students: Sequence[str], span: calendar.Span) -> None:
    with course.api.gradebook as gradebook:
        record = gradebook.find_assignment(assignment)
        if record.duedate is None:
            raise CourseError(_("{name} has no due date. Set one with --due.", name=assignment))
        extensions = Extensions(course.grading, assignment, course.syllabus.timezone)
        length = extensions.grant(students, span, record.duedate)
        for student in students:
            gradebook.update_or_create_student(student)
            gradebook.update_or_create_submission(assignment, student, extension=length or None)


def lines(course: Course, assignment: str, students: set[str] | None = None) -> Iterator[str]:
    """Describe the due date, and then `students` or, by default, everyone who's late or has an extension."""
    if (due := _checked_due_date(course, assignment)) is None:
        yield _("{name} has no due date. Set one with --due.", name=assignment)
        return
    syllabus = course.syllabus
    when = syllabus.local(due)
    if "/" in str(syllabus.timezone):  # a named zone, such as Europe/Berlin
        when += f" ({syllabus.timezone})"
    yield _("{name} is due {when}.", name=assignment, when=when)
    if syllabus.late:
        yield from syllabus._late_rules()
        if has_late_plugin(course.config):
            yield _("The late policy in {file} overrides the one in nbgrader_config.py.", file=FILE)
    practice = [] if syllabus.uses(assignment) else [assignment]
    folders = status.Folders(course.config, students)
    with grading_state._gradebook(course) as gradebook:
        grades = compute.class_grades(gradebook, folders, syllabus, [assignment], practice=practice).grades
    rows = [grade.notebook.row for grade in grades]
    listed = [grade for grade in grades if students or grade.notebook.row["late"] or grade.notebook.row["extension"]]
    if table := [_table_row(grade, syllabus) for grade in listed]:
        header = (_("Student"), _("Submission time"), _("Extension"), _("Due date"), _("Points"))
        yield aligned([header, *table], "<<<<<")  # five left-aligned columns
    else:
        yield _("No graded submissions are late, and no extensions have been granted.")
    yield from replaced_on_time(course, assignment, rows)
    yield from waiting_lines(grade for grade in grades if "doubt" in grade.row)


def _table_row(grade: Grade, syllabus: Syllabus) -> tuple[str, ...]:
    row = grade.notebook.row
    submitted = syllabus.local(row["timestamp"]) if row["timestamp"] else "–"
    extension = str(calendar.between(row["duedate"], _deadline(row), syllabus.timezone))
    return row["student_id"], submitted, extension or "–", syllabus.local(_deadline(row)), str(grade)


def replaced_on_time(course: Course, assignment: str, rows: Sequence[Row]) -> Iterator[str]:
    """Yield a line for each learner whose late submission replaced one that was on time."""
    late = [row for row in rows if row["assignment"] == assignment and row["late"]]
    if not late:
        return
    spellings, syllabus = Spellings(row["student_id"] for row in rows), course.syllabus
    sent = versions.by_student(versions.received(course.config, assignment), spellings)
    text = N_(
        "{student}: a late submission replaced the on-time one from {when}, which is saved in {path}. To count "
        "the new one as on time, run `faultlab deadline` with --extend."
    )
    team_of = {member: team for team in regrouping.current_teams(course, assignment) for member in team.members}
    for row in late:
        student = row["student_id"]
        replaced = versions.replaced(course.grading, student, assignment)
        earlier = [old for old in replaced if regrouping.belongs(provenance.read(old.path), team_of.get(student))]
        earlier += sent[student]
        if on_time := [version for version in earlier if version.time <= _deadline(row)]:
            last = max(on_time)
            yield _(text, student=student, when=syllabus.local(last.time), path=course.shown(last.path))


def submission_warning(course: Course, assignment: str, student: str | None) -> str | None:
    student_id = grading_state.student_id(course, student)
    rows = grading_state.rows(course, (assignment, student_id))
    row: dict[str, Any] = rows[0] if rows else {"duedate": None, "extension": None}
    syllabus = Syllabus()
    # The work is already submitted, so a broken course.toml isn't the learner's problem.
    with contextlib.suppress(CourseError):
        syllabus = course.syllabus
        row["duedate"] = syllabus.due(assignment) or row["duedate"]
        extensions = Extensions(course.grading, assignment, syllabus.timezone)
        row["extension"] = extensions.length(student_id, row["duedate"], row["extension"])
    sent = versions.in_exchange(course.cache, assignment, student_id)
    if not row["duedate"]:
        return None
    text = N_("The deadline was {due}. This submission is {time} late and may lose points.")
    return enrolled._describe_lateness(sent, _deadline(row), syllabus, text)


def _deadline(row: Row) -> datetime.datetime:
    return row["duedate"] + (row["extension"] or datetime.timedelta())
