"""The class's table in `faultlab progress`: a row for each student, and a column for each assignment."""

from collections.abc import Sequence

from autograder.grades import final_grade
from autograder.grades.record import ClassGrades, Grade, StudentGrades
from autograder.grades.text import Cells, aligned
from faultlab.i18n import N_, _, ngettext, number

_FULL_TITLES_MAX = 4  # with more columns than this, a chapter's exercise goes by its number
_MARKS = {
    "*": N_("not final"),
    "!": N_("late penalty"),
    "=": N_("entered or adjusted by staff"),
    "~": N_("dropped from the total"),
}


def render(record: ClassGrades) -> str:
    students = record.students
    maximums = {grade.assignment: grade.max_score for grade in [*record.unregistered, *record.grades]}
    names = record.assignments
    has_total = any(name in record.scheme.cores for name in names)
    # A single assignment leaves room for its remarks in full.
    is_detailed = len(names) == 1

    columns = [("<", [_("Student"), "", *(student.id for student in students)])]
    if any(map(full_name, students)):
        columns.append(("<", [_("Full name"), "", *map(full_name, students)]))
    used_marks: set[str] = set()
    for name in names:
        marks = ["" if is_detailed else _marks(student, name) for student in students]
        used_marks.update(*marks)
        scores = [_score(student.grades.get(name)) for student in students]
        padding = max(map(len, marks))  # keeps the digits aligned
        cells = [score + mark.ljust(padding) for score, mark in zip(scores, marks, strict=True)]
        columns.append((">", [_title(name, names), _out_of(maximums[name]) + " " * padding, *cells]))
    if has_total:
        columns.append((">", [_("Course total"), _out_of(final_grade.POINTS), *map(_total, students)]))
    remarks = [_remarks(student, is_detailed, has_total) for student in students]
    columns.append(("<", ["", "", *remarks]))

    rows: list[Cells] = list(zip(*(cells for _side, cells in columns), strict=True))
    lines = [aligned(rows, "".join(side for side, _cells in columns))]
    if used_marks:
        lines += ["", "   ".join(f"{mark} {_(meaning)}" for mark, meaning in _MARKS.items() if mark in used_marks)]
        lines.append(_("For one student's details, run `faultlab progress --student ID`."))
    return "\n".join(lines)


def full_name(student: StudentGrades) -> str:
    return " ".join(f"{student.first_name} {student.last_name}".split())


def _total_remarks(student: StudentGrades) -> list[str]:
    course = student.course
    remarks = []
    if not student.is_final:
        remarks.append(_("not final"))
    elif course.passed:
        remarks.append(_("course passed"))
    if waiting := course.total.waiting:
        remarks.append(ngettext("up to {n} point awaiting grading", "up to {n} points awaiting grading", waiting))
    return remarks


def _title(name: str, names: Sequence[str]) -> str:
    if len(names) > _FULL_TITLES_MAX and name in final_grade._BUILT_IN:
        return name.removeprefix("capstone-").partition("-")[0]
    return name


def _out_of(points: float) -> str:
    return _("of {points}", points=number(points, 2)) if points else ""


def _score(grade: Grade | None) -> str:
    if grade and grade.is_excused:
        return "EX"  # as `faultlab score` accepts it
    if grade and grade.score is not None:
        return number(grade.score, 2)
    return "?" if grade and grade.is_waiting else "–"


def _marks(student: StudentGrades, name: str) -> str:
    marks = ""
    if grade := student.grades.get(name):
        marks += "*" if grade.is_waiting else ""
        marks += "!" if grade.penalty else ""
        marks += "=" if grade.adjustment or (grade.entry and not (grade.is_exam or grade.is_excused)) else ""
    return marks + ("~" if name in student.course._dropped else "")


def _total(student: StudentGrades) -> str:
    return "EX" if student.course._is_excused else number(student.course.total.earned, 1)


def _remarks(student: StudentGrades, is_detailed: bool, has_total: bool) -> str:
    remarks = [grade.remarks for grade in student.grades.values()] if is_detailed else []
    if has_total:
        remarks += _total_remarks(student)
    return "; ".join(filter(None, remarks))
