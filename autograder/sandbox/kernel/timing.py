"""Makes `%timeit` run its code once, for a limited time, instead of looping for seconds.

IPython still parses the options and builds the result, so `-o` and `-v` give a `TimeitResult` as usual.
"""

import contextlib
import math
import signal
import threading
import time
import traceback
import types
from collections.abc import Iterator

from IPython.core.magics import execution

from faultlab.sim.limit import Watchdog

RETRY_S = 0.1  # how long to postpone an interrupt that arrives during an import


class OutOfTime(BaseException):
    """Not an Exception, so that the learner's `except Exception` doesn't swallow it."""


def _interrupt(signal_number: int, frame: types.FrameType | None) -> None:
    # An interrupted import can leave a library unusable for the rest of the notebook.
    if any("importlib._bootstrap" in caller.f_code.co_filename for caller, _line in traceback.walk_stack(frame)):
        signal.setitimer(signal.ITIMER_REAL, RETRY_S)
    else:
        raise OutOfTime


@contextlib.contextmanager
def _time_limit(timeout_s: float) -> Iterator[None]:
    if threading.current_thread() is not threading.main_thread():  # only the main thread can handle signals
        yield
        return
    previous_handler = signal.signal(signal.SIGALRM, _interrupt)
    try:
        signal.setitimer(signal.ITIMER_REAL, timeout_s)
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, previous_handler)


@contextlib.contextmanager
def single_run(timeout_s: float) -> Iterator[types.SimpleNamespace]:
    """While active, IPython's timer extrapolates from one run. Afterward, `stopped` says if that run was cut short."""
    run = types.SimpleNamespace(elapsed_s=None, stopped=False)
    original_timer = execution.Timer

    class Timer(execution.Timer):
        def timeit(self, number: int = 1) -> float:
            if run.elapsed_s is None:
                start_s = time.perf_counter()
                try:
                    # With a watchdog of its own, a hang ends only this run, and not the cell.
                    with _time_limit(timeout_s), Watchdog(lambda: 1, math.inf, math.inf, OutOfTime):
                        super().timeit(1)
                except OutOfTime:
                    run.stopped = True
                run.elapsed_s = time.perf_counter() - start_s
            return run.elapsed_s * number

    execution.Timer = Timer
    try:
        yield run
    finally:
        execution.Timer = original_timer
