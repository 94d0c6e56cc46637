"""Hand-written `timestamp.txt` files, read in the course's time zone.

The file is rewritten in UTC, so changing `timezone` later can't move a submission. If the same text has already been
graded, its meaning stays the same. Otherwise, a file that's ambiguous is set aside, so the work has no time.
"""

import contextlib
import datetime
import os
import re
from collections.abc import Iterable
from pathlib import Path

from autograder.grades import syllabus_file, timezones
from autograder.submissions import time_text, timestamps
from autograder.submissions.files import TIMESTAMP
from autograder.submissions.time_text import TimeError
from faultlab.atomic import atomic_write
from faultlab.i18n import _

# nbgrader's exchange writes the abbreviation of its own `timezone` setting, and means it literally.
_FROM_NBGRADER = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} \S+")


def course_zone(root: Path) -> datetime.tzinfo | None:
    """Return the `timezone` in a course folder's `course.toml`, if it has one. Raises SyllabusError."""
    settings = syllabus_file.read(root / "course.toml")
    return settings.timezone("timezone") if settings else None


def calendar_zone(root: Path) -> datetime.tzinfo:
    """Return the zone to show lateness in. The commands that apply penalties report a broken `course.toml`."""
    try:
        return course_zone(root) or datetime.UTC
    except syllabus_file.SyllabusError:
        return datetime.UTC


def read(text: str, root: Path) -> datetime.datetime:
    """Return a timestamp file's time in UTC. Raises TimeError."""
    time = None
    if _FROM_NBGRADER.fullmatch(text) or timestamps.IN_UTC.fullmatch(text):
        with contextlib.suppress(ValueError):
            time = timestamps.time_in(text)
    time = time or timezones.read(text, course_zone(root))
    timezones.require_past(time, text)
    return time


def convert(root: Path, folders: Iterable[Path]) -> list[str]:
    """Rewrite the timestamps of these folders in `grading/submitted/` in UTC. Return why any has been set aside."""
    notes = []
    for folder in folders:
        # Grading reports a folder that can't be read or written.
        with contextlib.suppress(OSError):
            _convert(root, folder)
            if not os.path.exists(f"{folder}/{TIMESTAMP}") and timestamps.unreadable(folder).is_file():
                notes.append(_why_set_aside(root, timestamps.unreadable(folder)))
    return notes


def settle(root: Path, folder: Path, stored: datetime.datetime | None) -> datetime.datetime | None:
    """Normalize one folder's timestamp, and return its time in UTC, if it has one. `stored` is the gradebook's."""
    with contextlib.suppress(OSError):
        if stored and (folder / TIMESTAMP).read_bytes().strip() == f"{stored} UTC".encode():
            return stored
        _convert(root, folder)
    return timestamps.settle_time(folder)


def _why_set_aside(root: Path, path: Path) -> str:
    advice = _("The work has no submission time until you correct this file and rename it to timestamp.txt.")
    try:
        read(time_text.read_file(path), root)
    except TimeError as error:
        return f"{path}: {error} {advice}"
    return f"{path}: {advice}"  # the course has a time zone now, or that time has come


def _read_like_nbgrader(path: Path) -> datetime.datetime | None:
    """Return the time that the gradebook gets from this file. To nbgrader, a time without a zone is UTC."""
    from nbgrader.utils import parse_utc

    try:
        return parse_utc(path.read_text(encoding="utf-8").strip())
    except ValueError, OverflowError:
        return None


def _convert(root: Path, folder: Path) -> None:
    path = folder / TIMESTAMP
    text = time_text.read_file(path) if path.is_file() else ""
    if not text or timestamps.AS_SUBMITTED.fullmatch(text):  # the exchange has checked its own times
        return
    with contextlib.suppress(TimeError):  # most files need nothing more
        if timestamps.IN_UTC.fullmatch(text) and read(text, root):
            return
    graded_path = root.joinpath("grading", "autograded", *folder.parts[-2:], TIMESTAMP)
    is_graded = time_text.read_file(graded_path) == text
    if is_graded and timestamps.IN_UTC.fullmatch(text):
        return
    nbgrader_time = None if timestamps.IN_UTC.fullmatch(text) else _read_like_nbgrader(path)
    try:
        # Keep the time that an existing grade was based on.
        time = nbgrader_time if is_graded and nbgrader_time else read(text, root)
    except TimeError:
        path.replace(timestamps.unreadable(folder))
        return
    # Collecting compares nbgrader's own files with the exchange, so don't rewrite one that it already reads correctly.
    if text == f"{time} UTC" or (time == nbgrader_time and _FROM_NBGRADER.fullmatch(text)):
        return
    atomic_write(path, f"{time} UTC")
    if is_graded:
        atomic_write(graded_path, f"{time} UTC")
