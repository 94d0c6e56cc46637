"""A loop is stopped before its time limit only if there's evidence that it can't end."""

import linecache
import textwrap
import threading

import pytest

from faultlab.sim import hangs, limit, loop_state
from faultlab.sim.limit import HandlerTimeout, TimeLimit

PRELUDE = """import itertools, random, threading, time
class Job:
    left, is_done = 400_000, False
    @property
    def is_busy(self):
        return not self.is_done
    def step(self):
        self.left -= 1
        self.is_done = not self.left
def answer():
    job, n, kept, end_s = Job(), 0, [], time.thread_time() + 0.1
"""
FIRST_LINE = PRELUDE.count("\n") + 1
ENDLESS = {
    "one line": "while True: pass",
    "counts": "while job.is_busy:\n    n += 1",
    "allocates": "while n < 3:\n    kept.append([0] * 100)",
    "count": "for i in itertools.count():\n    if n:\n        break",
    "cycles": "while n != 7:\n    n = (n + 2) % 6",
    "sleeps": "while job.left:\n    time.sleep(0.001)",
    "swallows": "while True:\n    try:\n        n += random.random()\n    except BaseException:\n        pass",
    "retries": "while True:\n    try:\n        return int(str(time.time()))\n    except ValueError:\n        n += 1",
}
FINITE = {
    "counts": "while n < 2_000_000:\n    n += 1",
    "sets a flag": "while not kept:\n    n += 1\n    kept = [1] * (n == 1_000_000)",
    "calls a method": "while not job.is_done:\n    job.step()",
    "reads a clock": "while time.thread_time() < end_s:\n    pass",
    "drains": "it = iter(range(2_000_000))\nwhile next(it, None) is not None:\n    pass",
    "ends by exception": "kept = [0] * 1_000_000\ntry:\n    while True:\n        job = kept[n]\n        n += 1\n"
    "except IndexError:\n    pass",
    "slow iterations": "while n < 2:\n    sum(i for i in range(1_000_000))\n    n += 1",
    "short inner loop": "for _ in [0] * 300_000:\n    n = 0\n    while n < 3:\n        n += 1",
    "waits for a thread": "threading.Timer(0.2, kept.append, [1]).start()\nwhile not kept:\n    pass",
    "waits for a lock": "lock = threading.Lock()\nlock.acquire()\nthreading.Timer(0.3, lock.release).start()\n"
    "lock.acquire()",
}


@pytest.fixture
def define(monkeypatch, request):
    for name, value in {"SUSPECT_S": 0.0, "LOCK_LOOKS": 2, "BUDGETS_S": {"no exit": 0.02, "retry": 0.02}}.items():
        monkeypatch.setattr(hangs, name, value)
    monkeypatch.setattr(limit, "LOOK_S", 0.005)
    # A thread that another test left in a learner's code could, for all the detector knows, end these loops.
    threads, leftovers = threading.enumerate, set(threading.enumerate()) - {threading.main_thread()}
    monkeypatch.setattr(threading, "enumerate", lambda: [thread for thread in threads() if thread not in leftovers])

    def answer(body):
        source, name, names = (
            PRELUDE + textwrap.indent(body, "    "),
            f"<{request.node.name}>",
            {"__name__": "__main__"},
        )
        monkeypatch.setitem(linecache.cache, name, (len(source), None, source.splitlines(keepends=True), name))
        exec(compile(source, name, "exec"), names)
        return names["answer"]

    return answer


@pytest.mark.parametrize("name", ENDLESS)
def test_an_endless_loop_is_stopped_at_its_first_line(define, name):
    with pytest.raises(HandlerTimeout):
        TimeLimit(10, 20).run(define(ENDLESS[name]))
    assert limit.latest_hang == ("loop", "answer", FIRST_LINE, ENDLESS[name].partition("\n")[0])


@pytest.mark.parametrize("name", FINITE)
def test_a_slow_loop_finishes(define, name):
    assert TimeLimit(10, 20).run(define(f"{FINITE[name]}\nreturn 'done'")) == "done"


def test_a_loop_that_has_hung_is_stopped_after_a_few_iterations_unless_it_makes_progress(define, monkeypatch):
    answer = define("while n < 300_000:\n    n += STEP\n    TURNS.append(n)\nreturn n")
    answer.__globals__.update(STEP=0, TURNS=(turns := []))
    monkeypatch.setattr(hangs, "SUSPECT_S", 0.05)
    for _attempt in range(2):
        turns.clear()
        with pytest.raises(HandlerTimeout):
            TimeLimit(10, 20).run(answer)
    assert len(turns) <= hangs.REPEAT_ITERATIONS + hangs.SAME_STATES
    answer.__globals__["STEP"] = 10
    captures, capture = [], loop_state.capture
    monkeypatch.setattr(loop_state, "capture", lambda *args: captures.append(1) or capture(*args))
    assert TimeLimit(10, 20).run(answer) == 300_000
    assert len(captures) == hangs.STATES_MAX + 1
