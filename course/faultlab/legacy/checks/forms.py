"""Released names of `faultlab.checks.judging.forms`."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypeVar

from faultlab.checks.judging.quantities import NotAQuantity, brief, duration_s, share, spoken
from faultlab.checks.judging.schema import ValidationError, parse_plan
from faultlab.checks.judging.subject import Ref
from faultlab.checks.judging.trial import Trial
from faultlab.i18n import _

Found = TypeVar("Found")


NotAPlan = ValidationError


def plan_of(t: Trial, read_in: Callable[[Any], Found | None], plan: Ref | None = None) -> Found:
    return parse_plan(t, read_in, plan)


def understood(t: Trial, read_in: Callable[..., Found], *given: Any) -> Found:
    """What `read_in` makes of something that the learner's code has given; the check fails with its line if it cannot
    be read."""
    try:
        found = read_in(*given)
    except NotAPlan as wrong:
        t.fail(str(wrong))
    return found


def known(where: str, entries: Mapping[Any, Any], names: Sequence[str]) -> None:
    """No key but these."""
    unknown = next((key for key in entries if key not in names), None)
    if unknown is not None:
        raise NotAPlan(_("{part} has no entry {key}; there are {keys}.", part=where, key=brief(unknown),
                         keys=", ".join(names)))  # fmt: skip


def word(value: Any) -> Any:
    """A word as it is compared: without spaces around it, in small letters."""
    return value.strip().lower() if isinstance(value, str) else value


def one_of(where: str, value: Any, choices: Sequence[str]) -> str:
    """One of the words that can be chosen."""
    chosen = word(value)
    if not isinstance(chosen, str) or chosen not in choices:
        raise NotAPlan(_("{part} is {value}; it should be one of {choices}.", part=where, value=brief(value),
                         choices=", ".join(choices)))  # fmt: skip
    return chosen


def read(where: str, value: Any) -> float:
    """A duration in seconds."""
    if value is None:
        raise NotAPlan(_("{part} is missing.", part=where))
    try:
        return duration_s(value)
    except NotAQuantity as wrong:
        raise NotAPlan(_sentence(where, wrong)) from wrong


def part(where: str, value: Any) -> float:
    """A part of a whole, from 0 to 1."""
    try:
        return share(value)
    except NotAQuantity as wrong:
        raise NotAPlan(_sentence(where, wrong)) from wrong


def _sentence(where: str, wrong: NotAQuantity) -> str:
    return f"{where}: {wrong}"


def how_often(where: str, value: Any, least_s: float) -> float:
    """How often something is practised, in seconds; not more often than it can be done."""
    found_s = read(where, value)
    if found_s < least_s:
        raise NotAPlan(_("{part}: it takes {takes}, so it cannot be done every {every}.", part=where,
                         takes=spoken(least_s), every=spoken(found_s)))  # fmt: skip
    return found_s


def dict_of(where: str, value: Any) -> dict[Any, Any]:
    """A dict; nothing at all counts as an empty one."""
    if not isinstance(value or {}, dict):
        raise NotAPlan(_("{part} should be a dict, not {value}.", part=where, value=brief(value)))
    return value or {}


def list_of(where: str, value: Any) -> Sequence[Any]:
    """A list; nothing at all counts as an empty one."""
    if not isinstance(value or [], list | tuple):
        raise NotAPlan(_("{part} should be a list, not {value}.", part=where, value=brief(value)))
    return value or []
