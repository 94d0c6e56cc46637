"""Parses the durations and percentages that learners type into plans, in English or Russian.

Any unambiguous form is accepted, such as "30 s", "30s", "0:00:30", "1,5 ч", or "every 2 weeks". An ambiguous one is
rejected with an explanation: "0:30" could be 30 seconds or 30 minutes, "1,500 h" could be 1.5 or 1500 hours, "5 m"
could be minutes or months, and 30 has no unit.

1. Text is normalized to NFKC first, so every kind of space and digit works.
2. The decimal separator is a period or a comma, and spaces group thousands. A single separator that could also
   group thousands is ambiguous, as in "1,500" but not "0,500" or "1234,500".
3. A duration is one or more numbers with units. A unit by itself means one of it ("hour", "раз в неделю"), and "twice
   a day" means every 12 hours.
"""

import math
import re
import unicodedata
from typing import Any

from faultlab.formatting import brief, duration
from faultlab.i18n import N_, _

MINUTE_S, HOUR_S, DAY_S = 60.0, 3600.0, 86400.0
MONTH_S = 365 * DAY_S / 12  # so that 84 months are seven years
UNITS: dict[float, str] = {
    0.001: "ms|msec|msecs|milliseconds?|мс|миллисекунд[аыу]?",
    1.0: "s|sec|secs|seconds?|с|сек|секунд[аыу]?",
    MINUTE_S: "min|mins|minutes?|мин|минут[аыу]?",
    HOUR_S: "h|hr|hrs|hours?|hourly|ч|час|часа|часов|ежечасно",
    DAY_S: "d|days?|daily|д|дн|день|дня|дней|сут|сутки|суток|ежедневно",
    7 * DAY_S: "w|wk|wks|weeks?|weekly|н|нед|недел[яиюь]|еженедельно",
    MONTH_S: "mo|mon|months?|monthly|мес|месяц|месяца|месяцев|ежемесячно",
    # A quarter is 13 weeks, slightly less than "3 months", so "quarterly" satisfies a limit of three months.
    91 * DAY_S: "q|quarters?|quarterly|кв|квартал|квартала|кварталов|ежеквартально",
    365 * DAY_S: "y|yr|yrs|years?|yearly|annually|г|год|года|лет|ежегодно",
}
BY_WORD = [(re.compile(pattern), unit_s) for unit_s, pattern in UNITS.items()]
HALF = {"half a second": "500 ms", "half a minute": "30 s", "half an hour": "30 min", "half a day": "12 h",
        "half a year": "6 months", "полсекунды": "500 мс", "полминуты": "30 с", "полчаса": "30 мин",
        "полдня": "12 ч", "полгода": "6 мес"}  # fmt: skip
# The numbers from 1 to 12, spelled out.
WORDS = ("one|один|одна|одну", "two|два|две", "three|три", "four|четыре", "five|пять", "six|шесть", "seven|семь",
         "eight|восемь", "nine|девять", "ten|десять", "eleven|одиннадцать", "twelve|двенадцать")  # fmt: skip
OFTEN = re.compile(r"(twice|дважды|\d+ ?(?:times|раза?)) (?:an?|per|every|each|в|за) (.+)")  # "3 times a day"
NUMBER = r"\d+(?: \d{3})*(?:[.,]\d+)*"  # "1 500", "1,5", "1,234.5"
PART = re.compile(rf"({NUMBER})?\s*([^\W\d_]+)\.?\s*")  # "30 min.", "hour"
# Leading words that don't change the value.
BEFORE = re.compile(
    r"^(?:[<≤~≈]|up to |at most |every |each |once (?:a|an|per|every) |an? |до |не более |кажд\w+ |раз в )\s*"
)
LENGTH_MAX = 60  # of the input, in characters
SHOWN_CHARS_MAX = 80
SECONDS_MAX = 1000 * 365 * DAY_S
NOT_A_DURATION = N_('{value} isn\'t a duration. Use a number and a unit, such as "30 s", "5 min", or "7 years".')


class NotAQuantity(ValueError):
    """A value is invalid or ambiguous. The message is one line in the learner's language."""


def duration_s(value: Any) -> float:
    """Parse a duration and return it in seconds. Only zero may omit its unit."""
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        raise NotAQuantity(_(NOT_A_DURATION, value=brief(value)))
    if not isinstance(value, str):
        return _require_zero(value, written=value)
    text, written = _normalize(value), _as_written(value)
    if re.fullmatch(NUMBER, text):
        return _require_zero(_parse_number(text), written=text)
    if clock := re.fullmatch(r"(\d+):(\d\d)(?::(\d\d(?:[.,]\d+)?))?", text):  # "0:30", "0:00:30"
        hours, minutes, seconds = clock.groups()
        if seconds is None:  # the two numbers could be minutes and seconds instead
            raise _ambiguous(text, f"{int(hours)} min {int(minutes)} s", f"{int(hours)} h {int(minutes)} min")
        return _within_limit(int(hours) * HOUR_S + int(minutes) * MINUTE_S + _parse_number(seconds), written)
    text = HALF.get(text, text)
    if frequency := OFTEN.fullmatch(text):
        digits = re.match(r"\d+", frequency[1])
        times = int(digits[0]) if digits else 2  # "twice"
        return _within_limit(_total_s(frequency[2], written) / max(1, times), written)
    if re.search(rf"{NUMBER}\s*[^\W\d_]*\s*(?:-|–|—|\.\.+|to|до)\s*{NUMBER}", text):  # "5-10 min", "1 h to 2 h"
        raise NotAQuantity(_('"{value}" is a range. Use a single value.', value=written))
    return _within_limit(_total_s(text, written), written)


