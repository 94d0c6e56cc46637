"""Parses a Moodle assignment's grading worksheet, in English or Russian.

Its times are to the minute, in the time zone of whoever downloaded it, which the file doesn't name.

Sources: mod/assign/gradingtable.php, and assign.php and langconfig.php in the language packs.
"""

import re
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from autograder.lms import tables
from autograder.lms.students.roster import FIELDS, NOBODY, PARTICIPANT
from autograder.lms.teams.team_columns import title_of
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _

# The column titles for each field, normalized with `title_of`.
TITLES = {
    "identifier": "identifier идентификатор",
    "name": "fullname полноеимя",
    "email": "emailaddress адресэлектроннойпочты",
    "status": "status статус",
    "group": "group группа группы",
    "due": "duedate последнийсроксдачи сроксдачи",
    "grade": "grade оценка",
    "maximum": "maximumgrade максимальнаяоценка",
    "editable": "gradecanbechanged оценкаможетбытьизменена",
    "submitted": "lastmodifiedsubmission последнееизменениеответ",
    "graded": "lastmodifiedgrade последнееизменениеоценка",
}
FIELD_OF = {title: field for field, titles in TITLES.items() for title in titles.split()}
LATE = re.compile(r"(\d.{0,40}) late|срок выполнения закончился (.{0,40}) назад")
EXTENSION = re.compile(r"(?:extension granted until|продлено до):? (.*)")
UNIT_PREFIXES = {365 * 86_400: "yгл", 86_400: "dд", 3_600: "hч", 60: "mм", 1: "sс"}
UNIT_S = {letter: seconds for seconds, letters in UNIT_PREFIXES.items() for letter in letters}


class Lateness(NamedTuple):
    """Moodle rounds down to two units, so "1 day 9 hours late" is a range."""

    least_s: int
    most_s: int


@dataclass
class Participant:
    line: int
    number: str
    cells: dict[str, str]  # by field

    @property
    def has_work(self) -> bool:
        return not is_blank(self.cells.get("submitted", ""))

    @property
    def is_draft(self) -> bool:
        return self._statuses[0].startswith(("draft", "черновик"))

    @property
    def extension(self) -> str:
        matches = map(EXTENSION.fullmatch, self._statuses)
        return next((match[1] for match in matches if match), "")

    @property
    def lateness(self) -> Lateness | None:
        """How late Moodle says that the work is, counted from the student's own deadline."""
        match = next(filter(None, map(LATE.fullmatch, self._statuses)), None)
        amounts = re.findall(rf"(\d+) ?([{''.join(UNIT_S)}])", match[1] or match[2]) if match else []
        if not amounts:
            return None
        least_s = sum(int(count) * UNIT_S[unit] for count, unit in amounts)
        first_unit_s = UNIT_S[amounts[0][1]]
        second_unit_s = max((unit_s for unit_s in UNIT_PREFIXES if unit_s < first_unit_s), default=1)
        return Lateness(least_s, least_s + second_unit_s)

    @property
    def _statuses(self) -> list[str]:
        return [part.strip(" -") for part in self.cells.get("status", "").casefold().split(" - ")]


@dataclass
class Worksheet:
    path: Path
    text: str
    titles: dict[str, str]  # by field, in the file's order
    participants: list[Participant]
    is_anonymous: bool

    def save(self, course: Course, assignment: str) -> None:
        path = saved_path(course, assignment)
        path.parent.mkdir(exist_ok=True)
        atomic_write(path, self.text)


def saved_path(course: Course, assignment: str) -> Path:
    return course.grading / ".worksheets" / f"{assignment}.csv"


def is_blank(cell: str) -> bool:
    return not cell.strip("-–—'")


def read(path: Path) -> Worksheet | None:
    """Return None if the file is some other table."""
    with tables.errors_in(path):
        text = tables.read_text(path)
        for header in tables.leading_rows(text):
            fields = [FIELD_OF.get(title_of(cell), "") for cell in header.cells]
            if "identifier" in fields and "submitted" in fields:
                kinds = {FIELDS.get(title_of(cell)) for cell in header.cells}
                is_anonymous = kinds.isdisjoint(("name", "last_name", "email", "login", "number"))
                participants = _participants(text, header, fields)
                return Worksheet(path, text, _by_field(fields, header.cells), participants, is_anonymous)
    return None


def _by_field(fields: list[str], cells: list[str]) -> dict[str, str]:
    return {field: cell for field, cell in zip(fields, cells, strict=True) if field}


def _participants(text: str, header: tables.Row, fields: list[str]) -> list[Participant]:
    participants: dict[str, Participant] = {}
    for line, row in tables.rows_below(header, text):
        if NOBODY.fullmatch("".join(row)):
            continue
        cells = _by_field(fields, row)
        match = PARTICIPANT.fullmatch(cells["identifier"][:30])
        if not match or participants.setdefault(match[1], Participant(line, match[1], cells)).cells != cells:
            message = N_("Line {line}: the identifier {value!r} is invalid or repeated. Download the worksheet again.")
            raise CourseError(_(message, line=line, value=cells["identifier"][:50]))
    return list(participants.values())
