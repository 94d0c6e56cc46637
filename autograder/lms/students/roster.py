"""Parses a roster: Moodle's participant list or grading worksheet, Canvas's gradebook, or an instructor's own table.

1. The header and the separator are the combination that yields the most known column titles. Rows above the header,
   empty rows, and unknown columns are ignored.
2. Every value is text. One that a spreadsheet has corrupted (1.2E+11, ????) is an error.
3. Two different rows with the same email address or ID are an error, because one student would get the other's grade.
4. A row can also list a whole team, in columns such as Member 1 or in one cell. `team_lists` decides on the teams.
"""

import re
from difflib import get_close_matches
from pathlib import Path

from autograder.lms import tables
from autograder.lms.students import added_rows, admission
from autograder.lms.students.admission import Roster
from autograder.lms.students.people import KEYS, VALUE_CHARS_MAX, Person
from autograder.lms.teams import team_columns, team_lists
from autograder.lms.teams.member_cells import ADDRESS, field_of, is_absent, split_members
from autograder.lms.teams.team_columns import ANYONE, Columns, title_of
from autograder.lms.teams.team_lists import Entry
from autograder.lms.text import tidy
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _, number

# The column titles for each field, normalized with `title_of`.
TITLES = {
    "first_name": "firstname first givenname forename имя имяотчество",
    "last_name": "lastname last surname familyname фамилия",
    "name": "name fullname student studentname learner фио фиостудента полноеимя фамилияимя имяфамилия фамилияиимя "
    "фамилияимяотчество студент учащийся обучающийся слушатель",
    "email": "email emailaddress mail почта элпочта электроннаяпочта адресэлектроннойпочты электронныйадрес",
    "login": "username login sisloginid loginid логин имяпользователя",
    "number": "idnumber sisuserid orgdefinedid studentnumber индивидуальныйномер номерзачетки номерзачетнойкнижки "
    "зачетка",
    "given": "id studentid код",
    "identifier": "identifier идентификатор",
    "section": "section",
    "canvas": "canvasuserid",
    "team": "team teamname команда бригада",
    "group": "group groupname группа",
}
FIELDS = {title: field for field, titles in TITLES.items() for title in titles.split()}
# These count only if no column has one of the titles above.
_FALLBACK_TITLES = {
    "email": "studentemail studentemailaddress universityemail schoolemail useremail емейл почтастудента",
    "login": "netid userlogin studentlogin studentusername логинстудента",
}
_FALLBACK_FIELDS = {title: field for field, titles in _FALLBACK_TITLES.items() for title in titles.split()}
# These count only if nothing else identifies the student.
_VAGUE_IDS = {"uid", "sid", "user", "userid", "studentno", "matriculationnumber", "idстудента", "пользователь"}
FIELDS |= _FALLBACK_FIELDS
PARTICIPANT = re.compile(r"(?:participant|участник) ?(\d+)", re.IGNORECASE)
NOTHING = {"-", "–", "—", "N/A", "n/a", "#N/A", "#Н/Д", "NULL", "null", "нет"}  # these count as empty
# A row that isn't a student: a divider, a comment, or a total. Brightspace's rows start and end with "#".
NOBODY = re.compile(r"\W*|#(?![\dNН]|\w.*#$).*|(total|итого|всего)[\W\d]*", re.IGNORECASE)
DESTROYED = re.compile(r"^\d([.,]\d+)?E\+\d+$|\?\?|\ufffd", re.IGNORECASE)  # a corrupted value (rule 2)
_NO_STUDENTS = N_("The roster has no students. Add one row per student below the header.")


def read_roster(path: Path) -> Roster:
    """Raises CourseError with the file, the line, and the cause."""
    with tables.errors_in(path):
        return _parse_text(tables.read_text(path))


def parse(data: bytes) -> list[Person]:
    return _parse_text(tables.decode(data)).people


def _parse_text(text: str) -> Roster:
    if not text.strip():
        raise CourseError(_(_NO_STUDENTS))
    separator, header_line, header = _find_header(text)
    layout = _layout(header)
    used = {index for columns in layout for index in columns.values()}
    has_teams = len(layout) > 1 or bool(team_columns.team_columns(header))
    entries = []
    for line, raw in tables.rows(text, separator, clean=str):
        row = [tidy(cell) for cell in raw]
        if line <= header_line or row == header or NOBODY.fullmatch("".join(row)):
            continue
        if added_rows.is_added(row, [cell for index, cell in enumerate(row) if index in used]):
            continue
        if layout == [{ANYONE: len(header) - 1}]:  # the members are last, so they need no quotes
            raw[len(header) - 1 :] = [separator.replace("\t", ";").join(raw[len(header) - 1 :])]
        elif any(row[len(header) :]):
            raise CourseError(_(tables.TOO_WIDE, line=line, sign=separator))
        padding = [""] * (len(header) - len(row))
        for columns in layout:
            students = _people_in(raw + padding, header, columns, line, has_teams)
            entries += [Entry(line, person, row + padding) for person in students]
        if len(entries) > tables.ROWS_MAX:  # a team's row lists many students
            message = N_("The file exceeds the limit of {n} students. Check that this is the right file.")
            raise CourseError(_(message, n=number(tables.ROWS_MAX)))
    entries, skipped = admission.active_students(header, entries)
    people = _merge_duplicates(entries)
    if not people:
        raise CourseError(_(_NO_STUDENTS))
    used.update(admission.standing_columns(header))
    notes = team_lists.assign_teams(header, entries, is_row_per_team=len(layout) > 1)
    return Roster(people, skipped + notes + _ignored_columns(header, used, people), header, entries)


