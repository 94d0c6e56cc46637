"""The timer for the model checker's time limits, which the grader replaces with one that allows for a busy machine."""

import time
from collections.abc import Callable
from contextvars import ContextVar

Countdown = Callable[[], float]  # returns the seconds that are left


def _on_wall_clock(seconds: float) -> Countdown:
    end_s = time.monotonic() + seconds
    return lambda: end_s - time.monotonic()


TIMER: ContextVar[Callable[[float], Countdown]] = ContextVar("timer", default=_on_wall_clock)


def countdown(seconds: float) -> Countdown:
    return TIMER.get()(seconds)
