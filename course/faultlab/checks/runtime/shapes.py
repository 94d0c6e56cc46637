"""Inspects and serializes a learner's values by content, regardless of class. This file is copied into the sandbox."""

import binascii
import gc
import marshal
from collections import deque
from typing import Any

from faultlab.sim.codec import Classes, pack, unpack
from faultlab.sim.compact import BYTES_MAX, Cache, is_simple
from faultlab.sim.parts import CONTENTS, ENUM, OBJECT, take_apart
from faultlab.sim.text import fingerprint

_SCALARS = frozenset({type(None), bool, int, float, str, bytes})
_BUILT_IN = _SCALARS | {list, tuple, set, frozenset, dict}
_STEP_BYTES_MAX = 10_000
_STEP_TYPES = _BUILT_IN - {frozenset}  # `_unpack_step` can't refill a frozenset in a fixed order
_SET_CODE = marshal.dumps(set(), 2)[:1]  # marshal's type byte; data without it can't contain a set
# Marshaled values whose types have already been checked. The check costs more than marshaling, so it's cached.
_known_simple: Cache[bytes, bool] = Cache()


def bare(value: Any) -> Any:
    """Convert a value to the equivalent built-in types, to compare it with the format in a contract.

    A named tuple becomes a tuple, a deque a list, a defaultdict a dict, and a `StrEnum` member a string. Keys and set
    elements already equal their built-in form, so they stay as they are, and so does any other object."""
    if type(value) in _SCALARS:
        return value
    if isinstance(value, tuple):
        return tuple([item if type(item) in _SCALARS else bare(item) for item in value])
    if isinstance(value, (list, deque)):
        return [item if type(item) in _SCALARS else bare(item) for item in value]
    if isinstance(value, dict):
        return {key: bare(item) for key, item in value.items()}
    return next((CONTENTS[base](value) for base in (set, str, int, float) if isinstance(value, base)), value)


def fields_of(value: Any) -> dict[str, Any]:
    """Return the fields of a dataclass or a helper object, in order, or {} for any other value."""
    if type(value) in _BUILT_IN:
        return {}
    form, _kind, contents, attributes = take_apart(value)
    return attributes if form == OBJECT and not contents else {}


def member_of(value: Any) -> tuple[str, Any] | None:
    """Return the name and value of an enum member, or None for any other value."""
    if type(value) in _BUILT_IN:
        return None
    form, _kind, _contents, attributes = take_apart(value)
    return (attributes["name"] or "", attributes["value"]) if form == ENUM else None


def marshaled(value: Any) -> bytes | None:
    """Return the value in `marshal` format, or None if that would lose a type. This is much faster than the codec."""
    return _marshaled(value, _BUILT_IN)


def _marshaled(value: Any, allowed_types: frozenset[type]) -> bytes | None:
    try:
        data = marshal.dumps(value, 2)  # version 2 doesn't record which objects are shared
    except ValueError:
        return None
    if data in _known_simple:
        return data
    if len(data) <= BYTES_MAX and is_simple(value):
        _known_simple.add(data, True)
        return data
    # marshal silently writes anything with a buffer, such as a bytearray, as bytes, so check every type.
    # There are no cycles, or `dumps` would have failed.
    level = [value]
    while level:
        if not allowed_types.issuperset(map(type, level)):
            return None
        level = gc.get_referents(*level)
    return data


def exact_key(value: Any) -> bytes | str:
    """Return a cache key that, unlike `==` and `repr`, reflects every type, every attribute, and dict order."""
    return marshaled(value) or fingerprint(value, dict_order=True)


def _pack_step(step: Any, room: list[int]) -> Any:
    """`pack` for a step on its way to the learner's code. Small, built-in data skips the codec."""
    data = _marshaled(step, _STEP_TYPES)
    if data is None or len(data) > min(room[0], _STEP_BYTES_MAX):
        return pack(step, room)
    room[0] -= len(data)
    return binascii.b2a_base64(data, newline=False).decode()


def _unpack_step(data: Any, classes: Classes) -> Any:
    """The inverse of `_pack_step`. `marshal` trusts its input, so never use this on what a sandbox sends."""
    if type(data) is not str:
        return unpack(data, classes)
    raw = binascii.a2b_base64(data)
    step = marshal.loads(raw)
    # A set's order depends on how it was filled, so fill it as the codec does.
    level = [step] if _SET_CODE in raw else []
    while level:
        for value in level:
            if type(value) is set and len(value) > 1:
                items = sorted(value, key=lambda item: repr(item if type(item) is str else pack(item)))
                value.clear()
                value.update(items)
        level = gc.get_referents(*level)
    return step
