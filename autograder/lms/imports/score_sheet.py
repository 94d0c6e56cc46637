"""Reads one assignment's scores from a CSV file: an examiner's sheet, or an export from an LMS.

Anything ambiguous is an error, and one error rejects the whole file, because a misread score would go unnoticed.
"""

import math
import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from autograder.grades.enrollment import Enrollment
from autograder.grades.score_log import EXCUSED, Value
from autograder.lms import tables
from autograder.lms.imports import maximums
from autograder.lms.imports.maximums import NUMBER, to_float
from autograder.lms.records import Records
from autograder.lms.students import added_rows, names, roster
from autograder.lms.students.people import KEYS, Person, same_learner
from autograder.lms.teams.team_columns import title_of
from autograder.lms.text import tidy
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _, ngettext, number

ERRORS_SHOWN_MAX = 10
NAME_FIELDS = ("name", "first_name", "last_name")
SCORE_WORDS = {"score", "scores", "grade", "grades", "points", "pts", "mark", "marks", "result", "total"}
SCORE_WORDS |= {"балл", "баллы", "оценка", "отметка", "результат", "итог", "итого"}
SUM_WORDS = {"total", "current", "final", "итог", "итого", "итоговая"}
REASON_TITLES = re.compile(r"reason|comments?|notes?|remarks?|feedback(comments)?|причина|комментари[йи]|примечани[ея]")
MAXIMUM_TITLES = re.compile(r"max(imum)?(score|grade|points)?|outof|pointspossible|макс(имум|имальн..)?(балл|оценка)?")
ROW_NUMBER_TITLES = {"", "n", "no", "num", "row", "пп"}
BLANK = {"", "-", "–", "—", "n/a"}
NOT_GRADED = {"not yet graded", "еще не оценено"}  # a quiz attempt in Moodle
CANVAS_POSTING = re.compile(r"\w+ Posting( \(.*\))?")
EXCUSALS = {"ex", "excused", "exempt", "освобожден", "освобождена", "осв", "осв."}
# As in "8,5", "85%", "17/20", and "8 pts". The groups are the number, the percent sign, and the denominator.
SCORE = re.compile(rf"\+?({NUMBER}) ?(?:(%)|(?:/|of|out of|из) ?({NUMBER})|pts?|points?|балл(?:а|ов)?)?", re.ASCII)


class _ColumnError(CourseError):
    """A problem with the whole score column, which is reported once instead of on every line."""


class Scale(NamedTuple):
    """An assignment's maximum score, and the score that means 100%. They differ only for the capstone."""

    maximum: float
    full: float
    out_of: float | None = None  # the maximum that a file's plain numbers are out of, if the instructor gave one


class Line(NamedTuple):
    number: int
    student: str
    value: Value
    reason: str


@dataclass
class Sheet:
    column: str  # the score column's title
    lines: dict[str, Line] = field(default_factory=dict)  # by student ID
    is_percent: bool = False
    blank: int = 0  # how many students have no score
    by_name: list[str] = field(default_factory=list)  # rows that were matched by name because their ID was unknown


def parse_score(raw: str, scale: Scale) -> Value:
    """Read 8.5, 8,5, 17/20, 85%, or EX. Returns None for a blank."""
    text = _normalized(raw)
    if text in BLANK or text in NOT_GRADED:
        return None
    if text in EXCUSALS:
        return EXCUSED
    score = _to_points(text, raw, scale)
    if score is None or not 0 <= round(score, 2) <= scale.maximum:
        message = N_("Expected a score from 0 to {most}, or EX for excused, but found {value!r}.")
        raise CourseError(_(message, most=number(scale.out_of or scale.maximum, 2), value=raw[:50]))
    return round(score, 2)


def _normalized(raw: str) -> str:
    text = tidy(raw).casefold().replace("ё", "е")
    return re.sub(r"""^="(.*)"$|^'""", r"\1", text)  # a spreadsheet marks text as ="8" or '8


