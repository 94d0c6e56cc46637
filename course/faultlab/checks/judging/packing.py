"""A compact JSON form of plain data, for the steps of nodes. Both ends of the grader's pipe use it."""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection
from typing import Any

# Plain data can be 60 levels deep, and an outcome wraps it in a few more.
PACK_DEPTH_MAX = 64
PACK_ROOM = 1_000_000
INT_BITS_MAX = 4_096
TOO_LARGE_NUMBER = "a number with more than a thousand digits is too large to be looked at"
KEYS_MAX = 10_000


class NotPlain(ValueError):
    """A value is too deep or too large to cross."""


def pack(value: Any, room: list[int]) -> Any:
    """Plain data as JSON in which each container is one array with a tag, for a third of the depth of `encode`.

    `room` holds how many characters there is room for, about, and how many are left afterwards. NotPlain for what is
    too deep, too large, or no plain data. Sets go in an order that does not depend on the process.
    """
    packed = _pack([value], room, -1)
    if room[0] < 0:
        raise NotPlain("it is too large to be looked at")
    return packed[1]


def _pack(container: Any, room: list[int], depth: int) -> list[Any]:
    kind = type(container)
    room[0] -= 4 * len(container) + 4
    if depth > PACK_DEPTH_MAX or room[0] < 0:
        raise NotPlain("it is too deep or too large to be looked at")
    packed: list[Any] = [_TAGS[kind]]
    items = container
    if kind is dict or kind is set:
        if len(container) > KEYS_MAX and not _few_or_texts(container):
            raise NotPlain(f"more than {KEYS_MAX} elements of a set, or keys of a dict, that are not texts")
        items = itertools.chain.from_iterable(container.items()) if kind is dict else sorted(container, key=repr)
    for item in items:
        kind = type(item)
        if kind is str:
            room[0] -= len(item)
            packed.append(item)
        elif kind in _TAGS:
            packed.append(_pack(item, room, depth + 1))
        elif item is None or (kind is int and 0 <= item < 2**30):  # the common cases, without a call
            packed.append(item)
        else:
            packed.append(_pack_atom(item))
    return packed


def _pack_atom(item: Any) -> Any:
    kind = type(item)
    if kind is int and item.bit_length() > INT_BITS_MAX:
        raise NotPlain(TOO_LARGE_NUMBER)
    if kind is float and not math.isfinite(item):
        if math.isnan(item):
            raise NotPlain("NaN is not plain data: it is not even equal to itself")
        return ["f", repr(item)]
    if kind not in _ATOMS:
        raise NotPlain(f"{kind.__name__} is not plain data")
    return item


def unpack(data: Any) -> Any:
    """What `pack` packed. LookupError, TypeError or ValueError for anything else."""
    if type(data) is not list:
        if type(data) not in _ATOMS:
            raise ValueError("not packed by pack")
        return data
    tag = data[0]
    if tag == "f":
        return _INFINITE[data[1]]
    values = data[1:]
    # This is the hottest loop in judging a protocol, and most containers are too small to repay a comprehension.
    position = 0
    for item in values:
        if type(item) not in _ATOMS:
            values[position] = unpack(item)
        position += 1  # noqa: SIM113
    if tag == "t":
        return tuple(values)
    if tag == "l":
        return values
    if tag == "d":
        return dict(zip(_keys(values[::2]), values[1::2], strict=True))
    if tag == "s":
        return set(_keys(values))
    raise ValueError("not packed by pack")


def _keys(values: list[Any]) -> list[Any]:
    if len(values) > KEYS_MAX and not _few_or_texts(values):
        raise ValueError("too many keys")
    return values


def _few_or_texts(keys: Collection[Any]) -> bool:
    # Numbers can be chosen so that all of them fall into one place of a hash table, and each costs a walk past all.
    return len(keys) <= KEYS_MAX or all(type(key) is str for key in keys)


_TAGS: dict[type, str] = {list: "l", tuple: "t", set: "s", dict: "d"}
_ATOMS = frozenset({type(None), bool, int, float, str})
_INFINITE = {"inf": math.inf, "-inf": -math.inf}
