"""`faultlab`: the course from a terminal.

Each command does with one line what nbgrader's commands do in several, with nbgrader's own code and gradebook. A
learner needs fetch, check and submit; whoever grades needs grade, feedback, progress and export. On one person's
machine that is the same person. Every message is one line that names the file and what to do; the exit status is 0 only
if all went well.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from functools import wraps
from pathlib import Path
from threading import Thread
from typing import Any

import click

from autograder import causes, submission
from autograder.course import Course, CourseError
from faultlab import layout
from faultlab.console import escape_controls, show_everything
from faultlab.i18n import LANGUAGES, N_, _, default_language, use_language

JOBS = N_("How many submissions are judged at a time; default: one for each core.")
NAMES_SHOWN_MAX = 20
UNSAFE = N_("Run submitted code without a sandbox: it can then read and change your files and the gradebook.")


class Translated(click.Group):
    """A group whose help speaks the user's language: click reads the texts when the help is shown."""

    def get_help(self, ctx: click.Context) -> str:
        _translate(self, ctx)
        return super().get_help(ctx)


class TranslatedCommand(click.Command):
    def get_help(self, ctx: click.Context) -> str:
        _translate(self, ctx)
        return super().get_help(ctx)


def _translate(command: click.Command, ctx: click.Context) -> None:
    if command.help:
        command.help = _(command.help)
    for option in command.get_params(ctx):
        if isinstance(option, click.Option) and option.help:
            option.help = _(option.help)
    if isinstance(command, click.Group):
        for each in command.commands.values():
            if each.help:
                each.short_help = _(each.help).partition(".")[0]


def _echo(message: object, err: bool = False) -> None:
    """All output goes through here, because messages quote learners' exceptions and file names."""
    click.echo(escape_controls(str(message)), err=err)


def _mended(function: Callable[..., Any]) -> Callable[..., Any]:
    """What a user can mend becomes one line on stderr and exit status 1."""

    @wraps(function)
    def run(*args: Any, **kwargs: Any) -> Any:
        try:
            return function(*args, **kwargs)
        except CourseError as error:
            raise click.ClickException(escape_controls(str(error))) from error
        except (click.ClickException, click.exceptions.Exit, click.Abort):
            raise
        except Exception as error:
            raise click.ClickException(escape_controls(_one_line(error))) from error

    return run


def _one_line(error: Exception) -> str:
    """What anything else means for the user; the whole of it goes to the log."""
    try:
        course = Course()
    except (CourseError, OSError) as no_course:
        return str(no_course)
    why = causes.of(error, course.database)
    if isinstance(error, OSError) or not causes.keep(error, course.log):
        return why
    return _("{why} (more in {log})", why=why, log=course.shown(course.log))


def _speak(_context: click.Context, _option: click.Parameter, language: str | None) -> None:
    show_everything()
    use_language(language or default_language())


@click.group(cls=Translated, help=N_("The course on reliable systems: open it, check, hand in and grade exercises."))
@click.option(
    "--language",
    "-l",
    type=click.Choice(LANGUAGES),
    is_eager=True,  # before --help is answered
    callback=_speak,
    expose_value=False,
    help=N_("Language of messages and notebooks."),
)
def main() -> None:
    pass


def command(text: str) -> Callable[[Callable[..., Any]], click.Command]:
    """A command with that help."""

    def keep(function: Callable[..., Any]) -> click.Command:
        return main.command(cls=TranslatedCommand, help=text)(_mended(function))

    return keep


assignment_argument = click.argument("assignment")
student_option = click.option("--student", help=N_("Id of the learner; default: your user name."))


# The course


def _ready() -> Course:
    """The course in the reader's folder, laid out there if need be; what the reader should know is said."""
    try:
        root, remarks = layout.ready()
    except (layout.LayoutError, OSError) as error:
        raise click.ClickException(escape_controls(str(error))) from error
    for remark in remarks:
        _echo(remark, err=True)
    return Course(root)


@main.command(
    cls=TranslatedCommand,
    help=N_(
        "Open the course in JupyterLab. Further arguments go to JupyterLab. Outside of a clone the course is laid out "
        "first: in the current folder, or in a new folder faultlab if there are other things in it."
    ),
    context_settings={"ignore_unknown_options": True},
)
@click.argument("arguments", nargs=-1, type=click.UNPROCESSED)
def lab(arguments: tuple[str, ...]) -> None:
    from faultlab.i18n import language
    from faultlab.lab import open_lab

    # The pages that nbgrader puts into Lab read the language there.
    os.environ["FAULTLAB_LANGUAGE"] = language()
    course = _ready()
    # This takes longer than JupyterLab needs to start, and none of the first pages asks for it.
    preparation = Thread(target=_prepare, args=(course,), daemon=True)
    preparation.start()
    status = open_lab(language(), arguments, course.root)
    if status == 0:
        preparation.join()
    sys.exit(status)