def parse_maximum(raw: str) -> float:
    """Read the value of --out-of."""
    if not re.fullmatch(NUMBER, raw, re.ASCII) or not 0 < to_float(raw) < math.inf:
        raise CourseError(_("--out-of needs a number above 0, but found {value!r}.", value=raw[:50]))
    return to_float(raw)


def _to_points(text: str, raw: str, scale: Scale) -> float | None:
    """Convert a number, a fraction, or a percentage to the assignment's points. Returns None if it's none of those."""
    match = SCORE.fullmatch(text)
    if not match:
        return None
    digits, percent_sign, denominator = match.groups()
    score = to_float(digits)
    if percent_sign:
        return score * scale.full / 100
    out_of = to_float(denominator) if denominator else scale.out_of or scale.maximum
    if maximums.THOUSANDS.fullmatch(digits) and score * 1000 <= out_of:
        raise CourseError(_("{value!r} is ambiguous. Remove the thousands separator.", value=raw[:50]))
    if out_of == scale.maximum:
        return score
    return score * scale.full / out_of if out_of else None


class ClassList:
    """Finds students by ID, email, username, or full name. It never guesses, and never adds a student."""

    def __init__(self, people: Iterable[Person]) -> None:
        self._people = {person.id: person for person in people}
        self._index: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
        for person in self._people.values():
            forms = person.forms() if person.name else ()
            for entry in [("id", person.id.casefold()), *person.keys, *(("name", form) for form in forms)]:
                self._index[entry].add(person.id)

    def find(self, keys: dict[str, Any], name: str = "") -> tuple[str, bool]:
        """Return the student's ID, and whether only `name` matched although there are `keys` (`Person` fields)."""
        label = ", ".join(filter(None, [*keys.values(), name]))[:150]
        matches = [ids for kind, value in keys.items() if (ids := self._with_key(kind, value))]
        name_matches = self._with_name(name)
        no_key_matched = not matches
        if no_key_matched:
            # The ID ann.lee also reads as the name Ann Lee, which she may share with ann.lee2.
            name_matches = self._with_exact_key(name) or name_matches
            row = Person(**keys)
            name_matches = {student for student in name_matches if not row.contradicts(self._people[student])}
        if name_matches:
            matches.append(name_matches)
        if not matches:
            message = N_("Unknown student {student}. Run `faultlab progress` to see the IDs.")
            raise CourseError(_(message, student=repr(label)))
        in_every_match = set.intersection(*matches)
        if person := same_learner([self._people[student] for student in in_every_match], keys.get("given", name)):
            return person.id, no_key_matched and bool(keys)
        candidates = ", ".join(sorted(in_every_match or set.union(*matches)))
        raise CourseError(_("{value!r} matches more than one student: {names}.", value=label, names=candidates))

    def _with_key(self, kind: str, value: str) -> set[str]:
        kinds = [] if kind == "given" else [kind]
        if kind != "canvas":  # a Canvas ID is a small number, so it could be mistaken for any other numeric ID
            kinds += ["id", *KEYS]
        matches = (self._index.get((candidate, value.casefold())) for candidate in kinds)
        return next(filter(None, matches), set())

    def _with_exact_key(self, value: str) -> set[str]:
        """Case matters here, because "Madonna" is a name even if one of two Madonnas has the ID madonna."""
        people = (self._people[student] for student in self._with_key("given", value))
        return {person.id for person in people if value in (person.id, person.given, person.login)}

    def _with_name(self, name: str) -> set[str]:
        """Return the students with this name, or else this ID, because a column titled "Student" may hold either."""
        forms = names.forms(names.words(name)[: names.WORDS_MAX])
        named = {student for form in forms for student in self._index.get(("name", form), ())}
        return named or self._with_key("given", name)


