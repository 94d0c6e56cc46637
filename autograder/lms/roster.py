"""The list of a class: Moodle's participants or grading worksheet, Canvas's gradebook, or somebody's own table.

1. The header is the row that has most of the known titles, with the separator that gives most. What stands above it,
   empty rows and unknown columns are passed over.
2. Every value is text. What a spreadsheet has destroyed (1.2E+11, ????) is refused with its line.
3. Two different rows with one address or id are refused: one of them would get the other's grade.
4. A row can also list a whole team, in columns such as Member 1 or in one cell. `_team_lists` decides on the teams.
"""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from difflib import get_close_matches
from itertools import islice
from pathlib import Path

from autograder.lms import _team_columns, _team_lists
from autograder.lms._member_cells import field_of, is_absent, split_members
from autograder.lms._team_columns import ANYONE, Columns, title_of
from autograder.lms._team_lists import Entry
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
# These count only if no column has one of the titles above.
_OTHER_TITLES = {
    "email": "studentemail studentemailaddress universityemail schoolemail useremail емейл почтастудента",
    "login": "netid userlogin studentlogin studentusername логинстудента",
}
_OTHER_FIELDS = {title: field for field, titles in _OTHER_TITLES.items() for title in titles.split()}
# These count only if nothing else identifies the student.
_VAGUE_IDS = {"uid", "sid", "user", "userid", "studentno", "matriculationnumber", "idстудента", "пользователь"}
FIELDS |= _OTHER_FIELDS
PARTICIPANT = re.compile(r"(?:participant|участник) ?(\d+)", re.IGNORECASE)
EMAIL = re.compile(r"[^\s@<>,;:]+@[^\s@<>,;:]+")
NOTHING = {"-", "–", "—", "N/A", "n/a", "#N/A", "#Н/Д", "NULL", "null", "нет"}
# Kept for earlier releases' callers. The reader uses `grades._team_names.is_placeholder`.
NO_TEAM = re.compile(r"Default group|Группа по умолчанию|.*, so unable to make submissions\.")
CANVAS_OWN = {"Points Possible", "Student, Test", "Test Student"}
# A whole row: a rule, a comment, a sum.
NOBODY = re.compile(r"\W*|#(?![\dNН]).*|(total|итого|всего)[\W\d]*", re.IGNORECASE)
DESTROYED = re.compile(r"^\d([.,]\d+)?E\+\d+$|\?\?|\ufffd", re.IGNORECASE)


def read_roster(path: Path) -> list[Person]:
    """The people in a file; CourseError names the file, the line and the cause."""
    return _read_with_notes(path)[0]


def _read_with_notes(path: Path) -> tuple[list[Person], list[str]]:
    """The people in a file, and what the instructor should know about how it was read."""
    with path.open("rb") as file:
        data = file.read(BYTES_MAX + 1)
    try:
        return _parse_with_notes(data)
    except CourseError as error:
        raise CourseError(f"{path}: {error}") from error


def parse(data: bytes) -> list[Person]:
    return _parse_with_notes(data)[0]


