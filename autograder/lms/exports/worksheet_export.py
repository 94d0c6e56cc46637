"""`faultlab export --worksheet`: fills in the grading worksheet that was last imported for an assignment.

Moodle finds the columns by their titles in the teacher's language, and each student by participant number. It skips a
blank grade, a locked one, and one above the maximum. It would overwrite each comment with the one in the file, so that
column is left out.

Source: mod/assign/feedback/offline/importgradeslib.php and locallib.php.
"""

import csv
import re
from collections import defaultdict
from pathlib import Path

from autograder.grades import entered, status
from autograder.grades.record import Grade
from autograder.lms import tables, worksheet
from autograder.lms.exports.exporting import NO_WORK
from autograder.lms.exports.feedback_zip import UNFINISHED
from autograder.lms.exports.lms_tables import EXCUSED
from autograder.lms.records import Records
from autograder.lms.students import anonymous
from autograder.lms.worksheet import Participant, Worksheet
from autograder.workflow import grades as workflow_grades
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import output_path
from faultlab.i18n import N_, _, number

NO_WORKSHEET = N_(
    "There's no complete grading worksheet for {name}. Download it from Moodle, and run `faultlab import --roster "
    "FILE --assignment {name}`."
)
NOT_IMPORTED = N_("Moodle has work from {names} that hasn't been imported, so they have no grade.")
LOCKED = N_("Moodle will ignore the grades of {names} until you remove the override or lock in its gradebook.")
CAPPED = N_("Lowered the grades of {names} to the assignment's maximum, because Moodle rejects anything higher.")
# Its importer takes 0 for no grade since it gained multiple markers.
ZERO = N_("Some versions of Moodle skip a grade of 0. After the upload, check the grades of {names}.")
NOT_ON_SHEET = N_("These students have a grade but aren't on the worksheet: {names}.")
PREFER_WORKSHEET = N_(
    'A gradebook import leaves the work "Not graded" in Moodle and locks its grade. To avoid that, use --worksheet.'
)
UPLOAD = N_(
    "On the assignment's page in Moodle, choose \"Upload grading worksheet\". If Moodle skips grades that you're "
    "correcting, allow it to update records that were modified more recently."
)


def export_worksheet(
    course: Course, assignment: str, path: Path | None, with_zeros: bool = False
) -> tuple[Path, list[str]]:
    """Write the worksheet, and return its path and notes for the instructor."""
    course.released(assignment)
    saved = worksheet.saved_path(course, assignment)
    sheet = worksheet.read(saved) if saved.is_file() else None
    if not sheet or not {"grade", "maximum", "graded"} <= sheet.titles.keys():
        raise CourseError(_(NO_WORKSHEET, name=assignment))
    record = workflow_grades.for_export(course, assignment, with_zeros)
    notes = [*record.warnings, *_fill_in(sheet, record.of(assignment), anonymous.owners(Records.read(course).people))]
    if not any(row.cells["grade"] for row in sheet.participants):
        raise CourseError(" ".join([_("There are no final grades to export for {name}.", name=assignment), *notes]))
    if path is None:
        path = course.grading / "export" / f"moodle-{assignment}-worksheet.csv"
        path.parent.mkdir(exist_ok=True)
    with output_path(path) as temporary, temporary.open("w", encoding="utf-8-sig", newline="") as file:
        writer = csv.writer(file)
        writer.writerow(map(status.as_text, sheet.titles.values()))
        for row in sheet.participants:
            writer.writerow(cell if cell == "-" else status.as_text(cell) for cell in row.cells.values())
    return path, [*notes, _(UPLOAD)]


def _fill_in(sheet: Worksheet, grades: dict[str, Grade], owners: dict[str, str]) -> list[str]:
    """Set each row's grade, or clear it if there's no final one. Returns notes."""
    students_by_note = defaultdict(list)
    scale_notes = set()
    for row in sheet.participants:
        row.cells["grade"] = ""
        grade = grades.pop(owners.get(row.number, ""), None)
        if grade is None:  # dropped, or anonymous with nothing submitted
            continue
        if grade.is_excused:
            students_by_note[EXCUSED].append(grade.student)
        elif grade.is_waiting:
            students_by_note[UNFINISHED].append(grade.student)
        elif row.has_work and grade.status == status.NOT_SUBMITTED:
            students_by_note[NOT_IMPORTED].append(grade.student)
        elif grade.score is None:
            students_by_note[NO_WORK].append(grade.student)
        else:
            score, maximum, full = grade.score, _maximum(row), entered.required_points(grade.notebook.row)
            if full and maximum not in (full, grade.max_score):
                score *= maximum / full
                text = N_("Scaled the scores from a maximum of {ours} to Moodle's {theirs}.")
                scale_notes.add(_(text, ours=number(full, 2), theirs=number(maximum, 2)))
            if round(score, 2) == 0:
                students_by_note[ZERO].append(grade.student)
            if round(score, 2) > maximum:
                students_by_note[CAPPED].append(grade.student)
            if row.cells.get("editable", "").casefold() in ("no", "нет"):
                students_by_note[LOCKED].append(grade.student)
            # A spreadsheet may have changed the decimal mark, so follow the language of Moodle's titles.
            decimal_mark = "." if sheet.titles["grade"].isascii() else ","
            row.cells["grade"] = f"{min(score, maximum):.2f}".replace(".", decimal_mark)
    students_by_note[NOT_ON_SHEET] = [student for student, grade in grades.items() if grade.score is not None]
    notes = [_(text, names=", ".join(sorted(students))) for text, students in students_by_note.items() if students]
    return [*sorted(scale_notes), *notes]


def _maximum(row: Participant) -> float:
    text = tables.unquoted(row.cells["maximum"])
    if not re.fullmatch(r"[1-9]\d{0,5}([.,]\d+)?", text):
        message = N_("The worksheet's maximum grade, {value!r}, isn't a number. Download and import it again.")
        raise CourseError(_(message, value=text[:50]))
    return float(text.replace(",", "."))
