"""Setting up a JupyterHub."""

from pathlib import Path

import click

from autograder.cli.common import _echo_lines, command
from autograder.workflow.course import CourseError
from faultlab.i18n import N_


@command(
    N_(
        "Set up this machine as a JupyterHub for a class.\n\nRun this command as root in your clone of the course. It "
        "creates the accounts, the exchange, the staff folder, and the hub's configuration. Run it again to add "
        "users or after an upgrade. It never overwrites your edits."
    ),
    name="setup-hub",
)
@click.option("--url", metavar="URL", help=N_("The hub's address, such as https://hub.example.edu. Needed only once."))
@click.option("--staff", multiple=True, metavar="NAME", help=N_("Username of a staff member. Repeat to add more."))
@click.option(
    "--students",
    type=click.Path(path_type=Path),
    metavar="FILE",
    help=N_("Text file with one student's username per line."),
)
def setup_hub(url: str | None, staff: tuple[str, ...], students: Path | None) -> None:
    from autograder.hub import accounts, address, server

    origin = None if url is None else address.parse(url)
    staff_names = [accounts.username(name, "--staff") for name in staff]
    try:
        student_names = accounts.read_usernames(students) if students else []
        _echo_lines(server.set_up(Path.cwd(), staff_names, student_names, origin))
    except OSError as error:
        # Root has no course folder, and the default handler would report that instead.
        raise CourseError(f"{error.filename}: {error.strerror}" if error.filename else str(error)) from error
