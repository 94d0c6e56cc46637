"""Keys, values, and results in the form that the checkers need: immutable, hashable, and compared by value."""

from collections import deque
from enum import Enum
from typing import Any

from faultlab.sim.parts import ENUM, NAME, OBJECT, STANDARD_TYPE, TUPLE, Described, layout, short_name, take_apart
from faultlab.sim.plain import literal, plain
from faultlab.sim.standins import put_together
from faultlab.sim.text import readable

_ATOMS = frozenset({type(None), bool, int, float, str, bytes})


def frozen(value: Any) -> Any:
    """Return an immutable snapshot of a value. Raises TypeError if a node couldn't send it, as with a lock.

    A list or deque becomes a tuple, a set becomes a sorted tuple, and a dict becomes a sorted tuple of pairs. A
    bytearray becomes bytes. Named tuples and immutable values keep their types. Other objects become `Frozen`."""
    kind = type(value)
    if kind in _ATOMS:
        return value
    if kind is tuple or kind is list:
        return tuple([item if type(item) in _ATOMS else frozen(item) for item in value])
    if kind is Frozen or isinstance(value, Enum | int | float | str | bytes):
        return value
    if isinstance(value, dict):
        return tuple(sorted(((frozen(key), frozen(item)) for key, item in value.items()), key=literal))
    if isinstance(value, set):
        return tuple(sorted(map(frozen, value), key=literal))
    if isinstance(value, frozenset):
        return frozenset(map(frozen, value))
    if isinstance(value, bytearray):
        return bytes(value)
    parts = take_apart(value)
    if parts.form == TUPLE:
        return put_together(parts._replace(attributes={name: frozen(x) for name, x in parts.attributes.items()}))
    if isinstance(value, list | tuple | deque):
        return tuple(map(frozen, value))
    return value if _is_frozen(value) else Frozen(value)


def comparable(initial: Any) -> Any:
    """Freeze an initial value so that it can be compared with results. One that can't be frozen is returned as is."""
    try:
        return frozen(initial)
    except TypeError:
        return initial


def _is_frozen(value: Any) -> bool:
    """Whether a value is deeply immutable, and already hashes and compares by value."""
    kind: Any = type(value)
    if isinstance(value, Enum | int | float | str | bytes | None):
        return True
    if isinstance(value, tuple | frozenset):
        return all(map(_is_frozen, value))
    form, _kind, _args, attributes = take_apart(value)
    if form == STANDARD_TYPE:
        return kind.__hash__ not in (None, object.__hash__)
    return form == NAME or (form == OBJECT and layout(kind).frozen and all(map(_is_frozen, attributes.values())))


class Frozen(Described):
    """A read-only copy of an object that's mutable, compared by identity, or a stand-in (`sim/standins.py`).

    It equals any object with the same class name and attributes. For a specification, it acts like the original:
    `isinstance`, class patterns, attributes (frozen as well), and methods all work."""

    __slots__ = ("_attributes", "_copy", "_hash", "_key", "_parts")

    def __init__(self, value: Any) -> None:
        self._copy = plain(value)
        self._parts = form, kind, args, attributes = take_apart(self._copy)
        self._attributes = {name: frozen(item) for name, item in attributes.items()}
        self._key = form, short_name(kind), frozen(args), tuple(self._attributes.items())
        # These are the hashes of a real enum member and a real frozen dataclass, which a stand-in has to match.
        self._hash = hash(attributes["name"] if form == ENUM else tuple(self._attributes.values()))

    @property  # type: ignore[misc]
    def __class__(self) -> type:  # `isinstance` and class patterns fall back on this
        return type(self._copy)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        return self._attributes[name] if name in self._attributes else getattr(self._copy, name)

    def __eq__(self, other: object) -> bool:
        if type(other) is Frozen:
            return self._key == other._key
        _form, class_name, _args, _attributes = self._key
        return type(other).__name__ == class_name and self._key == Frozen(other)._key

    def __hash__(self) -> int:
        return self._hash

    def __repr__(self) -> str:
        return readable(self._copy)

    def __reduce_ex__(self, protocol: Any) -> tuple[Any, ...]:
        return frozen, (self._copy,)


def shown(value: Any) -> str:
    """Format a value for display, without memory addresses if possible."""
    try:
        return repr(value) if type(value) in _ATOMS else readable(value)
    except TypeError, ValueError, RecursionError:
        return repr(value)
