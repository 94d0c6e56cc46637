"""The wire format for everything that a node stores or sends: over the grader's pipe, over TCP, and on disk.

    data = pack(value)                    # JSON data
    unpack(data, Classes(Raft))           # the value, with its real classes
    unpack(data)                          # the value, with inert stand-ins (`sim/standins.py`)

None, bools, strings, and ordinary numbers are themselves. Everything else is an array that starts with a tag:

    ["l", ...]  ["t", ...]  ["s", ...]    a list, a tuple, a set
    ["d", key, value, ...]                a dict, in its own order
    ["f", "inf"]  ["i", hex]  ["b", base64]
    ["o", form, name, number of args, *args, attribute, value, ...]     see `sim/parts.py`

Without `classes`, `unpack` is safe for untrusted data: it doesn't import, unpickle, or run anything.
"""

import base64
import itertools
import math
from collections import OrderedDict
from collections.abc import Collection
from types import MethodType
from typing import Any

from faultlab.sim import parts as forms
from faultlab.sim.classes import Classes, name_of
from faultlab.sim.messages import Message, english
from faultlab.sim.parts import Parts, Unsupported, layout, take_apart
from faultlab.sim.plain import is_builtin, objects_in
from faultlab.sim.standins import from_untrusted, put_together
from faultlab.sim.text import NAN

PACK_DEPTH_MAX = 64  # a value can be 60 levels deep, and an outcome wraps it in a few more
PACK_ROOM = 1_000_000  # the usual size limit, in characters (see `pack`)
INT_BITS_MAX = 4_096
TOO_LARGE_NUMBER = "a number with more than a thousand digits is too large to be looked at"
KEYS_MAX = 10_000  # per set or dict, unless they're all strings, whose hashes are randomized
# Each name costs a new stand-in class, and each collision costs a comparison in Python.
NAMES_MAX = 500
COLLISIONS_MAX = 100

_TAGS: dict[type, str] = {list: "l", tuple: "t", set: "s", dict: "d"}
_ATOMS = frozenset({type(None), bool, int, float, str})
_INFINITE = {"inf": math.inf, "-inf": -math.inf}


class NotPlain(ValueError):
    """A value is unsupported, too deep, or too large to be packed."""


def pack(value: Any, room: list[int] | None = None) -> Any:
    """Convert a value to JSON data, with sets in the same order in every process. Raises `NotPlain` if it can't.

    `room` is a one-item list with the approximate number of characters available, and is reduced by the amount used.
    It also enables the limits for untrusted data (`INT_BITS_MAX` and `KEYS_MAX`). Without it, only depth is limited."""
    budget: list[Any] = [math.inf] if room is None else room
    packed = _pack([value], budget, depth=-1)  # `_pack` takes only containers, so the value goes in a list
    if budget[0] < 0:
        raise NotPlain("it is too large to be looked at")
    return packed[1]  # without the list's tag


def _pack(container: Any, room: list[Any], depth: int) -> list[Any]:
    container_type, size = type(container), len(container)
    room[0] -= 4 * size + 4  # an estimate for the tag, the punctuation, and small items
    if depth > PACK_DEPTH_MAX or room[0] < 0:
        raise NotPlain("it is too deep or too large to be looked at")
    packed: list[Any] = [_TAGS[container_type]]
    if size > KEYS_MAX and container_type in (dict, set):
        _limit_keys(container, room)
    items = itertools.chain.from_iterable(container.items()) if container_type is dict else container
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
            packed.append(_pack_item(item, room, depth + 1))
    if container_type is set:
        packed[1:] = sorted(packed[1:], key=repr)
    return packed


def _limit_keys(keys: Collection[Any], room: list[Any]) -> None:
    if room[0] != math.inf and not _all_strings(keys):
        raise NotPlain(f"more than {KEYS_MAX} elements of a set, or keys of a dict, that are not texts")


def _pack_item(item: Any, room: list[Any], depth: int) -> Any:
    kind = type(item)
    if kind is int and item.bit_length() > INT_BITS_MAX:
        if room[0] != math.inf:
            raise NotPlain(TOO_LARGE_NUMBER)
        return ["i", hex(item)]
    if kind is float and not math.isfinite(item):
        if math.isnan(item):
            raise NotPlain(NAN)
        return ["f", repr(item)]
    if kind in _ATOMS:
        return item
    if kind is bytes:
        text = base64.b64encode(item).decode()
        room[0] -= len(text)
        return ["b", text]
    if kind is Message:
        room[0] -= len(item)
        return english(item)
    try:
        form, definition, args, attributes = take_apart(item)
    except Unsupported as error:
        raise NotPlain(str(error)) from None
    if kind is OrderedDict and len(item) > KEYS_MAX:
        _limit_keys(item, room)
    if form == forms.METHOD:
        definition = "method"
    name = definition if type(definition) is str else name_of(definition)
    packed = _pack([form, name, len(args), *args, *itertools.chain.from_iterable(attributes.items())], room, depth)
    packed[0] = "o"
    return packed


