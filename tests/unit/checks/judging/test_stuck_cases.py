"""A hang has the same traceback however its two timeouts interleave."""

import queue
import re

import pytest

from faultlab.checks.runtime.program import Program


class LateWaiter(Program):
    """Its wait times out after the watchdog has unwound the line's thread, and misses that thread's error."""

    def _start(self, function, work_s, events=None):
        super()._start(function, work_s, events).get(timeout=60)
        return queue.Queue()


def spin(clock):
    while True:
        clock()


@pytest.mark.parametrize(("program", "limit_s"), [(Program, 60), (LateWaiter, 0.05)])
def test_the_traceback_shows_only_the_learners_code(program, limit_s):
    results = program({"spin": spin}, "", 10, limit_s, blocked_s=0.05, cpu_s=0.05).run(["spin(clock)"])
    [[_value, [types, *_details, traceback], _calls]] = results
    assert types[0] == "Stuck"
    assert re.findall(r'File "(.*)", line \d+, in (\w+)', traceback) == [(__file__, "spin")]
