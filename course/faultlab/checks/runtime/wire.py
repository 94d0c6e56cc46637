"""Encodes values and exceptions as JSON for the pipe between the judge and the learner's code.

A JSON object is always tagged: "$t" is a tuple, "$s" a set, "$d" a dict, "$f" a float that isn't finite, and "$ref" a
reference to an object that stays in the learner's process. This file is copied into the sandbox.
"""

import builtins
import math
import traceback
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from faultlab import errors
from faultlab.sim import hangs, limit
from faultlab.sim.codec import INT_BITS_MAX, TOO_LARGE_NUMBER, NotPlain

DEPTH_MAX = 40
ITEMS_MAX = 250_000
TEXT_MAX = 4_000_000
TRACEBACK_CHARS_MAX = 4_000
FORMATTED_MAX = 256
_ATTRIBUTES_MAX, _MESSAGE_CHARS_MAX = 50, 2_000  # of an exception
CASE_FILE = "<test case>"
_OWN_MODULES = ("wire", "servant", "payment_world", "sharing", "program", "lane_pool", "sql_client", "sql_service")
_OWN_FILES = (
    CASE_FILE,
    hangs.__file__,
    limit.__file__,
    *(f"{__file__.removesuffix('wire.py')}{name}.py" for name in _OWN_MODULES),
)
Message = dict[str, Any]
_ATOMS = frozenset({type(None), bool, int, float, str})
CONTAINERS = (list, tuple, set, frozenset, dict)
# Calling one of these classes produces plain data. Calling any other container subclass produces a reference.
DATA = frozenset({*CONTAINERS, Counter, OrderedDict, defaultdict})
VIEWS: tuple[type, ...] = (type({}.keys()), type({}.values()), type({}.items()))
_formatted: dict[tuple[Any, ...], str] = {}  # tracebacks by their frames, at most FORMATTED_MAX


def encode(value: Any, keep: Callable[[Any], int], made: bool = False) -> Any:
    """Encode a value as JSON data. `keep` stores an object that isn't plain data, and returns its reference number.

    Pass `made` for a constructor's result, which stays a reference even if its class extends a container."""
    if value is None or type(value) is bool or (type(value) is float and math.isfinite(value)):
        return value
    if type(value) is str and len(value) <= TEXT_MAX:
        return value
    if type(value) is int and value.bit_length() <= INT_BITS_MAX:
        return value
    return _encode_any(value, keep, made)


def _encode_any(value: Any, keep: Callable[[Any], int], made: bool) -> Any:
    items_left = ITEMS_MAX

    def refer(item: Any) -> Message:
        return {"$ref": keep(item), "type": type(item).__name__}

    def walk(item: Any, depth: int, is_key: bool = False) -> Any:
        nonlocal items_left
        items_left -= 1
        if depth > DEPTH_MAX or items_left < 0:
            raise NotPlain("the value is too deep or too large to be looked at")
        kind = type(item)
        if item is None or kind is bool:
            return item
        # Use the real type and the base class's methods, because a subclass can override `__class__` or any method.
        if issubclass(kind, int):
            if int.bit_length(item) > INT_BITS_MAX:  # Python won't format more than 4,300 digits
                raise NotPlain(TOO_LARGE_NUMBER)
            return int.__int__(item)
        if issubclass(kind, float):
            number = float.__float__(item)
            return number if math.isfinite(number) else {"$f": repr(number)}
        if issubclass(kind, str):
            if str.__len__(item) > TEXT_MAX:
                raise NotPlain(f"a text of more than {TEXT_MAX:,} characters is too large to be looked at")
            return str.__str__(item)
        if issubclass(kind, tuple):
            return {"$t": [walk(child, depth + 1, is_key) for child in tuple.__iter__(item)]}
        if is_key:  # a dict key or set element, which would be unhashable if decoded as a container
            return refer(item)
        if issubclass(kind, list):
            return [walk(child, depth + 1) for child in list.__iter__(item)]
        if issubclass(kind, dict):
            return {"$d": [[walk(k, depth + 1, is_key=True), walk(v, depth + 1)] for k, v in dict.items(item)]}
        if issubclass(kind, (set, frozenset)):
            items = set.__iter__(item) if issubclass(kind, set) else frozenset.__iter__(item)
            return {"$s": [walk(child, depth + 1, is_key=True) for child in items]}
        if kind in VIEWS or kind is deque:
            return [walk(child, depth + 1) for child in item]
        return refer(item)

    if made and type(value) not in DATA and issubclass(type(value), CONTAINERS):
        return refer(value)
    return walk(value, 0)


def decode(data: Any, reference: Callable[[Message], Any]) -> Any:
    """The inverse of `encode`. `reference` resolves object references and callback handles."""
    if isinstance(data, list):
        return [item if type(item) in _ATOMS else decode(item, reference) for item in data] if data else []
    if not isinstance(data, dict):
        return data
    if "$f" in data:
        return float(data["$f"])
    if "$t" in data:
        return tuple(decode(item, reference) for item in data["$t"])
    if "$s" in data:
        return {decode(item, reference) for item in data["$s"]}
    if "$d" in data:
        return {decode(key, reference): decode(value, reference) for key, value in data["$d"]}
    return reference(data)


def exception_class(name: str) -> type[Exception]:
    for module in (errors, builtins):
        cls = getattr(module, name, None)
        if isinstance(cls, type) and issubclass(cls, Exception):
            return cls
    return RuntimeError


def describe_exception(error: BaseException, keep: Callable[[Any], int]) -> Message:
    """Encode an exception: its class names (most specific first), message, public attributes, and traceback."""
    types, message, attributes = _exception_parts(error, keep)
    return {
        "types": types,
        "message": message,
        "attributes": attributes,
        "raised_by": getattr(error, "_faultlab_ask", None),
        "traceback": learner_frames(error),
    }


def _exception_parts(error: BaseException, keep: Callable[[Any], int]) -> tuple[list[str], str, Message]:
    attributes = {}
    for name, value in list(vars(error).items())[:_ATTRIBUTES_MAX]:
        if not name.startswith("_"):
            try:
                attributes[name] = encode(value, keep)
            except NotPlain:
                continue
    try:
        message = str(error)[:_MESSAGE_CHARS_MAX]
    except Exception:  # the learner's `__str__` may raise
        message = ""
    return [cls.__name__ for cls in type(error).__mro__ if cls not in (object, BaseException)], message, attributes


def learner_frames(error: BaseException) -> str:
    """Format the traceback without Faultlab's RPC frames. A long one loses its outermost frames."""
    with suppress(Exception):
        # Cache the text, because code fails in the same few places thousands of times, and formatting is slow.
        locations = []
        entry = error.__traceback__
        while entry is not None:
            code = entry.tb_frame.f_code
            if code.co_filename not in _OWN_FILES:
                locations.append((code.co_filename, code, entry.tb_lasti))
            entry = entry.tb_next
        text = _formatted.get(tuple(locations))
        if text is None:
            if len(_formatted) >= FORMATTED_MAX:
                _formatted.clear()
            frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename not in _OWN_FILES]
            text = _formatted[tuple(locations)] = "".join(traceback.format_list(frames))[-TRACEBACK_CHARS_MAX:]
        return text
    return ""
