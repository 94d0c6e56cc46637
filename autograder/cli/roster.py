"""Managing the class: terms and dropped students."""

import os

import click

from autograder.cli.common import ARCHIVED_TERM, _announce_wait, _echo_lines, _lock, command, echo
from autograder.grades.enrollment import Enrollment
from autograder.nbgrader_ext import publishing
from autograder.submissions import files as submission_files
from autograder.submissions.student_ids import key
from autograder.workflow import locking, terms
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _


@command(
    N_(
        "Drop students from the course, or list the dropped ones.\n\nDropped students are left out of grading, "
        "reports, and exports. Their work and grades aren't deleted."
    )
)
@click.argument("students", nargs=-1, metavar="[ID]...")
@click.option("--undo", is_flag=True, help=N_("Bring these students back, with their work and grades."))
def drop(students: tuple[str, ...], undo: bool) -> None:
    course = _lock(Course())
    enrollment = Enrollment.read(course.grading)
    dropped = {key(student): student for student in enrollment.dropped}
    if not students:
        names = ", ".join(dropped.values())
        echo(_("Dropped students: {names}.", names=names) if dropped else _("No students have been dropped."))
        return
    known = dropped | {key(student): student for student in _known_students(course)}
    if unknown := [student for student in students if key(student) not in known]:
        raise CourseError(_("Unknown student {student}. Run `faultlab progress` to see the IDs.", student=unknown[0]))
    requested = {key(student): known[key(student)] for student in students}
    if undo:
        enrollment.dropped = sorted(student for student in dropped.values() if key(student) not in requested)
        text = N_("Enrolled again: {names}. Run `faultlab grade` to grade any new work.")
    else:
        enrollment.dropped = sorted((dropped | requested).values())
        text = N_("Dropped {names}. Nothing was deleted; to undo this, run `faultlab drop --undo ID`.")
    now = dict.fromkeys(requested.keys() - dropped.keys(), str(publishing.now()))
    times = now | {key(student): time for student, time in enrollment.dropped_at.items()}
    enrollment.dropped_at = {student: times[key(student)] for student in enrollment.dropped if key(student) in times}
    enrollment.write(course.grading)
    echo(_(text, names=", ".join(requested.values())))


def _known_students(course: Course) -> list[str]:
    from autograder.nbgrader_ext.exchange import known_students

    senders = (path.name.partition("+")[0] for path in (course.exchange / "inbound").glob("[!.]*+*"))
    collected = submission_files.students(course.grading / "submitted", "*")
    return [*senders, *collected, *known_students(course.api.coursedir)]


@command(
    N_(
        "Archive the current term and start a new one.\n\nNAME is for the term that's ending, such as 2026-fall. Its "
        "students, submissions, and grades move to grading/terms/NAME/. Your assignments and settings carry over, "
        "except for dates."
    ),
    name="new-term",
)
@click.argument("name")
def new_term(name: str) -> None:
    course = Course()
    with locking.lock(course, _announce_wait):
        try:
            notes = terms.start(course, name)
        except KeyboardInterrupt:
            terms.require_finished(course)  # its error says how to resume
            raise
    text = N_("Archived the term in {path}. To use it, run a command such as `faultlab archive {name} export`.")
    echo(_(text, path=course.shown(terms.archives(course)[name]), name=name))
    _echo_lines(notes)
    echo(_("The new term has no students or released assignments yet. Next, run `faultlab import --roster FILE`."))


@command(
    N_(
        "Run a command on an archived term, or list the archived terms.\n\nFor example, `faultlab archive 2026-fall "
        "export` exports that term's grades. The current term isn't affected."
    )
)
@click.argument("name", required=False)
@click.argument("arguments", nargs=-1, metavar="[COMMAND]...", type=click.UNPROCESSED)
def archive(name: str | None, arguments: tuple[str, ...]) -> None:
    course = Course()
    course.require_staff()
    terms.require_finished(course)
    if not (archives := terms.archives(course)):
        raise CourseError(_("No terms have been archived yet. To archive this one, run `faultlab new-term NAME`."))
    if name is None:
        _echo_lines(archives)
        return
    if name not in archives:
        raise CourseError(_("Unknown term {name}. Archived terms: {known}.", name=name, known=", ".join(archives)))
    context = click.get_current_context().find_root()
    assert isinstance(context.command, click.Group)
    subcommand_name, subcommand, args = context.command.resolve_command(context, list(arguments or ["progress"]))
    if subcommand is None or subcommand is new_term:
        raise CourseError(_("Can't start a new term inside an archive."))
    os.environ["FAULTLAB_ROOT"] = str(archives[name])
    context.meta[ARCHIVED_TERM] = name
    try:
        with subcommand.make_context(subcommand_name, args, parent=context) as subcontext:
            subcommand.invoke(subcontext)
    finally:
        os.environ["FAULTLAB_ROOT"] = str(course.root)


# Options after NAME belong to the command that follows it.
archive.allow_interspersed_args = False
