"""Durations, money, percentages, and shortened values for display, in the current language.

For a plain number or percentage, use `number` or `percent` from `faultlab.i18n`, which this module builds on. The
examples are in English, and `tests/unit/test_format.py` runs them.
"""

import math
from collections.abc import Iterable
from functools import lru_cache

from faultlab.i18n import N_, _, language, number, percent, years

TOLERANCE = 1e-6  # keeps floating-point error, as in 0.1 + 0.2, from changing the last digit
YEAR_S = 365 * 86400
UNITS = {86400: N_("{n} d"), 3600: N_("{n} h"), 60: N_("{n} min"), 1: N_("{n} s")}  # by length in seconds


def seconds(value: float, digits: int = 6) -> str:
    """Format seconds with at most `digits` decimals: "90.5 s". The default shows even a microsecond's miss."""
    return _seconds(value, digits, language())  # the language is passed only to key the cache


@lru_cache(maxsize=4096)  # the checks build a message for every step, and formatting is most of that work
def _seconds(value: float, digits: int, _language: str) -> str:
    return _("{n} s", n=number(value, digits))


def duration(seconds: float, if_infinite: str = "", *, keeps_minutes: bool = False) -> str:
    """Format a duration in at most two units, which plans can parse back. By default, infinity is "never".

    >>> duration(0.25), duration(5430), duration(2 * YEAR_S)
    ('250 ms', '1 h 30 min', '2 years')

    With `keeps_minutes`, it takes as many units as it needs to show the minutes.

    >>> duration(90_900), duration(90_900, keeps_minutes=True)
    ('1 d 1 h', '1 d 1 h 15 min')
    """
    if math.isinf(seconds):
        return if_infinite or _("never")
    if seconds < 1:
        return _("{ms} ms", ms=number(seconds * 1000)) if seconds else _("{n} s", n=0)
    units_s = [unit_s for unit_s in (YEAR_S, *UNITS) if unit_s <= seconds]
    units_s = units_s[:-1] if keeps_minutes and len(units_s) > 2 else units_s[:2]
    remaining_s = round(seconds / units_s[-1]) * units_s[-1]  # rounded to the smallest unit
    parts = []
    for unit_s in units_s:
        count, remaining_s = divmod(remaining_s, unit_s)
        if count:
            parts.append(years(count) if unit_s == YEAR_S else _(UNITS[unit_s], n=number(count)))
    return " ".join(parts)


def rough_minutes(minutes: float, hours_from: int = 120) -> str:
    """Format a number of minutes in a single unit. Hours start at `hours_from` minutes, but 60 is always "1 h".

    >>> rough_minutes(0.5), rough_minutes(90), rough_minutes(90, hours_from=60)
    ('30 s', '90 min', '1.5 h')
    """
    if round(minutes * 60) < 60:
        return seconds(minutes * 60, digits=0)
    if minutes < hours_from and round(minutes) != 60:
        return _("{n} min", n=number(minutes))
    return _("{n} h", n=number(minutes / 60, 1))


def calendar_duration(days: int, minutes: int) -> str:
    """Format calendar days plus minutes: "1 d 2 h 5 min". Hours never carry over, because a day can last 25 hours."""
    parts = (("{n} d", days), ("{n} h", minutes // 60), ("{n} min", minutes % 60))
    return " ".join(_(template, n=count) for template, count in parts if count)


def latency(value_s: float) -> str:
    """Format a latency, rounded up so that a near miss never looks like the limit.

    >>> latency(0.03001), latency(0.2501), latency(4.01)
    ('30.1 ms', '251 ms', '4.1 s')
    """
    if math.isinf(value_s):
        return _("unbounded")
    if value_s >= 1:
        return seconds(_round_up(value_s, 1), digits=1)
    digits = 0 if value_s > 0.1 else 1
    return _("{ms} ms", ms=number(_round_up(value_s * 1000, digits), digits))


def percent_down(rate: float) -> str:
    """Format a fraction as a percentage, rounded down so that 96.96% never looks like a 97% minimum."""
    return percent(math.floor(rate * 1000 + TOLERANCE) / 1000, 1)


def percent_up(share: float) -> str:
    """Format a fraction as a percentage, rounded up so that 1.04% never looks like a 1% maximum."""
    return percent(_round_up(share, 3), 1)


def _round_up(value: float, digits: int) -> float:
    return math.ceil(value * 10.0**digits - TOLERANCE) / 10.0**digits


def price(usd: float) -> str:
    """Format a cost in whole dollars: "$2,430"."""
    return f"${number(usd)}"


def money(cents: int) -> str:
    """Format an exact amount: "$1,234.50" in English, and "1 234,50 $" in Russian."""
    # Babel would convert to Decimal, which holds fewer digits than a learner's amount may have.
    dollars, odd_cents = divmod(abs(cents), 100)
    sign = "−" if cents < 0 else ""
    if language() == "ru":
        return f"{sign}{dollars:_},{odd_cents:02}_$".replace("_", "\xa0")
    return f"{sign}${dollars:,}.{odd_cents:02}"


def shorten(text: str, chars_max: int) -> str:
    return text if len(text) <= chars_max else f"{text[:chars_max]}…"


def first_few(items: Iterable[str], count_max: int, separator: str = ", ") -> str:
    """Join the first `count_max` items, and mark any others with an ellipsis: "a, b, …"."""
    shown = list(items)
    if len(shown) > count_max:
        shown[count_max:] = ["…"]
    return separator.join(shown)


def brief(value: object) -> str:
    try:
        return shorten(repr(value), 80)
    except ValueError:  # Python refuses to format an integer of more than 4,300 digits
        return f"<{type(value).__name__}>"
