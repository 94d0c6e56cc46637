"""`faultlab export`: writes the grades as a table for Moodle, Canvas, or a spreadsheet, or in nbgrader's format.

1. An LMS gets only final grades. It has no column for a status, so an ungraded part would look like a zero.
2. It gets only students that it can match, because Moodle rejects the whole file otherwise. The rest are reported.
3. The keys that it matches on are written verbatim. Other text that a spreadsheet would evaluate gets an apostrophe.
4. An excusal is EX for Canvas. Moodle's import rejects any text but a dash, so the instructor has to exclude the grade.

Sources: Moodle's "Grade import", grade/import/csv/classes/load_data.php, grade/import/grade_import_form.php;
Canvas's lib/gradebook_importer.rb.
"""

import csv
import re
import shutil
import tempfile
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from autograder.grades import enrollment, final_grade, full_credit, status
from autograder.grades.record import ClassGrades, StudentGrades
from autograder.grades.text import Row
from autograder.lms.exports import case_variants
from autograder.lms.exports.feedback_zip import UNFINISHED
from autograder.lms.records import Records
from autograder.lms.students.people import Person
from autograder.reports import progress
from autograder.workflow import grades as workflow_grades
from autograder.workflow import grading_state, instructor
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import output_path
from faultlab.i18n import N_, _, language

OUR_PLUGIN = "autograder.nbgrader_ext.export.StatusExport"
PLUGIN_SETTINGS = ("ExportPlugin", "CsvExportPlugin", "StatusExport")
NAMES = ("student_id", "last_name", "first_name", "email")
SCORES = ("raw_score", "late_submission_penalty", "score", "max_score", "status")
PLAIN = ("assignment", "duedate", "timestamp", *NAMES, *SCORES)
# Each `Person` field that Moodle can match on, with its column title and its name under "Map to".
MOODLE_KEYS = (
    ("email", "Email address", N_("Email address")),
    ("login", "Username", N_("Username")),
    ("number", "ID number", N_("ID number")),
)
# Not translated, because an LMS maps columns by their titles.
_TOTAL = "Course total"
# Neither LMS can import into its own total, so ours arrives as one more grade. In Moodle, an overridden weight of 100
# leaves none for the other items (`auto_update_weights` in lib/grade/grade_category.php).
_DOUBLE_COUNTING = {
    "moodle": N_(
        'Moodle will add the imported "{column}" to its own total, which counts the assignments twice. To avoid that, '
        'open "Gradebook setup" and give the imported item a weight of 100 and everything else a weight of 0.'
    ),
    "canvas": N_(
        'Canvas will add the imported "{column}" to its own total, which counts the assignments twice. To avoid that, '
        'select "Do not count this assignment towards the final grade" for every other assignment.'
    ),
}
# Text that a spreadsheet would convert to a number or a date: 007, 1e5, 3-2.
NUMERIC = re.compile(r"\d[\d .,:/-]*([eE][+-]?\d+)?")

Rows = list[dict[str, Any]]
Table = list[list[Any]]


@dataclass
class Grades:
    """The grades for an LMS: each column's maximum, the scores by student and column, and who's still `waiting`."""

    points: dict[str, float] = field(default_factory=dict)
    scores: dict[str, dict[str, float]] = field(default_factory=dict)
    waiting: set[str] = field(default_factory=set)
    _excused: set[tuple[str, str]] = field(default_factory=set)  # (student, column)

    def of(self, person: Person, missing: str, excused: str = "") -> list[str]:
        cells = {column: _number(score) for column, score in self.scores[person.id].items()}
        cells |= {column: excused for column in self.points if excused and (person.id, column) in self._excused}
        return [cells.get(column, missing) for column in self.points]

    def _add(self, student: str, column: str, points: float, score: float | None) -> None:
        """A `score` of None is an excusal."""
        self.points[column] = points
        scores = self.scores.setdefault(student, {})
        if score is None:
            self._excused.add((student, column))
        else:
            scores[column] = score


