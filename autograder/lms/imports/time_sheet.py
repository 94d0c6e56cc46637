"""Reads submission times and personal deadlines from Moodle's worksheet or from the instructor's own CSV file.

One doubtful time rejects the whole file, because the same mistake probably affects the others. Times are naive UTC.
"""

import contextlib
import datetime
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from autograder.grades import calendar, timezones
from autograder.lms import tables, worksheet
from autograder.lms.imports.score_sheet import NAME_FIELDS, ClassList, student_columns
from autograder.lms.students.roster import NOBODY
from autograder.lms.teams.team_columns import title_of
from autograder.lms.worksheet import Participant, Worksheet
from autograder.submissions.time_text import TimeError
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _

SUBMITTED = re.compile(r"submitted(at|on)?|(submission)?(time|date)|timestamp|сдано|(время|дата)(сдачи|отправки)?")
DUE = re.compile(r"due(date|at)?|deadline|extension|extended(to|until)|срок(сдачи)?|дедлайн|продлен(ие|одо)")
MINUTE_S = 60  # a worksheet has no seconds


class Dates(NamedTuple):
    submitted: datetime.datetime | None = None
    due: datetime.datetime | None = None


@contextlib.contextmanager
def _errors_on(line: int) -> Iterator[None]:
    with tables.errors_on(line):
        try:
            yield
        except TimeError as error:
            raise CourseError(str(error)) from error


def instants(text: str, zone: datetime.tzinfo | None) -> list[datetime.datetime]:
    """Return what a cell can mean: nothing if it's blank, and two times if a clock change skips or repeats it."""
    return [] if worksheet.is_blank(text) else timezones.instants(text, zone)


def read_csv(path: Path, students: ClassList, zone: datetime.tzinfo | None) -> dict[str, Dates]:
    """Return the dates by student ID."""
    dates: dict[str, Dates] = {}
    with tables.errors_in(path):
        text = tables.read_text(path)
        header = _find_header(text)
        about_student = student_columns(header.cells)
        submitted, due = (_column(header, pattern) for pattern in (SUBMITTED, DUE))
        for line, row in tables.rows_below(header, text):
            if NOBODY.fullmatch("".join(row)):
                continue
            cells = {field: tables.unquoted(row[index]) for field, index in about_student.items() if row[index]}
            full_name, first_name, last_name = (cells.pop(field, "") for field in NAME_FIELDS)
            with _errors_on(line):
                student, _by_name = students.find(cells, full_name or f"{first_name} {last_name}".strip())
                found = Dates(_exact_time(row, submitted, zone), _exact_time(row, due, zone))
                if found.submitted and submitted is not None:
                    timezones.require_past(found.submitted, row[submitted])
                if dates.setdefault(student, found) != found:
                    raise CourseError(_("{student} is listed twice with different times. Keep one.", student=student))
    return dates


def _find_header(text: str) -> tables.Row:
    for row in tables.leading_rows(text):
        if student_columns(row.cells) and _column(row, SUBMITTED) is not None:
            return row
    raise CourseError(_("Can't find the header. Start the file with a row such as student,submitted,due."))


def _column(header: tables.Row, title: re.Pattern[str]) -> int | None:
    matches = [index for index, cell in enumerate(header.cells) if title.fullmatch(title_of(cell))]
    if len(matches) > 1:
        names = ", ".join(header.cells[index] for index in matches)
        raise CourseError(_("More than one column could have the time: {names}. Keep one.", names=names))
    return matches[0] if matches else None


def _exact_time(row: list[str], column: int | None, zone: datetime.tzinfo | None) -> datetime.datetime | None:
    cell = "" if column is None else tables.unquoted(row[column])
    return None if worksheet.is_blank(cell) else timezones.read(cell, zone)


def read_worksheet(sheet: Worksheet, zone: datetime.tzinfo | None, due: datetime.datetime | None) -> dict[str, Dates]:
    """Return the dates by participant number. `due` is the course's due date."""
    dates = {}
    for row in sheet.participants:
        with tables.errors_in(sheet.path), _errors_on(row.line):
            due_times = instants(row.cells.get("due", ""), zone)
            own_due = max(instants(row.extension, zone) or due_times, default=None)
            if times := instants(row.cells["submitted"], zone):
                timezones.require_past(times[0], row.cells["submitted"])
        if row.lateness and row.lateness.least_s < MINUTE_S:
            times = [time + datetime.timedelta(seconds=row.lateness.least_s) for time in times]
        # In the hour that a clock change repeats, Moodle's verdict may tell the two times apart.
        agreeing = [time for time in times if _agrees(row, time, own_due or due)]
        dates[row.number] = Dates(min(agreeing or times, default=None), own_due)
    return dates


def disagreement(sheet: Worksheet, dates: dict[str, Dates], zone: datetime.tzinfo, due: datetime.datetime) -> str:
    """Describe a row that shows Moodle's deadline isn't `due`, as it would in the wrong zone. Returns "" if none."""
    with_due = [row for row in sheet.participants if not worksheet.is_blank(row.cells.get("due", ""))]
    if with_due and not any(_includes(instants(row.cells["due"], zone), due) for row in with_due):
        return _describe(with_due[0], with_due[0].cells["due"], zone, due)
    for row in sheet.participants:
        time, own_due = dates[row.number]
        if time and not _agrees(row, time, own_due or due):
            return _describe(row, f"{row.cells['submitted']}: {row.cells['status'].strip(' -')}", zone, due)
    return ""


def without_class_due_date(sheet: Worksheet, dates: dict[str, Dates]) -> dict[str, Dates]:
    """When Moodle's due date isn't the course's, keep it from looking like everyone's extension."""
    counts = Counter(dates[row.number].due for row in sheet.participants if not row.extension)
    usual = min((due for due, count in counts.items() if due and count == max(counts.values())), default=None)
    return {number: row._replace(due=None) if row.due == usual else row for number, row in dates.items()}


def _includes(times: Iterable[datetime.datetime], wanted: datetime.datetime) -> bool:
    return any(abs(time - wanted).total_seconds() <= MINUTE_S for time in times)


def _agrees(row: Participant, time: datetime.datetime, due: datetime.datetime | None) -> bool:
    if due is None or "status" not in row.cells:
        return True
    late_s = (time - due).total_seconds()
    if row.lateness is None:
        return late_s <= 0
    return row.lateness.least_s - 2 * MINUTE_S <= late_s < row.lateness.most_s + MINUTE_S


def _describe(row: Participant, value: str, zone: datetime.tzinfo, due: datetime.datetime) -> str:
    text = N_("Line {line} says \"{value}\". Read in {zone}, that doesn't fit the course's due date, {due}.")
    return _(text, line=row.line, value=value[:200], zone=zone, due=calendar.format_time(due, zone))
