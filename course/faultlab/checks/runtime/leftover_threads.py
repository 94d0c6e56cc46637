"""Stops learner code that's still running after a check. The grader can replace its sandbox, but a kernel can't.

This file is copied into the sandbox too, because `sql_threads.py` uses it between the runs of one check.
"""

import ctypes
import threading
import time
from collections.abc import Collection
from traceback import walk_tb

from faultlab.sim import unwinding
from faultlab.sim.limit import _place_of

POLLS, POLL_S = 10, 0.02  # how many times to check whether the interrupted threads have ended, and how far apart
BUSY_CORES = 0.1  # the CPU usage above which the remaining threads count as busy rather than blocked


def stop(spared: Collection[threading.Thread]) -> bool:
    """Interrupt learner code in every thread but the `spared` ones. Returns False if some of it still uses the CPU."""
    # `sim/limit.py` names its threads "time limit". They belong to a panel that's updating, and it stops them itself.
    threads = [thread for thread in threading.enumerate() if thread not in spared and thread.name != "time limit"]
    # Try a plain SystemExit first, and then one that the learner's code can't catch.
    for error in (SystemExit, unwinding.uncatchable(SystemExit)):
        threads = list(filter(_is_in_learner_code, threads))
        if not threads:
            return True
        for thread in threads:
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread.ident or 0), ctypes.py_object(error))
        cpu_before_s = _other_threads_cpu_s()
        for _poll in range(POLLS):
            if not any(map(_is_in_learner_code, threads)):
                return True
            time.sleep(POLL_S)
    # What's left is inside a call to C code, which no exception can interrupt.
    return _other_threads_cpu_s() - cpu_before_s < BUSY_CORES * POLLS * POLL_S


def _is_in_learner_code(thread: threading.Thread) -> bool:
    return any(unwinding.is_learner_code(frame) for frame, _line in walk_tb(_place_of(thread)))


def _other_threads_cpu_s() -> float:
    return time.process_time() - time.thread_time()
