"""Ends the threads that are still in a learner's service after a run, as the end of a real process would.

Python can't kill a thread, so we raise SystemExit in it. A loop that catches even that is suspended instead, at the
learner's own next line, where it holds no library's lock. This file is copied into the sandbox.
"""

from __future__ import annotations

import ctypes
import sys
import threading
import time
import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from types import FrameType
from typing import Any

ATTEMPTS, PAUSE_S = 8, 0.02
BUSY_WINDOW_S, BUSY_CPU_S = 0.2, 0.02

_lock = threading.Lock()
_calls: set[threading.Thread] = set()
_modules: set[str] = set()  # where the service's code is defined
_bystanders: set[threading.Thread] = set()  # the threads that the service didn't start, or that we gave up on


@contextmanager
def watched(cls: type) -> Iterator[None]:
    """Run a call of the service in this thread."""
    with _lock:
        if not _modules:
            _bystanders.update(threading.enumerate())
        _modules.update({base.__module__ for base in getattr(cls, "__mro__", ())} - {"builtins", "abc", "typing"})
        _calls.add(threading.current_thread())
    try:
        yield
    finally:
        with _lock:
            _calls.discard(threading.current_thread())


def stop_all() -> bool:
    """Returns False if a thread can't be stopped and still uses the CPU, which only a long call into C can do."""
    attempt = 0
    while attempt < ATTEMPTS and _interrupt(SystemExit if attempt < ATTEMPTS // 2 else _Suspend):
        attempt += 1
        time.sleep(PAUSE_S)
    is_idle = attempt < ATTEMPTS or _is_idle()
    if attempt:
        from faultlab.sim.limit import _drop_what_is_pending

        _drop_what_is_pending()
    with _lock:
        for collection in (_calls, _modules, _bystanders):
            collection.clear()
    return is_idle


def _interrupt(error: type[BaseException]) -> bool:
    """Raise `error` in the service's threads, and return whether there are any. The lock keeps them from moving on."""
    with _lock:
        threads = set(_calls)
        if _modules and (started := set(threading.enumerate()) - _bystanders):
            frames = sys._current_frames()
            threads |= {thread for thread in started if any(_service_frames(frames.get(thread.ident or 0)))}
        for thread in threads:
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread.ident or 0), ctypes.py_object(error))
    return bool(threads)


def _service_frames(innermost: FrameType | None) -> Iterator[FrameType]:
    for frame, _line in traceback.walk_stack(innermost) if innermost else ():
        if frame.f_globals.get("__name__") in _modules:
            yield frame


class _Suspend(BaseException):
    """Python creates an asynchronous exception in the thread that gets it, so `__init__` can start tracing there."""

    def __init__(self) -> None:
        for frame in _service_frames(sys._getframe()):
            frame.f_trace = _wait_forever
        sys.settrace(lambda *_event: None)


def _wait_forever(_frame: FrameType, _event: str, _arg: Any) -> None:
    thread = threading.current_thread()
    with _lock:
        _calls.discard(thread)
        _bystanders.add(thread)
    threading.Event().wait()


def _is_idle() -> bool:
    before_s = time.process_time()
    time.sleep(BUSY_WINDOW_S)
    return time.process_time() - before_s < BUSY_CPU_S
