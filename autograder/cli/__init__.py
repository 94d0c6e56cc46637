"""The `faultlab` command. Every click command in this package's other modules is one of its subcommands.

A command only handles arguments and prints, and leaves the work to the rest of `autograder`. Errors go to stderr as
messages, not tracebacks (see `common.handle_errors`), and make the exit status nonzero.
"""

import click

from autograder.cli import authoring, client, hub, instructor, learner, oral, release, roster, scores, serve
from autograder.cli.help_pages import Translated
from faultlab.console import show_everything
from faultlab.i18n import LANGUAGES, N_, default_language, use_language


def _set_language(_context: click.Context, _option: click.Parameter, language: str | None) -> None:
    show_everything()
    use_language(language or default_language())


@click.group(
    cls=Translated,
    help=N_(
        "Faultlab is a hands-on course on reliable distributed systems. Use this "
        "command to open the course and to check, submit, and grade exercises."
    ),
)
@click.option(
    "--language",
    "-l",
    type=click.Choice(LANGUAGES),
    is_eager=True,  # so that --help uses this language
    callback=_set_language,
    expose_value=False,
    help=N_("Language for messages and notebooks."),
)
@click.version_option(package_name="faultlab", message="faultlab %(version)s", help=N_("Show the version and exit."))
def main() -> None:
    pass


for _module in (oral, scores, authoring, client, hub, instructor, learner, release, roster, serve):
    for _value in vars(_module).values():
        if isinstance(_value, click.Command):
            main.add_command(_value)
