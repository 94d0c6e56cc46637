"""`faultlab export`: the grades as a table for Moodle, for Canvas, for a spreadsheet, or as nbgrader writes them.

1. An LMS gets finished grades only. It has no place for a status, so a part that waits would look like a zero.
2. It gets only learners whom it can match: Moodle gives up the whole file at any other. Those are named.
3. What it matches by is written as it is. Any other name that a spreadsheet would compute gets an apostrophe.

Sources: Moodle's "Grade import", grade/import/csv/classes/load_data.php, grade/import/grade_import_form.php;
Canvas's lib/gradebook_importer.rb.
"""

from __future__ import annotations

import csv
import io
import re
import shutil
import tempfile
from collections import Counter
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from autograder.grades import enrollment, final_grade, status, syllabus_dates
from autograder.grades.final_grade import Scheme
from autograder.lms import case_variants
from autograder.lms.feedback_zip import UNFINISHED
from autograder.lms.people import Person
from autograder.lms.records import COLUMNS, Records
from autograder.reports import progress
from autograder.submissions import files as submission_files
from autograder.workflow import grading_state, instructor
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import output_path
from faultlab.i18n import N_, _, language

OUR_PLUGIN = "autograder.nbgrader_ext.export.StatusExport"
PLUGIN_SETTINGS = ("ExportPlugin", "CsvExportPlugin", "StatusExport")
NAMES = ("student_id", "last_name", "first_name", "email")
SCORES = ("raw_score", "late_submission_penalty", "score", "max_score", "status")
PLAIN = ("assignment", "duedate", "timestamp", *NAMES, *SCORES)
# A key, the title of its column, and what Moodle's "Map to" calls it.
MOODLE_KEYS = (
    ("email", "Email address", N_("Email address")),
    ("login", "Username", N_("Username")),
    ("number", "ID number", N_("ID number")),
)
BLOCK = "block"
# What a spreadsheet takes for a number or a date: 007, 1e5, 3-2.
NUMERIC = re.compile(r"\d[\d .,:/-]*([eE][+-]?\d+)?")

Rows = list[dict[str, Any]]
Table = list[list[Any]]


@dataclass
class Grades:
    """The columns with their points, the finished grades by student and column, and whose grades are `waiting`."""

    points: dict[str, float] = field(default_factory=dict)
    scores: dict[str, dict[str, float]] = field(default_factory=dict)
    waiting: set[str] = field(default_factory=set)

    def of(self, person: Person, missing: str) -> list[str]:
        scores = self.scores[person.id]
        return [_number(scores[column]) if column in scores else missing for column in self.points]


def export_grades(
    course: Course, path: Path | None, target: str | None, assignment: str | None = None, whole: bool = False
) -> tuple[Path, list[str]]:
    """Write the table for `target`, of one assignment, of all, or of the `whole` block. Returns where it is, and what
    the instructor should know."""
    if assignment and whole:
        raise CourseError(
            _("--block covers all assignments, so it can't be used with --assignment. Remove one of the two options.")
        )
    remarks: list[str] = []
    rows, scheme = _current_rows(course, assignment, remarks), course.syllabus.scheme
    if not rows:
        if assignment:
            course.released(assignment)
        raise CourseError(_("Nothing has been graded yet. Run `faultlab grade ASSIGNMENT` before you export."))
    if target is None:
        path = path or Path("grades.csv")
        _write_plain(course, rows, path, assignment, whole)
        return path, remarks
    if whole:
        rows += _never_graded(course, rows)
    # A Russian Excel splits at semicolons, and reads 12.5 as the 12th of May.
    separator, point = (";", ",") if target == "csv" and language() == "ru" else (",", ".")
    if target == "csv":
        values = _of_block(rows, scheme) if whole else _of_assignments(rows)
        table = [[_cell(value, point) for value in row] for row in values]
    else:
        table = _for_lms(course, rows, target, whole, remarks)
    if path is None:
        path = course.grading / "export" / f"{target}-{BLOCK if whole else assignment or 'all'}.csv"
        path.parent.mkdir(parents=True, exist_ok=True)
    # Excel knows UTF-8 by its mark only, and both LMSs pass over it.
    _write(path, table, "utf-8-sig", separator)
    return path, remarks


