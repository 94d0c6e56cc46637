"""One view of all containers and objects, so that deltas don't need a case for each class."""

from __future__ import annotations

import enum
from collections import OrderedDict, defaultdict, deque
from collections.abc import Iterable
from functools import cache
from typing import Any

# A sequence has items. A mapping has keys and items, and so does an object: its attribute names and values.
ATOM, SEQUENCE, MAPPING, OBJECT, SET, OPAQUE = "atom", "sequence", "mapping", "object", "set", "opaque"
ATOMS = frozenset({type(None), bool, int, str, bytes})
_BASES = (tuple, list, deque, OrderedDict, dict, set, frozenset)


@cache
def shape(kind: type) -> str:
    """How to take a value of this class apart. An opaque value is only copied and stored as a whole."""
    if kind in ATOMS or kind is float or issubclass(kind, enum.Enum):
        return ATOM
    if issubclass(kind, tuple | list | deque):
        return SEQUENCE
    if issubclass(kind, dict):
        return MAPPING
    if kind is set or kind is frozenset:
        return SET
    return OPAQUE


@cache
def base(kind: type) -> Any:
    """The built-in container that `kind` extends. We call its methods, because a subclass may override them."""
    return next((container for container in _BASES if issubclass(kind, container)), object)


@cache
def is_frozen(kind: type) -> bool:
    """Whether a value of this class can't change as long as its parts don't."""
    return issubclass(kind, tuple | frozenset)


def settings(value: Any) -> tuple[Any, ...]:
    """Everything about `value` except its keys and items."""
    return type(value), value.maxlen if isinstance(value, deque) else None, getattr(value, "default_factory", None)


def split(value: Any) -> tuple[list[Any] | None, list[Any]]:
    """New lists of the keys (None for a sequence or a set) and the items."""
    container = base(type(value))
    if issubclass(container, dict):
        return list(container.keys(value)), list(container.values(value))
    return None, list(container.__iter__(value))


def join(template: Any, keys: Iterable[Any] | None, items: list[Any]) -> Any:
    """The reverse of `split`: a value with the settings of `template`. It may keep `items`."""
    kind = type(template)
    container = base(kind)
    if kind is list:
        return items
    if container is tuple or container is frozenset:
        return container.__new__(kind, items)
    value = container.__new__(kind)
    if container is deque:
        deque.__init__(value, items, template.maxlen)
    elif keys is None:
        container.__init__(value, items)
    elif container is dict:
        dict.update(value, zip(keys, items, strict=True))
    else:
        for key, item in zip(keys, items, strict=True):
            OrderedDict.__setitem__(value, key, item)
    if isinstance(template, defaultdict):
        value.default_factory = template.default_factory
    return value
