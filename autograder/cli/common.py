"""Helpers for all commands: output, error handling, the grading lock, and common parameters."""

import os
import shlex
import shutil
import sys
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from functools import wraps
from pathlib import Path
from typing import Any

import click

from autograder import errors
from autograder.cli.help_pages import TranslatedCommand
from autograder.grades.enrollment import EnrollmentError
from autograder.grades.syllabus_file import SyllabusError
from autograder.workflow import locking, terms
from autograder.workflow.course import Course, CourseError
from faultlab.console import escape_controls
from faultlab.i18n import N_, _
from faultlab.workspace.layout import LayoutError

# Saved at import time, because loading nbgrader's settings adds this environment's programs to the PATH.
_USER_PATH = os.environ.get("PATH")

assignment_argument = click.argument("assignment")
student_filter = click.option("--student", help=N_("Include only the student with this ID."))
ARCHIVED_TERM = "faultlab.archived_term"  # a key in the click context's `meta`


def echo(message: object, err: bool = False) -> None:
    """Print a message with its control characters escaped, since it may quote a learner's exceptions or file names."""
    click.echo(escape_controls(_as_invoked(str(message))), err=err)


def _echo_lines(lines: Iterable[object], err: bool = False) -> None:
    for line in lines:
        echo(line, err)


def _as_invoked(message: str) -> str:
    """Spell the commands in a message the way the user ran this one: on an archived term, or with a path to it."""
    if (context := click.get_current_context(silent=True)) and (term := context.meta.get(ARCHIVED_TERM)):
        message = message.replace("`faultlab ", f"`faultlab archive {shlex.quote(term)} ")
    if Path(sys.argv[0]).name == "faultlab" and not shutil.which("faultlab", path=_USER_PATH):
        return message.replace("`faultlab ", f"`{shlex.quote(sys.argv[0])} ")
    return message


def command(text: str, name: str | None = None) -> Callable[[Callable[..., Any]], click.Command]:
    """Return a decorator that turns a function into a command with translated help and error handling."""
    return lambda function: click.command(name, cls=TranslatedCommand, help=text)(handle_errors(function))


def handle_errors(function: Callable[..., Any]) -> Callable[..., Any]:
    """Turn an exception into a message on stderr and exit status 1. click's own exceptions pass through."""

    @wraps(function)
    def run(*args: Any, **kwargs: Any) -> Any:
        try:
            return function(*args, **kwargs)
        except click.ClickException, click.exceptions.Exit, click.Abort:
            raise
        except Exception as error:
            raise click.ClickException(escape_controls(_as_invoked(describe_error(error)))) from error

    return run


def _announce_wait() -> None:
    echo(_("Waiting for another faultlab command to finish with the gradebook..."), err=True)


def _lock(course: Course) -> Course:
    """Take the grading lock, which only staff may do, hold it until the command ends, and return the course."""
    held = ExitStack()
    held.enter_context(locking.lock(course, _announce_wait))
    click.get_current_context().call_on_close(handle_errors(held.close))  # saving the spare copy can fail
    terms.require_finished(course)
    return course


def describe_error(error: Exception) -> str:
    """Return the message for an error. If it's unexpected and isn't an OSError, also log its traceback."""
    if isinstance(error, CourseError | EnrollmentError | SyllabusError | LayoutError):
        return str(error)
    try:
        course = Course()
    except (CourseError, OSError) as course_error:
        return str(course_error)
    message = errors.of(error, course.database)
    if isinstance(error, OSError) or not errors.keep(error, course.log):
        return message
    return _("{why} (see {log} for details)", why=message, log=course.shown(course.log))