def share(value: Any) -> float:
    """Parse 0.5, "0,5", or "50%", and return a fraction from 0 to 1."""
    text = _normalize(value) if isinstance(value, str) else ""
    fraction = value if isinstance(value, int | float) and not isinstance(value, bool) else math.nan
    if match := re.fullmatch(rf"({NUMBER})\s*(%|percent|процент\w*)?", text):
        fraction = _parse_number(match[1]) / 100 if match[2] else _parse_number(match[1])
    has_percent_unit = match is not None and match[2] is not None
    if 1 < fraction <= 100 and not has_percent_unit:
        raise NotAQuantity(_('{value} is greater than 1. Did you mean "{value}%"?', value=_as_written(value)))
    if not 0 <= fraction <= 1:  # also true of NaN, which stands for anything that isn't a number
        raise NotAQuantity(_('{value} isn\'t a percentage from 0% to 100%. Use "50%" or 0.5.', value=brief(value)))
    return float(fraction)


def against(seconds: float, limit_s: float, *, keeps_minutes: bool = False) -> str:
    """Format a duration to show next to its limit. If rounding would hide a miss, say "just over" the limit."""
    if math.isinf(seconds):
        return _("indefinitely")
    text = duration(seconds, keeps_minutes=keeps_minutes)
    is_hidden_miss = seconds > limit_s * (1 + 1e-9) and text == duration(limit_s, keeps_minutes=keeps_minutes)
    return _("just over {limit}", limit=text) if is_hidden_miss else text


def lost(seconds: float, limit_s: float = math.inf, *, keeps_minutes: bool = False) -> str:
    """Format a data loss to show next to its RPO, as in `against`."""
    return _("all") if math.isinf(seconds) else against(seconds, limit_s, keeps_minutes=keeps_minutes)


def _normalize(value: str) -> str:
    if len(value) > LENGTH_MAX:
        raise NotAQuantity(_("{value} is too long.", value=brief(value)))
    text = " ".join(unicodedata.normalize("NFKC", value).lower().split())
    text = re.sub(r"(?<=[^\W\d_])(?:,| and| и)(?= )", "", text)  # as in "1 h and 30 min"
    for count, words in enumerate(WORDS, start=1):
        text = re.sub(rf"\b(?:{words})\b", str(count), text)
    while (shorter := BEFORE.sub("", text, count=1)) != text:
        text = shorter
    return text


def _parse_number(text: str) -> float:
    text = text.replace(" ", "")
    separators = re.findall("[.,]", text)
    if len(set(separators)) == 2 and separators.count(separators[-1]) == 1:  # 1,234.5 or 1.234,5
        integer, _separator, decimals = text.rpartition(separators[-1])
        return float(f"{re.sub('[.,]', '', integer)}.{decimals}")
    as_integer = re.sub("[.,]", "", text)
    as_decimal = text.replace(",", ".")
    if len(separators) > 1:
        return float(as_integer)
    if re.fullmatch(r"[1-9]\d{0,2}[.,]\d{3}", text):
        raise _ambiguous(text, as_decimal.rstrip("0").rstrip("."), as_integer)
    return float(as_decimal)


def _total_s(text: str, written: str) -> float:
    """Add up a sequence of numbers with units, such as "1 h 30 min". An error quotes `written`."""
    parts, position = [], 0
    while part := PART.match(text, position):
        parts.append(part.groups())
        position = part.end()
    if not parts or position < len(text):
        raise NotAQuantity(_(NOT_A_DURATION, value=f'"{written}"'))
    units = [unit for _digits, unit in parts]
    total_s = 0.0
    for digits, unit in parts:
        unit_s = next((unit_s for pattern, unit_s in BY_WORD if pattern.fullmatch(unit)), None)
        if unit in ("m", "м"):  # next to other units, this means minutes
            if len(parts) == 1:
                message = N_('"{value}" could mean minutes or months. Use "{n} min" or "{n} mo".')
                raise NotAQuantity(_(message, value=written, n=digits or "1"))
            unit_s = MINUTE_S
        if unit_s is None or units.count(unit) > 1 or (digits is None and len(parts) > 1):
            raise NotAQuantity(_(NOT_A_DURATION, value=f'"{written}"'))
        total_s += _parse_number(digits or "1") * unit_s
    return total_s


def _within_limit(seconds: float, written: str) -> float:
    if seconds > SECONDS_MAX:
        raise NotAQuantity(_('"{value}" is longer than 1,000 years.', value=written))
    return seconds


def _ambiguous(text: str, reading: str, other_reading: str) -> NotAQuantity:
    message = N_('"{value}" could mean {one} or {other}. Write the one you mean.')
    return NotAQuantity(_(message, value=text, one=reading, other=other_reading))


def _require_zero(amount: float, written: Any) -> float:
    if amount != 0:
        raise NotAQuantity(_('{value} has no unit. Add one, as in "30 s" or "5 min".', value=_as_written(written)))
    return 0.0


def _as_written(value: Any) -> str:
    return " ".join(value[:SHOWN_CHARS_MAX].split()) if isinstance(value, str) else brief(value)
