"""A virtual clock, which advances only when asked to.

Throughout the course, a clock is a callable that takes no arguments, returns seconds, and never runs backward. Real
code uses `time.monotonic`, while simulations and checks use a `VirtualClock`. Code that takes its clock as an argument
works with both, so a test can cover half an hour of waiting instantly and repeatably.

`time.time` doesn't qualify. NTP or an operator can step it in either direction, so a timeout based on it may fire
early, late, or never.
"""

import math

from faultlab.sim.error_text import error_text


class VirtualClock:
    """The simulated time in seconds. Read it with `clock()` or `clock.now_s`."""

    __slots__ = ("now_s",)

    def __init__(self, start_s: float = 0.0) -> None:
        self.now_s = float(start_s)

    def __call__(self) -> float:
        return self.now_s

    def __repr__(self) -> str:
        return f"VirtualClock({self.now_s:g} s)"

    def advance(self, duration_s: float) -> None:
        """Move forward by `duration_s`. Raises ValueError if it's negative or not finite."""
        if not (0.0 <= duration_s < math.inf):
            value = repr(duration_s)
            problem = error_text("duration_s must be a finite number of seconds, 0 or more; got {value}", value=value)
            raise ValueError(problem)
        self.now_s += duration_s

    def sleep(self, duration_s: float) -> None:
        """Replace `time.sleep`: advance the clock and return immediately."""
        self.advance(duration_s)

    def advance_to(self, moment_s: float) -> None:
        """Move to exactly `moment_s`, with no rounding error. Raises ValueError if it's in the past or not finite."""
        if not (self.now_s <= moment_s < math.inf):
            raise ValueError(f"can't move the clock to {moment_s!r} s: the time is now {self.now_s!r} s")
        self.now_s = moment_s
