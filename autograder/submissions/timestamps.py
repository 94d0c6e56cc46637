"""When a submission was handed in: what `timestamp.txt` says, else the times of its files.

nbgrader reads that file with `parse_utc`, which takes +0300 for 300 seconds, MSK for UTC and 05.12. for the 12th of
May. With a deadline that costs points. So what it would misread is written anew, in UTC.
"""

from __future__ import annotations

import datetime
import re
from pathlib import Path

from autograder.submissions import _time_text
from autograder.submissions.files import TIMESTAMP, copies, entries, is_gap, is_notebook
from faultlab.atomic import atomic_write

# As nbgrader's exchange writes it, in the names of its folders too.
AS_SUBMITTED = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} UTC")
DAY_FIRST = _time_text.DAY_FIRST


def settle_time(folder: Path) -> datetime.datetime | None:
    """When this was handed in, in UTC, if that was written down, and in a form that nbgrader reads. What is no time is
    kept under another name.

    nbgrader itself stops at such a file, and with it the grading of everybody else."""
    from nbgrader.utils import parse_utc

    path = folder / TIMESTAMP
    if not path.is_file():
        return None
    data = path.read_bytes()
    try:
        text = data.decode("utf-8-sig").strip()
        if not text:
            return None
        when = time_in(text)
        is_misread = parse_utc(text) != when
    except (ValueError, OverflowError):
        path.replace(unreadable(folder))
        return None
    if is_misread or data.startswith(b"\xef\xbb\xbf"):
        atomic_write(path, f"{when} UTC")
    return when


def written_in(path: Path) -> str:
    """The time in a timestamp file, in a form that nbgrader reads; "" if there is none. The file stays as it is."""
    try:
        return f"{time_in(_time_text.read_file(path))} UTC"
    except (ValueError, OverflowError):
        return ""


def unreadable(folder: Path) -> Path:
    """Where `settle_time` puts a timestamp that is none."""
    return folder / f"unreadable-{TIMESTAMP}"


def time_in(text: str) -> datetime.datetime:
    """Read a stored time, which is in UTC unless it names a zone. Raises ValueError if it's invalid.

    For a time that a person has just written, use `grades._timezones.read`, which knows the course's zone."""
    if AS_SUBMITTED.fullmatch(text):
        return datetime.datetime.fromisoformat(text.removesuffix(" UTC"))  # for a class dateutil takes a second
    from dateutil import tz

    wall, name, offset_s = _time_text.parse(text)
    if offset_s is not None or name is None:
        return wall - datetime.timedelta(seconds=offset_s or 0)
    zone = tz.gettz(name)
    if zone is None:
        raise ValueError(f"unknown time zone {name}")
    return wall.replace(tzinfo=zone).astimezone(datetime.UTC).replace(tzinfo=None)


def handed_in_s(folder: Path) -> float:
    """When the youngest file of a submission was written, in seconds since 1970. An archive from another time zone may
    give files a time to come: they are as old as their unpacking."""
    ours = copies(folder)
    files = [p for p in entries(folder) if p.name not in ours and not (is_notebook(p) and is_gap(p))]
    return max((min(p.lstat().st_mtime, p.lstat().st_ctime) for p in files), default=0.0)
