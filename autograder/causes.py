"""Why something failed, in one line for the person at the keyboard.

What is raised here comes from nbgrader, its database library and the system: tracebacks of dozens of lines, the last of
which is a link. The cause stands somewhere in them. For the common ones this file says what to do as well.
"""

from __future__ import annotations

import datetime
import errno
import re
import traceback
from pathlib import Path

from faultlab.console import escape_controls
from faultlab.i18n import N_, _

CHARS_MAX = 500
# "sqlalchemy.exc.OperationalError: (sqlite3.OperationalError) database is locked"
RAISED = re.compile(r"^[A-Za-z_][\w.]*(?:: .*)?$", re.MULTILINE)
# What the database says, and what that means.
GRADEBOOK = (
    (
        ("database is locked", "database table is locked"),
        N_("The gradebook is in use by another program: {path}. Close that program, or wait for it, and try again."),
    ),
    (
        ("file is not a database", "database disk image is malformed", "file is encrypted"),
        N_("The gradebook is damaged: {path}. Put your last backup in its place, and grade anew what has come since."),
    ),
    (
        ("readonly database", "unable to open database file"),
        N_("The gradebook cannot be written: {path}. Is the disk full, or does the file belong to somebody else?"),
    ),
    (
        ("connection failed", "connection is bad", "connection timeout expired", "server closed the connection"),
        N_("PostgreSQL does not let us into the gradebook {path}. Its address stands in grading/gradebook.url."),
    ),
    (("database or disk is full",), N_("The disk is full: nothing can be written into the gradebook {path}.")),
)


def of(error: BaseException, gradebook: Path) -> str:
    """One line on an exception."""
    if isinstance(error, OSError) and error.strerror:
        if error.errno == errno.ENOSPC:
            return _("The disk is full: {path}.", path=error.filename or gradebook.parent)
        return f"{error.filename}: {error.strerror}" if error.filename else error.strerror
    return of_text(f"{type(error).__name__}: {error}", gradebook)


def of_text(text: str, gradebook: Path) -> str:
    """One line on what a program logged, a traceback perhaps."""
    for words, meaning in GRADEBOOK:
        if any(w in text for w in words):
            return _(meaning, path=gradebook)
    if "No space left on device" in text:
        return _("The disk is full: {path}.", path=gradebook.parent)
    if "Traceback (most recent call last)" in text:
        raised = RAISED.findall(text.rpartition("Traceback (most recent call last)")[2])
        text = raised[0] if raised else text.splitlines()[-1]
    return " ".join(text.split())[:CHARS_MAX]


def keep(error: BaseException, log: Path) -> bool:
    """Append the whole traceback to the log file; answers whether that was possible."""
    lines = "".join(traceback.format_exception(error))
    try:
        log.parent.mkdir(parents=True, exist_ok=True)
        with log.open("a", encoding="utf-8", errors="backslashreplace") as file:
            file.write(f"{datetime.datetime.now():%Y-%m-%d %H:%M:%S} ERROR {escape_controls(lines)}")
    except OSError:
        return False
    return True
