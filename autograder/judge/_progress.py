"""Lets a caller see each verdict as soon as the judge in this process reaches it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from faultlab.checks.judging import Verdict

Listener = Callable[[str, Verdict], None]
# A `Job` is plain data that may travel to another machine, so it can't carry a callback.
_listener: ContextVar[Listener | None] = ContextVar("verdict listener", default=None)


@contextmanager
def reporting(listener: Listener) -> Iterator[None]:
    """Inside the block, call `listener` with each test cell's grade ID and verdict, before any task-wide penalty."""
    token = _listener.set(listener)
    try:
        yield
    finally:
        _listener.reset(token)


def report(grade_id: str, verdict: Verdict) -> None:
    if listener := _listener.get():
        listener(grade_id, verdict)