def unpack(data: Any, classes: Classes | None = None, *, trusted: bool = False) -> Any:
    """The inverse of `pack`. Raises ValueError if the data is malformed.

    A class that `classes` doesn't know becomes a stand-in. Passing `classes` or `trusted` lifts the limits for
    untrusted data, so that everything packed without `room` can be read."""
    reader = _Reader(classes, trusted=trusted or classes is not None)
    try:
        return _unpack(["l", data], reader, depth=-1)[0]
    except ValueError:
        raise
    except Exception as error:  # with real classes, this includes whatever their `__hash__` raises
        raise ValueError(f"malformed data ({type(error).__name__}: {str(error)[:80]})") from error


def has_stand_ins(value: Any) -> bool:
    if is_builtin(value):
        return False
    return any(type(parts.kind) is str and parts.form not in (forms.OWN, forms.METHOD) for parts in objects_in(value))


def revived(value: Any, classes: Classes) -> Any:
    """Replace the stand-ins in a value with real objects, wherever `classes` has the class."""
    return unpack(pack(value), classes) if has_stand_ins(value) else value


def _unpack(data: Any, reader: "_Reader", depth: int) -> Any:
    if type(data) is not list or depth > PACK_DEPTH_MAX + 1:
        raise ValueError("malformed data: it's nested too deeply, or wasn't made by pack")
    tag = data[0]
    values = data[1:]
    # This is the hottest loop in judging a protocol, and most containers are too small to repay a comprehension.
    position = 0
    for item in values:
        if type(item) not in _ATOMS:
            values[position] = _unpack(item, reader, depth + 1)
        position += 1  # noqa: SIM113
    if tag == "t":
        return tuple(values)
    if tag == "l":
        return values
    if tag == "d":
        if not values:  # a shortcut for a common case
            return {}
        return dict(zip(reader.checked_keys(values[::2]), values[1::2], strict=True))
    if tag == "s":
        return set(reader.checked_keys(values))
    if tag == "o":
        return reader.read_object(*values)
    (text,) = values
    if tag == "f":
        return _INFINITE[text]
    if tag == "b" and type(text) is str:
        return base64.b64decode(text, validate=True)
    if tag == "i" and reader.trusted:
        return int(text, 16)
    raise ValueError("malformed data: unknown tag")


class _Reader:
    __slots__ = ("classes", "kinds", "trusted")

    def __init__(self, classes: Classes | None, trusted: bool) -> None:
        self.classes, self.trusted = classes, trusted
        self.kinds: dict[tuple[Any, ...], Any] = {}  # each class seen so far, or None for a stand-in

    def checked_keys(self, keys: list[Any]) -> list[Any]:
        """Validate and return the keys of a dict or set. Keys that are crafted to collide would take quadratic time."""
        if len(keys) > COLLISIONS_MAX and not self.trusted:
            if len(keys) > KEYS_MAX and not _all_strings(keys):
                raise ValueError("too many keys")
            # Only objects are compared in Python, so skip this check if there haven't been any.
            if self.kinds and len(keys) - len(set(map(hash, keys))) > COLLISIONS_MAX:
                raise ValueError("too many keys with the same hash")
        return keys

    def read_object(self, form: Any, name: Any, count: Any, *items: Any) -> Any:
        """Build an object from an "o" array: `count` arguments, then alternating attribute names and values."""
        is_valid_count = type(count) is int and 0 <= count <= len(items)
        if form not in forms.FORMS or type(name) is not str or not is_valid_count:
            raise ValueError("malformed data: invalid object header")
        args, attribute_names = items[:count], items[count::2]
        if not _all_strings(attribute_names):
            raise ValueError("malformed data: an attribute name must be a string")
        parts = Parts(form, name, args, dict(zip(attribute_names, items[count + 1 :: 2], strict=True)))
        key = (form, name, type(args[0]) if args and form in (forms.OBJECT, forms.ENUM) else None)
        if key not in self.kinds:
            if len(self.kinds) >= NAMES_MAX and not self.trusted:
                raise ValueError(f"more than {NAMES_MAX} different classes")
            self.kinds[key] = _real_kind(form, name, attribute_names, self.classes)
        if form == forms.STANDARD_TYPE and name == "OrderedDict":
            if not all(type(pair) is tuple for pair in args[0]):
                raise ValueError("malformed data: an OrderedDict must consist of pairs")
            self.checked_keys([pair[0] for pair in args[0]])
        kind = self.kinds[key]
        return from_untrusted(parts) if kind is None else put_together(parts._replace(kind=kind))


def _real_kind(form: str, name: str, attribute_names: Collection[str], classes: Classes | None) -> Any:
    """Look up a class or function, or return None. Raises ValueError if its form doesn't match the data."""
    if classes is None or form == forms.OWN:
        return None
    if form == forms.METHOD:
        return MethodType
    kind = classes.find(name)
    if kind is None and form == forms.FUNCTION:
        return classes.find_recompiled(name, captured=attribute_names)
    if kind is None or form == forms.NAME:
        return kind
    if form == forms.FUNCTION and hasattr(kind, "__code__"):
        return kind
    if isinstance(kind, type) and layout(kind).form == form:
        return kind
    if ":" not in name:  # a trace has only short names, and a node's own class may be called Logger or Counter
        return None
    raise ValueError(f"the data doesn't match the definition of {name}")


def _all_strings(keys: Collection[Any]) -> bool:
    return all(type(key) is str for key in keys)