def class_list(course: Course, rows: Mapping[str, Mapping[str, Any]]) -> ClassList:
    """Return the students in `rows`, plus the dropped ones, who may still be on an examiner's sheet."""
    records = Records.read(course)
    students = {*rows, *Enrollment.read(course.grading).dropped}
    return ClassList(records._person(student, rows.get(student, {})) for student in students)


def read(path: Path, assignment: str, scale: Scale, students: ClassList, column: str | None = None) -> Sheet:
    """Read the scores from the `column` with that title, or a guessed one. Raises CourseError listing mistakes."""
    with path.open("rb") as file:
        data = file.read(tables.BYTES_MAX + 1)
    try:
        return parse(data, assignment, scale, students, column)
    except CourseError as error:
        lines = [f"{path}: {line}" for line in str(error).splitlines()]
        raise CourseError("\n".join([*lines, _("No scores were changed.")])) from error


def parse(data: bytes, assignment: str, scale: Scale, students: ClassList, column: str | None = None) -> Sheet:
    text = tables.decode(data)
    table = _Table(text, assignment, scale, column)
    sheet, errors = Sheet(table.header[table.score_column]), []
    for line, row in table.rows:
        try:
            table.add(sheet, line, row, students)
        except _ColumnError as error:
            raise CourseError(_("Line {line}: {problem}", line=line, problem=error)) from error
        except CourseError as error:
            errors.append(_("Line {line}: {problem}", line=line, problem=error))
    if omitted := len(errors[ERRORS_SHOWN_MAX:]):
        errors[ERRORS_SHOWN_MAX:] = [ngettext("{n} more line has an error.", "{n} more lines have errors.", omitted)]
    if errors:
        raise CourseError("\n".join(errors))
    return sheet


def describe_scale(sheet: Sheet, scale: Scale) -> str:
    """Say how the scores were read, so that the instructor can notice a wrong scale."""
    out_of = scale.out_of or scale.maximum
    if sheet.is_percent:
        text = N_("Read the column {column!r} as percentages of {full}.")
    elif out_of in (scale.maximum, scale.full):
        text = N_("Read the column {column!r} as scores out of {out_of}.")
    else:
        text = N_("Read the column {column!r} as scores out of {out_of}, and converted them to scores out of {full}.")
    return _(text, column=sheet.column, out_of=number(out_of, 2), full=number(scale.full, 2))


class Listing(NamedTuple):
    """Who has a row in a file, and how to write another row."""

    students: set[str]
    separator: str
    width: int
    id_column: int
    name_column: int | None


def listing(data: bytes, students: ClassList) -> Listing:
    """Find the students in a file, whatever their scores are. Raises CourseError if it isn't a table of students."""
    text = tables.decode(data)
    separator, header_line, header = _find_header(text)
    columns = student_columns(header)
    listed = set()
    for line, row in tables.rows(text, separator):
        if line > header_line:
            cells = {kind: tables.unquoted(row[index]) for kind, index in columns.items() if index < len(row)}
            with suppress(CourseError):  # the import reports a row that matches no one
                student, _is_matched_by_name = students.find(*_keys_and_name(cells))
                listed.add(student)
    id_column = next(columns[kind] for kind in (*KEYS, *NAME_FIELDS) if kind in columns)
    return Listing(listed, separator, len(header), id_column, columns.get("name"))


def _keys_and_name(cells: Mapping[str, str]) -> tuple[dict[str, str], str]:
    keys = {kind: cell for kind, cell in cells.items() if kind in KEYS and cell.casefold() not in BLANK}
    return keys, " ".join(filter(None, (cells.get(kind) for kind in NAME_FIELDS)))


def _words(title: str) -> list[str]:
    return re.findall(r"[^\W_]+", title.casefold())


def student_columns(header: list[str]) -> dict[str, int]:
    titles = [title_of(cell) for cell in header]
    columns: dict[str, int] = {}
    for index, title in enumerate(titles):
        kind = "number" if title in roster._VAGUE_IDS else roster.FIELDS.get(title)
        if title == "id" and "sisloginid" in titles:
            kind = "canvas"
        if kind in (*KEYS, *NAME_FIELDS):
            columns.setdefault(str(kind), index)
    return columns