def export_grades(
    course: Course, path: Path | None, target: str | None, assignment: str | None = None, is_total: bool = False
) -> tuple[Path, list[str]]:
    """Write the table for the format `target`, and return its path and any notes for the instructor.

    It covers one `assignment` or, by default, all of them. With `is_total`, it has the course total instead."""
    if assignment and is_total:
        raise CourseError(_("The course total covers all assignments, so it can't be used with --assignment."))
    record = workflow_grades.for_export(course, assignment)
    remarks = list(record.warnings)
    if not record.grades:
        if assignment and assignment not in course.syllabus._exams:
            course.released(assignment)
        raise CourseError(_("Nothing has been graded yet. Run `faultlab grade ASSIGNMENT` before you export."))
    if is_total:
        remarks += _missing_exam_notes(record) + full_credit.absorbed_notes(record)
    remarks += _unsettled_notes(record, is_total)
    remarks += _left_out_notes(course, record)
    if target is None:
        path = path or Path("grades.csv")
        if is_total:
            progress.write_blocks(_rows_for_totals(record), path, record.scheme)
        else:
            _write_plain(course, record.rows, path, assignment, remarks)
        return path, remarks
    separator, decimal_mark = ",", "."
    if target == "csv":
        if language() == "ru":  # Excel in Russian splits at semicolons, and reads 12.5 as May 12
            separator, decimal_mark = ";", ","
        values = _total_table(record) if is_total else _assignment_table(record)
        table = [[_cell(value, decimal_mark) for value in row] for row in values]
    else:
        table = _lms_table(course, record, target, is_total, remarks)
    if path is None:
        name = "total" if is_total else assignment or "all"
        path = course.grading / "export" / f"{target}-{name}.csv"
        path.parent.mkdir(parents=True, exist_ok=True)
    # Excel needs a byte order mark to recognize UTF-8, and both LMSs ignore it.
    _write_csv(path, table, "utf-8-sig", separator)
    return path, remarks


def _write_plain(course: Course, rows: list[Row], path: Path, assignment: str | None, remarks: list[str]) -> None:
    """Write nbgrader's format, through the course's export plugin if it configures one."""
    config = course.config
    has_custom_plugin = config.ExportApp.plugin_class != OUR_PLUGIN
    if has_custom_plugin or any(config.get(section) for section in PLUGIN_SETTINGS):
        if assignment:
            config.ExportPlugin.assignment = [assignment]
        # A plugin reads the gradebook itself, which still has unused assignments and dropped students.
        if not all(map(course.syllabus.uses, {row["assignment"] for row in grading_state.rows(course)})):
            config.ExportPlugin.setdefault("assignment", sorted({row["assignment"] for row in rows}))
        if enrollment.dropped(course.grading):
            config.ExportPlugin.setdefault("student", sorted({row["student_id"] for row in rows}))
        _write_with_plugin(course, path)
        if has_custom_plugin and any("entered" in row for row in rows):
            text = N_("Your export plugin can't see the entries from `faultlab score`. To include them, add --for csv.")
            remarks.append(_(text))
    else:
        table = [[status.as_text(row[key]) for key in PLAIN] for row in rows]
        _write_csv(path, [list(PLAIN), *table], "utf-8", ",")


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


def _write_csv(path: Path, table: Table, encoding: str, separator: str) -> None:
    with output_path(path) as temporary, temporary.open("w", encoding=encoding, errors="replace", newline="") as file:
        csv.writer(file, delimiter=separator).writerows(table)


def _rows_for_totals(record: ClassGrades) -> list[Row]:
    """Return the rows, including those of unregistered work. They come first, because they lack the students' names."""
    known = {student.id for student in record.students}
    return [grade.row for grade in record.unregistered if grade.student in known] + record.rows


