"""Reading a learner's values by their contents, whatever classes hold them. This file is copied into the sandbox."""

from __future__ import annotations

import gc
import marshal
from collections import deque
from typing import Any

from faultlab.sim.parts import CONTENTS, ENUM, OBJECT, take_apart
from faultlab.sim.text import fingerprint

_SCALARS = frozenset({type(None), bool, int, float, str, bytes})
_BUILT_IN = _SCALARS | {list, tuple, set, frozenset, dict}


def bare(value: Any) -> Any:
    """The value with built-in types in place of their equivalents, for comparing it with the format in a contract.

    A named tuple becomes a tuple, a deque a list, a defaultdict a dict, and a `StrEnum` member a string. Keys and set
    elements already equal their built-in form, so they stay as they are, and so does any other object.
    """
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
    """The fields of a dataclass or a helper object, in order. Empty for any other value."""
    if type(value) in _BUILT_IN:
        return {}
    form, _kind, contents, attributes = take_apart(value)
    return attributes if form == OBJECT and not contents else {}


def member_of(value: Any) -> tuple[str, Any] | None:
    """The name and value of an enum member, or None for any other value."""
    if type(value) in _BUILT_IN:
        return None
    form, _kind, _contents, attributes = take_apart(value)
    return (attributes["name"] or "", attributes["value"]) if form == ENUM else None


def marshaled(value: Any) -> bytes | None:
    """The value in `marshal` format, or None if that would lose a type. It's many times faster than the codec."""
    try:
        data = marshal.dumps(value, 2)  # version 2 doesn't record which objects are shared
    except ValueError:
        return None
    # marshal silently writes anything with a buffer, such as a bytearray, as bytes. It has ruled out cycles.
    level = [value]
    while level:
        if not _BUILT_IN.issuperset(map(type, level)):
            return None
        level = gc.get_referents(*level)
    return data


def exact_key(value: Any) -> bytes | str:
    """A cache key for a value. Unlike `==` and `repr`, it sees every type, every attribute, and the order of a dict."""
    return marshaled(value) or fingerprint(value, dict_order=True)