def _parse_with_notes(data: bytes) -> tuple[list[Person], list[str]]:
    if len(data) > BYTES_MAX:
        raise CourseError(
            _("The roster exceeds the {mb} MB limit. Check that this is the right file.", mb=BYTES_MAX // 1_000_000)
        )
    if data.startswith((b"PK\3\4", b"\xd0\xcf\x11\xe0")):
        raise CourseError(_("The roster is an Excel workbook or an archive. Save it as CSV UTF-8 and import again."))
    text = data.decode(encoding_of(data), "replace")
    if not text.strip():
        raise CourseError(_("The roster has no students. Add one row per student below the header."))
    separator, header_line, header = _header(text)
    layout = _layout(header)
    has_teams = len(layout) > 1 or bool(_team_columns.team_columns(header))
    entries = []
    for line, raw in _rows(text, separator, clean=str):
        row = [tidy(cell) for cell in raw]
        if line <= header_line or row == header or NOBODY.fullmatch("".join(row)) or CANVAS_OWN.intersection(row):
            continue
        if layout == [{ANYONE: len(header) - 1}]:
            # The members are last, so they need no quotes.
            raw[len(header) - 1 :] = [separator.replace("\t", ";").join(raw[len(header) - 1 :])]
        elif any(row[len(header) :]):
            why = N_(
                "Line {line} has more columns than the header. Put quotes around any value that contains {sign!r}."
            )
            raise CourseError(_(why, line=line, sign=separator))
        padding = [""] * (len(header) - len(row))
        for columns in layout:
            found = _people_in(raw + padding, header, columns, line, has_teams)
            entries += [Entry(line, person, row + padding) for person in found]
    people = _merge_duplicates(entries)
    if not people:
        raise CourseError(_("The roster has no students. Add one row per student below the header."))
    used = {index for columns in layout for index in columns.values()}
    notes = _team_lists.assign_teams(header, entries, is_row_per_team=len(layout) > 1)
    return people, notes + _ignored_columns(header, used, people)


def _people_in(row: list[str], header: list[str], columns: Columns, line: int, has_teams: bool) -> list[Person]:
    """The students in these columns of a row whose cells still have their line breaks."""
    cells = {field: tidy(row[index]) for field, index in columns.items()}
    filled = [field for field, cell in cells.items() if field != "section" and cell and cell not in NOTHING]
    if has_teams and len(filled) == 1:
        (field,) = filled
        values = [value for value in split_members(field, row[columns[field]], line) if not is_absent(value)]
        is_vague = field == ANYONE or title_of(header[columns[field]]) in _VAGUE_IDS
        people = []
        for value in values:
            kind = field_of(value) if is_vague else field
            people.append(_person({"section": cells.get("section", ""), kind: value}, line))
    else:
        for field in filled:
            if field not in ("name", "email") and len(split_members(field, row[columns[field]], line)) > 1:
                why = N_("Line {line}: {value} seems to list several students. Put each student on a separate row.")
                raise CourseError(_(why, line=line, value=repr(cells[field][:60])))
        if (anyone := cells.pop(ANYONE, "")) and not is_absent(anyone):
            cells.setdefault(field_of(anyone), anyone)
        people = [_person(cells, line)]
    return [person for person in people if person.name or person.keys]


def _merge_duplicates(entries: list[Entry]) -> list[Person]:
    """Make the entries of a student who's listed twice share one Person, and return everyone once."""
    people = []
    seen: dict[tuple[str, str], Entry] = {}
    for entry in entries:
        person = entry.person
        keys = [*person.keys, *(("participant", number) for number in person.participants)]
        # Namesakes can have a row each, but a name that's repeated within a row is one student.
        for key in keys or [(f"line {entry.line}", person.name)]:
            first = seen.setdefault(key, entry)
            if first.person != person:
                why = N_(
                    "Lines {first} and {line} both contain {value}. Give each student a unique ID and email address."
                )
                raise CourseError(_(why, first=first.line, line=entry.line, value=key[1]))
            entry.person = first.person
        if entry.person is person:
            people.append(person)
    return people


def _ignored_columns(header: list[str], used: set[int], people: list[Person]) -> list[str]:
    """Name the unread columns if one of them might hold the IDs or the teams."""
    is_complete = any(person.keys for person in people) and any(person.team is not None for person in people)
    # An LMS's own export has dozens of columns, and none of them is misspelled.
    is_export = any(person.participants or person.canvas for person in people)
    ignored = []
    for index, cell in enumerate(header):
        title = title_of(cell)
        if index in used or not title or _team_columns.team_rank(cell) is not None:
            continue
        matters = not is_complete or get_close_matches(title[:50], FIELDS, cutoff=0.8)
        if (matters and not is_export) or re.search("team|команд|бригад", title):
            ignored.append(cell)
    return [_("Ignored columns: {names}.", names=_team_lists.listed(ignored))] if ignored else []


def _rows(text: str, separator: str, clean: Callable[[str], str] = tidy) -> Iterator[tuple[int, list[str]]]:
    """Rows with the line at which each begins."""
    # A strict reader notices a quote that swallows the next rows, but minds a space after a closing one.
    text = re.sub(rf'" +(?=[{separator}\r\n]|$)', '"', text.rstrip("\x1a"))
    reader = csv.reader(io.StringIO(text, newline=None), delimiter=separator, skipinitialspace=True, strict=True)
    line = 1
    try:
        for row in reader:
            yield line, [clean(cell) for cell in row]
            line = reader.line_num + 1
    except csv.Error as error:
        raise CourseError(_("Line {line} isn't valid CSV. Check for unmatched quotes.", line=line)) from error


def _header(text: str) -> tuple[str, int, list[str]]:
    found: list[tuple[int, str, int, list[str]]] = []
    others = []
    for separator in sorted(",;\t|", key=text.count, reverse=True):
        with suppress(CourseError):
            for line, row in islice(_rows(text, separator), HEADER_ROWS_MAX):
                layout = _layout(row)
                # Below a header, student1 and student2 are usernames.
                if len(layout) > 1 and any(one[0] > 1 and one[2] < line for one in found):
                    continue
                if layout:
                    known = sum(map(len, layout)) + bool(_team_columns.team_columns(row))
                    found.append((known, separator, line, row))
                else:
                    others.append([cell[:40] for cell in row if cell])
    if not found:
        why = N_(
            "There's no header that identifies the students (found: {names}). Name a column id, username, email, or "
            "name."
        )
        raise CourseError(_(why, names=_team_lists.listed(max(others, key=len, default=[])) or "—"))
    _known, separator, line, row = max(found, key=lambda one: one[0])
    # In a single column, a comma is that of "Lee, Ann".
    return separator if len(row) > 1 else "\t", line, row


def _layout(header: list[str]) -> list[Columns]:
    """The columns of each student that a row can describe. Empty if this row isn't a header."""
    if members := _team_columns.member_columns(header, FIELDS):
        return members
    columns = _columns(header)
    columns.pop("team", None)
    if columns.keys() - {"section"}:
        return [columns]
    index = _team_columns.member_list_column(header)
    return [] if index is None else [{ANYONE: index}]


def _columns(header: list[str]) -> dict[str, int]:
    titles = [title_of(cell) for cell in header]
    columns: Columns = {}
    for index, title in sorted(enumerate(titles), key=lambda column: column[1] in _OTHER_FIELDS):
        if title in FIELDS:
            columns.setdefault(FIELDS[title], index)
    if "id" in titles and ("sisloginid" in titles or {"student", "section"} <= set(titles)):
        del columns["given"]
        columns["canvas"] = titles.index("id")
    columns.pop("group", None)
    if teams := _team_columns.team_columns(header):
        columns["team"] = teams[0]
    if "name" in titles and "last_name" in columns:
        columns.setdefault("first_name", titles.index("name"))
    for index, title in enumerate(titles):
        if title in _VAGUE_IDS and columns.keys().isdisjoint(KEYS):
            columns["given"] = index
    return columns


def _person(cells: dict[str, str], line: int) -> Person:
    values = {field: _value(field, cell, line) for field, cell in cells.items() if cell and cell not in NOTHING}
    name, identifier = values.pop("name", ""), values.pop("identifier", "")
    person = Person(listed=True)
    for field, value in values.items():
        setattr(person, field, value)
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