def _left_out_notes(course: Course, record: ClassGrades) -> list[str]:
    """Return notes about the students who have no grades at all."""
    notes = _dropped_note(course)
    if unknown := {grade.student for grade in record.unregistered} - {student.id for student in record.students}:
        notes.append(_(UNFINISHED, names=", ".join(sorted(unknown))))
    return notes


def _unsettled_notes(record: ClassGrades, is_total: bool) -> list[str]:
    """Warn about results that can still change, although neither `status` nor `not_graded` shows it."""
    if is_total:
        names = [student.id for student in record.students if not (student.is_final or student.course.total.waiting)]
        text = N_("These students' totals can still change, because their work isn't fully graded: {names}.")
        return [_(text, names=", ".join(names))] if names else []
    unsettled = [grade for grade in record.grades if grade.waits_for]
    return [f"{grade.student}, {grade.assignment}: {grade}" for grade in unsettled]


def _dropped_note(course: Course) -> list[str]:
    dropped = enrollment.Enrollment.read(course.grading).dropped
    return [_("Left out dropped students: {names}.", names=", ".join(dropped))] if dropped else []


def _missing_exam_notes(record: ClassGrades) -> list[str]:
    """Unlike a missing notebook, a missing exam score may be the staff's oversight."""
    scheme = record.scheme
    missing = defaultdict(list)
    for grade in record.grades:
        if grade.is_exam and not grade.entry and not scheme.is_extra(grade.assignment):
            missing[grade.assignment].append(grade.student)
    text = N_("These students have no score for {name}, so it counts as 0: {names}.")
    return [_(text, name=name, names=", ".join(students)) for name, students in missing.items() if scheme.worth(name)]


def _number(value: float) -> str:
    return f"{value:.2f}".rstrip("0").rstrip(".")


def _cell(value: str | float | None, decimal_mark: str = ".") -> str:
    if isinstance(value, str):
        return f"'{value}" if NUMERIC.fullmatch(value) else status.as_text(value)
    return "" if value is None else _number(value).replace(".", decimal_mark)


def _identity(student: StudentGrades) -> list[str | float | None]:
    return [student.id, student.last_name, student.first_name, student.email]


def _assignment_table(record: ClassGrades) -> Table:
    assignments = sorted({grade.assignment for grade in record.grades})
    table: Table = [[*NAMES, *(title for name in assignments for title in (name, f"{name} status"))]]
    for student in record.students:
        cells = _identity(student)
        for grade in map(student.grades.get, assignments):
            cells += [grade.score, grade.status] if grade else [None, status.NOT_SUBMITTED]
        table.append(cells)
    return table


def _total_table(record: ClassGrades) -> Table:
    """Return each student's points by area. A cell stays empty, rather than 0, until some of its work is graded."""
    scheme = record.scheme
    table: Table = [[*NAMES, *(area.key for area in scheme.areas), "total", "not_graded", "passed"]]
    for student in record.students:
        grade = student.course
        maximums = {area.key: grade.scheme.points(area) for area in grade.scheme.areas}
        cells = _identity(student)
        for area in scheme.areas:
            points = grade.areas[area.key]
            has_result = points.earned or points.possible < maximums.get(area.key, 0)
            cells.append(points.earned if has_result else None)
        has_total = not grade._is_excused and (student.has_scores or student.is_final)
        total = grade.total.earned if has_total else None
        table.append([*cells, total, grade.total.waiting, progress._outcome(grade)])
    return table


