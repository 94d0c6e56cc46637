"""Time zones and times as people write them.

To a person, "EST" means the time in New York. To the IANA database, it means UTC-5 all year, which is an hour off in
summer. So the `timezone` setting takes a few abbreviations for their regions, and a written time takes only the one
that the course's zone has at that moment.
"""

import contextlib
import datetime
import difflib
import functools
import re
import zoneinfo

from autograder.grades import calendar
from autograder.submissions import time_text
from autograder.submissions.time_text import TimeError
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
_CLOCK_SKEW = datetime.timedelta(minutes=5)  # between an LMS and this computer

NO_ZONE = N_("{text!r} has no time zone. Add its UTC offset, such as -0500, or set timezone in course.toml.")
UNCLEAR_ZONE = N_("The time zone in {text!r} is unknown or ambiguous. Write its UTC offset instead, such as -0500.")
CLOCK_CHANGE = N_('A clock change skips or repeats this time. Add the UTC offset, as in "{time}".')
FUTURE = N_("The submission time {text!r} is in the future. Check its date and time zone.")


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


def read(text: str, course_zone: datetime.tzinfo | None) -> datetime.datetime:
    """Read a time that a person or an LMS wrote, as naive UTC. Raises TimeError unless it has exactly one meaning."""
    earliest, *others = instants(text, course_zone)
    if others:
        wall = time_text.parse(text).wall
        raise TimeError(CLOCK_CHANGE, text, time=f"{wall.replace(tzinfo=datetime.timezone(wall - others[0])):%F %R %z}")
    return earliest


def instants(text: str, course_zone: datetime.tzinfo | None) -> list[datetime.datetime]:
    """Like `read`, but return both meanings of a time that a clock change skips or repeats."""
    wall, name, offset = time_text.parse(text)
    if offset is not None:
        return [wall - offset]
    if not name:
        if course_zone is None:
            raise TimeError(NO_ZONE, text)
        return calendar.instants(wall, course_zone)
    if "/" in name and (region := find(name)):
        return calendar.instants(wall, region)
    zone, name = course_zone or datetime.UTC, name.upper()
    # Programs write GMT for UTC, but a person in London may mean summer time.
    if name in ("Z", "UTC") or (name == "GMT" and zone.tzname(wall.replace(month=1)) != name):
        return [wall]
    # In the hour that a clock change repeats, EDT and EST tell the two instants apart.
    folds = (wall.replace(tzinfo=zone, fold=fold) for fold in (0, 1))
    if matching := {calendar.as_utc(local) for local in folds if local.tzname() == name}:
        return sorted(matching)
    raise TimeError(UNCLEAR_ZONE, text)


def require_past(time: datetime.datetime, text: str) -> None:
    """Raise TimeError if no work can have been submitted at `time` yet."""
    if time > calendar.as_utc(datetime.datetime.now(datetime.UTC)) + _CLOCK_SKEW:
        raise TimeError(FUTURE, text)