def _people_in(row: list[str], header: list[str], columns: Columns, line: int, has_teams: bool) -> list[Person]:
    """Return the students in these columns of a raw row, whose cells still have their line breaks."""
    cells = {field: tidy(row[index]) for field, index in columns.items()}
    filled = [field for field, cell in cells.items() if field != "section" and cell and cell not in NOTHING]
    if has_teams and len(filled) == 1:  # a lone cell may list a whole team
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
                message = N_("Line {line}: {value} seems to list several students. Put each student on a separate row.")
                raise CourseError(_(message, line=line, value=repr(cells[field][:60])))
        if (member := cells.pop(ANYONE, "")) and not is_absent(member):
            cells.setdefault(field_of(member), member)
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
        for kind, value in keys or [(f"line {entry.line}", person.name)]:
            first = seen.setdefault((kind, value), entry)
            if first.person != person:
                message = N_(
                    "Lines {first} and {line} both contain {value}. Give each student a unique ID and email address."
                )
                raise CourseError(_(message, first=first.line, line=entry.line, value=value))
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
        if index in used or not title or team_columns.team_rank(cell) is not None:
            continue
        may_matter = not is_complete or get_close_matches(title[:50], FIELDS, cutoff=0.8)
        if (may_matter and not is_export) or re.search("team|команд|бригад", title):
            ignored.append(cell)
    return [_("Ignored columns: {names}.", names=team_lists.listed(ignored))] if ignored else []


def _find_header(text: str) -> tables.Row:
    candidates: list[tuple[int, tables.Row]] = []  # each with its number of known columns
    rejected = []  # the other rows' cells, for the error message
    for row in tables.leading_rows(text):
        layout = _layout(row.cells)
        # Below a header, student1 and student2 are usernames.
        if len(layout) > 1 and any(known > 1 and above.line < row.line for known, above in candidates):
            continue
        if layout:
            team_count = 1 if team_columns.team_columns(row.cells) else 0
            candidates.append((sum(map(len, layout)) + team_count, row))
        else:
            rejected.append([cell[:40] for cell in row.cells if cell])
    if not candidates:
        message = N_(
            "There's no header that identifies the students (found: {names}). Name a column id, username, email, or "
            "name."
        )
        raise CourseError(_(message, names=team_lists.listed(max(rejected, key=len, default=[])) or "—"))
    _known, header = max(candidates, key=lambda candidate: candidate[0])
    # With a single column, a comma is part of a name, as in "Lee, Ann".
    return header if len(header.cells) > 1 else header._replace(separator="\t")


def _layout(header: list[str]) -> list[Columns]:
    """Return the columns for each student in a row, or [] if this isn't a header."""
    if members := team_columns.member_columns(header, FIELDS):
        return members
    columns = _columns(header)
    if columns.keys() - {"section"}:
        return [columns]
    index = team_columns.member_list_column(header)
    return [] if index is None else [{ANYONE: index}]


def _columns(header: list[str]) -> dict[str, int]:
    titles = [title_of(cell) for cell in header]
    columns: Columns = {}
    for index, title in sorted(enumerate(titles), key=lambda column: column[1] in _FALLBACK_FIELDS):
        if title in FIELDS and FIELDS[title] not in ("team", "group"):  # `team_lists` reads those
            columns.setdefault(FIELDS[title], index)
    if "id" in titles and ("sisloginid" in titles or {"student", "section"} <= set(titles)):
        del columns["given"]  # in Canvas's gradebook, ID is Canvas's own
        columns["canvas"] = titles.index("id")
    if "name" in titles and "last_name" in columns:
        columns.setdefault("first_name", titles.index("name"))
    for index, title in enumerate(titles):
        if title in _VAGUE_IDS and columns.keys().isdisjoint(KEYS):
            columns["given"] = index
    return columns


def _person(cells: dict[str, str], line: int) -> Person:
    values = {field: _parse_value(field, cell, line) for field, cell in cells.items() if cell and cell not in NOTHING}
    name, identifier = values.pop("name", ""), values.pop("identifier", "")
    person = Person(listed=True, participants={}, **values)
    if name and not person.last_name:
        # Without a comma, there's no way to tell which word is the surname.
        person.last_name, _comma, person.first_name = (part.strip() for part in name.partition(","))
    if participant := PARTICIPANT.fullmatch(identifier):
        person.participants[participant[1]] = []
    else:
        person.given = person.given or identifier
    return person


def _parse_value(field: str, cell: str, line: int) -> str:
    if field == "section":
        return cell
    value = tables.unquoted(cell)
    if DESTROYED.search(value):
        message = N_(
            "Line {line}: the value {value} was corrupted when the file was saved. Format the column as text, "
            "reenter the value, and save as CSV UTF-8."
        )
        raise CourseError(_(message, line=line, value=value[:50]))
    if len(value) > VALUE_CHARS_MAX:
        message = N_("Line {line}: a value exceeds the {n}-character limit. Shorten it and import again.")
        raise CourseError(_(message, line=line, n=VALUE_CHARS_MAX))
    if field == "email":
        if len(addresses := ADDRESS.findall(value)) != 1:
            message = N_("Line {line}: expected one email address, but found {value}. Correct it and import again.")
            raise CourseError(_(message, line=line, value=value))
        return addresses[0]
    if field in KEYS:
        value = re.sub(r"^(\d+)[.,]00?$", r"\1", value)  # a spreadsheet can turn 42 into 42.00
    if field == "canvas":
        if not re.fullmatch(r"\d+|\d{1,3}([ ,.'’]\d{3})+", value):  # a spreadsheet may add thousands separators
            message = N_("Line {line}: expected a numeric Canvas ID, but found {value}. Correct it and import again.")
            raise CourseError(_(message, line=line, value=value))
        return str(int(re.sub(r"\D", "", value)))
    return value
