"""A declarative schema for the plans that learners fill in.

>>> POOL = record({"size": integer(1, 64), "timeout": optional(duration(), 1.0)}, renamed={"threads": "size"})
>>> POOL({"threads": 8, "timeout": "250 ms"}, "POOL")
{'size': 8, 'timeout': 0.25}

A parser is any function of a value and its path. It returns the parsed value or raises `ValidationError` with one line
that gives the path, the actual value, and what's allowed. For a rule that spans several keys, write a function that
calls a parser and then raises `invalid(...)`. An empty value of any type, such as None, counts as an empty container.

A typo should be charged once. So one check parses the plan strictly and fails on any error, while the others use
`parse_plan(..., lenient=True)`, which corrects obvious misspellings and treats invalid optional values as missing.
"""

import difflib
import math
from collections.abc import Callable, Iterable, Mapping
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, TypeVar

from faultlab import formatting, quantities
from faultlab.checks.judging.subject import Ref
from faultlab.checks.judging.trial import Trial
from faultlab.formatting import brief
from faultlab.i18n import N_, _
from faultlab.quantities import NotAQuantity

__all__ = [
    "Parser",
    "ValidationError",
    "anything",
    "at",
    "boolean",
    "choice",
    "duration",
    "integer",
    "intended",
    "invalid",
    "isolated",
    "list_of",
    "map_of",
    "missing",
    "number",
    "optional",
    "parse_plan",
    "percentage",
    "record",
    "shown",
    "string",
    "tolerate",
    "valid_items",
]

T = TypeVar("T")
Parser = Callable[[Any, str], T]

_OMIT: Any = object()  # the default of an optional key that's left out of the result when it's missing
# How similar a word must be for us to suggest it, and to assume that the learner meant it.
_SUGGEST_CUTOFF, _ASSUME_CUTOFF = 0.7, 0.8
_tolerated_errors: "ContextVar[list[ValidationError] | None]" = ContextVar("tolerated", default=None)


class ValidationError(ValueError):
    """A plan, or a part of one, is invalid. The message is one line in the learner's language."""


def parse_plan(t: Trial, parse: Callable[[Any], T | None], plan: Ref | None = None, *, lenient: bool = False) -> T:
    """Parse the learner's plan (by default, the first object). A result of None means that it's still blank."""
    errors: list[ValidationError] = []
    token = _tolerated_errors.set(errors if lenient else None)
    try:
        parsed = parse(t.value(plan or t.objects[0]))
    except ValidationError as error:
        t.fail(str(error))
    finally:
        _tolerated_errors.reset(token)
    if parsed is None and errors:
        t.fail(str(errors[0]))
    if parsed is None:
        t.not_attempted()
    for tolerated in errors[:3]:  # enough to show on a card
        t.note(_("Warning: {error}", error=str(tolerated)))
    return parsed


def tolerate(error: ValidationError) -> None:
    """Raise `error`, unless parsing is lenient. The caller then continues with its best reading of the plan."""
    errors = _tolerated_errors.get()
    if errors is None:
        raise error
    errors.append(error)


def intended(value: Any, words: Iterable[str], cutoff: float = _ASSUME_CUTOFF) -> str | None:
    """Return the word that `value` is a misspelling of, if any."""
    typed = value[: quantities.SHOWN_CHARS_MAX].strip().lower() if isinstance(value, str) else ""
    return next(iter(difflib.get_close_matches(typed, list(words), n=1, cutoff=cutoff)), None)


def at(path: str, *keys: Any) -> str:
    """Return the path of an item, written as Python: `PLAN["pools"][0]`."""
    return path + "".join(f"[{shown(key)}]" for key in keys)


def invalid(path: str, value: Any, expected: str, hint: str = "") -> ValidationError:
    """Return the error for a bad value. `expected` is a translated noun phrase."""
    message = _("{path} is {value}. Expected {expected}.", path=path, value=shown(value), expected=expected)
    return ValidationError(message + hint)


def missing(path: str, key: str) -> ValidationError:
    return ValidationError(_("{path} is missing the key {key}.", path=path, key=shown(key)))


@dataclass(frozen=True)
class _Optional:
    parse: Parser[Any]
    default: Any


