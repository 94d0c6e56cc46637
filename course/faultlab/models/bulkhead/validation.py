"""Checks on the values in a simulation's inputs. Each raises ValueError with one line in the user's language."""

from collections import Counter
from collections.abc import Mapping, Sequence
from numbers import Integral, Real
from typing import NamedTuple

from faultlab.sim.error_text import error_text, truncate

SHOWN_CHARS_MAX = 60


class Range(NamedTuple):
    least: float
    most: float
    is_integer: bool = False
    is_optional: bool = False

    def has(self, value: object) -> bool:
        if value is None:
            return self.is_optional
        if isinstance(value, bool) or not isinstance(value, Real):
            return False
        is_right_type = isinstance(value, Integral) or not self.is_integer
        return is_right_type and self.least <= value <= self.most  # type: ignore[operator]  # False for NaN.


def invalid(path: str, value: object, expected: str) -> ValueError:
    shown = truncate(repr(value), SHOWN_CHARS_MAX)
    return ValueError(error_text("{path} is {value}. Expected {expected}.", path=path, value=shown, expected=expected))


def require_type(path: str, value: object, kind: type) -> None:
    if not isinstance(value, kind):
        raise invalid(path, value, kind.__name__)


def require_numbers(path: str, record: object, ranges: Mapping[str, Range]) -> None:
    for key, allowed in ranges.items():
        if allowed.has(value := getattr(record, key)):
            continue
        bounds = error_text("from {least} to {most}", least=f"{allowed.least:.12g}", most=f"{allowed.most:.12g}")
        if allowed.is_integer:
            raise invalid(f"{path}.{key}", value, error_text("an integer {bounds}", bounds=bounds))
        raise invalid(f"{path}.{key}", value, error_text("a number {bounds}", bounds=bounds))


def require_named(path: str, records: object, kind: type) -> None:
    """Require a list of `kind` in which each has its own name."""
    if not isinstance(records, list | tuple):
        raise invalid(path, records, f"[{kind.__name__}(...), ...]")
    for index, record in enumerate(records):
        require_type(f"{path}[{index}]", record, kind)
        require_type(f"{path}[{index}].name", record.name, str)
    for name, count in Counter(record.name for record in records).items():
        if count > 1:
            raise ValueError(error_text("two items in {path} have the same name, {name}", path=path, name=repr(name)))


def require_periods(path: str, periods: object, columns: Sequence[str]) -> None:
    """Require a list of tuples that start with a period, such as (from_s, to_s, factor)."""
    allowed = Range(0, float("inf"))

    def is_period(period: object) -> bool:
        if not isinstance(period, list | tuple) or len(period) != len(columns):
            return False
        return all(map(allowed.has, period)) and bool(period[0] <= period[1])

    if not isinstance(periods, list | tuple) or not all(map(is_period, periods)):
        expected = error_text(
            "[({columns}), ...], with from_s <= to_s and no negative numbers", columns=", ".join(columns)
        )
        raise invalid(path, periods, expected)
