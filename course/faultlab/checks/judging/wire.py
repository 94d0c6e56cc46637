"""How values and exceptions cross between the judge and the learner's code. This file is copied into the sandbox."""

from __future__ import annotations

import builtins
import math
import traceback
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable
from typing import Any

from faultlab import errors
from faultlab.sim.codec import INT_BITS_MAX, TOO_LARGE_NUMBER, NotPlain

DEPTH_MAX = 40
ITEMS_MAX = 250_000
TEXT_MAX = 4_000_000
TRACEBACK_CHARS_MAX = 4_000
FORMATTED_MAX = 256
CASE_FILE = "<test case>"
_OWN_MODULES = ("wire", "servant", "program", "sql_client", "sql_service")
_OWN_FILES = (CASE_FILE, *(f"{__file__.removesuffix('wire.py')}{name}.py" for name in _OWN_MODULES))
Message = dict[str, Any]
_ATOMS = frozenset({type(None), bool, int, float, str})
CONTAINERS = (list, tuple, set, frozenset, dict)
# Classes that make data when they are called; any other that extends a container makes an object.
DATA = frozenset({*CONTAINERS, Counter, OrderedDict, defaultdict})
VIEWS: tuple[type, ...] = (type({}.keys()), type({}.values()), type({}.items()))


def encode(value: Any, keep: Callable[[Any], int], made: bool = False) -> Any:
    """`value` as JSON data; objects that are not plain data are handed to `keep`, which returns the number of their
    reference. With `made` it is what a class has made: an object, even if the class extends dict."""
    if value is None or type(value) is bool or (type(value) is float and math.isfinite(value)):
        return value
    if type(value) is str and len(value) <= TEXT_MAX:
        return value
    budget = [ITEMS_MAX]

    def refer(item: Any) -> Message:
        return {"$ref": keep(item), "type": type(item).__name__}

    def walk(item: Any, depth: int, hashed: bool = False) -> Any:
        budget[0] -= 1
        if depth > DEPTH_MAX or budget[0] < 0:
            raise NotPlain("the value is too deep or too large to be looked at")
        kind = type(item)
        if item is None or kind is bool:
            return item
        # By the type, and by the base class's own methods: a subclass may lie about what it is.
        if issubclass(kind, int):
            if int.bit_length(item) > INT_BITS_MAX:  # Python writes no number of more than 4300 digits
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
            return {"$t": [walk(x, depth + 1, hashed) for x in tuple.__iter__(item)]}
        if hashed:  # a key here, and what it would be there can be none
            return refer(item)
        if issubclass(kind, list):
            return [walk(x, depth + 1) for x in list.__iter__(item)]
        if issubclass(kind, dict):
            return {"$d": [[walk(k, depth + 1, True), walk(v, depth + 1)] for k, v in dict.items(item)]}
        if issubclass(kind, (set, frozenset)):
            items = set.__iter__(item) if issubclass(kind, set) else frozenset.__iter__(item)
            return {"$s": [walk(x, depth + 1, True) for x in items]}
        return [walk(x, depth + 1) for x in item] if kind in VIEWS or kind is deque else refer(item)

    if made and type(value) not in DATA and issubclass(type(value), CONTAINERS):
        return refer(value)
    return walk(value, 0)


def decode(data: Any, reference: Callable[[Message], Any]) -> Any:
    """The value that `data` stands for; a reference or a callback handle is looked up by `reference`."""
    if isinstance(data, list):
        return [x if type(x) in _ATOMS else decode(x, reference) for x in data] if data else []
    if not isinstance(data, dict):
        return data
    if "$f" in data:
        return float(data["$f"])
    if "$t" in data:
        return tuple(decode(x, reference) for x in data["$t"])
    if "$s" in data:
        return {decode(x, reference) for x in data["$s"]}
    if "$d" in data:
        return {decode(k, reference): decode(v, reference) for k, v in data["$d"]}
    return reference(data)


def exception_class(name: str) -> type[Exception]:
    """The class of that name among `faultlab.errors` and Python's own; RuntimeError where there is none."""
    for place in (errors, builtins):
        found = getattr(place, name, None)
        if isinstance(found, type) and issubclass(found, Exception):
            return found
    return RuntimeError


def describe_exception(error: BaseException, keep: Callable[[Any], int]) -> Message:
    """An exception as plain data: class names from the most specific on, message, attributes, and the learner's own
    frames."""
    attributes = {}
    for name, value in list(vars(error).items())[:50]:
        if not name.startswith("_"):
            try:
                attributes[name] = encode(value, keep)
            except NotPlain:
                continue
    try:
        message = str(error)[:2_000]
    except Exception:
        message = ""
    return {
        "types": [c.__name__ for c in type(error).__mro__ if c not in (object, BaseException)],
        "message": message,
        "attributes": attributes,
        "raised_by": getattr(error, "_faultlab_ask", None),
        "traceback": learner_frames(error),
    }


def learner_frames(error: BaseException) -> str:
    """The traceback without our own frames, shortened from the top."""
    try:
        # Code fails in the same few places thousands of times, and to format one takes longer than the call did.
        places, step = [], error.__traceback__
        while step is not None:
            code = step.tb_frame.f_code
            if code.co_filename not in _OWN_FILES:
                places.append((code.co_filename, code, step.tb_lasti))
            step = step.tb_next
        text = _formatted.get(tuple(places))
        if text is None:
            if len(_formatted) >= FORMATTED_MAX:
                _formatted.clear()
            frames = [f for f in traceback.extract_tb(error.__traceback__) if f.filename not in _OWN_FILES]
            text = _formatted[tuple(places)] = "".join(traceback.format_list(frames))[-TRACEBACK_CHARS_MAX:]
    except Exception:
        return ""
    return text


_formatted: dict[tuple[Any, ...], str] = {}
