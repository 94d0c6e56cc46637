"""Parsing helpers that the bank's plans used before they had a schema."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from faultlab.checks.exercises.bank.bank_plans import MOST
from faultlab.checks.judging.quantities import brief
from faultlab.i18n import _
from faultlab.legacy.checks.forms import Found, NotAPlan, dict_of, known

TAKEOVER_KEYS = ("check_interval", "failure_threshold", "trigger", "fence", "redirect")


def yes(where: str, value: Any) -> bool:
    """True or False; a missing entry is False."""
    if value is not None and not isinstance(value, bool):
        raise NotAPlan(_("{part} is {value}; it should be True or False.", part=where, value=brief(value)))
    return bool(value)


def count(where: str, value: Any, least: int = 1) -> int:
    """A whole number; `MOST` for a larger one."""
    if not isinstance(value, int) or isinstance(value, bool) or value < least:
        raise NotAPlan(
            _("{part} is {value}; it should be a whole number from {least} on.", part=where, value=brief(value),
              least=least)
        )  # fmt: skip
    return min(value, MOST)


def entries(name: str, data: Any, keys: tuple[str, ...]) -> dict[str, dict[Any, Any]] | None:
    """The dicts in `data` by their keys; None if all of them are empty."""
    if not isinstance(data, dict):
        raise NotAPlan(_("{name} should be a dict with the keys {keys}.", name=name, keys=", ".join(keys)))
    known(name, data, keys)
    found = {key: dict_of(key, data.get(key)) for key in keys}
    return found if any(found.values()) else None


def alone(data: Any, key: str) -> Any:
    """One entry of a plan, so that a slip in another costs it nothing. Where it is missing, the whole plan: its reader
    then names a key that is misspelt."""
    return {key: data[key]} if isinstance(data, dict) and data.get(key) else data


def each_in(
    data: Any, names: Sequence[str], read_in: Callable[[Any], dict[str, Found] | None]
) -> dict[str, Found | NotAPlan] | None:
    """What `read_in` makes of each entry alone, or why it cannot be run."""
    found: dict[str, Found | NotAPlan] = {}
    for name in names:
        try:
            plan = read_in(alone(data, name))
        except NotAPlan as wrong:
            found[name] = wrong
            continue
        if plan is None:
            return None
        found[name] = plan.get(name, NotAPlan(_("{name} has no plan yet.", name=name)))
    return found