def optional(parse: Parser[Any], default: Any = _OMIT) -> _Optional:
    """Mark a record's key as optional. Without a default, a missing key is left out of the result.

    A default of `{}` or `[]` is parsed, so nested defaults apply. Any other default is used as is. None counts as a
    missing key only if the default is itself empty (None, False, 0), so it never selects a real setting."""
    return _Optional(parse, default)


def record(
    fields: Mapping[str, Parser[Any] | _Optional], *, renamed: Mapping[str, str] | None = None
) -> Parser[dict[str, Any]]:
    """A dict with fixed keys, which are required unless they're `optional`. `renamed` maps old keys to current ones."""

    def parse(value: Any, path: str) -> dict[str, Any]:
        entries = _require_dict(value, path, _("a dict with the keys {keys}", keys=_quoted_list(fields)))
        spellings = _spellings(entries, path, fields, renamed or {})
        parsed = {}
        for key, field in fields.items():
            item_path = at(path, spellings.get(key, key))
            item = entries[spellings[key]] if key in spellings else None
            if not isinstance(field, _Optional):
                if key not in spellings:
                    raise missing(path, key)
                parsed[key] = field(item, item_path)
                continue
            if item is not None or (key in spellings and field.default):  # see `optional` for what None means
                try:
                    parsed[key] = field.parse(item, item_path)
                except ValidationError as error:
                    tolerate(error)
            if key not in parsed and field.default is not _OMIT:
                parsed[key] = field.parse(field.default, item_path) if field.default in ({}, []) else field.default
        return parsed

    return parse


def map_of(
    item: Parser[T], keys: Iterable[str] | None = None, *, renamed: Mapping[str, str] | None = None
) -> Parser[dict[str, T]]:
    """A dict whose values are all alike. Its keys are any subset of `keys`, or any strings if that's None."""
    if keys is not None:
        return record({key: optional(item) for key in keys}, renamed=renamed)

    def parse(value: Any, path: str) -> dict[str, T]:
        entries = _require_dict(value, path, _("a dict"))
        if not all(isinstance(key, str) for key in entries):
            raise invalid(path, value, _("a dict whose keys are strings"))
        return {key: item(entry, at(path, key)) for key, entry in entries.items()}

    return parse


def list_of(item: Parser[T]) -> Parser[tuple[T, ...]]:
    def parse(value: Any, path: str) -> tuple[T, ...]:
        if not isinstance(value or [], list | tuple):
            raise invalid(path, value, _("a list"))
        return tuple(item(entry, at(path, index)) for index, entry in enumerate(value or []))

    return parse


def valid_items(item: Parser[T]) -> Parser[tuple[T, ...]]:
    """Like `list_of`, but lenient parsing drops an invalid item and keeps the others."""

    def parse(value: Any, path: str) -> tuple[T, ...]:
        items = list_of(isolated(item))(value, path)
        for entry in items:
            if isinstance(entry, ValidationError):
                tolerate(entry)
        return tuple(entry for entry in items if not isinstance(entry, ValidationError))

    return parse


def isolated(item: Parser[T]) -> Parser[T | ValidationError]:
    """Return the error instead of raising it, so that a typo in one entry doesn't cost the points for the others."""

    def parse(value: Any, path: str) -> T | ValidationError:
        try:
            return item(value, path)
        except ValidationError as error:
            return error

    return parse


def choice(options: Iterable[str] | Mapping[str, Any], *, renamed: Mapping[str, str] | None = None) -> Parser[Any]:
    """One of several words, ignoring case and surrounding spaces.

    If `options` is a mapping, the result is the word's value. `renamed` maps old words to current ones."""
    results = dict(options) if isinstance(options, Mapping) else {option: option for option in options}

    def parse(value: Any, path: str) -> Any:
        word = value.strip().lower() if isinstance(value, str) else None
        if word is not None and renamed:
            word = renamed.get(word, word)
        if word is None or word not in results:
            error = invalid(path, value, _("one of {choices}", choices=_quoted_list(results)), _hint(value, results))
            if (word := intended(value, results)) is None:
                raise error
            tolerate(error)
        return results[word]

    return parse


