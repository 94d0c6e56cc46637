"""Finds the numbers in a learner's service that could be batch sizes.

A backlog of a thousand payments takes seconds to build, so a check builds one only for code that has such a number.
The numbers only choose the size of a valid test case, and are never a reason to fail it. This file is copied into the
sandbox.
"""

import inspect
import re
from collections.abc import Iterable, Iterator, Mapping
from types import CodeType, FunctionType
from typing import Any

from faultlab.checks.runtime.constants import literals
from faultlab.checks.runtime.sql_state import OBJECTS_MAX, names_in

NUMBER = re.compile(r"\b\d{1,9}\b", re.ASCII)
# Matches "LIMIT 100", "FETCH FIRST 100", or "= 100", but not a schema's other numbers, such as column widths.
SCHEMA_LIMIT = re.compile(r"(?:\b(?:LIMIT|FIRST|NEXT|DEFAULT)|=)\s*(\d{1,9})\b", re.ASCII | re.IGNORECASE)


def numbers_in(service: Any, methods: Iterable[str]) -> list[int]:
    """Return the ints in these methods, in the helpers and settings that they mention, and in their SQL."""
    numbers = set(map(int, SCHEMA_LIMIT.findall(str(getattr(service, "schema", "")))))
    scopes = [getattr(service, "__dict__", {}), *map(vars, type(service).__mro__[:-1])]  # all but `object`
    stack = [scope.get(name) for scope in scopes for name in methods]
    seen: dict[int, Any] = {}  # by id; holding each object keeps its id from being reused
    while stack and len(seen) < OBJECTS_MAX:
        item = stack.pop()
        if id(item) in seen:
            continue
        seen[id(item)] = item
        if type(item) is int:
            numbers.add(abs(item))  # as in `rows[-100:]`
        elif isinstance(item, str):
            numbers.update(map(int, NUMBER.findall(item)))
        elif isinstance(item, CodeType):
            stack += literals(item)
        elif isinstance(item, dict):
            stack += item.values()
        elif isinstance(item, tuple | list):
            stack += item
        elif isinstance(item, FunctionType) and item.__globals__.get("__name__") == type(service).__module__:
            stack += _referenced_values(item, scopes)
        elif isinstance(item, FunctionType | staticmethod | classmethod):
            stack.append(getattr(item, "__wrapped__", None))
        elif getattr(item, "__module__", None) == type(service).__module__:  # a class or an object with settings
            members = {**vars(type(item)), **getattr(item, "__dict__", {})}
            stack += [value for name, value in members.items() if type(value) is int and not name.startswith("__")]
    return sorted(number for number in numbers if 0 < number < 10**9)


def _referenced_values(function: FunctionType, scopes: list[Mapping[str, Any]]) -> Iterator[Any]:
    yield from (function.__code__, function.__defaults__, function.__kwdefaults__)
    yield from inspect.getclosurevars(function).nonlocals.values()
    for name in names_in(function.__code__):
        yield from (scope.get(name) for scope in (function.__globals__, *scopes))
