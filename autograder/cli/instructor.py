"""The instructor's commands. Each one imports its slow dependencies itself, so `faultlab` starts quickly."""

import sys
from pathlib import Path

import click

from autograder.cli.common import _announce_wait, _echo_lines, _lock, assignment_argument, command, echo, student_filter
from autograder.grades import status
from autograder.grades.record import ClassGrades
from autograder.submissions.student_ids import key
from autograder.workflow import (
    grading_state,
    instructor,
    late_days,
    learner,
    other_copies,
    scores,
    sources,
    team_feedback,
    team_scores,
    terms,
)
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _

JOBS = N_("Number of submissions to grade in parallel (default: one per CPU core).")
NAMES_SHOWN_MAX = 20
WRITTEN_ANSWERS = N_(
    "To score the written answers against the rubric and the model answer, open Nbgrader > Grade Written Answers in "
    "JupyterLab."
)
UNSAFE = N_(
    "Allow grading without a sandbox if none is available. Submitted code can then read and modify your "
    "files, including the gradebook."
)


@command(N_("Build the notebooks from their Markdown sources."))
@click.option(
    "--check", is_flag=True, help=N_("Don't write any files; exit with an error if a notebook is out of date.")
)
def build(check: bool) -> None:
    sys.exit(sources.build(Course(), check))


@command(
    N_(
        "Collect and grade submissions, then deliver the results.\n\nOnly new or changed submissions are graded "
        "unless you pass --again."
    )
)
@assignment_argument
@student_filter
@click.option("--again", is_flag=True, help=N_("Regrade submissions that are already graded."))
@click.option("--seeds", help=N_('Extra seeds for hidden test cases, as ranges ("100-119,205") or a JSON file.'))
@click.option("--private", help=N_("Folder with your private checks (*.py) and seeds (seeds.json)."))
@click.option("--unsafe-no-sandbox", is_flag=True, help=UNSAFE)
@click.option("--jobs", "-j", type=click.IntRange(1), metavar="N", help=JOBS)
@click.option("--cluster", metavar="ADDRESS", help=N_("Grade on a Dask cluster, using the scheduler at ADDRESS."))
@click.option(
    "--db",
    metavar="URL",
    help=N_("Move the gradebook to this database (such as postgresql://user@host/grades) and use it from now on."),
)
def grade(
    assignment: str,
    student: str | None,
    again: bool,
    seeds: str | None,
    private: str | None,
    unsafe_no_sandbox: bool,
    jobs: int | None,
    cluster: str | None,
    db: str | None,
) -> None:
    from autograder.judge.job import fewer_collections

    # Do this before importing nbgrader, because it speeds up the import too.
    click.get_current_context().with_resource(fewer_collections())
    if jobs and cluster:
        text = N_(
            "--jobs can't be used with --cluster, which grades one submission per worker thread. "
            "Remove one of the two options."
        )
        raise CourseError(_(text))
    course = _lock(Course(options={"JudgeExecute": {"unsafe_no_sandbox": unsafe_no_sandbox or None}}))
    grading_state._require_enrolled(course, student)
    if assignment not in sources.names(course):
        course.released(assignment)  # raises an error that lists the known assignments
    if db and instructor.move_gradebook(course, db):
        text = N_("Moved the gradebook to {name}. All commands and Formgrader will use it from now on.")
        echo(_(text, name=course.database))
    sources.register(course, assignment)
    instructor.choose_private_tests(course, assignment, private, seeds)
    _convert_times(course, assignment)
    _collect_and_grade(course, assignment, student, again=again, jobs=jobs, cluster=cluster)


