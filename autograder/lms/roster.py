"""The list of a class: Moodle's participants or grading worksheet, Canvas's gradebook, or somebody's own table.

1. The header is the row that has most of the known titles, with the separator that gives most. What stands above it,
   empty rows and unknown columns are passed over.
2. Every value is text. What a spreadsheet has destroyed (1.2E+11, ????) is refused with its line.
3. Two different rows with one address or id are refused: one of them would get the other's grade.
"""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from pathlib import Path

from autograder.lms.people import KEYS, VALUE_CHARS_MAX, Person
from autograder.lms.text import encoding_of, tidy
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _

BYTES_MAX = 20_000_000
HEADER_ROWS_MAX = 30
# In small letters, without spaces and signs.
TITLES = {
    "first_name": "firstname first givenname forename имя имяотчество",
    "last_name": "lastname last surname familyname фамилия",
    "name": "name fullname student studentname learner фио фиостудента полноеимя фамилияимя имяфамилия фамилияиимя "
    "фамилияимяотчество студент учащийся обучающийся слушатель",
    "email": "email emailaddress mail почта элпочта электроннаяпочта адресэлектроннойпочты электронныйадрес",
    "login": "username login sisloginid loginid логин имяпользователя",
    "number": "idnumber sisuserid studentnumber индивидуальныйномер номерзачетки номерзачетнойкнижки зачетка",
    "given": "id studentid код",
    "identifier": "identifier идентификатор",
    "section": "section",
    "canvas": "canvasuserid",
    "team": "team teamname команда бригада",
    "group": "group groupname группа",
}
FIELDS = {title: field for field, titles in TITLES.items() for title in titles.split()}
PARTICIPANT = re.compile(r"(?:participant|участник) ?(\d+)", re.IGNORECASE)
EMAIL = re.compile(r"[^\s@<>,;:]+@[^\s@<>,;:]+")
NOTHING = {"-", "–", "—", "N/A", "n/a", "#N/A", "#Н/Д", "NULL", "null", "нет"}
# What Moodle's worksheet says about a student who has no group, or several.
NO_TEAM = re.compile(r"Default group|Группа по умолчанию|.*, so unable to make submissions\.")
CANVAS_OWN = {"Points Possible", "Student, Test", "Test Student"}
# A whole row: a rule, a comment, a sum.
NOBODY = re.compile(r"\W*|#(?![\dNН]).*|(total|итого|всего)[\W\d]*", re.IGNORECASE)
DESTROYED = re.compile(r"^\d([.,]\d+)?E\+\d+$|\?\?|\ufffd", re.IGNORECASE)


def read_roster(path: Path) -> list[Person]:
    """The people in a file; CourseError names the file, the line and the cause."""
    with path.open("rb") as file:
        data = file.read(BYTES_MAX + 1)
    try:
        return parse(data)
    except CourseError as error:
        raise CourseError(f"{path}: {error}") from error


