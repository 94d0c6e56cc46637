"""`faultlab oral`: prepare a five-minute oral exam for each student."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from autograder.cli.common import _lock, assignment_argument, command, echo, student_filter
from autograder.grades import status
from autograder.submissions.student_ids import key
from autograder.workflow import grading_state
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _, ngettext

if TYPE_CHECKING:  # importing it would slow down every other command
    from autograder.lms.imports.score_sheet import ClassList


@command(
    N_(
        "Prepare a five-minute oral exam for each student.\n\nThe questions are about the student's own graded "
        "submission. Printable pages for the students and for the examiner are saved in grading/oral/."
    )
)
@assignment_argument
@student_filter
@click.option(
    "--seed", default="", help=N_("Any word or number, to get other questions. The same seed gives the same questions.")
)
@click.option("--jobs", "-j", type=click.IntRange(1), metavar="N", help=N_("Number of submissions to run in parallel."))
def oral(assignment: str, student: str | None, seed: str, jobs: int | None) -> None:
    from autograder.lms.imports.score_sheet import class_list
    from autograder.oral import pages, preparation, scores

    course = _lock(Course())
    course.released(assignment)
    grading_state._require_enrolled(course, student)
    rows = [row for row in grading_state.rows(course) if row["assignment"] == assignment]
    names = {row["student_id"]: " ".join(filter(None, [row["first_name"], row["last_name"]])) for row in rows}
    requested = [student_id for student_id in names if student is None or key(student_id) == key(student)]
    graded = _select_graded(course, assignment, requested)
    if not graded:
        text = N_("Found no graded submissions of {name}. Run `faultlab grade {name}` first.")
        if student:
            text = N_("Found no graded submission from {student}. Check the ID, or run `faultlab grade {name}`.")
        raise CourseError(_(text, name=assignment, student=student))

    full_seed = f"{preparation.saved_seed(course, assignment)}/{seed}"
    folder = preparation.folder_of(course, assignment)
    sheets = preparation.Preparation(course, assignment, echo, jobs, seed=full_seed).sheets(graded)
    prepared, failed = [], []
    for count, (student_id, sheet) in enumerate(sheets, start=1):
        if isinstance(sheet, str):  # an error message
            failed.append(student_id)
            result = sheet
        else:
            page = pages.Page(student_id, names[student_id], sheet)
            prepared.append(page)
            questions, answers = pages.write(folder, [page], assignment, seed, student=student_id)
            result = ngettext("{n} question", "{n} questions", len(sheet.questions))
        echo(f"[{count}/{len(graded)}] {student_id} ... {result}")

    if prepared:
        if student is None:  # point to the whole class's pages instead of the last student's
            questions, answers = pages.write(folder, sorted(prepared, key=lambda page: page.student), assignment, seed)
        echo(_("For students: {path}", path=course.shown(questions)))
        echo(_("For the examiner: {path}", path=course.shown(answers)))
        path = folder / "scores.csv"
        students = class_list(course, {row["student_id"]: row for row in rows})
        _update_scores(course, path, names, students)
        _explain_import(course, assignment, path, scores.POINTS)
    if failed:
        raise CourseError(_("Couldn't prepare questions for {names}.", names=", ".join(sorted(failed))))


def _update_scores(course: Course, path: Path, names: dict[str, str], students: "ClassList") -> None:
    from autograder.oral import scores

    try:
        added = scores.add_students(path, names, students)
    except (CourseError, OSError) as error:
        text = N_("Couldn't update {path}, so it may lack some students. {problem}")
        echo(_(text, path=course.shown(path), problem=error), err=True)
        return
    if added:
        text = N_("Added to {path}: {names}. If the file is open in a spreadsheet, reopen it.")
        echo(_(text, path=course.shown(path), names=", ".join(added)))


def _explain_import(course: Course, assignment: str, scores: Path, points: int) -> None:
    # A name for each assignment keeps one oral exam's scores from replacing another's.
    exam = f"oral-{assignment}"
    text = N_("Enter the scores in {path}, then run `faultlab score {name} --from {path}`.")
    echo(_(text, path=course.shown(scores), name=exam))
    if exam not in course.syllabus._exams:
        text = N_(
            "Before you import them, add these lines to course.toml. Weights are relative; `faultlab progress` shows "
            "the result."
        )
        echo(_(text))
        echo(f'\n[assignments."{exam}"]\npoints = {points}\nweight = 5')


def _select_graded(course: Course, assignment: str, students: list[str]) -> list[str]:
    """Return the students whose current submission is graded, and print who is skipped and why."""
    graded = []
    skipped: dict[str, list[str]] = {}
    submitted = status.handed_in_by(course.api.coursedir, assignment)
    for student in students:
        if student not in submitted:
            skipped.setdefault(status.NOT_SUBMITTED, []).append(student)
        elif grading_state.needs_grading(course, assignment, student):
            skipped.setdefault(status.NOT_GRADED, []).append(student)
        else:
            graded.append(student)
    for reason, names in skipped.items():
        echo(_("Skipped ({why}): {names}.", why=_(status.STATUSES[reason]), names=", ".join(names)), err=True)
    return graded
