"""`faultlab test-client`, which tests the user's own HTTP client."""

import os
import signal
import sys
from pathlib import Path

import click

from autograder.cli.help_pages import TranslatedCommand
from faultlab.console import escape_controls
from faultlab.i18n import N_, _
from faultlab.live.client_review import options

# Exit status 1 means that there's a finding, so a script must be able to tell the other outcomes from it.
NOT_TESTED, INTERRUPTED = 2, 130


class _NotTested(click.ClickException):
    exit_code = NOT_TESTED


class _Command(TranslatedCommand):
    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        has_bare_command = "--" not in args and any("{url}" in argument for argument in args)
        try:
            return list(super().parse_args(ctx, args))
        except click.NoSuchOption as error:
            if has_bare_command:
                raise _NotTested(_("Put -- before the command, so that its options aren't taken for ours.")) from error
            raise


@click.command(
    "test-client",
    cls=_Command,
    help=N_(
        "Test your HTTP client against misbehaving servers.\n\nCLIENT is a Python function whose only argument is the "
        "URL, such as shop.payments:charge, or -- and then a command that contains {url}. It's called against servers "
        "on 127.0.0.1 that lose replies, hang, and reject requests. The exit status is 1 if there's a finding, and 2 "
        "if the client couldn't be tested."
    ),
)
@click.argument("client", nargs=-1, required=True)
@click.option(
    "--deadline",
    default=str(options.DEADLINE_S),
    metavar="SECONDS",
    help=N_("How long a call may take, with its retries (default: 10)."),
)
@click.option(
    "--key-header",
    default=options.KEY_HEADER,
    metavar="NAME",
    help=N_("Header that carries the idempotency key (default: Idempotency-Key)."),
)
@click.option(
    "--body",
    default=options.BODY,
    metavar="TEXT",
    help=N_("Body of a successful response, if the client needs a particular one."),
)
@click.option("--json", "as_json", is_flag=True, help=N_("Print the report as JSON."))
def test_client(client: tuple[str, ...], deadline: str, key_header: str, body: str, as_json: bool) -> None:
    from faultlab.live.client_review import review

    # Clean up however we're asked to stop. A background job starts with SIGINT ignored, and Windows has no SIGHUP.
    for signum in (signal.SIGINT, signal.SIGTERM, getattr(signal, "SIGHUP", signal.SIGTERM)):
        signal.signal(signum, signal.default_int_handler)
    try:
        result = review.review_client(
            client, deadline_s=_seconds(deadline), key_header=key_header, body=body, python=_project_python()
        )
    except Exception as error:
        raise _NotTested(escape_controls(str(error))) from error
    except KeyboardInterrupt:
        sys.exit(INTERRUPTED)
    click.echo(result.to_json() if as_json else str(result))
    sys.exit(0 if result else 1)


def _seconds(text: str) -> float:
    try:
        return float(text.replace(",", ".").rstrip("sс "))
    except ValueError:
        raise options.bad_deadline(text) from None


def _project_python() -> Path | None:
    """The function's libraries are in the user's active environment, which usually isn't the course's."""
    folder = os.environ.get("VIRTUAL_ENV")
    return Path(folder, "bin", "python") if folder else None
