"""Reduces an exception or a logged traceback to one line for the user.

nbgrader and SQLAlchemy bury the cause in long tracebacks that end with a link. For common causes, the line also says
what to do.
"""

import datetime
import errno
import re
import traceback
from pathlib import Path

from faultlab.console import escape_controls
from faultlab.i18n import N_, _

CHARS_MAX = 500
# An exception's line in a traceback, such as "sqlalchemy.exc.OperationalError: (sqlite3.OperationalError) ...".
RAISED = re.compile(r"^[A-Za-z_][\w.]*(?:: .*)?$", re.MULTILINE)
# Pairs of (phrases from the database's errors, our explanation). nbgrader only logs these errors, so we match on text.
GRADEBOOK = (
    (
        ("database is locked", "database table is locked"),
        N_(
            "The gradebook {path} is locked by another program. Close that program or wait for it to finish, then "
            "try again."
        ),
    ),
    (
        ("file is not a database", "database disk image is malformed", "file is encrypted"),
        N_(
            "The gradebook {path} is corrupted. Move the file away, and the next command will restore it from "
            "grading/gradebook.spare. If that's missing too, restore the course from your latest backup."
        ),
    ),
    (
        ("readonly database", "unable to open database file"),
        N_("Can't write to the gradebook {path}. Check the file's permissions and the free disk space."),
    ),
    (
        ("connection failed", "connection is bad", "connection timeout expired", "server closed the connection"),
        N_(
            "Can't connect to the PostgreSQL gradebook {path}. Check that the server is running and that the URL in "
            "grading/gradebook.url is correct."
        ),
    ),
    (
        ("database or disk is full",),
        N_("Can't write to the gradebook {path} because the disk is full. Free up some space and try again."),
    ),
)
_DISK_FULL = N_("Can't write to {path} because the disk is full. Free up some space and try again.")


def of(error: BaseException, gradebook: Path) -> str:
    """Describe an exception in one line. `gradebook` is the path to name in database errors."""
    if isinstance(error, OSError) and error.strerror:
        if error.errno == errno.ENOSPC:
            return _(_DISK_FULL, path=error.filename or gradebook.parent)
        return f"{error.filename}: {error.strerror}" if error.filename else error.strerror
    return of_text(f"{type(error).__name__}: {error}", gradebook)


def of_text(text: str, gradebook: Path) -> str:
    for phrases, explanation in GRADEBOOK:
        if any(phrase in text for phrase in phrases):
            return _(explanation, path=gradebook)
    if "No space left on device" in text:
        return _(_DISK_FULL, path=gradebook.parent)
    _before, header, last_traceback = text.rpartition("Traceback (most recent call last)")
    if header:
        exception = RAISED.search(last_traceback)
        text = exception[0] if exception else text.splitlines()[-1]
    return " ".join(text.split())[:CHARS_MAX]


def keep(error: BaseException, log: Path) -> bool:
    """Append the full traceback to the file `log`, and return whether that succeeded."""
    formatted = "".join(traceback.format_exception(error))
    try:
        log.parent.mkdir(parents=True, exist_ok=True)
        with log.open("a", encoding="utf-8", errors="backslashreplace") as file:
            file.write(f"{datetime.datetime.now():%Y-%m-%d %H:%M:%S} ERROR {escape_controls(formatted)}")
    except OSError:
        return False
    return True