def _find_header(text: str) -> tables.Row:
    candidates = [row for row in tables.leading_rows(text) if len(row.cells) > 1 and student_columns(row.cells)]
    if not candidates:
        raise CourseError(_("Can't find the header. Start the file with a row such as student_id,score."))

    def count_known_columns(row: tables.Row) -> int:
        count = len(student_columns(row.cells))
        return count + 1 if any(map(_is_score_title, row.cells)) else count

    return max(candidates, key=count_known_columns)


def _is_score_title(title: str) -> bool:
    """Matches "Exam score" and "Grade/10.00", but not "Maximum grade" or "Grade can be changed"."""
    words = _words(re.sub(r"\(.*\)", "", maximums.STATED.sub("", title.casefold())))
    return bool(words) and words[-1] in SCORE_WORDS and not MAXIMUM_TITLES.fullmatch(title_of(title))


def _score_column(header: list[str], assignment: str, wanted: str | None) -> int:
    about_student = student_columns(header).values()
    candidates = {}
    for index, title in enumerate(header):
        normalized = title_of(title)
        is_about_student = index in about_student or normalized in roster.FIELDS
        is_row_number = normalized in ROW_NUMBER_TITLES and title != "%"  # "%" normalizes to "", as "#" does
        is_about_score = REASON_TITLES.fullmatch(normalized) or MAXIMUM_TITLES.fullmatch(normalized)
        if not (is_about_student or is_row_number or is_about_score):
            candidates[index] = title
    if wanted is not None:
        matches = [index for index, title in enumerate(header) if title.casefold() == tidy(wanted).casefold()]
    else:
        matches = _likely_columns(candidates, assignment)
    if len(matches) == 1:
        return matches[0]
    if not candidates:
        raise CourseError(_("Can't find the scores. Add a column titled score."))
    titles = ", ".join(repr(header[index][:50]) for index in (matches or list(candidates))[:20])
    raise CourseError(_("Choose the column that has the scores with --column: {names}.", names=titles))


def _likely_columns(titles: dict[int, str], assignment: str) -> list[int]:
    """Return the columns whose titles suggest this assignment's scores, or all of them if the titles are unclear."""
    name = " ".join(_words(assignment))
    with_name = [index for index, title in titles.items() if f" {name} " in f" {' '.join(_words(title))} "]
    # Canvas adds the assignment's ID in parentheses.
    exact = [index for index in with_name if _words(re.sub(r"\(\d+\)$", "", titles[index])) == name.split()]
    with_score_title = [index for index, title in titles.items() if _is_score_title(title)]
    if with_name:
        plain = [index for index in with_score_title if title_of(titles[index]) in SCORE_WORDS - SUM_WORDS]
        return sorted({*(exact or with_name), *plain})
    # A sum may cover other assignments too.
    if not with_score_title or any(SUM_WORDS.intersection(_words(titles[index])) for index in with_score_title):
        return list(titles)
    return with_score_title