def _collect_and_grade(
    course: Course, assignment: str, student: str | None, again: bool, jobs: int | None, cluster: str | None
) -> None:
    from autograder.batch.run import Run

    collected = instructor.collect(course, assignment)
    blocked = {name: reason for name, reason in collected.renamed.blocked.items() if student in (None, name)}
    _echo_lines([*collected.renamed.notes, *dict.fromkeys(blocked.values())], err=True)
    misnamed = [repr(name) for name in blocked]  # quoted, to show the stray spaces in these folder names
    if student is not None:
        student = instructor.resolve_student(course, collected, student)
    students = [name for name in collected.students if student in (None, name)]
    if not students:
        _report_problems(course, assignment, students, failed=misnamed)
        raise CourseError(_nothing_to_grade(assignment, student))

    run = Run(course, assignment, echo, jobs, cluster, version_notes=collected.version_notes)
    try:
        run.grade(students, again, whole_class=student is None)
    except KeyboardInterrupt:
        raise CourseError(_("Interrupted. The grades so far are saved; run the same command to resume.")) from None
    if restored := team_scores.restore(course, assignment, [name for name in students if name not in run.failed]):
        _deliver_restored_scores(course, assignment, restored)
    if run.done:
        _hint_at_written_answers(course, assignment)
    _warn_about_other_copies(course, assignment, students)
    record = None if restored else run.record
    _report_problems(course, assignment, sorted(run.done), sorted([*run.failed, *misnamed]), record)


@command(
    N_(
        "Release your scores and comments, and regenerate the feedback pages.\n\nUntil you run this, students on a "
        "hub see only the autograder's results."
    )
)
@assignment_argument
@student_filter
def feedback(assignment: str, student: str | None) -> None:
    course = Course()
    if course.role == "student":
        _echo_lines(scores.feedback_lines(course, assignment))
        return
    grading_state._require_enrolled(_lock(course), student)
    students = instructor.select_graded(course, assignment, student)
    _convert_times(course, assignment)
    with_pages, failed = [], []
    for name, result in instructor.regenerate_feedback(course, assignment, students):
        with_pages.append(name)
        if isinstance(result, CourseError):
            failed.append(name)
            echo(f"{name}: {result}")
        else:
            _echo_lines(map(course.shown, result))
    if with_pages:
        learner.fetch_feedback(course, assignment)
    else:
        echo(_("Released the feedback for {name}.", name=assignment))
    unreachable = scores.publish(course).difference(map(key, with_pages))
    if names := ", ".join(name for name in students if key(name) in unreachable):
        text = N_("These students won't see this until they submit an assignment and you grade it: {names}.")
        echo(_(text, names=names), err=True)
    _report_problems(course, assignment, with_pages, failed)


@command(N_("Set a due date, grant extensions, or list late submissions."))
@assignment_argument
@click.option(
    "--due",
    metavar="TIME",
    help=N_('Due date and time, such as "2026-03-02 22:00". The time zone defaults to the one in course.toml.'),
)
@click.option(
    "--extend",
    metavar="TIME",
    help=N_("Length of the extension, such as 3d, 1d12h, or 90m; 0 removes it. Requires --student."),
)
@click.option(
    "--student", "students", multiple=True, help=N_("ID of the student who gets the extension. Can be repeated.")
)
def deadline(assignment: str, due: str | None, extend: str | None, students: tuple[str, ...]) -> None:
    from autograder.workflow import deadlines, team_extensions

    if (extend is not None) != bool(students):
        raise CourseError(_("--extend and --student must be used together, as in `--extend 3d --student ann`."))
    extension = None if extend is None else deadlines._parse_span(extend)
    course = _lock(Course())
    sources.register(course, assignment)
    _convert_times(course, assignment)
    if due is not None:
        deadlines.set_due(course, assignment, due)
    extended = []
    if extension is not None:
        extended = [grading_state.student_id(course, student) for student in students]
        for student in extended:
            grading_state._require_enrolled(course, student)
        if teammates := team_extensions.grant(course, assignment, extended, extension):
            echo(_("This also applies to their teammates: {names}.", names=", ".join(teammates)))
        extended += teammates
    team_notes = team_extensions.share(course, assignment)
    _echo_lines(team_notes)
    has_changes = due is not None or students or team_notes
    affected = set(extended) if extended and due is None and not team_notes else None  # None is everyone
    if has_changes:
        graded = [
            name for name in grading_state.graded_students(course, assignment) if not affected or name in affected
        ]
        for pages in instructor.update_feedback(course, assignment, graded):
            echo(" ".join(map(course.shown, pages)))
        learner.fetch_feedback(course, assignment)
    _echo_lines(deadlines.lines(course, assignment, affected))
    if has_changes:
        _echo_lines(late_days.settle(course, affected))


@command(
    N_(
        "Create an HTML overview of the class's results.\n\nThe page shows the score distribution, failed checks, "
        "known mistakes, and similar submissions. It's saved in grading/overview/."
    )
)
@assignment_argument
def overview(assignment: str) -> None:
    from autograder.reports.overview.page import write_overview

    course = Course()
    course.require_staff()
    echo(course.shown(write_overview(course, assignment)))


