"""Ends a loop that catches every exception, such as `while True: try: ... except: pass`.

Raising again doesn't help, because the exception almost always lands inside the `try` block. A trace function can raise
on each line that runs next, including the lines of the `except` block, until the learner's frames are gone. That skips
their `finally` blocks and `with` exits too, so try an ordinary exception first.
"""

import opcode
import sys
from collections.abc import Iterator
from functools import partial
from itertools import takewhile
from types import CodeType, FrameType
from typing import Any

LIBRARIES = frozenset({*sys.stdlib_module_names, "faultlab", "autograder"})
_LOAD_ENTER = bytes([opcode.opmap["LOAD_SPECIAL"], 0])  # special method 0 is `__enter__`


def is_entering_with(code: CodeType, offset: int) -> bool:
    """Return whether the instruction at `offset` calls `__enter__`, which is where `with lock:` waits."""
    return code.co_code[offset - len(_LOAD_ENTER) : offset] == _LOAD_ENTER


def stack(frame: FrameType | None) -> Iterator[FrameType]:
    while frame is not None:
        yield frame
        frame = frame.f_back


def is_learner_code(frame: FrameType) -> bool:
    package = str(frame.f_globals.get("__name__")).partition(".")[0]
    return package not in LIBRARIES and "-packages" not in frame.f_code.co_filename


def uncatchable(error: type[BaseException], caller: FrameType | None = None) -> type[BaseException]:
    """Return a subclass of `error` that learner code can't catch below the frame `caller` (by default, anywhere).

    It replaces the thread's trace function, so a thread that keeps running should restore its own afterward."""

    # The target thread instantiates the exception class that it's sent, so this constructor runs in that thread.
    def __init__(_self: BaseException, *_args: object) -> None:
        frames = list(stack(sys._getframe(1)))
        if caller is None or caller in frames:
            for frame in filter(is_learner_code, takewhile(lambda frame: frame is not caller, frames)):
                _set_trap(frame, error)

    return type(error.__name__, (error,), {"__init__": __init__})


def _set_trap(frame: FrameType, error: type[BaseException]) -> None:
    trap = _Trap(_raise_on_line, error)
    trap.frame_id = id(frame)
    frame.f_trace = trap
    sys.settrace(lambda *_event: None)  # `f_trace` is ignored unless the thread has a trace function


def _raise_on_line(error: type[BaseException], _frame: FrameType, event: str, _arg: object) -> None:
    if event == "line":
        raise error


class _Trap(partial[Any]):
    """A frame's trace function. Python removes one as soon as it raises, so this one reinstalls itself when freed.

    It's a `partial` because a method's `self` would stay alive in the traceback."""

    frame_id = 0  # only the ID, because a reference would form a cycle with the frame

    def __del__(self) -> None:
        frame = sys._getframe().f_back
        if frame is not None and id(frame) == self.frame_id:
            _set_trap(frame, error=self.args[0])