def _current_rows(course: Course, assignment: str | None, remarks: list[str]) -> Rows:
    """Return the rows to export, after updating any due dates and late penalties that are stale in the gradebook."""

    def read() -> Rows:
        rows = grading_state.rows(course)
        return [row for row in rows if assignment in (None, row["assignment"]) and syllabus.uses(row["assignment"])]

    syllabus = course.syllabus
    before = read()
    current, stale = syllabus_dates.current_rows(before, syllabus, course.grading)
    has_policy = syllabus.late or syllabus_dates.has_late_plugin(course.config)
    stale += [
        old["assignment"]
        for old, new in zip(before, current, strict=True)
        if old != new or (has_policy and (new["late"] or old["late_submission_penalty"]))
    ]
    if not stale:
        return before
    from autograder.workflow import deadlines

    for name in sorted(set(stale)):
        deadlines.recalculate(course, name)
    after = read()
    scores = {(row["assignment"], row["student_id"]): row["score"] for row in before}
    changed = {row["assignment"] for row in after if row["score"] != scores.get((row["assignment"], row["student_id"]))}
    text = N_("Updated the late penalties for {name}. Run `faultlab feedback {name}` to update the feedback pages.")
    remarks += [_(text, name=name) for name in sorted(changed)]
    return after


def _write_plain(course: Course, rows: Rows, path: Path, assignment: str | None, whole: bool) -> None:
    config = course.config
    if whole:
        with output_path(path) as temporary:
            progress.write_blocks(rows, temporary, course.syllabus.scheme)
    elif config.ExportApp.plugin_class != OUR_PLUGIN or any(config.get(section) for section in PLUGIN_SETTINGS):
        if assignment:
            config.ExportPlugin.assignment = [assignment]
        # A plugin reads the gradebook itself, which still has unused assignments and dropped students.
        if not all(map(course.syllabus.uses, {row["assignment"] for row in grading_state.rows(course)})):
            config.ExportPlugin.setdefault("assignment", sorted({row["assignment"] for row in rows}))
        if enrollment.dropped(course.grading):
            config.ExportPlugin.setdefault("student", sorted({row["student_id"] for row in rows}))
        _write_with_plugin(course, path)
    else:
        _write(path, [list(PLAIN), *([status.as_text(row[key]) for key in PLAIN] for row in rows)], "utf-8", ",")


def _write_with_plugin(course: Course, path: Path) -> None:
    """Run the plugin in a scratch folder, under the real file name: it may check the extension or write other files."""
    with tempfile.TemporaryDirectory() as scratch:
        if path.is_file():
            shutil.copyfile(path, Path(scratch, path.name))
        instructor.export(course, Path(scratch, path.name))
        for written in Path(scratch).iterdir():
            if written.is_dir():
                shutil.copytree(written, path.with_name(written.name), dirs_exist_ok=True)
            else:
                with output_path(path.with_name(written.name)) as temporary:
                    temporary.write_bytes(written.read_bytes())


def _write(path: Path, table: Table, encoding: str, separator: str) -> None:
    text = io.StringIO()
    csv.writer(text, delimiter=separator).writerows(table)
    with output_path(path) as temporary:
        temporary.write_bytes(text.getvalue().encode(encoding, "replace"))


def _never_graded(course: Course, rows: Rows) -> Rows:
    """Rows for work on assignments that the gradebook has not heard of: the block waits for that too."""
    people = {row["student_id"]: row for row in rows}
    return [
        {**people[student], "assignment": name, "status": status.NOT_GRADED, "score": None}
        for name in course.syllabus.scheme.cores.keys() - {row["assignment"] for row in rows}
        for student in submission_files.students(course.grading / "submitted", name)
        if student in people
    ]


def _in_block(rows: Rows, scheme: Scheme) -> set[str]:
    """Who has any grade that counts for the block."""
    return {row["student_id"] for row in rows if row["score"] is not None and row["assignment"] in scheme.cores}


def _number(value: float) -> str:
    return f"{value:.2f}".rstrip("0").rstrip(".")


def _cell(value: str | float | None, point: str = ".") -> str:
    if isinstance(value, str):
        return f"'{value}" if NUMERIC.fullmatch(value) else status.as_text(value)
    return "" if value is None else _number(value).replace(".", point)


# For a spreadsheet


def _of_assignments(rows: Rows) -> Table:
    found = {(row["student_id"], row["assignment"]): [row["score"], row["status"]] for row in rows}
    assignments = sorted({row["assignment"] for row in rows})
    table = [[*NAMES, *(title for name in assignments for title in (name, f"{name} status"))]]
    for student, row in sorted({row["student_id"]: row for row in rows}.items()):
        grades = (found.get((student, name), [None, status.NOT_SUBMITTED]) for name in assignments)
        table.append([*(row[name] for name in NAMES), *(value for grade in grades for value in grade)])
    return table


def _of_block(rows: Rows, scheme: Scheme) -> Table:
    people, graded = {row["student_id"]: row for row in rows}, _in_block(rows, scheme)
    table: Table = [[*NAMES, *(area.key for area in scheme.areas), "total", "not_graded", "passed"]]
    for student, grade in progress.blocks(rows, scheme).items():
        areas = [(grade.areas[area.key], scheme.points(area)) for area in scheme.areas]
        points = [got.earned if got.earned or got.possible < most else None for got, most in areas]
        total = grade.total.earned if student in graded else None
        names = [people[student][name] for name in NAMES]
        table.append([*names, *points, total, grade.total.waiting, "yes" if grade.passed else "no"])
    return table


