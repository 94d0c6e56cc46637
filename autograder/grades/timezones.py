"""Time zones and times as people write them.

To a person, "EST" means the time in New York. To the IANA database, it means UTC-5 all year, which is an hour off in
summer. So an abbreviation is read as its region if it has one main region, with a warning.
"""

import contextlib
import datetime
import difflib
import functools
import re
import zoneinfo
from typing import NamedTuple

from autograder.grades import calendar
from autograder.submissions import time_text
from faultlab.i18n import N_, _

_ABBREVIATIONS = {
    "America/New_York": "EST EDT ET",
    "America/Chicago": "CDT CT",
    "America/Denver": "MDT MT",
    "America/Los_Angeles": "PST PDT PT",
    "America/Anchorage": "AKST AKDT",
    "Europe/Berlin": "CEST",
    "Europe/Athens": "EEST",
    "Europe/Moscow": "MSK",
    "Asia/Tokyo": "JST",
    "Australia/Sydney": "AEDT",
    "Pacific/Auckland": "NZST NZDT",
}
_REGIONS = {name: region for region, names in _ABBREVIATIONS.items() for name in names.split()}
# Each of these is common in places with different clocks, so its region is only a suggestion.
_AMBIGUOUS = {
    "MST": "America/Denver",
    "CST": "America/Chicago",
    "AST": "America/Halifax",
    "GMT": "Europe/London",
    "BST": "Europe/London",
    "IST": "Asia/Kolkata",
    "AEST": "Australia/Sydney",
}
_FIXED = re.compile(r"MST|GMT|ETC/GMT|ETC/GMT[+-][1-9]\d?")  # valid zones without daylight saving time
_MONTH_OR_DAY_FIRST = re.compile(r"(\d\d?)[/-](\d\d?)[/-]\d\d")  # 05/12/2030
_ZONE_AT_END = re.compile(r"\s([A-Za-z]+/[\w/+-]+)$")  # "2030-12-05 23:59 Europe/Berlin"


def find(name: str) -> datetime.tzinfo | None:
    """Return the zone with this name or abbreviation, in any letter case."""
    name = name.strip()
    with contextlib.suppress(KeyError, ValueError, OSError):
        return zoneinfo.ZoneInfo(_REGIONS.get(name.upper(), name))
    # A Mac's file system ignores case, so a name that works there has to work on the class server too.
    canonical = _names_by_lowercase().get(name.lower())
    return zoneinfo.ZoneInfo(canonical) if canonical else None


@functools.cache
def _names_by_lowercase() -> dict[str, str]:
    return {name.lower(): name for name in sorted(zoneinfo.available_timezones())}


def suggestion(name: str) -> str:
    if name.upper() in _AMBIGUOUS:
        return _AMBIGUOUS[name.upper()]
    known = [zone for zone in _names_by_lowercase().values() if "/" in zone and not zone.startswith("Etc/")]
    matches = [zone for zone in known if zone.lower().endswith("/" + name.lower().replace(" ", "_"))]
    matches = matches or difflib.get_close_matches(name, known, n=1)
    return matches[0] if matches else "America/New_York"


def warnings(name: str) -> list[str]:
    """Warn if a valid `timezone` setting may not mean what its author expects."""
    upper = name.strip().upper()
    if upper in _REGIONS:
        text = N_('course.toml: reading timezone = "{name}" as "{region}". Write that name, or your own city\'s.')
        return [_(text, name=name, region=_REGIONS[upper])]
    if _FIXED.fullmatch(upper):
        text = N_(
            'course.toml: timezone = "{name}" means UTC{offset} all year, with no daylight saving time. Name your '
            'city instead, as in "{region}".'
        )
        offset = f"{datetime.datetime.now(find(name)):%z}"
        return [_(text, name=name, offset=offset, region=_AMBIGUOUS.get(upper, "America/New_York"))]
    return []


class Reading(NamedTuple):
    """A written time in naive UTC: one instant, or two if a clock change skips or repeats it."""

    times: list[datetime.datetime]
    zone: datetime.tzinfo = datetime.UTC
    is_guess: bool = False  # the abbreviation may be an hour off, or the day and month could be swapped
    is_assumed_utc: bool = False  # neither the text nor the course has a zone


def read(text: str, course_zone: datetime.tzinfo | None) -> Reading:
    """Read a time that a person wrote. Raises ValueError or OverflowError if it's invalid or its zone is unknown."""
    reading = _read(text, course_zone)
    if date := _MONTH_OR_DAY_FIRST.match(text):
        first, second = map(int, date.groups())
        if first != second and max(first, second) <= 12:  # either one could be the month
            return reading._replace(is_guess=True)
    return reading


def _read(text: str, course_zone: datetime.tzinfo | None) -> Reading:
    if match := _ZONE_AT_END.search(text):
        zone = find(match[1])
        if zone is None:
            raise ValueError(text)
        return Reading(calendar.instants(time_text.parse(text[: match.start()]).wall, zone), zone)
    wall, name, offset_s = time_text.parse(text)
    if offset_s is not None:
        # Programs write GMT for UTC, so it's taken literally, but a person in London may mean summer time.
        zone = course_zone or datetime.UTC
        is_local_gmt = name == "GMT" and _has_abbreviation(zone, name, wall.year)
        is_guess = is_local_gmt and wall.replace(tzinfo=zone).tzname() != name
        return Reading([wall - datetime.timedelta(seconds=offset_s)], zone, is_guess=is_guess)
    if name:
        return _read_abbreviated(wall, name, course_zone)
    if course_zone is None:
        return Reading([wall], is_assumed_utc=True)
    return Reading(calendar.instants(wall, course_zone), course_zone)


def _read_abbreviated(wall: datetime.datetime, name: str, course_zone: datetime.tzinfo | None) -> Reading:
    is_course_zone = course_zone is not None and _has_abbreviation(course_zone, name, wall.year)
    zone = course_zone if is_course_zone else find(name)
    if zone is None:
        raise ValueError(f"unknown time zone {name}")
    # In the hour that a clock change repeats, EDT and EST tell the two instants apart.
    folds = (wall.replace(tzinfo=zone, fold=fold) for fold in (0, 1))
    matching = sorted({calendar.as_utc(local) for local in folds if local.tzname() == name})
    is_guess = not matching or (not is_course_zone and name in _AMBIGUOUS)
    return Reading(matching or calendar.instants(wall, zone), zone, is_guess)


def _has_abbreviation(zone: datetime.tzinfo, name: str, year: int) -> bool:
    """Whether `zone` goes by this abbreviation in winter or in summer."""
    return any(datetime.datetime(year, month, 1, tzinfo=zone).tzname() == name for month in (1, 7))


def note(text: str, time: datetime.datetime, reading: Reading) -> str:
    """Explain how `text` was read as `time`, or return "" if it was unambiguous."""
    if reading.is_assumed_utc and not reading.is_guess:
        return _("Assumed UTC for {text!r} because course.toml has no timezone.", text=text)
    if not reading.is_guess and len(reading.times) == 1:
        return ""
    local = calendar.in_zone(time, reading.zone)
    message = N_("Read {text!r} as {time} ({zone}). If that's wrong, write it as in this message, with its UTC offset.")
    return _(message, text=text, time=f"{local:%Y-%m-%d %H:%M %z}", zone=reading.zone)
