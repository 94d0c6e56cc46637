"""Due dates, extensions and penalties. All of it is nbgrader's; this keeps it current without judging anything again.

nbgrader works a penalty out once, when it grades. But the due date may move, an extension may come, a person may add
points, and a timestamp may be corrected.
"""

from __future__ import annotations

import contextlib
import datetime
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from nbgrader.api import MissingEntry

from autograder.grades import _calendar, _submission_times, _timezones
from autograder.grades._extensions import Extensions
from autograder.grades.enrollment import Enrollment
from autograder.grades.syllabus import FILE, Syllabus
from autograder.grades.syllabus_dates import Applied, has_late_plugin
from autograder.grades.text import Row, aligned, score_of
from autograder.nbgrader_ext.penalties import update_penalty
from autograder.submissions import _provenance, timestamps, versions
from autograder.submissions import files as submission_files
from autograder.submissions.student_ids import Spellings
from autograder.workflow import _regrouping, grading_state
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _, ngettext

UNITS = {"w": "weeks", "d": "days", "h": "hours", "m": "minutes"}
PART = re.compile(r"\s*(\d{1,4})\s*([wdhm])\s*")
# A date alone might mean the beginning of that day or its end, and 03/04 is read in two ways.
DATE_AND_TIME = re.compile(r"(\d{4}-\d\d-\d\d|\d\d?\.\d\d?\.\d{4})[ T]\d\d?:\d\d")


def apply_syllabus(course: Course, assignment: str) -> None:
    """Copy a registered assignment's due date from `course.toml`, and update its penalties if the rules have changed.

    A conflicting date in the gradebook is left alone here. Grading, feedback, and exports report it."""
    applied = _applied(course, assignment)
    with course.api.gradebook as gradebook:
        entry = gradebook.find_assignment(assignment)
        before = _extensions(entry)
        applied.copy_due(gradebook)
        _outdate_extended(course, entry, before)
        if not applied.has_current_penalties and course.syllabus.due(assignment) in (None, entry.duedate):
            for submission in entry.submissions:
                _update_penalties(course, gradebook, submission)
            applied.mark_penalties_current()


def _extensions(entry: Any) -> dict[str, datetime.timedelta]:
    return {one.student_id: one.extension for one in entry.submissions if one.extension}


def _outdate_extended(course: Course, entry: Any, before: dict[str, datetime.timedelta]) -> None:
    """Students get their extended deadline from their feedback page, even if no penalty has changed."""
    changed = {student for student, _length in before.items() ^ _extensions(entry).items()}
    for student in changed:
        if (course.grading / "autograded" / student / entry.name).is_dir():
            grading_state.outdate_feedback(course, entry.name, student)


def _applied(course: Course, assignment: str) -> Applied:
    return Applied(course.grading, course.syllabus, assignment)


def _due(course: Course, assignment: str) -> datetime.datetime | None:
    """Return the gradebook's due date. Raises SyllabusError if it conflicts with `course.toml`."""
    with course.api.gradebook as gradebook:
        due: datetime.datetime | None = gradebook.find_assignment(assignment).duedate
    _applied(course, assignment).check(due)
    return due


def bring_up_to_date(course: Course, assignment: str, students: Iterable[str]) -> None:
    """Let time and penalty of graded work be what they would be if it were graded now; pages that change are marked."""
    with contextlib.suppress(MissingEntry):
        apply_syllabus(course, assignment)
        _due(course, assignment)
    with course.api.gradebook as gradebook:
        for student in students:
            try:
                entry = gradebook.find_submission(assignment, student)
            except MissingEntry:
                continue
            _take_over_time(course, assignment, entry)
            gradebook.db.commit()
            _update_penalties(course, gradebook, entry)


def recalculate(course: Course, assignment: str) -> None:
    """Update every penalty for an assignment, including those that a manual score has made stale."""
    apply_syllabus(course, assignment)
    with course.api.gradebook as gradebook:
        for entry in gradebook.find_assignment(assignment).submissions:
            _update_penalties(course, gradebook, entry)


def _update_penalties(course: Course, gradebook: Any, entry: Any) -> None:
    assignment, student = entry.assignment.name, entry.student_id
    for notebook in entry.notebooks:
        is_affected = notebook.late_submission_penalty or entry.total_seconds_late
        if is_affected and update_penalty(course.api, gradebook, assignment, student, notebook):
            grading_state.outdate_feedback(course, assignment, student)


