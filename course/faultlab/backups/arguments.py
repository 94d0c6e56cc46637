"""Parsers for the arguments of a review. Any mistake raises a ValueError with one line in the user's language."""

import inspect
from collections.abc import Callable, Iterable, Mapping
from datetime import timedelta
from decimal import Decimal
from functools import wraps
from numbers import Real

from babel.lists import format_list

from faultlab.checks.judging import schema
from faultlab.checks.judging.schema import Parser, ValidationError, optional
from faultlab.console import escape_controls
from faultlab.i18n import N_, _, language

DISASTERS = ("zone", "region", "deletion", "corruption", "ransomware", "unreadable")
MEANINGS = {
    "changed_gb_day": N_("the GB that an incremental backup copies per day"),
    "log_gb_day": N_("the GB of log written per day"),
    "failover": N_("the downtime of a failover to the standby"),
    "lag": N_("the asynchronous standby's worst replication lag"),
    "retrieval": N_("the wait before its storage class can be read"),
}

type Duration = str | timedelta


def one_line(text: str) -> str:
    return escape_controls(text).replace("\n", "\\n")


def explains_mistakes[**P, R](subject: Callable[..., str]) -> Callable[[Callable[P, R]], Callable[P, R]]:
    """Report a missing or misspelled argument like any other mistake. `subject` names the call, given its arguments.

    Python's own TypeError would be in English, and wouldn't say which dataset it's about."""

    def decorate(function: Callable[P, R]) -> Callable[P, R]:
        parameters = inspect.signature(function).parameters
        positional = [name for name, parameter in parameters.items() if parameter.kind != parameter.KEYWORD_ONLY]
        required = [name for name, parameter in parameters.items() if parameter.default is parameter.empty]
        keywords = schema.map_of(schema.anything, [name for name in parameters if name != "self"])

        @wraps(function)
        def call(*args: P.args, **kwargs: P.kwargs) -> R:
            given = dict(zip(positional, args, strict=False)) | kwargs
            path = subject(given)
            try:
                if len(args) > len(positional):
                    raise ValidationError(_("{path}: pass every argument after the first by name.", path=path))
                keywords(kwargs, path)
                if absent := [name for name in required if name not in given]:
                    raise needs(path, absent)
                return function(*args, **kwargs)
            except ValidationError as error:
                # The parsers' frames would only bury the message.
                raise ValueError(one_line(str(error))) from None

        return call

    return decorate


def needs(path: str, names: Iterable[str]) -> ValidationError:
    return ValidationError(_("{path} needs a value for {names}.", path=path, names=", ".join(names)))


def needs_arguments(path: str, function: str, examples: Mapping[str, str]) -> ValidationError:
    """Ask for the values that a copy depends on, and show which call takes them."""
    values = format_list([_(MEANINGS[name]) for name in examples], locale=language())
    arguments = ", ".join(f"{name}={example}" for name, example in examples.items())
    return ValidationError(
        _("{path} needs {values}, as in {call}.", path=path, values=values, call=f"{function}(..., {arguments})")
    )


def amount(least: float, most: float) -> Parser[float]:
    """A number within bounds, which may come from NumPy or from a database driver."""
    parse = schema.number(least, most)

    def parse_any(value: object, path: str) -> float:
        is_foreign = isinstance(value, Real | Decimal) and not isinstance(value, int)
        return parse(float(value) if is_foreign else value, path)  # type: ignore[arg-type]

    return parse_any


def without_timedelta(value: object) -> object:
    """Write a timedelta as a string, which is all that the exercise's parsers take. Any other value is unchanged."""
    if not isinstance(value, timedelta):
        return value
    return f"{value.total_seconds():f}".removesuffix(".000000") + " s"


def duration(*, positive: bool = False) -> Parser[float]:
    parse = schema.duration(positive=positive)
    return lambda value, path: parse(without_timedelta(value), path)


def by_disaster(value: object, path: str) -> dict[str, float]:
    """Parse one duration for every disaster, or a dict with a "default" and the exceptions to it."""
    if not isinstance(value, dict):
        return dict.fromkeys(DISASTERS, duration()(value, path))
    exceptions = dict.fromkeys(DISASTERS, optional(duration()))
    durations_s = schema.record({"default": duration(), **exceptions})(value, path)
    return {name: durations_s.get(name, durations_s["default"]) for name in DISASTERS}
