"""Looks inside the student's code while one line runs. This file's source is sent to the sandbox, and runs there."""

import sys
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from types import FrameType


def observe(
    line: Callable[[], object], target: object, fields: list[str], variables: list[tuple[str, str]]
) -> list[list[str]]:
    """Run the line. Return [function, name, value] for each of the local `variables`, as its function last left it.

    The fields of `target` that the line changed are listed too, or else the `fields`, with "" for a function."""
    values: dict[tuple[str, str], str] = {}

    def on_event(frame: FrameType, event: str, _argument: object) -> None:
        for function, name in variables:
            if event == "return" and frame.f_code.co_name == function and name in frame.f_locals:
                values[function, name] = _text(frame.f_locals[name])

    before, profiler = _fields(target), sys.getprofile()
    sys.setprofile(on_event)
    try:
        with suppress(Exception):  # the question covers how the line ends, too
            line()
    finally:
        sys.setprofile(profiler)
    after = _fields(target)
    changed = [name for name in after if after[name] != before.get(name)]
    for name in changed or [name for name in fields if name in after]:
        values["", name] = after[name]
    return [[function, name, text] for (function, name), text in values.items()]


def _fields(target: object) -> dict[str, str]:
    return {name: _text(value) for name, value in getattr(target, "__dict__", {}).items()}


def _text(value: object) -> str:
    """Like `repr`, but with sets sorted, and without the names of classes such as `defaultdict`."""
    if isinstance(value, set | frozenset) and value:
        return "{" + ", ".join(sorted(map(_text, value))) + "}"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{_text(key)}: {_text(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list | deque):
        return "[" + ", ".join(map(_text, value)) + "]"
    return repr(value)
