"""The one parser for a time that a person, an LMS, or nbgrader wrote. It never fills in or guesses a part.

A time is a date with a four-digit year, a time of day, and optionally a zone, whose meaning is up to the caller:

    2026-03-04 09:30 -0500               also ISO 8601, with seconds and their fraction
    04.03.2026 09:30 MSK                 dots put the day first
    18/03/2026 9:30 PM                   only if just one of the numbers can be the month
    Wednesday, 4 March 2026, 9:30 AM     Moodle, also with the month first or in Russian, and an email's header
    Wed Mar 4 09:30:00 UTC 2026          `date` and `git log`
"""

import datetime
import re
from pathlib import Path
from typing import NamedTuple

from autograder.decoding import decode
from faultlab.i18n import N_, _

_ENGLISH_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_RUSSIAN_MONTHS = ("янв", "фев", "мар", "апр", "мая", "июн", "июл", "авг", "сен", "окт", "ноя", "дек")
_MONTHS = {name: month for names in (_ENGLISH_MONTHS, _RUSSIAN_MONTHS) for month, name in enumerate(names, start=1)}
_MONTHS["май"] = 5

_WEEKDAY = r"(?:(?:mon|tue|wed|thu|fri|sat|sun|пон|вто|сре|чет|пят|суб|вос|пн|вт|ср|чт|пт|сб|вс)[^\W\d]*\.?,? )?"
_YEAR = r"(?P<year>2\d{3})"
_DAY = r"(?P<day>\d\d?)"
_MONTH_NAME = rf"(?P<month>{'|'.join(_MONTHS)})[^\W\d]*\.?"
_CLOCK = (
    r"(?:,? (?:at )?|T)(?P<hour>\d\d?):(?P<minute>\d\d)(?::(?P<second>\d\d)(?:[.,](?P<fraction>\d{1,9}))?)?"
    r"(?: ?(?P<half>[ap]m)\b)?"
)
# An email's header repeats the offset as an abbreviation in parentheses.
_ZONE = r"(?: ?(?:UTC|GMT)? ?(?P<offset>[+-]\d\d?(?::?[0-5]\d)?)(?: \(\w+\))?| ?(?P<zone>[a-z]+(?:/[\w/+-]+)?))?"
_FORMATS = (
    rf"{_YEAR}[-/.](?P<month>\d\d?)[-/.]{_DAY}{_CLOCK}{_ZONE}",
    rf"{_DAY}\.(?P<month>\d\d?)\.{_YEAR}{_CLOCK}{_ZONE}",
    rf"(?P<either>\d\d?)[-/](?P<other>\d\d?)[-/]{_YEAR}{_CLOCK}{_ZONE}",
    rf"{_DAY} {_MONTH_NAME},? {_YEAR}(?: г\.)?{_CLOCK}{_ZONE}",
    rf"{_MONTH_NAME} {_DAY},? {_YEAR}{_CLOCK}{_ZONE}",
    rf"{_MONTH_NAME} {_DAY}{_CLOCK}{_ZONE} {_YEAR}",
    rf"{_MONTH_NAME} {_DAY}{_CLOCK} {_YEAR}{_ZONE}",
)

INVALID = N_("Can't read the time {text!r}. Give the full date and the time of day, as in 2026-03-04 09:30.")
EITHER_ORDER = N_("In {text!r}, either number could be the month. Put the year first, as in 2026-03-04 09:30.")


class TimeError(ValueError):
    """A written time is invalid or ambiguous. The message says why, and what to write instead."""

    def __init__(self, message: str, text: str, **details: str) -> None:
        super().__init__(_(message, text=text[:60], **details))


class Parts(NamedTuple):
    wall: datetime.datetime  # naive, as written
    zone: str  # such as "MSK" or "Europe/Moscow", or "" if there's none or it's an offset
    offset: datetime.timedelta | None  # ahead of UTC


def parse(text: str) -> Parts:
    """Split `text` into its wall-clock time and zone. Raises TimeError."""
    spaced = " ".join(text.split())
    matches = (re.fullmatch(_WEEKDAY + pattern, spaced, re.IGNORECASE) for pattern in _FORMATS)
    match = next(filter(None, matches), None)
    if match is None:
        raise TimeError(INVALID, text)
    fields = match.groupdict("")
    if "either" in fields:
        month, day = sorted((int(fields["either"]), int(fields["other"])))
        if month != day and day <= 12:
            raise TimeError(EITHER_ORDER, text)
        fields |= {"month": str(month), "day": str(day)}
    try:
        return Parts(_wall(fields), fields["zone"], _offset(fields["offset"]) if fields["offset"] else None)
    except ValueError as error:
        raise TimeError(INVALID, text) from error


def _wall(fields: dict[str, str]) -> datetime.datetime:
    month = _MONTHS.get(fields["month"].casefold()) or int(fields["month"])
    date = datetime.date(int(fields["year"]), month, int(fields["day"]))
    hour = int(fields["hour"])
    if fields["half"]:
        if not 1 <= hour <= 12:
            raise ValueError("not an hour on a 12-hour clock")
        hour = hour % 12 + (12 if fields["half"].lower() == "pm" else 0)
    microsecond = int(fields["fraction"][:6].ljust(6, "0"))
    clock = datetime.time(hour, int(fields["minute"]), int(fields["second"] or 0), microsecond)
    return datetime.datetime.combine(date, clock)


def _offset(text: str) -> datetime.timedelta:
    """Read +3, +03, +0530, or +5:30."""
    digits = text[1:].replace(":", "")
    hours, minutes = (digits, "0") if len(digits) <= 2 else (digits[:-2], digits[-2:])
    if int(hours) > 14:
        raise ValueError("no zone is that far from UTC")
    offset = datetime.timedelta(hours=int(hours), minutes=int(minutes))
    return -offset if text.startswith("-") else offset


def read_file(path: Path) -> str:
    """Return the text of a timestamp file, or "" if it can't be read."""
    try:
        data = path.read_bytes()
    except OSError:
        return ""
    return decode(data).strip()
