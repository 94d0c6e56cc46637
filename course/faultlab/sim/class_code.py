"""Finds the names that a node class uses, to tell a typo from a name in a branch that a run never reached.

It reads bytecode, because a notebook cell may have no source file.
"""

import dis
from collections.abc import Iterable, Iterator
from types import CodeType, FunctionType
from typing import Any

from faultlab.sim.node import Node

_CONTAINERS = (dict, list, tuple, set, frozenset)


def own_classes(cls: type) -> list[type]:
    """Return a class and its bases in lookup order, excluding `Node` and its bases."""
    return [base for base in cls.__mro__ if base not in Node.__mro__]


def own_members(cls: type) -> Iterator[tuple[str, Any]]:
    for base in own_classes(cls):
        yield from vars(base).items()


def reachable(values: Iterable[Any]) -> Iterator[CodeType | str]:
    """Yield the code and strings in `values`, following decorators, dispatch tables, and same-module functions."""
    pending, seen = list(values), {}
    while pending:
        value = pending.pop()
        if id(value) in seen:
            continue
        seen[id(value)] = value  # keeps the object alive, so that its ID isn't reused
        if isinstance(value, str):
            yield value
        elif isinstance(value, CodeType):
            yield value
            pending += value.co_consts
        elif isinstance(value, FunctionType):
            pending += [value.__code__, getattr(value, "__wrapped__", None), *_globals_used(value)]
        elif isinstance(value, _CONTAINERS):
            items = [*value, *value.values()] if isinstance(value, dict) else list(value)
            function_names = [item.__name__ for item in items if isinstance(item, FunctionType)]
            pending += items + function_names  # a method in a dispatch table counts as mentioned
        elif isinstance(value, property):
            pending += [value.fget, value.fset]
        elif isinstance(value, staticmethod | classmethod):
            pending.append(value.__func__)


def _globals_used(function: FunctionType) -> Iterator[Any]:
    for name in function.__code__.co_names:
        value = function.__globals__.get(name)
        is_sibling = isinstance(value, FunctionType) and value.__globals__ is function.__globals__
        if is_sibling or isinstance(value, (str, *_CONTAINERS)):
            yield value


def names_in(values: Iterable[Any]) -> set[str]:
    """Return every attribute name, global name, and string that's reachable from `values`."""
    names: set[str] = set()
    for item in reachable(values):
        names.update([item] if isinstance(item, str) else item.co_names)
    return names


def strings_in(values: Iterable[Any]) -> set[str]:
    return {item for item in reachable(values) if isinstance(item, str)}


def assigned_attributes(values: list[Any]) -> set[str]:
    """Return the attributes that this code may set. In code that sets attributes dynamically, any string counts."""
    codes = [item for item in reachable(values) if isinstance(item, CodeType)]
    names = {op.argval for code in codes for op in dis.get_instructions(code) if op.opname == "STORE_ATTR"}
    dynamic = [code for code in codes if {"setattr", "vars", "__dict__"} & set(code.co_names)]
    return names | strings_in(dynamic)


def closest_name(name: str, known: Iterable[str], cutoff: float = 0.66) -> str:
    """Return the known name that `name` is most likely a misspelling of, or "". `cutoff` is the minimum similarity."""
    from difflib import get_close_matches

    by_lowercase = {candidate.lower(): candidate for candidate in sorted(known)}
    matches = get_close_matches(name.lower(), by_lowercase, n=1, cutoff=cutoff)
    return by_lowercase[matches[0]] if matches else ""
