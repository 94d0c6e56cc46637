"""`faultlab score`: enter a score or an excusal, import a file of them, or show the history of manual scores."""

import os
import re
from collections.abc import Sequence
from pathlib import Path

import click

from autograder.cli.common import _echo_lines, _lock, command, echo
from autograder.grades import entered, score_log
from autograder.workflow import grades, grading_state, scores
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _


@command(
    N_(
        "Enter or import scores, excuse a student, or show the history of manual scores.\n\nAn entered score replaces "
        "the notebook's, with no late penalty. SCORE can look like 8.5, 17/20, or 85%. For an exam without a notebook, "
        "first give it points and a weight in course.toml."
    )
)
@click.argument("assignment", required=False)
@click.argument("value", required=False, metavar="[SCORE]")
@click.option("--student", "students", multiple=True, help=N_("Student's ID, email, or full name. Can be repeated."))
@click.option("--excuse", is_flag=True, help=N_("Leave this assignment out of the student's course total."))
@click.option("--adjust", metavar="POINTS", help=N_("Add points, such as +5 or -2, and keep the late penalty."))
@click.option("--clear", is_flag=True, help=N_("Remove the entered score, excusal, or adjustment."))
@click.option(
    "--from",
    "sheet",
    type=click.Path(path_type=Path),
    help=N_("Import a CSV file with a column of students and a column of scores."),
)
@click.option("--column", help=N_("Title of the file's score column, if it has several."))
@click.option("--out-of", metavar="N", help=N_("Maximum score in the file. Converts to the assignment's points."))
@click.option("--dry-run", is_flag=True, help=N_("List the scores that the file would change, but don't save them."))
@click.option("--reason", default="", help=N_("Reason to record in the history. Students don't see it."))
@click.option("--by", default="", metavar="NAME", help=N_("Grader to record in the history (default: your username)."))
def score(
    assignment: str | None,
    value: str | None,
    students: tuple[str, ...],
    excuse: bool,
    clear: bool,
    sheet: Path | None,
    column: str | None,
    reason: str,
    by: str,
    out_of: str | None = None,
    dry_run: bool = False,
    adjust: str | None = None,
) -> None:
    course = Course()
    course.require_staff()
    if sheet is None and (dry_run or out_of is not None):
        raise CourseError(_("--out-of and --dry-run work only with --from FILE."))
    action_count = [value is not None, excuse, clear, adjust is not None, sheet is not None].count(True)
    if action_count == 0 and not (reason or by or column):
        _show_history(course, assignment, students)
        return
    is_import = sheet and not students
    is_entry = students and not sheet and not column
    if assignment is None or action_count != 1 or not (is_import or is_entry):
        text = N_(
            "Name an assignment, and then --from FILE, or --student with a score, --adjust, --excuse, or --clear."
        )
        raise CourseError(_(text))
    # In the staff's server, even JUPYTERHUB_USER is the shared account.
    if not by.strip() and "JUPYTERHUB_SERVICE_NAME" in os.environ:
        raise CourseError(_("The staff share this account, so add --by with your name for the history."))
    by = by.strip() or score_log.grader_name()

    scoring = _Scoring(_lock(course), assignment, reason, by, dry_run)
    if sheet:
        changes = scoring.import_sheet(sheet, column, out_of)
    elif adjust is not None:
        changes = scoring.adjust(students, adjust)
    else:
        changes = scoring.enter(students, score_log.EXCUSED if excuse else value)
    if dry_run:
        return

    _echo_lines(scores.follow_ups(course, assignment, changes), err=True)