def _take_over_time(course: Course, assignment: str, entry: Any) -> None:
    """Graded work may get another timestamp, and with it another secret by which its feedback is fetched."""
    sent, graded = (course.grading / step / entry.student_id / assignment for step in ("submitted", "autograded"))
    _submission_times.convert(course.root, [sent])
    when = timestamps.settle_time(sent)
    if (
        when == entry.timestamp
        or grading_state.needs_grading(course, assignment, entry.student_id)
        or not sent.is_dir()
    ):
        return
    grading_state.outdate_feedback(course, assignment, entry.student_id)
    for name in (submission_files.TIMESTAMP, submission_files.SECRET):
        if (sent / name).is_file():
            atomic_write(graded / name, (sent / name).read_text(encoding="utf-8"))
        else:
            (graded / name).unlink(missing_ok=True)
    entry.timestamp = when


def _convert_times(course: Course, assignment: str) -> list[str]:
    """Rewrite hand-written timestamps in UTC, and return what staff should know about them and about `timezone`."""
    submitted = course.grading / "submitted"
    folders = [submitted / student / assignment for student in submission_files.students(submitted, assignment)]
    return [*_timezones.warnings(course.syllabus._timezone_name), *_submission_times.convert(course.root, folders)]


def _span_in(text: str) -> _calendar.Span:
    """Read an extension. Weeks and days are on the calendar, but hours and minutes are elapsed time."""
    total = duration_in(text)
    days = sum(int(n) * {"w": 7, "d": 1}.get(unit, 0) for n, unit in PART.findall(text))
    return _calendar.Span(days, total - datetime.timedelta(days=days))


def duration_in(text: str) -> datetime.timedelta:
    """ "3d", "1d 12h", "90m"; "0" is none."""
    if text != "0" and (not text or PART.sub("", text)):
        raise CourseError(
            _(
                "Invalid duration {text!r}. Use a value like 1w, 3d, 1d12h, or 90m, or 0 to remove the extension.",
                text=text,
            )
        )
    return sum((datetime.timedelta(**{UNITS[unit]: int(n)}) for n, unit in PART.findall(text)), datetime.timedelta())


def set_due(course: Course, assignment: str, text: str) -> str:
    """Set the due date. Return a note on how its time zone was read, or "" if there was no doubt."""
    syllabus = course.syllabus
    try:
        if not DATE_AND_TIME.match(text):
            raise ValueError(text)
        reading = _timezones.read(text, syllabus.timezone if syllabus._timezone_name else None)
    except (ValueError, OverflowError) as error:
        raise CourseError(
            _(
                'Invalid due date {text!r}. Include both the date and the time, as in "2026-03-02 22:00 +0300".',
                text=text,
            )
        ) from error
    due = reading.times[-1]
    if len(reading.times) > 1:
        message = N_('A clock change skips or repeats this time. Add the UTC offset, as in "{time}".')
        raise CourseError(_(message, time=f"{_calendar.in_zone(due, reading.zone):%Y-%m-%d %H:%M %z}"))
    if (wanted := syllabus.due(assignment)) and wanted != due:
        message = N_("{name} is due {when} in {file}. Change the date there, or remove it to use --due.")
        raise CourseError(_(message, name=assignment, when=syllabus.local(wanted), file=FILE))
    with course.api.gradebook as gradebook:
        gradebook.update_or_create_assignment(assignment, duedate=due)
    apply_syllabus(course, assignment)
    return _timezones.note(text, due, reading)


def extend(
    course: Course, assignment: str, students: Iterable[str], extension: datetime.timedelta, days: int = 0
) -> None:
    """Extend the deadline by `days` calendar days and then the elapsed time `extension`, even before any submission."""
    students = list(students)
    known = {row["student_id"] for row in grading_state.rows(course)}
    if unknown := sorted(set(students) - known):
        text = N_(
            "Unknown student {student}. Check the ID, or add the student with `nbgrader db student add {student}`."
        )
        raise CourseError(_(text, student=unknown[0]))
    _store_extension(course, assignment, students, _calendar.Span(days, extension))


def _store_extension(course: Course, assignment: str, students: Sequence[str], span: _calendar.Span) -> None:
    with course.api.gradebook as gradebook:
        entry = gradebook.find_assignment(assignment)
        if entry.duedate is None:
            raise CourseError(_("{name} has no due date. Set one with --due.", name=assignment))
        before = _extensions(entry)
        grants = Extensions(course.grading, assignment, course.syllabus.timezone)
        length = grants.grant(students, span, entry.duedate)
        for student in students:
            gradebook.update_or_create_student(student)
            gradebook.update_or_create_submission(assignment, student, extension=length or None)
        _outdate_extended(course, entry, before)


