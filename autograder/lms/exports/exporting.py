"""`faultlab export`: writes the grades for Moodle, Canvas, or a spreadsheet, or in nbgrader's format.

No format has a number for a grade that's waiting. An LMS's file leaves that student out, and the others have a status.
"""

import csv
import shutil
import tempfile
from collections.abc import Iterable, Sequence
from dataclasses import replace
from pathlib import Path

from autograder.grades import enrollment, entered, final_grade, status
from autograder.grades.record import EXPORTED, ClassGrades, Grade, StudentGrades
from autograder.lms.exports import case_variants, lms_tables
from autograder.lms.exports.cells import Table, number_cell, text_cell
from autograder.lms.exports.feedback_zip import UNFINISHED
from autograder.lms.exports.lms_tables import Column
from autograder.lms.records import Records
from autograder.workflow import grades as workflow_grades
from autograder.workflow import grading_state, instructor
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import output_path
from faultlab.i18n import N_, _, language

OUR_PLUGIN = "autograder.nbgrader_ext.export.StatusExport"
PLUGIN_SETTINGS = ("ExportPlugin", "CsvExportPlugin", "StatusExport")
NAMES = ("student_id", "last_name", "first_name", "email")
NO_WORK = N_("Skipped students who have no submission or score: {names}. To give them 0, add --zeros.")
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

Values = list[list[str | float | None]]


def export_grades(
    course: Course,
    path: Path | None,
    target: str | None,
    assignment: str | None = None,
    is_total: bool = False,
    with_zeros: bool = False,
) -> tuple[list[Path], list[str]]:
    """Write the files for the format `target`, and return their paths and any notes for the instructor.

    They cover one `assignment` or, by default, all of them. With `is_total`, they have the course total instead."""
    if assignment and is_total:
        raise CourseError(_("The course total covers all assignments, so it can't be used with --assignment."))
    record = workflow_grades.for_export(course, assignment, with_zeros)
    if not record.grades:
        if assignment and assignment not in course.syllabus._exams:
            course.released(assignment)
        raise CourseError(_("Nothing has been graded yet. Run `faultlab grade ASSIGNMENT` before you export."))
    notes = [*record.warnings, *_dropped_note(course)]
    if target in ("moodle", "canvas"):
        paths = _write_for_lms(course, record, target, path, is_total, notes)
    elif target == "csv":
        paths = [path or _default_path(course, target, "total" if is_total else assignment or "all")]
        # Excel in Russian splits at semicolons, and reads 12.5 as May 12.
        separator, decimal_mark = (";", ",") if language() == "ru" else (",", ".")
        values = _totals(course, record) if is_total else _scores(record)
        _write_csv(paths[0], [[_cell(value, decimal_mark) for value in row] for row in values], separator=separator)
    else:
        paths = [path or Path("grades.csv")]
        if is_total:
            _write_csv(paths[0], [map(status.as_text, row) for row in _totals(course, record)], "utf-8")
        else:
            _write_plain(course, record, paths[0], assignment)
    if waiting := _waiting_students(record, is_total):
        notes.append(_(UNFINISHED, names=", ".join(waiting)))
    return paths, list(dict.fromkeys(notes))


def _waiting_students(record: ClassGrades, is_total: bool) -> list[str]:
    waiting = {grade.student for grade in [*record.grades, *record.unregistered] if grade.is_waiting}
    if is_total:
        waiting -= {student.id for student in record.students if student.is_final}
    return sorted(waiting)


def _dropped_note(course: Course) -> list[str]:
    dropped = enrollment.Enrollment.read(course.grading).dropped
    return [_("Left out dropped students: {names}.", names=", ".join(dropped))] if dropped else []


def _default_path(course: Course, target: str, name: str) -> Path:
    folder = course.grading / "export"
    folder.mkdir(parents=True, exist_ok=True)
    return folder / f"{target}-{name}.csv"


def _write_csv(path: Path, rows: Iterable[Iterable[object]], encoding: str = "utf-8-sig", separator: str = ",") -> None:
    """Excel needs the default's byte order mark to recognize UTF-8, and both LMSs ignore it."""
    with output_path(path) as temporary, temporary.open("w", encoding=encoding, errors="replace", newline="") as file:
        csv.writer(file, delimiter=separator).writerows(rows)


def _write_plain(course: Course, record: ClassGrades, path: Path, assignment: str | None) -> None:
    """Write nbgrader's format, through the course's export plugin if it configures one."""
    config = course.config
    has_custom_plugin = config.ExportApp.plugin_class != OUR_PLUGIN
    if not (has_custom_plugin or any(config.get(section) for section in PLUGIN_SETTINGS)):
        _write_csv(path, [EXPORTED, *(grade.exported() for grade in record.grades)], "utf-8")
        return
    # A plugin reads the gradebook itself, which has only the notebooks' scores, whether or not they're final.
    if has_custom_plugin and any(grade.is_waiting or grade.entry or grade.adjustment for grade in record.grades):
        text = N_("Your export plugin can't see waiting grades or entries from `faultlab score`. Use --for csv.")
        raise CourseError(_(text))
    if assignment:
        config.ExportPlugin.assignment = [assignment]
    # The gradebook also still has unused assignments and dropped students.
    if not all(map(course.syllabus.uses, {row["assignment"] for row in grading_state.rows(course)})):
        config.ExportPlugin.setdefault("assignment", sorted({grade.assignment for grade in record.grades}))
    if enrollment.dropped(course.grading):
        config.ExportPlugin.setdefault("student", [student.id for student in record.students])
    _write_with_plugin(course, path)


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


