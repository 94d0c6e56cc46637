"""Days on a course's calendar. A day ends at the same local time the next day, so it can have 23 or 25 hours.

Every time here is naive UTC, which is how nbgrader stores times, unless it's called `wall`.
"""

import datetime
import math
from typing import NamedTuple

from faultlab.formatting import calendar_duration


class Span(NamedTuple):
    """Whole calendar days, followed by elapsed time."""

    days: int
    remainder: datetime.timedelta

    @property
    def days_started(self) -> int:
        return self.days + 1 if self.remainder else self.days

    def after(self, start: datetime.datetime, zone: datetime.tzinfo) -> datetime.datetime:
        return add_days(start, self.days, zone) + self.remainder

    def __str__(self) -> str:
        return calendar_duration(self.days, math.ceil(self.remainder.total_seconds() / 60))


def in_zone(time: datetime.datetime, zone: datetime.tzinfo) -> datetime.datetime:
    return time.replace(tzinfo=datetime.UTC).astimezone(zone)


def as_utc(aware: datetime.datetime) -> datetime.datetime:
    return aware.astimezone(datetime.UTC).replace(tzinfo=None)


def instants(wall: datetime.datetime, zone: datetime.tzinfo) -> list[datetime.datetime]:
    """Return the UTC times that a local time can mean, in order: two if a clock change skips or repeats it."""
    return sorted({as_utc(wall.replace(tzinfo=zone, fold=fold)) for fold in (0, 1)})


def add_days(start: datetime.datetime, days: int, zone: datetime.tzinfo) -> datetime.datetime:
    """Return the same local time `days` later. If it's skipped or repeated, the student gets the later instant."""
    if not days:
        return start
    wall = in_zone(start, zone).replace(tzinfo=None) + datetime.timedelta(days=days)
    return instants(wall, zone)[-1]


def between(start: datetime.datetime, end: datetime.datetime, zone: datetime.tzinfo) -> Span:
    """Return the span from `start` to an `end` that isn't earlier."""
    elapsed = end - start
    try:
        days = elapsed.days + 1  # an upper bound, since a 23-hour day can fit one more
        while days > 0 and add_days(start, days, zone) > end:
            days -= 1
        return Span(days, end - add_days(start, days, zone))
    except OverflowError:  # a timestamp in the year 9999
        return Span(elapsed.days, elapsed % datetime.timedelta(days=1))


def lateness(time: datetime.datetime, late: datetime.timedelta | None, zone: datetime.tzinfo) -> Span | None:
    """Convert `late`, the elapsed time from the deadline to a submission at `time`, to calendar days."""
    return between(time - late, time, zone) if late else None


def format_time(time: datetime.datetime, zone: datetime.tzinfo) -> str:
    """Format a time with the zone's abbreviation, or with its offset if it has none."""
    try:
        local = in_zone(time, zone)
    except OverflowError:
        local = time.replace(tzinfo=datetime.UTC)
    name = f"{local:%Z}"
    prefix = "UTC" if name.startswith(("+", "-")) else ""
    return f"{local:%Y-%m-%d %H:%M} {prefix}{name}"