class _Table:
    """A file's layout: its rows below the header, and the meaning of each column."""

    def __init__(self, text: str, assignment: str, scale: Scale, column: str | None) -> None:
        self.separator, header_line, self.header = _find_header(text)
        self.score_column = _score_column(self.header, assignment, column)
        self._scale = scale
        self._student_columns = student_columns(self.header)
        titles = list(enumerate(map(title_of, self.header)))
        self._reason_column = next((index for index, title in titles if REASON_TITLES.fullmatch(title)), None)
        self._maximum_column = next((index for index, title in titles if MAXIMUM_TITLES.fullmatch(title)), None)
        self._title = self.header[self.score_column]
        self._stated = maximums.in_title(self._title)
        self.rows: list[tuple[int, list[str]]] = []
        for line, row in tables.rows(text, self.separator):
            if line > header_line and row != self.header and any(row):
                row += [""] * (len(self.header) - len(row))
                self.rows.append((line, row))
                if added_rows.has_maximums(row, self._about_student(row).values()):
                    self._stated |= maximums.in_cell(row[self.score_column])

    def _about_student(self, row: list[str]) -> dict[str, str]:
        return {kind: tables.unquoted(row[index]) for kind, index in self._student_columns.items()}

    def _check_maximum(self, row: list[str]) -> None:
        """Raise unless the file and the command agree on what a plain number is out of.

        --out-of must be a maximum that the file states, if it states any. Without the option, the file must have
        percentages, state the assignment's maximum and no other, or give no hint of one."""
        maximum, full, out_of = self._scale
        stated = self._stated
        if self._maximum_column is not None:
            stated = stated | maximums.in_cell(row[self._maximum_column])
        shown = " / ".join(f"{most:g}" for most in sorted(stated))
        if out_of is not None:
            if stated and out_of not in stated:
                message = N_("These scores are out of {stated}, but --out-of is {most}.")
                raise _ColumnError(_(message, stated=shown, most=number(out_of, 2)))
        elif len(stated) > 1 or (not stated and maximums.is_in_doubt(self._title)):
            message = N_(
                "Can't tell what the scores in {column!r} are out of. Add --out-of with their maximum, which is 100 "
                "for percentages."
            )
            raise _ColumnError(_(message, column=self._title[:100]))
        elif not (maximums.is_percent(self._title) or stated <= {maximum, full}):
            message = N_(
                "These scores are out of {stated}, but the assignment is out of {most}. To convert them, add "
                "--out-of {stated}."
            )
            raise _ColumnError(_(message, stated=shown, most=number(maximum, 2)))

    def add(self, sheet: Sheet, line: int, row: list[str], students: ClassList) -> None:
        cells, raw = self._about_student(row), row[self.score_column]
        if not any(cells.values()) and CANVAS_POSTING.fullmatch(raw):
            if "hidden" in raw:
                raise _ColumnError(_("Canvas hid these scores. Post the grades in Canvas, and then export them again."))
            return
        if added_rows.is_added(row, cells.values()) or row[0].startswith("# "):
            return
        self._reject_split_cell(row)
        score = SCORE.fullmatch(_normalized(raw))
        if score and not (score[2] or score[3]):  # unlike 85% and 17/20, it depends on the column's maximum
            self._check_maximum(row)
            if maximums.is_percent(self._title) and self._scale.out_of in (None, 100):
                sheet.is_percent, raw = True, f"{score[0]}%"
        value = parse_score(raw, self._scale)
        if value is None:
            if any(cells.values()):
                sheet.blank += 1
            return
        keys, name = _keys_and_name(cells)
        if not (keys or name):
            raise CourseError(_("The score {value!r} has no student.", value=raw[:50]))
        student, is_matched_by_name = students.find(keys, name)
        if is_matched_by_name:
            sheet.by_name.append(f"{name} → {student}")
        reason = "" if self._reason_column is None else tables.unquoted(row[self._reason_column])
        first_line = sheet.lines.setdefault(student, Line(line, student, value, reason))
        if first_line.value != value:
            message = N_("{student} has {value!r} here, but a different score on line {first}.")
            raise CourseError(_(message, student=student, value=raw[:50], first=first_line.number))

    def _reject_split_cell(self, row: list[str]) -> None:
        """An unquoted decimal comma turns 8,5 into a score of 8 and a reason of 5."""
        has_adjacent_reason = self.separator == "," and self._reason_column == self.score_column + 1
        is_split = has_adjacent_reason and row[self.score_column].isdigit() and row[self.score_column + 1].isdigit()
        if is_split or any(row[len(self.header) :]):
            message = N_("Too many columns in {value!r}. Put quotes around any value that contains {sign!r}.")
            raise CourseError(_(message, value=self.separator.join(row)[:100], sign=self.separator))