# For an LMS


def _for_lms(course: Course, rows: Rows, target: str, whole: bool, remarks: list[str]) -> Table:
    known = Records.read(course).people.known
    by_id = {
        student: replace(known.get(student) or Person(student), **{name: row[name] for name in COLUMNS if row[name]})
        for student, row in {row["student_id"]: row for row in rows}.items()
    }
    rows = case_variants.merge(rows, by_id, course.grading / "submitted", remarks)
    grades = _finished_blocks(rows, course.syllabus.scheme) if whole else _finished(rows)
    if not grades.scores:
        text = N_(
            "There's nothing to export because no submission is fully graded yet. Run `faultlab progress` to "
            "see what still needs grading."
        )
        raise CourseError(remarks[0] if remarks else _(text))
    people = [by_id[student] for student in sorted(grades.scores)]
    table, matched = _moodle(people, grades, remarks) if target == "moodle" else _canvas(people, grades)
    if unmatched := sorted(grades.scores.keys() - {person.id for person in matched}):
        text = N_(
            "Skipped students that {lms} wouldn't be able to identify: {names}. Import your {lms} roster with "
            "`faultlab import --roster`, then export again."
        )
        remarks.append(_(text, lms=target.title(), names=", ".join(unmatched)))
        if not matched:
            raise CourseError(remarks[-1])
    if grades.waiting:
        remarks.append(_(UNFINISHED, names=", ".join(sorted(grades.waiting))))
    return table


def _finished(rows: Rows) -> Grades:
    grades = Grades()
    for row in rows:
        if row["status"] == status.GRADED:
            grades.points[row["assignment"]] = row["max_score"]
            grades.scores.setdefault(row["student_id"], {})[row["assignment"]] = row["score"]
        elif row["status"] != status.NOT_SUBMITTED:
            grades.waiting.add(row["student_id"])
    return grades


def _finished_blocks(rows: Rows, scheme: Scheme) -> Grades:
    grades, graded = Grades({BLOCK: final_grade.POINTS}), _in_block(rows, scheme)
    for student, grade in progress.blocks(rows, scheme).items():
        if grade.total.waiting:
            grades.waiting.add(student)
        elif student in graded:
            grades.scores[student] = {BLOCK: grade.total.earned}
    return grades


def _keys(people: list[Person], key: str) -> dict[str, str]:
    """By id, the values that an LMS can match: nobody else has them, and they call nothing in a spreadsheet."""
    values = {person.id: getattr(person, key) for person in people}
    times = Counter(value.casefold() for value in values.values())
    harmless = re.compile(r"\w.*|[\w.@+-]+")
    return {one: value for one, value in values.items() if times[value.casefold()] == 1 and harmless.fullmatch(value)}


def _moodle(people: list[Person], grades: Grades, remarks: list[str]) -> tuple[Table, list[Person]]:
    key, title, map_to = max(MOODLE_KEYS, key=lambda one: len(_keys(people, one[0])))
    keys = _keys(people, key)
    matched = [person for person in people if person.id in keys]
    text = N_(
        'In Moodle, set "Map from" to "{column}" and "Map to" to "{field}". Under "Grade item mappings", choose a '
        'grade item or "New grade item" for {names}. Columns left at the default, "Ignore", aren\'t imported.'
    )
    remarks.append(_(text, column=title, field=_(map_to), names=", ".join(grades.points)))
    if any(score > 100 for scores in grades.scores.values() for score in scores.values()):
        remarks.append(
            _('Some grades are above 100. To import them, turn on "Allow unlimited grades" in Moodle\'s site settings.')
        )
    # For a new grade item, only a dash is no grade.
    lines = [[keys[p.id], _cell(p.first_name), _cell(p.last_name), *grades.of(p, "-")] for p in matched]
    return [[title, "First name", "Last name", *grades.points], *lines], matched


def _canvas(people: list[Person], grades: Grades) -> tuple[Table, list[Person]]:
    """Canvas would match by the name too, and give the grade to the first of two namesakes."""
    keys = [_keys(people, key) for key in ("canvas", "number", "login")]
    matched = [person for person in people if any(person.id in found for found in keys)]
    table = [
        ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *grades.points],
        ["Points Possible", "", "", "", "", *map(_number, grades.points.values())],
    ]
    for person in matched:
        name = ", ".join(filter(None, (person.last_name, person.first_name))) or person.id
        ids = [found.get(person.id, "") for found in keys]
        table.append([_cell(name), *ids, _cell(person.section), *grades.of(person, "")])
    return table, matched
