"""Hand-written `timestamp.txt` files, read in the course's time zone.

The file is rewritten in UTC, so changing `timezone` later can't move a submission. If the same text has already been
graded, its meaning stays the same.
"""

import contextlib
import datetime
import re
from collections.abc import Iterable
from pathlib import Path

from autograder.grades import syllabus_file, timezones
from autograder.submissions import time_text, timestamps
from autograder.submissions.files import TIMESTAMP
from faultlab.atomic import atomic_write

_IN_UTC = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d{6})? UTC")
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


def read(text: str, root: Path) -> tuple[datetime.datetime, str] | None:
    """Return the time in UTC and a note for staff, if any. None if `text` is empty, invalid, or in our UTC format."""
    if not text or _IN_UTC.fullmatch(text):
        return None
    if _FROM_NBGRADER.fullmatch(text):
        with contextlib.suppress(ValueError, OverflowError):
            return timestamps.time_in(text), ""
    try:
        reading = timezones.read(text, course_zone(root))
        # Of two possible instants, the earlier one favors the student.
        return reading.times[0], timezones.note(text, reading.times[0], reading)
    except ValueError, OverflowError:
        return None


def convert(root: Path, folders: Iterable[Path]) -> list[str]:
    """Rewrite the timestamps of these folders in `grading/submitted/` in UTC. Return the notes for staff."""
    notes = []
    for folder in folders:
        # Grading reports a folder that can't be read or written.
        with contextlib.suppress(OSError):
            if note := _convert(root, folder):
                notes.append(f"{folder.parent.name}: {note}")
    return notes


def _read_like_nbgrader(path: Path) -> datetime.datetime | None:
    """Return the time that the gradebook gets from this file. To nbgrader, a time without a zone is UTC."""
    from nbgrader.utils import parse_utc

    try:
        return parse_utc(path.read_text(encoding="utf-8").strip())
    except ValueError, OverflowError:
        return None


def _convert(root: Path, folder: Path) -> str:
    path = folder / TIMESTAMP
    text = time_text.read_file(path) if path.is_file() else ""
    reading = read(text, root)
    if reading is None:
        return ""
    time, note = reading
    graded_path = root / "grading" / "autograded" / folder.parent.name / folder.name / TIMESTAMP
    nbgrader_time = _read_like_nbgrader(path)
    is_graded = nbgrader_time is not None and time_text.read_file(graded_path) == text
    if nbgrader_time and is_graded:
        time, note = nbgrader_time, ""  # keep the time that the existing grade was based on
    # Collecting compares nbgrader's own files with the exchange, so don't rewrite one that it already reads correctly.
    if time == nbgrader_time and (_FROM_NBGRADER.fullmatch(text) or course_zone(root) is None):
        return note
    atomic_write(path, f"{time} UTC")
    if is_graded:
        atomic_write(graded_path, f"{time} UTC")
    return note
