"""The limits on how often `CALENDAR` books drills, and the dates they must avoid."""

from calendar import FRIDAY
from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from itertools import pairwise, product

from faultlab.checks.judging.scoring import Requirement, target
from faultlab.i18n import N_, _

GAP_MIN_D = {"restore": 7, "failover": 28, "disaster": 80}  # enough to fix what each drill finds
RISKY_GAP_MIN_D = 7  # between a failover and a disaster
RISKY_DRILLS_MAX = 8
RESTORE_GAP_MAX_D = 31  # leaves a few days to repeat a failed drill before the last tested backup expires
PAYDAY = 15
# Dates are (month, day).
FIRST_DISASTER_DRILL_BY = (6, 30)
RELEASE_WEEK = ((1, 11), (1, 17))  # the week after the change freeze
HOLIDAYS = ((1, 18), (2, 15), (5, 31), (7, 5), (9, 6), (10, 11), (11, 11), (11, 25))  # those on Monday to Thursday


def days_off(name: str, days: Sequence[date]) -> Iterator[str]:
    for day in days:
        if day.weekday() >= FRIDAY:
            yield _('The "{name}" drill on {day} falls on a Friday or a weekend.', name=name, day=day)
        elif (day.month, day.day) in HOLIDAYS:
            yield _('The "{name}" drill on {day} falls on a holiday, when few people are at work.', name=name, day=day)


def busy_days(name: str, days: Sequence[date]) -> Iterator[str]:
    first, last = RELEASE_WEEK
    for day in days:
        is_month_end = (day + timedelta(days=1)).day == 1
        if first <= (day.month, day.day) <= last:
            text = N_('The "{name}" drill on {day} falls in the week after the freeze, when held-back changes ship.')
            yield _(text, name=name, day=day)
        elif is_month_end or day.day in (1, PAYDAY):
            text = N_('The "{name}" drill on {day} falls on the 1st, 15th, or last day of a month, when payments peak.')
            yield _(text, name=name, day=day)


def too_close(earlier: date, later: date, gap_min_d: int) -> Iterator[str]:
    gap_d = (later - earlier).days
    if gap_d < gap_min_d:
        text = N_(
            "Days between the drills on {earlier} and {later}: {n} (at least {limit} to fix what the first finds)."
        )
        yield _(text, earlier=earlier, later=later, n=gap_d, limit=gap_min_d)


def risky_problems(name: str, days: Sequence[date], other_days: Sequence[date]) -> Iterator[str]:
    """Yield the problems that only a drill that risks an outage can have. `other_days` are the other risky kind's."""
    yield from busy_days(name, days)
    for day, other_day in product(days, other_days):
        yield from too_close(min(day, other_day), max(day, other_day), RISKY_GAP_MIN_D)
    count = len(days) + len(other_days)
    # Only the more frequent kind is charged, so that one mistake costs one share.
    if count > RISKY_DRILLS_MAX and len(days) >= len(other_days):
        yield _("Drills that risk an outage: {n} (limit: {limit}).", n=count, limit=RISKY_DRILLS_MAX)
    if name == "disaster" and days and (days[0].month, days[0].day) > FIRST_DISASTER_DRILL_BY:
        yield _(
            'The plan goes untested until the "{name}" drill on {day}. Hold one by June 30.', name=name, day=days[0]
        )


def drill_limits(name: str, days: Sequence[date], other_risky_days: Sequence[date]) -> list[Requirement]:
    """Return the first limit, if any, that one kind of drill breaks. `days` must be sorted."""
    problems = list(days_off(name, days))
    for earlier, later in pairwise(days):
        problems += too_close(earlier, later, GAP_MIN_D[name])
    if name != "restore" and days:  # a short gap at New Year is harmless for a restore, and most intervals leave one
        problems += too_close(days[-1], days[0].replace(year=days[0].year + 1), GAP_MIN_D[name])
        problems += risky_problems(name, days, other_risky_days)
    return [target(False, problem) for problem in problems[:1]]
