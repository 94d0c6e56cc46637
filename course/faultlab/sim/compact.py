"""A faster wire format for a step's outcome, as long as it's small, built-in data. Anything else uses `codec.pack`.

Most steps leave their node's state alone and send a message that has been sent before. So each container crosses as a
JSON string of its own, which lets both sides cache the conversion. The two caches are independent: a message never
refers to what the other side has cached.

    outcome     {"fields": state, "disk": state, "effects": [[item, ...], ...]}
    state       {name: item}, or None if it's the same as before the step
    item        a scalar, [JSON text of the packed value], or in a state, [] for a value that hasn't changed
"""

import gc
import json
import marshal
import math
from collections.abc import Iterable
from typing import Any, NamedTuple, NoReturn, TypeVar

from faultlab.sim.codec import PACK_DEPTH_MAX, PACK_ROOM, _Reader, _unpack, pack
from faultlab.sim.plain import Plain

# These are far below the codec's limits, so the codec alone decides what's too large or too deep.
BYTES_MAX = 20_000
DEPTH_MAX = 30
CACHE_BYTES_MAX = 2_000_000
_SCALARS = frozenset({type(None), bool, int, float, str})
_SIMPLE_TYPES = _SCALARS | {list, tuple, set, dict}  # not bytes, because marshal writes a bytearray the same way

_Key = TypeVar("_Key", str, bytes)
_Value = TypeVar("_Value")


class Cache(dict[_Key, _Value]):
    _size = 0  # the total length of the keys; when it passes the limit, the whole cache is cleared

    def add(self, key: _Key, value: _Value) -> _Value:
        self._size += len(key)
        if self._size > CACHE_BYTES_MAX:
            self.clear()
            self._size = len(key)
        self[key] = value
        return value


def _cache_key(value: Plain) -> bytes:
    """Return a cache key that reflects types and dict order. Raises ValueError for large or non-built-in data."""
    key = marshal.dumps(value, 2)  # version 2 doesn't record which objects are shared
    if len(key) > BYTES_MAX:
        raise ValueError("too large")
    return key


def is_simple(value: Plain) -> bool:
    """Whether a value that can be marshaled is shallow, and comes back with exactly the same types."""
    level = [value]
    for _depth in range(DEPTH_MAX):
        if not _SIMPLE_TYPES.issuperset(map(type, level)):
            return False
        level = gc.get_referents(*level)  # the items of every container at this depth, in one C call
        if not level:
            return True
    return False


class Encoded(NamedTuple):
    data: Any  # a state or a list of effects, in the wire format
    size: int  # approximate, in bytes


class Encoder:
    """Encodes outcomes, or raises ValueError if one needs the full codec. Results are cached, so don't modify them."""

    def __init__(self) -> None:
        self._items: Cache[bytes, list[str]] = Cache()  # single values
        self._encoded: Cache[bytes, Encoded] = Cache()  # whole states and lists of effects

    def outcome(self, outcome: Any) -> tuple[Encoded, Encoded, Encoded]:
        if type(outcome) is not dict or outcome.keys() != {"fields", "disk", "effects"}:
            raise ValueError("not a successful step")
        return self._state(outcome["fields"]), self._state(outcome["disk"]), self._effects(outcome["effects"])

    def _state(self, state: dict[str, Plain]) -> Encoded:
        key = _cache_key(state)
        if cached := self._encoded.get(key):
            return cached
        if type(state) is not dict or not {str}.issuperset(map(type, state)):
            raise ValueError("not a state")
        items = dict(zip(state, self._encode_items(state.values()), strict=True))
        return self._encoded.add(key, Encoded(items, len(key)))

    def _effects(self, effects: list[Plain]) -> Encoded:
        key = _cache_key(effects)
        if cached := self._encoded.get(key):
            return cached
        if type(effects) is not list or not {tuple}.issuperset(map(type, effects)):
            raise ValueError("not a list of effects")
        return self._encoded.add(key, Encoded(list(map(self._encode_items, effects)), len(key)))

    def _encode_items(self, values: Iterable[Plain]) -> list[Any]:
        items = []
        for value in values:
            kind = type(value)
            # Large and non-finite numbers fall through to the codec, which checks them.
            if kind is str or value is None or (kind in _SCALARS and -(2**30) < value < 2**30):
                items.append(value)
            elif cached := self._items.get(key := marshal.dumps(value, 2)):
                items.append(cached)
            elif not is_simple(value):
                raise ValueError("not simple data")
            else:
                items.append(self._items.add(key, [_to_json(pack(value, [PACK_ROOM]))]))
        return items


def changes(new: dict[str, Any], old: dict[str, Any] | None) -> dict[str, Any] | None:
    """Return an encoded state, leaving out what the receiver already has from `old`."""
    if new is old:
        return None
    if not old:
        return new
    return {name: [] if type(item) is list and item == old.get(name) else item for name, item in new.items()}


def has_set(states: list[dict[str, Any]]) -> bool:
    return b'["s"' in marshal.dumps(states, 2)  # finds the codec's tag for a set, without walking the data


class Decoder:
    """Decodes outcomes. Like `codec.unpack`, it's safe for untrusted data. Results are cached, so don't modify them."""

    def __init__(self) -> None:
        self._values: Cache[str, Plain] = Cache()

    def state(self, data: Any, before: dict[str, Plain]) -> dict[str, Plain]:
        if data is None:
            return before
        if type(data) is not dict:
            raise ValueError("a state must be a dict")
        state = dict(data)
        for name, item in data.items():
            if type(item) not in _SCALARS:
                state[name] = self._value(item) if item else before[name]  # [] means unchanged
        return state

    def effect(self, data: Any) -> tuple[Plain, ...]:
        """Only the last item is decoded. The caller must check that the others are strings."""
        return tuple(data) if type(data[-1]) in _SCALARS else (*data[:-1], self._value(data[-1]))

    def _value(self, item: Any) -> Plain:
        (text,) = item
        value = self._values.get(text)
        if value is None:
            packed, _end = _from_json(text)
            # `_unpack` takes only containers. Starting it this deep leaves room for about DEPTH_MAX more levels.
            (value,) = _unpack(["l", packed], _NO_OBJECTS, depth=PACK_DEPTH_MAX - DEPTH_MAX - 1)
            self._values.add(text, value)
        return value


class _NoObjects(_Reader):
    """Rejects objects. The codec limits the classes per value, so many small values could get around that limit."""

    def read_object(self, *_parts: Any) -> NoReturn:
        raise ValueError("objects need the codec")


def _parse_finite(text: str) -> float:
    if not math.isfinite(number := float(text)):
        raise ValueError("number out of range")
    return number


_NO_OBJECTS = _NoObjects(None, trusted=False)
_to_json = json.JSONEncoder(ensure_ascii=False, check_circular=False, separators=(",", ":")).encode
_from_json = json.JSONDecoder(parse_constant=_parse_finite, parse_float=_parse_finite).raw_decode
