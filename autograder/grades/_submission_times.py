"""Hand-written `timestamp.txt` files, read in the course's time zone.

The first reading is final. The file is rewritten in UTC, so changing `timezone` later can't move a submission.
"""

from __future__ import annotations

import contextlib
import datetime
import re
from collections.abc import Iterable
from pathlib import Path

from autograder.grades import _timezones, syllabus_file
from autograder.submissions import _time_text, timestamps
from autograder.submissions.files import TIMESTAMP
from faultlab.atomic import atomic_write

_IN_UTC = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d{6})? UTC")
# nbgrader's exchange writes the abbreviation of its own `timezone` setting, and means it literally.
_FROM_NBGRADER = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} \S+")


def course_zone(root: Path) -> datetime.tzinfo | None:
    """Return the `timezone` in a course folder's `course.toml`, if it has one. Raises SyllabusError."""
    top = syllabus_file.read(root / "course.toml")
    return top.timezone("timezone") if top else None


def read(text: str, root: Path) -> tuple[datetime.datetime, str] | None:
    """Return the time in UTC and a note for staff, which may be empty. None if there's nothing to convert."""
    if not text or _IN_UTC.fullmatch(text):
        return None
    if _FROM_NBGRADER.fullmatch(text):
        with contextlib.suppress(ValueError, OverflowError):
            return timestamps.time_in(text), ""
    try:
        reading = _timezones.read(text, course_zone(root))
        # Of two possible instants, the earlier one favors the student.
        return reading.times[0], _timezones.note(text, reading.times[0], reading)
    except (ValueError, OverflowError):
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


def _convert(root: Path, folder: Path) -> str:
    path = folder / TIMESTAMP
    text = _time_text.read_file(path) if path.is_file() else ""
    found = read(text, root)
    if found is None:
        return ""
    from nbgrader.utils import parse_utc

    time, note = found
    graded = root / "grading" / "autograded" / folder.parent.name / folder.name / TIMESTAMP
    is_graded = _time_text.read_file(graded) == text
    if is_graded or _FROM_NBGRADER.fullmatch(text):
        with contextlib.suppress(ValueError, OverflowError):
            recorded = parse_utc(text)
            if is_graded:
                # The gradebook has nbgrader's reading of this text.
                time, note = recorded, ""
            if recorded == time and _FROM_NBGRADER.fullmatch(text):
                return ""  # collecting compares this file with the one in the exchange
    atomic_write(path, f"{time} UTC")
    if is_graded:
        atomic_write(graded, f"{time} UTC")
    return note
