"""One view of all containers and objects, so that deltas and versions don't need a case for each class.

A sequence or a set has items, and a mapping has keys and items. An object is a mapping too: its keys are the positions
of its `Parts.args`, followed by its attribute names. Anything else is a leaf, which is only stored as a whole.
"""

from collections import OrderedDict
from collections.abc import Iterator
from itertools import chain
from typing import Any

from faultlab.sim import parts
from faultlab.sim.messages import Message
from faultlab.sim.standins import StandIn, put_together

LEAF, SEQUENCE, SET, MAPPING, OBJECT = "leaf", "sequence", "set", "mapping", "object"
ATOMS = frozenset({type(None), bool, int, str, bytes})
_SHAPES = {list: SEQUENCE, tuple: SEQUENCE, set: SET, frozenset: SET, dict: MAPPING, OrderedDict: MAPPING}


@parts.per_class
def shape(kind: Any) -> str:
    if kind in _SHAPES:
        return _SHAPES[kind]
    if kind in ATOMS or kind in (float, Message):
        return LEAF
    has_parts = issubclass(kind, StandIn) or parts.layout(kind).form in (parts.OBJECT, parts.TUPLE, parts.STANDARD_TYPE)
    return OBJECT if has_parts else LEAF


def is_frozen(kind: type) -> bool:
    """Return whether a container or object of this class can't change as long as its items don't."""
    return kind in (tuple, frozenset) or (shape(kind) == OBJECT and parts.layout(kind).frozen)


def same_class(left: Any, right: Any) -> bool:
    """Return whether two values have the same class.

    Stand-ins for different classes can share a type, so they're compared by name. Each sentinel is its own class."""
    if type(left) is not type(right):
        return False
    if isinstance(left, StandIn):
        return (left._parts.form, left._parts.kind) == (right._parts.form, right._parts.kind)
    return not parts.compares_by_identity(type(left)) or parts.SENTINELS.name(left) == parts.SENTINELS.name(right)


def split(value: Any) -> tuple[list[Any] | None, list[Any]]:
    """Return the keys (None for a sequence or a set) and the items. A list's items are the list itself, not a copy."""
    if type(value) is list:
        return None, value
    if type(value) not in _SHAPES:
        _form, _kind, args, attributes = parts.take_apart(value)
        return [*range(len(args)), *attributes], [*args, *attributes.values()]
    return (list(value), list(value.values())) if isinstance(value, dict) else (None, list(value))


def join(template: Any, keys: list[Any] | None, items: list[Any]) -> Any:
    """Reverse `split`, building a value of the same class as `template`. The result may share `items`."""
    kind = type(template)
    if keys is None:
        return items if kind is list else kind(items)
    if kind in _SHAPES:
        return kind(zip(keys, items, strict=True))
    arg_count = sum(type(key) is int for key in keys)  # Positions come before attribute names.
    attributes = dict(zip(keys[arg_count:], items[arg_count:], strict=True))
    return put_together(parts.take_apart(template)._replace(args=tuple(items[:arg_count]), attributes=attributes))


def columns(kind: Any, values: list[Any]) -> Iterator[list[Any]]:
    """Yield the contents of many containers or objects of one class, as a few flat lists.

    For common classes, the loops run in C. Sizes come first, so a comparison can stop before a large copy."""
    if kind in _SHAPES:
        yield list(map(len, values))
        yield list(chain.from_iterable(values))
        if issubclass(kind, dict):
            yield list(chain.from_iterable(map(kind.values, values)))
        return
    form, base, slots, _frozen = parts.layout(kind)
    if form == parts.STANDARD_TYPE or base not in (None, tuple) or issubclass(kind, StandIn):
        yield from _columns_of_parts(values)
        return
    if parts.compares_by_identity(kind):
        yield list(map(parts.SENTINELS.name, values))
    try:
        fields = [list(map(slot.__get__, values)) for slot in slots.values()]
    except AttributeError:  # a slot without a value
        yield from _columns_of_parts(values)
        return
    yield from fields
    if base is tuple:
        yield list(map(tuple.__len__, values))
        yield list(chain.from_iterable(map(tuple.__iter__, values)))
    if kind.__dictoffset__:  # Its instances have a __dict__.
        yield from columns(dict, list(map(vars, values)))


def _columns_of_parts(values: list[Any]) -> Iterator[list[Any]]:
    yield from map(list, zip(*map(parts.take_apart, values), strict=True))