@command(
    N_(
        "Export grades to a CSV file.\n\nPATH defaults to grades.csv, or to a file in grading/export/ if you pass "
        "--for. Grades that aren't final are left out."
    )
)
@click.argument("path", required=False, type=click.Path(dir_okay=False, path_type=Path))
@click.option("--total", is_flag=True, help=N_("Export final course grades, one row per student."))
@click.option(
    "--for",
    "target",
    type=click.Choice(["moodle", "canvas", "csv"], case_sensitive=False),
    help=N_("Format the file for Moodle, Canvas, or a spreadsheet (csv)."),
)
@click.option("--assignment", help=N_("Include only this assignment."))
@click.option(
    "--feedback",
    "pages",
    is_flag=True,
    help=N_("Export the feedback pages as a zip file for Moodle. Requires --assignment."),
)
@click.option("--worksheet", is_flag=True, help=N_("Fill in Moodle's grading worksheet. Requires --assignment."))
@click.option("--zeros", is_flag=True, help=N_("Give 0 for work that wasn't submitted by the student's deadline."))
def export(
    path: Path | None,
    target: str | None,
    assignment: str | None,
    pages: bool = False,
    total: bool = False,
    worksheet: bool = False,
    zeros: bool = False,
) -> None:
    from autograder.lms.exports import exporting, worksheet_export
    from autograder.lms.exports.feedback_zip import export_feedback
    from autograder.lms.students import anonymous

    course = Course()
    course.require_staff()
    terms.require_finished(course)
    if total or zeros:
        anonymous.require_revealed(course)
    if worksheet:
        if not assignment or total or pages or target not in (None, "moodle"):
            raise CourseError(
                _("--worksheet exports one assignment for Moodle, as in `--worksheet --assignment NAME`.")
            )
        written, remarks = worksheet_export.export_worksheet(_lock(course), assignment, path, zeros)
        paths, remarks = [written], remarks + exporting._dropped_note(course)
    elif pages:
        if not assignment or total or target not in (None, "moodle"):
            raise CourseError(_("--feedback exports one assignment for Moodle, as in `--feedback --assignment NAME`."))
        written, remarks = export_feedback(_lock(course), assignment, path)
        paths, remarks = [written], remarks + exporting._dropped_note(course)
    else:
        paths, remarks = exporting.export_grades(course, path, target, assignment, total, zeros)
        if target == "moodle" and assignment in course.assignments():
            remarks.append(_(worksheet_export.PREFER_WORKSHEET))
    _echo_lines([str(path)] if path else map(course.shown, paths))
    _echo_lines(remarks, err=True)


@command(N_("Import submissions from Moodle, Canvas, an archive, or a folder."), name="import")
@click.argument("source", required=False, metavar="ARCHIVE|FOLDER|NOTEBOOK", type=click.Path(path_type=Path))
@click.option(
    "--roster", type=click.Path(path_type=Path), help=N_("Class roster in CSV format, or Moodle's grading worksheet.")
)
@click.option("--assignment", help=N_("Include only this assignment."))
@click.option(
    "--student", help=N_("Import the files as this student's work. From a class's download, import only theirs.")
)
@click.option(
    "--times",
    type=click.Path(path_type=Path),
    help=N_("CSV file of submission times, with the columns student, submitted, and optionally due."),
)
@click.option(
    "--timezone", metavar="ZONE", help=N_("Time zone of the imported times (default: the one in course.toml).")
)
@click.option("--on-time", is_flag=True, help=N_("Count the work that has no submission time as on time."))
@click.option("--dismiss", is_flag=True, help=N_("Stop waiting for a student's work that couldn't be imported."))
@click.option("--dry-run", is_flag=True, help=N_("Show what the import would do, without changing anything."))
def import_(
    source: Path | None,
    roster: Path | None,
    assignment: str | None,
    student: str | None,
    times: Path | None = None,
    timezone: str | None = None,
    on_time: bool = False,
    dismiss: bool = False,
    dry_run: bool = False,
) -> None:
    from autograder.lms.imports import importing

    course = Course()
    course.require_staff()
    if dismiss:
        if not (assignment and student) or any((source, roster, times, on_time, dry_run)):
            raise click.UsageError(_("Use --dismiss with --assignment and --student, and nothing else."))
        _echo_lines([importing.dismiss(course, assignment, student, _announce_wait)])
        return
    result = importing.import_work(
        course,
        source,
        roster,
        assignment,
        student,
        _announce_wait,
        times=times,
        timezone=timezone,
        on_time=on_time,
        dry_run=dry_run,
    )
    _echo_lines(result.told)
    _echo_lines(result.left, err=True)
    sys.exit(1 if result.left else 0)


