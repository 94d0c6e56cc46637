"""`faultlab export --feedback`: the zip for Moodle's "Upload feedback files in a zip".

Moodle (mod/assign/feedback/file/importziplib.php) splits a folder's name at underscores, ignores the first part, and
reads a number and a plugin from the rest. It silently skips anything else. The number is the student's participant
number for that assignment or, for a group submission, the group's ID.
"""

import re
import zipfile
from collections import defaultdict
from collections.abc import Container
from pathlib import Path

from autograder.grades import status
from autograder.grades.enrollment import Enrollment
from autograder.lms.records import Records
from autograder.lms.students import names
from autograder.lms.students.anonymous import STAND_IN
from autograder.workflow import grades as workflow_grades
from autograder.workflow import grading_state, instructor
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import output_path
from faultlab.i18n import N_, _

UNFINISHED = N_("Left out the grades that aren't final yet, for {names}. Run `faultlab progress` to see why.")
NO_NUMBER = N_(
    "Skipped students with no Moodle participant number for {name}: {names}. Import this assignment's grading "
    "worksheet with `faultlab import --roster FILE --assignment {name}`, then export again."
)
NO_GROUP = N_(
    "Skipped students who weren't in a group in Moodle's download: {names}. Send them their feedback pages from "
    "grading/feedback/."
)
UNFINISHED_TEAM = N_("Skipped students because a teammate's feedback isn't ready: {names}.")
DIFFERENT = N_("{names} are in one group but have different feedback, so every member will see all of those pages.")
NO_WORK = N_("Skipped students who didn't submit {name}: {names}.")
_CHECK_GROUPS = N_(
    "Check the names on Moodle's confirmation page before you accept. Older versions of Moodle can give a "
    "group's feedback to the wrong student."
)


def export_feedback(course: Course, assignment: str, path: Path | None) -> tuple[Path, list[str]]:
    """Write the zip, and return its path and notes on who's missing from it. The caller holds the grading lock."""
    course.released(assignment)
    grades = workflow_grades.read(course, assignment, with_practice=True).of(assignment)
    graded = set(grading_state.graded_students(course, assignment))
    folders, no_folder_message = _folders(course, assignment, grades)
    with_folder = {student for students in folders.values() for student in students}
    skipped = defaultdict(list)  # student IDs, by the message that says why
    ready = []
    for student, grade in sorted(grades.items()):
        if grade.notebook.status == status.NOT_SUBMITTED:
            skipped[NO_WORK].append(student)
        elif not grade.is_final or student not in graded:
            skipped[UNFINISHED].append(student)
        elif student not in with_folder:
            skipped[no_folder_message].append(student)
        else:
            ready.append(student)
    if any(map(STAND_IN.fullmatch, graded)):
        skipped.pop(NO_WORK, None)  # any of them may have submitted anonymously
    # Scores and comments can change in the gradebook without leaving a trace, so every page is generated again.
    pages, notes = {}, []
    results = instructor.regenerate_feedback(course, assignment, ready) if ready else ()
    for student, result in results:
        if isinstance(result, CourseError):
            notes.append(f"{student}: {result}")
        else:
            pages[student] = result
    entries: dict[str, Path] = {}  # pages, by their path in the zip
    for folder, students in folders.items():
        with_pages = [student for student in students if student in pages]
        if with_pages == students:
            files = _files({student: pages[student] for student in with_pages})
            entries |= {f"{folder}/{name}": page for name, page in files.items()}
            if with_pages and len(files) > len(pages[with_pages[0]]):
                notes.append(_(DIFFERENT, names=", ".join(with_pages)))
        else:
            skipped[UNFINISHED_TEAM] += with_pages
    notes += [_(text, name=assignment, names=", ".join(sorted(ids))) for text, ids in skipped.items() if ids]
    if not entries:
        raise CourseError(" ".join([_("There's no feedback to export for {name}.", name=assignment), *notes]))
    if path is None:
        path = course.grading / "export" / f"moodle-{assignment}-feedback.zip"
        path.parent.mkdir(parents=True, exist_ok=True)
    with output_path(path) as temporary, zipfile.ZipFile(temporary, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, page in entries.items():
            archive.write(page, name)
    notes.append(_('On the assignment\'s page in Moodle, choose "Upload feedback files in a zip".'))
    if no_folder_message == NO_GROUP:
        notes.append(_(_CHECK_GROUPS))
    return path, notes


def _folders(course: Course, assignment: str, enrolled: Container[str]) -> tuple[dict[str, list[str]], str]:
    """Return the students by folder, and the message to show about those who have no folder."""
    # In a group assignment, Moodle would take a participant number for some other group's ID.
    if teams := [team for team in Enrollment.read(course.grading).recorded.get(assignment, []) if team.moodle_id]:
        return {_folder(t.name, t.moodle_id): [m for m in t.members if m in enrolled] for t in teams}, NO_GROUP
    return {
        _folder(person.name or person.id, number): [person.id]
        for person in Records.read(course).people.known.values()
        for number, assignments in person.participants.items()
        if assignment in assignments and person.id in enrolled
    }, NO_NUMBER


def _folder(name: str, number: str) -> str:
    """Return a folder name that Moodle recognizes. Versions before 4.1 need the final underscore."""
    return f"{names.as_id(name)}_{number}_assignsubmission_file_"


def _files(pages: dict[str, list[Path]]) -> dict[str, Path]:
    """Return a folder's pages by file name. Moodle shows all of them to every member of a group."""
    all_identical = len({tuple(page.read_bytes() for page in own_pages) for own_pages in pages.values()}) == 1
    files: dict[str, Path] = {}
    for student, own_pages in pages.items():
        prefix = "feedback" if all_identical else f"feedback-{student}"
        files |= {re.sub(r"[^\w.-]", "-", f"{prefix}-{page.name}"): page for page in own_pages}
    return files