def integer(least: int = 0, most: float = math.inf) -> Parser[int]:
    """An int within inclusive bounds."""

    def parse(value: Any, path: str) -> int:
        if type(value) is not int or not least <= value <= most:
            raise invalid(path, value, _("an integer {bounds}", bounds=_bounds(least, most)))
        return value

    return parse


def number(least: float = 0, most: float = math.inf) -> Parser[float]:
    """A finite int or float within inclusive bounds."""

    def parse(value: Any, path: str) -> float:
        # The limit of 1e300 rules out infinity, and ints that are too large for a float.
        if type(value) not in (int, float) or not (least <= value <= most and abs(value) < 1e300):
            raise invalid(path, value, _("a number {bounds}", bounds=_bounds(least, most)))
        return float(value)

    return parse


def duration(least_s: float = 0.0, *, positive: bool = False) -> Parser[float]:
    """A duration with a unit, such as "5 min". The result is in seconds."""

    def parse(value: Any, path: str) -> float:
        seconds = _quantity(quantities.duration_s, value, path)
        if seconds < least_s:
            raise invalid(path, value, _("a duration of at least {least}", least=formatting.duration(least_s)))
        if positive and seconds <= 0:
            raise invalid(path, value, _("a duration greater than zero"))
        return seconds

    return parse


def percentage(value: Any, path: str) -> float:
    """Either "50%" or 0.5. The result is between 0 and 1."""
    return _quantity(quantities.share, value, path)


def boolean(value: Any, path: str) -> bool:
    if not isinstance(value, bool):
        raise invalid(path, value, _("True or False"))
    return value


def string(value: Any, path: str) -> str:
    if not isinstance(value, str):
        raise invalid(path, value, _("a string"))
    return value


def anything(value: Any, path: str) -> Any:
    """Leave a value unparsed, for a key whose rules depend on another key."""
    return value


def _require_dict(value: Any, path: str, expected: str) -> dict[Any, Any]:
    if not isinstance(value or {}, dict):
        raise invalid(path, value, expected)
    return value or {}


def _spellings(
    entries: Iterable[Any], path: str, keys: Mapping[str, Any], renamed: Mapping[str, str]
) -> dict[str, str]:
    """Map each current key to the key that the learner wrote for it."""
    spellings: dict[str, str] = {}
    # Known keys go first, so that a misspelled key never displaces a correct one.
    for key in sorted(entries, key=lambda key: renamed.get(key, key) not in keys):
        current = renamed.get(key, key)
        if current not in keys:
            text = N_("{path} has an unknown key {key}. Valid keys: {keys}.")
            message = _(text, path=path, key=shown(key), keys=_quoted_list(keys))
            tolerate(ValidationError(message + _hint(key, keys)))
            if (correction := intended(key, keys)) is not None:
                spellings.setdefault(correction, key)
        elif current in spellings:
            old = spellings[current] if key == current else key
            text = N_("{path} has both {old} and {current}, which mean the same thing. Remove {old}.")
            tolerate(ValidationError(_(text, path=path, old=shown(old), current=shown(current))))
            if key == current:
                spellings[current] = key
        else:
            spellings[current] = key
    return spellings


def _quantity(parse: Callable[[Any], float], value: Any, path: str) -> float:
    try:
        return parse(value)
    except NotAQuantity as error:
        raise ValidationError(f"{path}: {error}") from error


def _hint(value: Any, words: Iterable[str]) -> str:
    word = intended(value, words, _SUGGEST_CUTOFF)
    return "" if word is None else " " + _("Did you mean {word}?", word=shown(word))


def _bounds(least: float, most: float) -> str:
    # Bounds are written as Python literals in both languages, because the learner will type one.
    if math.isinf(most):
        return _("of at least {least}", least=_literal(least))
    return _("from {least} to {most}", least=_literal(least), most=_literal(most))


def _literal(bound: float) -> str:
    return f"{bound:_.0f}" if bound >= 1e6 else f"{bound:.12f}".rstrip("0").rstrip(".")


def _quoted_list(words: Iterable[str]) -> str:
    return ", ".join(map(shown, words))


def shown(value: Any) -> str:
    """Format a value as a learner would type it: on one line, with the double quotes that the notebooks use."""
    text = brief(value)
    can_requote = isinstance(value, str) and text.endswith("'") and '"' not in text
    return f'"{text[1:-1]}"' if can_requote else text
