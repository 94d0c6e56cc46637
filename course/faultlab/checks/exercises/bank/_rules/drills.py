"""The limits on how often `CALENDAR` books drills, and the busy days that a risky one must avoid."""

from collections.abc import Sequence
from datetime import date, timedelta
from itertools import pairwise, product

from faultlab.checks.judging.scoring import Requirement, target
from faultlab.i18n import N_, _

GAP_MIN_D = {"restore": 7, "failover": 28, "disaster": 80}  # the time that it takes to fix what each drill finds
RISKY_GAP_MIN_D = 7  # between a failover and a disaster
RESTORE_GAP_MAX_D = 31  # leaves a few days to repeat a failed drill before the last tested backup expires
RELEASE_WEEK = ((1, 11), (1, 17))  # the week after the change freeze, as (month, day)
HOLIDAYS = ((1, 18), (2, 15), (7, 5), (9, 6), (10, 11), (11, 11))  # only those that no other rule excludes


def busy_day(name: str, day: date) -> str:
    """Explain why a risky drill can't use this date, or return an empty string."""
    first, last = RELEASE_WEEK
    if first <= (day.month, day.day) <= last:
        text = N_('The "{name}" drill on {day} falls in the week after the freeze, when the held-back changes ship.')
    elif 1 in (day.day, (day + timedelta(days=1)).day):
        text = N_('The "{name}" drill on {day} falls on the first or last day of a month, when the books are closed.')
    elif (day.month, day.day) in HOLIDAYS:
        text = N_('The "{name}" drill on {day} falls on a holiday, when few people are at work.')
    else:
        return ""
    return _(text, name=name, day=day)


def too_close(earlier: date, later: date, gap_min_d: int) -> str:
    """Explain why two drills are too close together, or return an empty string."""
    gap_d = (later - earlier).days
    if gap_d >= gap_min_d:
        return ""
    text = N_("Days between the drills on {earlier} and {later}: {n} (at least {limit} to fix what the first finds).")
    return _(text, earlier=earlier, later=later, n=gap_d, limit=gap_min_d)


def drill_limits(name: str, days: Sequence[date], other_risky_days: Sequence[date]) -> list[Requirement]:
    """Return the first limit, if any, that one kind of drill breaks. `days` must be sorted."""
    problems = []
    repeating = list(days)
    if name != "restore":  # a short gap at New Year is harmless for a restore, and most fixed intervals leave one
        repeating += [day.replace(year=day.year + 1) for day in days[:1]]
        problems += [busy_day(name, day) for day in days]
        for day, other_day in product(days, other_risky_days):
            problems.append(too_close(min(day, other_day), max(day, other_day), RISKY_GAP_MIN_D))
    problems += [too_close(earlier, later, GAP_MIN_D[name]) for earlier, later in pairwise(repeating)]
    first_problem = next(filter(None, problems), "")
    return [target(False, first_problem)] if first_problem else []
