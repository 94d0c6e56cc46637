"""Lets a caller see each verdict as soon as the judge in this process reaches it."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from contextvars import ContextVar

from autograder.context import override
from faultlab.checks.judging import Verdict

Listener = Callable[[str, Verdict, bool], None]  # takes the arguments of `report`
# A `Job` is plain data that may travel to another machine, so it can't carry a callback.
_listener: ContextVar[Listener | None] = ContextVar("verdict listener", default=None)


def reporting(listener: Listener) -> AbstractContextManager[None]:
    """Inside the block, call `listener` with each judged cell's grade ID and verdict, before task-wide penalties."""
    return override(_listener, listener)


def report(grade_id: str, verdict: Verdict, examples_only: bool = False) -> None:
    if listener := _listener.get():
        listener(grade_id, verdict, examples_only)
