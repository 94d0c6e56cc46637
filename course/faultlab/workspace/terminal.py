"""What `faultlab lab` prints in place of JupyterLab's log: the course's address, warnings, and errors."""

import logging
import re
import sys
from typing import Any

from faultlab.console import escape_controls
from faultlab.i18n import _

# A level for a specific app, such as `ServerApp.log_level` in the user's configuration, overrides this one.
QUIET_OPTION = "--Application.log_level=WARN"
_OUTPUT_OPTION = re.compile(r"-h$|--(debug|help|version|(show|generate)-config|(\w+\.)?log[-_]level)\b")
# Jupyter warns about these in every healthy session, and a learner has nothing to fix.
_ROUTINE_WARNINGS = ("Notebook %s is not trusted", "The websocket_ping_timeout (")


def wants_jupyter_output(arguments: tuple[str, ...]) -> bool:
    """Whether the user chose a log level, or asked JupyterLab to print something and exit."""
    return any(_OUTPUT_OPTION.match(argument) for argument in arguments)


def hide_routine_messages(server: Any) -> None:
    def should_show(record: logging.LogRecord) -> bool:
        if str(record.msg).startswith(_ROUTINE_WARNINGS):
            return False
        # Jupyter logs its address as a critical message.
        return record.levelno < logging.CRITICAL or server.local_url not in record.getMessage()

    for log in (server.log, logging.getLogger("tornado.general")):
        log.addFilter(should_show)


def print_problems(problems: list[str]) -> None:
    heading = _("Warning: part of the course's interface didn't load. Fix this, then start the course again:")
    lines = [f"  - {escape_controls(problem)}" for problem in problems]
    print("", heading, *lines, "", sep="\n", file=sys.stderr, flush=True)


def print_address(server: Any) -> None:
    print(_("The course is running. If it doesn't open in your browser, go to:"))
    url = server.local_url if server.ip in ("0.0.0.0", "::") else server.public_url
    print(f"\n    {url}\n")
    print(_("Keep this terminal open while you work. Press Ctrl+C to stop."), flush=True)