def _prepare(course: Course) -> None:
    """First what the assignment list needs, then what the formgrader needs."""
    _see_to(course, lambda name: course.release(name, default_language()))
    _see_to(course, course.prepare)


def _see_to(course: Course, do: Callable[[str], None]) -> None:
    """Do it for every assignment; what goes wrong is told, and chapters can be read all the same."""
    for name in course.assignments():
        try:
            do(name)
        except CourseError as error:
            _echo(error, err=True)
        except Exception as error:
            _echo(_one_line(error), err=True)


@command(N_("Build the notebooks from their text sources."))
@click.option("--check", is_flag=True, help=N_("Change nothing; fail if anything is out of date."))
def build(check: bool) -> None:
    from faultlab.build import main as build_notebooks

    root = Course().root
    if (root / layout.RECORD).exists() and not (root / "solutions").exists():
        raise CourseError(_("There is nothing to build in {folder}: text sources are in a clone.", folder=root))
    sys.exit(build_notebooks([*(["--check"] if check else []), "--root", str(root)]))


# A learner's side


@command(N_("Copy an assignment to work/, where you solve it. Your own copy is never overwritten."))
@assignment_argument
@click.option("--language", "-l", type=click.Choice(LANGUAGES), help=N_("Language of the notebook."))
@click.option("--again", is_flag=True, help=N_("Start afresh; your copy is moved to work/kept/."))
def fetch(assignment: str, language: str | None, again: bool) -> None:
    from faultlab.i18n import language as current

    course = _ready()
    existed = (course.work / assignment).exists()
    folder, kept = course.fetch(assignment, language or current(), again)
    if kept:
        _echo(_("Your copy is kept in {path}.", path=course.shown(kept)))
    if existed and not kept:
        where = course.shown(folder)
        _echo(_("{path} is there already and was left as it is; --again starts afresh and keeps it.", path=where))
    else:
        for path in sorted(folder.glob("*.ipynb")):
            _echo(course.shown(path))


@command(N_("Run the visible tests of a notebook. The grader runs the same and more."))
@click.argument("notebook", required=False)
def check(notebook: str | None) -> None:
    from autograder.checking import check_notebook, warnings_for

    course = Course()
    path = course.notebook(notebook)
    verdicts = check_notebook(course, path)
    for grade_id, verdict in verdicts:
        _echo(f"{verdict.check or grade_id}  {verdict.to_text()}\n")
    for finding in [*warnings_for(course, path), *submission.beside(path.parent, {path.name}, links=True).shadowed()]:
        _echo(finding, err=True)
    right = sum(v.status == "right" for _g, v in verdicts)
    _echo(_("{path}: {right} of {all} checks are right.", path=course.shown(path), right=right, all=len(verdicts)))
    if right == len(verdicts):
        _echo(_("The examples pass. More schedules are played at grading."))
    sys.exit(0 if right == len(verdicts) else 1)


@command(N_("Make a page of your work to show to others, and a PDF. Without NOTEBOOK: of the online bank."))
@click.argument("notebook", required=False)
@click.option("--name", default="", help=N_("Your name, as the page gives it."))
def report(notebook: str | None, name: str) -> None:
    from autograder.report import write_report

    for line in write_report(Course(), notebook, name):
        _echo(line)


@command(N_("Hand in your solution of an assignment from work/, or a notebook that you have downloaded."))
@click.argument("assignment", metavar="ASSIGNMENT|NOTEBOOK")
@student_option
@click.option("--anyway", is_flag=True, help=N_("Hand in even what cannot be graded."))
def submit(assignment: str, student: str | None, anyway: bool) -> None:
    from autograder.downloaded import is_file_name, take_in
    from autograder.late import submission_warning

    course = Course()
    if is_file_name(assignment):
        assignment, kept = take_in(course, Path(assignment))
        if kept:
            _echo(_("Your copy is kept in {path}.", path=course.shown(kept)))
    for finding in course.submit(assignment, student, anyway):
        _echo(_("Warning: {what}", what=finding), err=True)
    try:
        if warning := submission_warning(course, assignment, student):
            _echo(_("Warning: {what}", what=warning), err=True)
    except Exception as error:
        # The work is already submitted, and a learner may have no access to the gradebook.
        causes.keep(error, course.log)
    _echo(_("Handed in: {name}. `faultlab grade {name}` grades it on this machine.", name=assignment))


