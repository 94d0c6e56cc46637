"""The limits on how many drills `CALENDAR` books, and the busy days that a risky one must avoid."""

from collections.abc import Sequence
from datetime import date, timedelta
from itertools import pairwise

from faultlab.checks.judging.scoring import Requirement, at_most, target
from faultlab.i18n import N_, _

SPACING = timedelta(days=7)  # the time that it takes to fix what a drill finds
RISKY_DRILLS_MAX = {"failover": 12, "disaster": 4}
RELEASE_WEEK = ((1, 11), (1, 17))  # the week after the change freeze, as (month, day)


def busy_day(name: str, day: date) -> str:
    """Explain why a risky drill can't use this date, or return an empty string."""
    first, last = RELEASE_WEEK
    if first <= (day.month, day.day) <= last:
        text = N_('The "{name}" drill on {day} falls in the week after the freeze, when the held-back changes ship.')
    elif 1 in (day.day, (day + timedelta(days=1)).day):
        text = N_('The "{name}" drill on {day} falls on the first or last day of a month, when the books are closed.')
    else:
        return ""
    return _(text, name=name, day=day)


def drill_limits(name: str, days: Sequence[date], other_risky_days: Sequence[date]) -> list[Requirement]:
    """Return the limits that one kind of drill breaks. A restore doesn't have to keep away from the other kinds."""
    is_risky = name in RISKY_DRILLS_MAX
    misses = []
    if is_risky and len(days) > RISKY_DRILLS_MAX[name]:
        text = N_('"{name}" drills, each of which risks an outage: {n} (limit: {limit}).')
        limit = RISKY_DRILLS_MAX[name]
        misses.append(at_most(len(days), limit, _(text, name=name, n=len(days), limit=limit)))

    problems = [busy_day(name, day) for day in days] if is_risky else []
    for earlier, later in pairwise(sorted([*days, *other_risky_days] if is_risky else days)):
        if later - earlier < SPACING and (earlier in days or later in days):
            text = N_("The drills on {earlier} and {later} leave less than a week to fix what the first one finds.")
            problems.append(_(text, earlier=earlier, later=later))
    if first_problem := next(filter(None, problems), ""):
        misses.append(target(False, first_problem))
    return misses