def _nothing_to_grade(assignment: str, student: str | None) -> str:
    if student:
        text = N_("{student} hasn't submitted {name}. Check the ID, or run `faultlab progress` to see who has.")
        return _(text, student=student, name=assignment)
    text = N_(
        "No submissions found for {name}. Submit your own with `faultlab submit {name}`, or add "
        "students' work with `faultlab import`."
    )
    return _(text, name=assignment)


def _deliver_restored_scores(course: Course, assignment: str, restored: list[str]) -> None:
    instructor.update_feedback(course, assignment, restored)
    learner.fetch_feedback(course, assignment)
    text = N_("Added the manual scores and comments that this work already had to the grades of {names}.")
    echo(_(text, names=", ".join(restored)))
    # These replace the scores that were printed during grading.
    for student in restored:
        echo(f"{student} ... {late_days.score_line(course, assignment, student)}")


def _warn_about_other_copies(course: Course, assignment: str, students: list[str]) -> None:
    """Only someone who studies alone grades the work in their own `work/`."""
    if course.role == "solo" and len(students) == 1 and (course.work / assignment).is_dir():
        for warning in other_copies.warnings(course, assignment):
            echo(_("Warning: {what}", what=warning), err=True)


def _hint_at_written_answers(course: Course, assignment: str) -> None:
    rows = grading_state.rows(course) if course.role == "solo" else []
    if any(row["assignment"] == assignment and row["status"] == status.PENDING for row in rows):
        is_self_study = len({row["student_id"] for row in rows}) == 1 and (course.work / assignment).is_dir()
        sidebar_hint = N_("To score your written answers in {names}, use the Results sidebar in JupyterLab.")
        echo(_(sidebar_hint if is_self_study else WRITTEN_ANSWERS, names=assignment))


def _convert_times(course: Course, assignment: str) -> None:
    from autograder.workflow import deadlines

    _echo_lines(deadlines._convert_times(course, assignment), err=True)


def _report_problems(
    course: Course, assignment: str, students: list[str], failed: list[str], record: ClassGrades | None = None
) -> None:
    """Report skipped files and feedback that must be sent manually. Raises CourseError if any submission failed."""
    _echo_lines(scores.changed_answer_notes(course, assignment, students))
    _echo_lines(scores.after_grading(course, assignment, students, record))
    if misplaced := instructor.misplaced(course):
        text = N_(
            "Skipped misplaced files: {names}. To grade them, move them to grading/submitted/<student>/<assignment>/."
        )
        echo(_(text, names=", ".join(misplaced)), err=True)
    graded = [name for name in students if name not in failed]
    imported = [name for name in graded if not grading_state.came_by_exchange(course, assignment, name)]
    if undeliverable := [name for name in imported if not team_feedback.can_deliver(course, assignment, name)]:
        names = ", ".join(undeliverable[:NAMES_SHOWN_MAX])
        if len(undeliverable) > NAMES_SHOWN_MAX:
            names = _("{names} and {n} more", names=names, n=len(undeliverable) - NAMES_SHOWN_MAX)
        text = N_(
            "Can't deliver feedback to students who didn't submit through nbgrader: {names}. Send them their "
            "feedback pages from grading/feedback/."
        )
        if _came_from_moodle(course, assignment):
            text = N_("To return the feedback through Moodle, run `faultlab export --feedback --assignment {name}`.")
        echo(_(text, names=names, name=assignment))
    if failed:
        text = N_("Couldn't process the submissions from {names}. Fix the errors above and run the command again.")
        raise CourseError(_(text, names=", ".join(failed)))


def _came_from_moodle(course: Course, assignment: str) -> bool:
    from autograder.lms.records import Records

    people = Records.read(course).people.known.values()
    return any(assignment in names for person in people for names in person.participants.values())