# An instructor's side


@command(N_("Collect and grade what was handed in, and give feedback."))
@assignment_argument
@click.option("--student", help=N_("Only this learner."))
@click.option("--again", is_flag=True, help=N_("Grade anew what is graded already."))
@click.option("--seeds", default="", help=N_('Private seeds: "100-119,205" or a JSON file.'))
@click.option("--private", default="", help=N_("Folder of private checks (*.py) and seeds (seeds.json)."))
@click.option("--unsafe-no-sandbox", is_flag=True, help=UNSAFE)
@click.option("--jobs", "-j", type=click.IntRange(1), metavar="N", help=JOBS)
@click.option("--cluster", metavar="ADDRESS", help=N_("Judge on the Dask cluster with this scheduler."))
@click.option("--db", metavar="URL", help=N_("Keep the gradebook in this database from now on: postgresql://..."))
def grade(
    assignment: str,
    student: str | None,
    again: bool,
    seeds: str,
    private: str,
    unsafe_no_sandbox: bool,
    jobs: int | None,
    cluster: str | None,
    db: str | None,
) -> None:
    from autograder.job import fewer_collections

    # Before nbgrader is imported, which it makes quicker too.
    click.get_current_context().with_resource(fewer_collections())
    from autograder.batch.run import Run

    if jobs and cluster:
        raise CourseError(_("--jobs is for this machine. A cluster judges as many at a time as it has threads."))
    options = {"seeds": seeds, "private_dir": private, "unsafe_no_sandbox": unsafe_no_sandbox or None}
    course = _alone(Course(options={"JudgeExecute": options}))
    course.released(assignment)
    if db and course.move_gradebook(db):
        _echo(_("The gradebook is in {name} now, for all commands and the formgrader.", name=course.database))
    course.register(assignment)
    students = course.collect(assignment)
    blocked = [s for s in course.renamed.blocked if student in (None, s)]
    for line in [*course.renamed.notes, *(course.renamed.blocked[s] for s in blocked)]:
        _echo(line, err=True)
    if student is not None:
        student = student if student in (*students, *blocked) else course.student_id(student)
        students = [s for s in students if s == student]
    if not students:
        _tell_the_end(course, assignment, [], [*map(repr, blocked)])
        if student:
            raise CourseError(_("{student} has handed in nothing for {name}.", student=student, name=assignment))
        raise CourseError(_("Nothing is handed in for {name}: `faultlab submit {name}` does that.", name=assignment))
    run = Run(course, assignment, _echo, jobs, cluster)
    try:
        run.grade(students, again, whole_class=student is None)
    except KeyboardInterrupt:
        raise CourseError(_("Interrupted. What is graded is kept, and the same command goes on from there.")) from None
    _tell_the_end(course, assignment, sorted(run.done), sorted([*run.failed, *map(repr, blocked)]))


def _tell_of_waiting() -> None:
    _echo(_("Another `faultlab grade` is at work here: waiting for its end."), err=True)


def _alone(course: Course) -> Course:
    """The course, once no other command writes its grades; it stays so until this command ends."""
    click.get_current_context().with_resource(course.alone(_tell_of_waiting))
    return course


def _tell_the_end(course: Course, assignment: str, students: list[str], failed: list[str]) -> None:
    """What was not looked at, whose pages have to be sent by hand, and whose could not be made."""
    if misplaced := course.misplaced():
        text = N_("Not looked at, because it is not in <student>/<assignment>/: {names}.")
        _echo(_(text, names=", ".join(misplaced)), err=True)
    by_hand = [s for s in students if s not in failed and not course.came_by_exchange(assignment, s)]
    if by_hand:
        names = ", ".join(by_hand[:NAMES_SHOWN_MAX])
        if len(by_hand) > NAMES_SHOWN_MAX:
            names = _("{names} and {n} more", names=names, n=len(by_hand) - NAMES_SHOWN_MAX)
        _echo(_("These did not come by the exchange, so send the page yourself: {names}.", names=names))
    if failed:
        raise CourseError(_("Not finished: {names}. The reasons stand above.", names=", ".join(failed)))