class _Scoring:
    """Records one assignment's scores, from the command line or from a file, and prints the result."""

    def __init__(self, course: Course, assignment: str, reason: str, by: str, dry_run: bool) -> None:
        from autograder.lms.imports.score_sheet import Scale, class_list  # would slow down every other command

        self._course, self._assignment, self._reason, self._by = course, assignment, reason, by
        self._dry_run = dry_run
        self._rows = scores.rows_to_score(course, assignment, dry_run)
        any_row = next(iter(self._rows.values()))  # every row has the assignment's points
        self._scale = Scale(any_row["max_score"], entered.required_points(any_row.get("notebook", any_row)))
        self._class_list = class_list(course, self._rows)

    def enter(self, names: Sequence[str], entry: str | None) -> list[score_log.Change]:
        """Give each student the same score or excusal. An `entry` of None removes theirs."""
        from autograder.lms.imports import score_sheet

        value = None if entry is None else score_sheet.parse_score(entry, self._scale)
        if entry is not None and value is None:
            raise CourseError(_("The score is blank. To remove a score, use --clear."))
        return self._save([scores.Request(student, value, self._reason) for student in self._find(names)])

    def adjust(self, names: Sequence[str], text: str) -> list[score_log.Change]:
        """Give each student the same adjustment, which replaces any earlier one."""
        number_text = text.strip().replace(",", ".").replace("−", "-")
        if not re.fullmatch(r"[+-]?\d{1,6}(\.\d{1,2})?", number_text, re.ASCII):
            raise CourseError(_("--adjust needs points such as +5 or -2.5, but found {value!r}.", value=text[:50]))
        points = float(number_text)
        return self._save(
            [scores.Request(name, points, self._reason, is_adjustment=True) for name in self._find(names)]
        )

    def _find(self, names: Sequence[str]) -> list[str]:
        students = list(dict.fromkeys(self._class_list.find({}, name)[0] for name in names))
        for student in students:
            grading_state._require_enrolled(self._course, student)
        return students

    def _save(self, requests: Sequence[scores.Request]) -> list[score_log.Change]:
        changes = scores.enter(self._course, self._rows, requests, self._by)
        results = {}
        students = [request.student for request in requests]
        # A notebook that counts has a new penalty, and may get its free late days back.
        current = grades.read(self._course, self._assignment, students=students).of(self._assignment)
        for change in changes:
            before, after = self._rows[change.student], current[change.student]
            if change.is_adjustment:
                results[change.student] = f"{change.student}: {after}."
            elif change.new is None:
                results[change.student] = scores.describe(change, {**before, "notebook": after.row})
            else:
                results[change.student] = scores.describe(change, before)
        for request in requests:
            echo(results.get(request.student) or _("{student}: nothing to change.", student=request.student))
        return changes

    def import_sheet(self, sheet: Path, column: str | None, out_of: str | None) -> list[score_log.Change]:
        from autograder.lms.imports import score_sheet

        scale = self._scale if out_of is None else self._scale._replace(out_of=score_sheet.parse_maximum(out_of))
        table = score_sheet.read(sheet, self._assignment, scale, self._class_list, column)
        if column is None:
            _reject_other_assignment(self._course, self._assignment, table.column)
        requests = [scores.Request(row.student, row.value, row.reason or self._reason) for row in table.lines.values()]
        enrolled = [request for request in requests if request.student in self._rows]
        # Importing a sheet again mustn't undo a retake or an appeal.
        superseded = scores.superseded(self._course, self._assignment, requests, sheet.name)
        to_apply = [request for request in enrolled if request.student not in superseded]
        if self._dry_run:
            changes = scores.plan(self._rows, to_apply, self._by, sheet.name)
        else:
            changes = scores.enter(self._course, self._rows, to_apply, self._by, sheet.name)

        text = N_("Kept the changes made since this file was last imported: {names}. To undo one, use --student.")
        _warn_about(sorted(superseded), text)
        for change in changes:
            # A first score that replaces nothing needs no review.
            if self._dry_run or change.old is not None or change.notebook_state or change.new == score_log.EXCUSED:
                echo(scores.describe(change, self._rows[change.student]))
        listed = dict.fromkeys(request.student for request in requests)
        _warn_about([name for name in listed if name not in self._rows], N_("Left out dropped students: {names}."))
        unscored = [name for name, row in self._rows.items() if row.get("is_exam") and "entered" not in row]
        _warn_about([name for name in unscored if name not in listed], N_("Still without a score: {names}."))
        _warn_about(table.by_name, N_("Matched by name, because the ID is unknown: {names}."))
        echo(score_sheet.describe_scale(table, scale))
        text = N_("Saved: {saved}. Unchanged: {unchanged}. Blank, so skipped: {blank}.")
        if self._dry_run:
            text = N_("Dry run, so nothing was saved. To save: {saved}. Unchanged: {unchanged}. Blank: {blank}.")
        echo(_(text, saved=len(changes), unchanged=len(enrolled) - len(changes), blank=table.blank))
        return changes


def _reject_other_assignment(course: Course, assignment: str, column: str) -> None:
    title = re.split(r"[(\[]| Points Grade <", column)[0].strip().casefold()  # an LMS adds an ID or a maximum
    if title != assignment.casefold() and title in map(str.casefold, [*course.assignments(), *course.syllabus._exams]):
        text = N_("The column {column!r} is named after another assignment. To use it for {name} anyway, add --column.")
        raise CourseError(_(text, column=column, name=assignment))


def _warn_about(students: Sequence[str], text: str) -> None:
    if students:
        echo(_(text, names=", ".join(students)), err=True)


def _show_history(course: Course, assignment: str | None, students: Sequence[str]) -> None:
    from autograder.lms.imports import score_sheet
    from autograder.reports import score_history

    history = score_history.changes(course)
    if assignment is not None and not any(change.assignment == assignment for change in history):
        scores.require_known(course, assignment)
    student_ids = []
    if students:
        enrolled = scores.class_list(course, grading_state.rows(course))
        everyone = {change.student: dict[str, str]() for change in history} | enrolled  # includes dropped students
        student_ids = [score_sheet.class_list(course, everyone).find({}, student)[0] for student in students]
    echo(score_history.table(course, history, assignment, student_ids))