def lines(course: Course, assignment: str) -> Iterator[str]:
    """The due date, and who is late or has more time."""
    if (due := _due(course, assignment)) is None:
        yield _("{name} has no due date. Set one with --due.", name=assignment)
        return
    syllabus = course.syllabus
    when = syllabus.local(due)
    if "/" in str(syllabus.timezone):
        when += f" ({syllabus.timezone})"
    yield _("{name} is due {when}.", name=assignment, when=when)
    if syllabus.late:
        yield str(syllabus.late)
        if has_late_plugin(course.config):
            yield _("The late policy in {file} overrides the one in nbgrader_config.py.", file=FILE)
    rows = [row for row in grading_state.rows(course) if row["assignment"] == assignment]
    if table := [_cells(row, syllabus) for row in rows if row["late"] or row["extension"]]:
        yield aligned(
            [(_("Student"), _("Submission time"), _("Extension"), _("Due date"), _("Points")), *table], "<<<<<"
        )
    else:
        yield _("No graded submissions are late, and no extensions have been granted.")
    yield from replaced_on_time(course, assignment, rows)
    if any(grading_state.outdated_marker(course, assignment, row["student_id"]).exists() for row in rows):
        yield _("Some feedback pages are outdated. Run `faultlab feedback {name}` to update them.", name=assignment)
    if timeless := sum(row["score"] is not None and not row["timestamp"] for row in rows):
        yield ngettext(
            "{n} graded submission has no timestamp, so it counts as on time.",
            "{n} graded submissions have no timestamp, so they count as on time.",
            timeless,
        )


def _cells(row: Row, syllabus: Syllabus) -> tuple[str, ...]:
    submitted = syllabus.local(row["timestamp"]) if row["timestamp"] else "–"
    extension = str(_calendar.between(row["duedate"], _deadline(row), syllabus.timezone))
    return row["student_id"], submitted, extension or "–", syllabus.local(_deadline(row)), score_of(row)


def replaced_on_time(course: Course, assignment: str, rows: Sequence[Row]) -> Iterator[str]:
    """A line for each learner whose late submission replaced one that was on time."""
    late = [row for row in rows if row["assignment"] == assignment and row["late"]]
    if not late:
        return
    sent = versions.by_student(versions.received(course.config, assignment), Spellings(r["student_id"] for r in rows))
    text = N_(
        "{student}: a late submission replaced the on-time one from {when}, which is saved in {path}. To waive "
        "the late penalty, run `faultlab deadline` with --extend."
    )
    teams = Enrollment.read(course.grading).teams_for(assignment, course.syllabus.has_teams(assignment))
    team_of = {member: team for team in teams for member in team.members}
    for row in late:
        student = row["student_id"]
        replaced = versions.replaced(course.grading, student, assignment)
        earlier = [v for v in replaced if _regrouping.belongs(_provenance.read(v.path), team_of.get(student))]
        earlier += sent[student]
        if on_time := [version for version in earlier if version.time <= _deadline(row)]:
            last = max(on_time)
            yield _(text, student=student, when=course.syllabus.local(last.time), path=course.shown(last.path))


def submission_warning(course: Course, assignment: str, student: str | None) -> str | None:
    """What to tell a learner who has just submitted, if the deadline has passed."""
    name = grading_state.student_id(course, student)
    rows = grading_state.rows(course, (assignment, name))
    row: dict[str, Any] = rows[0] if rows else {"duedate": None, "extension": None}
    syllabus = Syllabus()
    # The work is already submitted, so a broken course.toml isn't the learner's problem.
    with contextlib.suppress(CourseError):
        syllabus = course.syllabus
        row["duedate"] = syllabus.due(assignment) or row["duedate"]
        grants = Extensions(course.grading, assignment, syllabus.timezone)
        row["extension"] = grants.length(name, row["duedate"], row["extension"])
    sent = versions.in_exchange(course.cache, assignment, name)
    if not (row["duedate"] and sent) or sent[-1].time <= (deadline := _deadline(row)):
        return None
    first, due = versions.same_work(sent[-1].path, sent)[0], syllabus.local(deadline)
    if first.time <= deadline:
        text = N_("The deadline was {due}, but this work hasn't changed since {when}, so it's still on time.")
        return _(text, due=due, when=syllabus.local(first.time))
    text = N_("The deadline was {due}. This submission is {time} late and may lose points.")
    warning = _(text, due=due, time=_calendar.between(deadline, first.time, syllabus.timezone))
    if sent[0].time <= deadline and not course.config.ExchangeCollect.get("before_duedate"):
        warning += " " + _("This replaces your on-time submission. To undo that, submit the earlier version again.")
    return warning


def _deadline(row: Row) -> datetime.datetime:
    deadline: datetime.datetime = row["duedate"] + (row["extension"] or datetime.timedelta())
    return deadline
