"""A submission's time, which comes from its `timestamp.txt` or, failing that, from its files.

nbgrader's `parse_utc` reads +0300 as 300 seconds, MSK as UTC, and 05.12. as May 12. Near a deadline, that costs
points, so we rewrite in UTC any timestamp that it would misread.
"""

import codecs
import datetime
import re
from pathlib import Path

from autograder.submissions import time_text
from autograder.submissions.files import TIMESTAMP, copies, entries, is_gap, is_notebook
from faultlab.atomic import atomic_write

# The format that nbgrader's exchange uses, both in timestamp files and in folder names.
AS_SUBMITTED = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} UTC")
IN_UTC = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d{6})? UTC")  # that, or the format that we store


def settle_time(folder: Path) -> datetime.datetime | None:
    """Normalize the submission's timestamp file for nbgrader, and return its time in UTC, or None if it has none.

    An invalid file is renamed, because nbgrader would stop at it and grade no one else."""
    from nbgrader.utils import parse_utc

    path = folder / TIMESTAMP
    if not path.is_file():
        return None
    data = path.read_bytes()
    try:
        text = data.decode("utf-8-sig").strip()
        if not text:
            return None
        utc_time = time_in(text)
        is_misread = not IN_UTC.fullmatch(text) and parse_utc(text) != utc_time
    except ValueError, OverflowError:
        path.replace(unreadable(folder))
        return None
    if is_misread or data.startswith(codecs.BOM_UTF8):
        atomic_write(path, f"{utc_time} UTC")
    return utc_time


def written_in(path: Path) -> str:
    """Return the time in a timestamp file, formatted for nbgrader, or "" if there's none. The file isn't changed."""
    try:
        return f"{time_in(time_text.read_file(path))} UTC"
    except ValueError:
        return ""


def unreadable(folder: Path) -> Path:
    """Return the path that `settle_time` moves an invalid timestamp file to."""
    return folder / f"unreadable-{TIMESTAMP}"


def time_in(text: str) -> datetime.datetime:
    """Read a stored time, which is in UTC unless it names a zone. Raises ValueError if it's invalid.

    For a time that a person has just written, use `grades.timezones.read`, which knows the course's zone."""
    if IN_UTC.fullmatch(text):
        return datetime.datetime.fromisoformat(text.removesuffix(" UTC"))
    from dateutil import tz

    wall, zone_name, offset = time_text.parse(text)
    if zone_name.upper() in ("", "Z", "UTC"):
        return wall - (offset or datetime.timedelta())
    zone = tz.gettz(zone_name if "/" in zone_name else zone_name.upper())
    if zone is None:
        raise ValueError(f"unknown time zone {zone_name}")
    return wall.replace(tzinfo=zone).astimezone(datetime.UTC).replace(tzinfo=None)


def handed_in_s(folder: Path) -> float:
    """Return when a submission's newest file was written, in Unix time.

    An archive from another time zone may have mtimes in the future, so each is capped at the time it was unpacked."""
    generated = copies(folder)
    paths = [path for path in entries(folder) if path.name not in generated]
    stats = [path.lstat() for path in paths if not (is_notebook(path) and is_gap(path))]
    return max((min(stat.st_mtime, stat.st_ctime) for stat in stats), default=0.0)