def _cell(value: str | float | None, decimal_mark: str) -> str:
    return text_cell(value) if isinstance(value, str) else number_cell(value).replace(".", decimal_mark)


def _identity(student: StudentGrades) -> list[str | float | None]:
    return [student.id, student.last_name, student.first_name, student.email]


def _scores(record: ClassGrades) -> Values:
    table: Values = [[*NAMES, *(title for name in record.assignments for title in (name, f"{name} status"))]]
    for student in record.students:
        cells = _identity(student)
        for grade in map(student.grades.get, record.assignments):
            cells += [grade.final_score, grade.exported_status] if grade else [None, status.NOT_SUBMITTED]
        table.append(cells)
    return table


def _totals(course: Course, record: ClassGrades) -> Values:
    """Return each student's scores and total. The areas describe the whole course, so a `use` list leaves them out."""
    names = [name for name in record.assignments if name in record.scheme.cores]
    areas = [area.key for area in record.scheme.areas] if course.syllabus._used is None else []
    table: Values = [[*NAMES, *areas, "total", "not_graded", "passed", *names]]
    for student in record.students:
        block = student.course
        points: list[float | None] = [*(block.areas[key].earned for key in areas), block.total.earned]
        outcome = "yes" if block.passed else "no"
        if block._is_excused or not student.is_final:
            points, outcome = [None] * len(points), "excused" if block._is_excused else "waiting"
        scores = [_score_or_why_not(student.grades.get(name)) for name in names]
        table.append([*_identity(student), *points, block.total.waiting, outcome, *scores])
    return table


def _score_or_why_not(grade: Grade | None) -> str | float | None:
    if grade and (grade.is_waiting or grade.is_excused):
        return "waiting" if grade.is_waiting else "excused"
    return None if grade is None or grade.score is None else round(grade.score, 2)


def _write_for_lms(
    course: Course, record: ClassGrades, target: str, path: Path | None, is_total: bool, notes: list[str]
) -> list[Path]:
    """Write a file for each assignment that has final grades, or one for the total."""
    records = Records.read(course)
    grades = [*record.unregistered, *record.grades]  # the former lack the students' names
    people = {grade.student: records._person(grade.student, grade.row) for grade in grades}
    conflicts: list[str] = []
    grades = case_variants.merge(grades, people, course.grading / "submitted", conflicts)
    notes += conflicts
    merged = replace(record, grades=grades, unregistered=())
    columns = {"total": _total_column(merged, notes)} if is_total else _assignment_columns(merged, notes)
    columns = {name: column for name, column in columns.items() if column.scores}
    if not columns:
        text = N_("There's nothing to export because no grade is final yet. Run `faultlab progress` to see why.")
        raise CourseError(conflicts[0] if conflicts else _(text))
    if path and len(columns) > 1:
        raise CourseError(_("An LMS gets a file for each assignment, so add --assignment or leave out the path."))

    tables: dict[str, Table] = {}
    unmatched: set[str] = set()
    for name, column in columns.items():
        make_table = lms_tables.moodle if target == "moodle" else lms_tables.canvas
        upload = make_table(column, [people[student] for student in sorted(column.scores)])
        unmatched.update(upload.unmatched)
        if len(upload.unmatched) < len(column.scores):
            tables[name] = upload.table
            notes += upload.notes
    if is_total:
        notes.append(_(_DOUBLE_COUNTING[target], column=_TOTAL))
    if unmatched:
        text = N_(
            "Skipped students that {lms} wouldn't be able to identify: {names}. Import your {lms} roster with "
            "`faultlab import --roster`, then export again."
        )
        notes.append(_(text, lms=target.title(), names=", ".join(sorted(unmatched))))
    if not tables:
        raise CourseError(notes[-1])
    paths = [path or _default_path(course, target, name) for name in tables]
    for written, table in zip(paths, tables.values(), strict=True):
        _write_csv(written, table)
    return paths


def _assignment_columns(record: ClassGrades, notes: list[str]) -> dict[str, Column]:
    columns = {}
    missing: set[str] = set()
    for name in record.assignments:
        grades: Sequence[Grade] = list(record.of(name).values())
        final = [grade for grade in grades if grade.is_final]
        # An assignment without points has no percentages.
        if final and (points := entered.required_points(final[0].notebook.row)):
            columns[name] = Column(name, points, {grade.student: grade.score for grade in final})
            missing.update(grade.student for grade in grades if not (grade.is_final or grade.is_waiting))
    if missing:
        notes.append(_(NO_WORK, names=", ".join(sorted(missing))))
    return columns


def _total_column(record: ClassGrades, notes: list[str]) -> Column:
    has_scores = any(student.has_scores for student in record.students)
    scores: dict[str, float | None] = {}
    for student in record.students:
        if student.course._is_excused:
            scores[student.id] = None
        elif student.is_final and has_scores:  # before any grading, a file of zeros would be a mistake
            scores[student.id] = student.course.total.earned
    if zeros := [student.id for student in record.students if scores.get(student.id) == 0 and not student.has_scores]:
        notes.append(
            _("These students have no submissions or scores, so their total is 0: {names}.", names=", ".join(zeros))
        )
    return Column(_TOTAL, final_grade.POINTS, scores)