def _lms_table(course: Course, record: ClassGrades, target: str, is_total: bool, remarks: list[str]) -> Table:
    records = Records.read(course)
    rows = [dict(row) for row in (_rows_for_totals(record) if is_total else record.rows)]
    people_by_id = {row["student_id"]: records._person(row["student_id"], row) for row in rows}
    conflicts: list[str] = []
    rows = case_variants.merge(rows, people_by_id, course.grading / "submitted", conflicts)
    remarks += conflicts
    merged = ClassGrades.from_rows(rows, record.scheme)
    grades = _final_totals(merged, _TOTAL, remarks) if is_total else _final_scores(merged)
    if not grades.scores:
        text = N_(
            "There's nothing to export because no submission is fully graded yet. Run `faultlab progress` to "
            "see what still needs grading."
        )
        raise CourseError(conflicts[0] if conflicts else _(text))
    people = [people_by_id[student] for student in sorted(grades.scores)]
    table, matched = _moodle(people, grades, remarks) if target == "moodle" else _canvas(people, grades)
    if is_total:
        remarks.append(_(_DOUBLE_COUNTING["moodle" if target == "moodle" else "canvas"], column=_TOTAL))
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
    if absent := sorted({row["student_id"] for row in rows} - grades.scores.keys() - grades.waiting):
        remarks.append(_("Skipped students who have no submission or score: {names}.", names=", ".join(absent)))
    return table


def _final_scores(record: ClassGrades) -> Grades:
    grades = Grades()
    for grade in record.grades:
        if grade.is_final:
            grades._add(grade.student, grade.assignment, grade.max_score, grade.score)
        elif grade.is_waiting:
            grades.waiting.add(grade.student)
    return grades


def _final_totals(record: ClassGrades, column: str, remarks: list[str]) -> Grades:
    grades = Grades()
    has_scores = any(student.has_scores for student in record.students)
    zeros = []
    for student in record.students:
        if not student.is_final:
            grades.waiting.add(student.id)
        elif student.course._is_excused:
            grades._add(student.id, column, final_grade.POINTS, score=None)
        elif has_scores:  # before any grading, a file of zeros would be a mistake
            grades._add(student.id, column, final_grade.POINTS, student.course.total.earned)
            if not student.has_scores:
                zeros.append(student.id)
    if zeros:
        text = N_("These students have no submissions or scores, so their total is 0: {names}.")
        remarks.append(_(text, names=", ".join(zeros)))
    return grades


def _usable_keys(people: list[Person], key: str) -> dict[str, str]:
    """Return each student's value for `key`, by ID, if it's unique and is safe to open in a spreadsheet."""
    values = {person.id: getattr(person, key) for person in people}
    counts = Counter(value.casefold() for value in values.values())
    unique = {student: value for student, value in values.items() if counts[value.casefold()] == 1}
    return {student: value for student, value in unique.items() if re.fullmatch(r"\w.*|[\w.@+-]+", value)}


def _moodle(people: list[Person], grades: Grades, remarks: list[str]) -> tuple[Table, list[Person]]:
    key, title, map_to = max(MOODLE_KEYS, key=lambda option: len(_usable_keys(people, option[0])))
    keys = _usable_keys(people, key)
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
    if excused := sorted(f"{student} ({column})" for student, column in grades._excused):
        text = N_('Moodle can\'t import excusals. In its gradebook, mark these grades as "Excluded": {names}.')
        remarks.append(_(text, names=", ".join(excused)))
    # For a new grade item, Moodle accepts only a dash as "no grade".
    lines = [[keys[p.id], _cell(p.first_name), _cell(p.last_name), *grades.of(p, missing="-")] for p in matched]
    return [[title, "First name", "Last name", *grades.points], *lines], matched


def _canvas(people: list[Person], grades: Grades) -> tuple[Table, list[Person]]:
    """Include only students with a key. Canvas would fall back on the name, and could pick a namesake."""
    keys = [_usable_keys(people, key) for key in ("canvas", "number", "login")]
    matched = [person for person in people if any(person.id in by_id for by_id in keys)]
    table = [
        ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *grades.points],
        ["Points Possible", "", "", "", "", *map(_number, grades.points.values())],
    ]
    for person in matched:
        name = ", ".join(filter(None, (person.last_name, person.first_name))) or person.id
        ids = [by_id.get(person.id, "") for by_id in keys]
        table.append([_cell(name), *ids, _cell(person.section), *grades.of(person, missing="", excused="EX")])
    return table, matched