def parse(data: bytes) -> list[Person]:
    if len(data) > BYTES_MAX:
        raise CourseError(
            _("The roster exceeds the {mb} MB limit. Check that this is the right file.", mb=BYTES_MAX // 1_000_000)
        )
    if data.startswith((b"PK\3\4", b"\xd0\xcf\x11\xe0")):
        raise CourseError(_("The roster is an Excel workbook or an archive. Save it as CSV UTF-8 and import again."))
    text = data.decode(encoding_of(data), "replace")
    separator, header_line, header = _header(text)
    columns = _columns(header)
    people = []
    seen: dict[tuple[str, str], tuple[int, Person]] = {}
    for line, row in _rows(text, separator):
        if line <= header_line or row == header or NOBODY.fullmatch("".join(row)) or CANVAS_OWN.intersection(row):
            continue
        if any(row[len(header) :]):
            why = N_(
                "Line {line} has more columns than the header. Put quotes around any value that contains {sign!r}."
            )
            raise CourseError(_(why, line=line, sign=separator))
        person = _person({field: row[i] if i < len(row) else "" for field, i in columns.items()}, line)
        keys = [*person.keys, *(("participant", number) for number in person.participants)]
        for key in keys:
            first, other = seen.setdefault(key, (line, person))
            if other != person:
                why = N_(
                    "Lines {first} and {line} both contain {value}. Give each student a unique ID and email address."
                )
                raise CourseError(_(why, first=first, line=line, value=key[1]))
        if (person.name or person.keys) and all(seen[key][0] == line for key in keys):
            people.append(person)
    if not people:
        raise CourseError(_("The roster has no students. Add one row per student below the header."))
    return people


def _rows(text: str, separator: str) -> Iterator[tuple[int, list[str]]]:
    """Rows with the line at which each begins."""
    # A strict reader notices a quote that swallows the next rows, but minds a space after a closing one.
    text = re.sub(rf'" +(?=[{separator}\r\n]|$)', '"', text.rstrip("\x1a"))
    reader = csv.reader(io.StringIO(text, newline=None), delimiter=separator, skipinitialspace=True, strict=True)
    line = 1
    try:
        for row in reader:
            yield line, [tidy(cell) for cell in row]
            line = reader.line_num + 1
    except csv.Error as error:
        raise CourseError(_("Line {line} isn't valid CSV. Check for unmatched quotes.", line=line)) from error


def _header(text: str) -> tuple[str, int, list[str]]:
    found = []
    for separator in sorted(",;\t|", key=text.count, reverse=True):
        with suppress(CourseError):
            for line, row in islice(_rows(text, separator), HEADER_ROWS_MAX):
                if _columns(row).keys() - {"section", "team", "group"}:
                    found.append((separator, line, row))
    if not found:
        raise CourseError(
            _(
                "The roster has no header row. Add one with the columns id, name (or first name and "
                "last name), and email."
            )
        )
    separator, line, row = max(found, key=lambda one: len(_columns(one[2])))
    # In a single column, a comma is that of "Lee, Ann".
    return separator if len(row) > 1 else "\t", line, row


def _columns(header: list[str]) -> dict[str, int]:
    titles = [re.sub(r"[\W_]", "", cell.casefold().replace("ё", "е")) for cell in header]
    columns = {FIELDS[title]: i for i, title in reversed(list(enumerate(titles))) if title in FIELDS}
    if "id" in titles and ("sisloginid" in titles or {"student", "section"} <= set(titles)):
        del columns["given"]
        columns["canvas"] = titles.index("id")
    # A group can be a whole section, so a team column takes precedence.
    if (group := columns.pop("group", None)) is not None:
        columns.setdefault("team", group)
    if "name" in titles and "last_name" in columns:
        columns.setdefault("first_name", titles.index("name"))
    return columns


def _person(cells: dict[str, str], line: int) -> Person:
    values = {field: _value(field, cell, line) for field, cell in cells.items() if cell and cell not in NOTHING}
    name, identifier = values.pop("name", ""), values.pop("identifier", "")
    person = Person(listed=True)
    for field, value in values.items():
        setattr(person, field, value)
    if "team" in cells and (not person.team or NO_TEAM.fullmatch(person.team)):
        person.team = ""
    if name and not person.last_name:
        # Only a comma tells which word is the surname.
        person.last_name, _comma, person.first_name = (part.strip() for part in name.partition(","))
    if participant := PARTICIPANT.fullmatch(identifier):
        person.participants[participant[1]] = []
    else:
        person.given = person.given or identifier
    return person


def _value(field: str, cell: str, line: int) -> str:
    if field in ("section", "team"):
        return cell
    # The two ways to tell a spreadsheet that a value is text.
    value = re.sub(r"""^="(.*)"$|^'(?=[\d=+@-])""", r"\1", cell)
    if DESTROYED.search(value):
        why = N_(
            "Line {line}: the value {value} was corrupted when the file was saved. Format the column as text, "
            "reenter the value, and save as CSV UTF-8."
        )
        raise CourseError(_(why, line=line, value=value[:50]))
    if len(value) > VALUE_CHARS_MAX:
        raise CourseError(
            _(
                "Line {line}: a value exceeds the {n}-character limit. Shorten it and import again.",
                line=line,
                n=VALUE_CHARS_MAX,
            )
        )
    if field == "email":
        if len(addresses := EMAIL.findall(value)) != 1:
            raise CourseError(
                _(
                    "Line {line}: expected one email address, but found {value}. Correct it and import again.",
                    line=line,
                    value=value,
                )
            )
        return addresses[0]
    if field in KEYS:
        value = re.sub(r"^(\d+)[.,]00?$", r"\1", value)
    if field == "canvas":
        if not re.fullmatch(r"\d+|\d{1,3}([ ,.'’]\d{3})+", value):
            raise CourseError(
                _(
                    "Line {line}: expected a numeric Canvas ID, but found {value}. Correct it and import again.",
                    line=line,
                    value=value,
                )
            )
        return str(int(re.sub(r"\D", "", value)))
    return value