@command(N_("Make the feedback pages anew, for instance after grading by hand, and release them."))
@assignment_argument
@click.option("--student", help=N_("Only this learner."))
def feedback(assignment: str, student: str | None) -> None:
    from autograder.late import bring_up_to_date

    course = _alone(Course())
    course.released(assignment)
    student = student and course.student_id(student)
    students = [s for s in course.graded_students(assignment) if student in (None, s)]
    if not students:
        if student:
            raise CourseError(_("Nothing of {student} is graded for {name}.", student=student, name=assignment))
        raise CourseError(_("Nothing is graded for {name}: `faultlab grade {name}` does that.", name=assignment))
    bring_up_to_date(course, assignment, students)
    failed = []
    for one in students:
        try:
            for page in course.give_feedback(assignment, one):
                _echo(course.shown(page))
        except CourseError as error:
            failed.append(one)
            _echo(f"{one}: {error}")
    course.fetch_feedback(assignment)
    _tell_the_end(course, assignment, students, failed)


@command(N_("Show who is late, set the due date, or give learners more time."))
@assignment_argument
@click.option("--due", metavar="TIME", help=N_('The due date: "2026-03-02 22:00 +0300". Without a zone it is UTC.'))
@click.option("--extend", metavar="TIME", help=N_("More time for those named by --student: 3d, 1d12h, 90m, 0."))
@click.option("--student", "students", multiple=True, help=N_("Who gets more time; may be repeated."))
def deadline(assignment: str, due: str | None, extend: str | None, students: tuple[str, ...]) -> None:
    from autograder import late

    if (extend is None) == bool(students):
        raise CourseError(_("--extend and --student go together."))
    extension = None if extend is None else late.duration_in(extend)
    course = _alone(Course())
    course.register(assignment)
    if due is not None:
        late.set_due(course, assignment, due)
    if extension is not None:
        late.extend(course, assignment, [course.student_id(one) for one in students], extension)
    if due is not None or students:
        graded = [s for s in course.graded_students(assignment) if not course.needs_grading(assignment, s)]
        late.bring_up_to_date(course, assignment, graded)
        for one in graded:
            if course.needs_feedback(assignment, one):
                _echo(" ".join(map(course.shown, course.give_feedback(assignment, one))))
        course.fetch_feedback(assignment)
    for line in late.lines(course, assignment):
        _echo(line)


@command(N_("Make one page of the class: which check fails whom, known mistakes, similar work."))
@assignment_argument
def overview(assignment: str) -> None:
    from autograder.overview.page import write_overview

    course = Course()
    _echo(course.shown(write_overview(course, assignment)))


@command(N_("Show the scores so far."))
@click.option("--student", help=N_("Only this learner."))
def progress(student: str | None) -> None:
    from autograder.progress import summary

    _echo(summary(Course(), student))


@command(N_("Write the grades as CSV, with a status that tells a missing grade from a zero."))
@click.argument("path", required=False, type=click.Path(dir_okay=False, path_type=Path))
@click.option("--block", is_flag=True, help=N_("The grade of the whole block instead: a row for each learner."))
@click.option(
    "--for",
    "target",
    type=click.Choice(["moodle", "canvas", "csv"], case_sensitive=False),
    help=N_("A table for Moodle, Canvas or a spreadsheet. Without PATH it goes to grading/export/."),
)
@click.option("--assignment", help=N_("Only this assignment."))
def export(path: Path | None, block: bool, target: str | None, assignment: str | None) -> None:
    from autograder.lms.exporting import export_grades

    course = Course()
    written, remarks = export_grades(course, path, target, assignment, block)
    _echo(str(path or course.shown(written)))
    for remark in remarks:
        _echo(remark, err=True)


@main.command("import", cls=TranslatedCommand, help=N_("Take in work from Moodle, Canvas, an archive or a folder."))
@click.argument("source", required=False, metavar="ARCHIVE|FOLDER|NOTEBOOK", type=click.Path(path_type=Path))
@click.option("--roster", type=click.Path(path_type=Path), help=N_("The list of the class, as CSV."))
@click.option("--assignment", help=N_("Only this assignment."))
@click.option("--student", help=N_("All of it is the work of the learner with this id."))
@_mended
def import_(source: Path | None, roster: Path | None, assignment: str | None, student: str | None) -> None:
    from autograder.lms.importing import import_work

    done = import_work(Course(), source, roster, assignment, student, _tell_of_waiting)
    for line in done.told:
        _echo(line)
    for line in done.left:
        _echo(line, err=True)
    sys.exit(1 if done.left else 0)


if __name__ == "__main__":
    main()
