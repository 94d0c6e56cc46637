"""Copies of a learner's values for object tasks: a replica's state on the network, and a payment breaker's on disk.

These tasks accept the same values as a node. This file is copied into the sandbox, and the judge never calls it.
"""

import base64
import json
import marshal
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import chain
from typing import Any, NoReturn

from faultlab.checks.runtime.shapes import marshaled
from faultlab.checks.runtime.wire import decode, encode
from faultlab.sim.codec import Classes, pack, unpack
from faultlab.sim.parts import ENUM, take_apart
from faultlab.sim.plain import checked, plain, rebuilt
from faultlab.sim.text import readable

NAME_CHARS_FREE = 32  # how much of a field's name doesn't count toward the size of a state
SHOWN_CHARS_MAX = 1_000


def transmit(value: Any, caller: str = "copy") -> Any:
    """Return a copy with the same types. Raises a TypeError that names the field if part of it can't be copied."""
    if data := marshaled(value):
        return marshal.loads(data)
    try:
        return checked(value, f"{caller}()", "accept", "data")
    except TypeError as error:
        rejection = error
    # A factory such as `lambda: Line(self.name)` refers back to the sender. It can't be copied, but the items can.
    with suppress(TypeError, RecursionError):
        return plain(_without_factories(value))

    def reject(_item: Any) -> NoReturn:
        raise rejection

    # A view such as `dict.items()` arrives as a list.
    return decode(encode(value, reject), reject)


def _without_factories(value: Any) -> Any:
    return rebuilt(dict(value) if type(value) is defaultdict else value, _without_factories)


def shown(value: Any) -> str:
    """Format a value for the call log."""
    text = repr(value) if marshaled(value) else readable(value)
    return text[:SHOWN_CHARS_MAX]


def scalars(value: Any) -> list[Any]:
    """List everything that counts toward the size of a value. None stands for an empty container or object."""
    if value is None or type(value) in (bool, int, float, str):
        return [value]
    if type(value) is bytes:
        return [value.decode("latin-1")]
    leaves = list(chain.from_iterable(map(scalars, _contents(value))))
    return leaves or [None]


def _contents(value: Any) -> Iterator[Any]:
    kind = type(value)
    if kind in (list, tuple, set):
        yield from value
    elif kind in (dict, defaultdict):
        yield from chain.from_iterable(value.items())
        if factory := getattr(value, "default_factory", None):  # only the values that it captures count
            yield from _contents(factory)
    else:
        form, _kind, args, attributes = take_apart(value)
        if form == ENUM:
            yield attributes["value"]
        else:
            yield from (*args, *attributes.values())
        # A dataclass costs no more than a tuple, unless its field names are long enough to hold data.
        yield from (name[NAME_CHARS_FREE:] for name in attributes if len(name) > NAME_CHARS_FREE)


def opaque(callback: Callable[..., Any], name: str, classes: Classes) -> Callable[..., Any]:
    """Wrap a callback that only stores values and returns them later, so the judge sees each one as a string."""

    def serialize(value: Any) -> str:
        data = marshaled(value)
        if not data:
            value = transmit(value, name)
            data = marshaled(value)
        return base64.b64encode(data).decode() if data else json.dumps(pack(value))

    def call(*args: Any, **kwargs: Any) -> Any:
        text = callback(*map(serialize, args), **{key: serialize(value) for key, value in kwargs.items()})
        if text is None:
            return None
        is_json = text[0] == "["  # base64 has no brackets
        return unpack(json.loads(text), classes) if is_json else marshal.loads(base64.b64decode(text))

    return call
