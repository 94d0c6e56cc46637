"""Code that hangs costs its timeout once per task, and fails only the checks that reach the hang."""

import pytest

from autograder.judge import confined
from autograder.judge.hangs import HangMonitor
from autograder.judge.runner import Cell, Limits, judge_cells
from faultlab.checks import judging
from faultlab.checks.judging import registry, runs
from faultlab.checks.judging.subject import SubjectLost

pytestmark = pytest.mark.sandbox

CODE = """import threading, time
from faultlab.sim import Node

lock = threading.Lock()

def work(how):
    count = 0
    while how == "loop" or (how == "long" and count < 150_000):
        count += 1
    if how == "finite":
        count = sum(1 for _ in range(300_000))
    if how == "sleep":
        time.sleep(3600)
    with lock:
        if how == "lock":
            lock.acquire()

class Spins(Node):
    def on_start(self, ctx):
        while True:
            pass
"""


def call(t, case):
    t.attempt(t.objects[0], "", *case)  # would pass if a hang became an exception


def search(t, case):
    runs.search(t, {"A": t.objects[1]}, [], {})


def judged(monkeypatch, names, code=CODE, answer_s=0.5):
    """A check named "<task>.<how>" calls `work(how)`, except that "node" runs `Spins`."""
    for name in names:
        how = name.partition(".")[2]
        monkeypatch.setitem(registry.CHECKS, name, judging.Check(name, "", search if how == "node" else call, [[how]]))
    cells = [Cell(code), *(Cell(f'check("{name}", work, Spins)', str(n)) for n, name in enumerate(names))]
    return list(judge_cells(cells, confined.starter(), limits=Limits(answer_s=answer_s)).verdicts.values())


def test_after_the_first_timeout_hangs_are_recognized_and_other_checks_pass(monkeypatch):
    names = ["a.lock", "a.finite", "a.loop", "a.lock", "a.sleep", "a.fine", "b.long"]
    first, finite, loop, lock, sleep, fine, other_task = judged(monkeypatch, names)
    assert "did not return within 0.5 s" in first.message
    assert finite and fine and other_task and not (loop or lock or sleep)
    assert 'the loop `while how == "loop" or' in loop.message and "100,000 iterations" in loop.message
    assert "`lock.acquire()` in work waits for a lock" in lock.message
    assert "`time.sleep(3600)` in work sleeps" in sleep.message


@pytest.mark.slow
def test_a_handler_that_hangs_gets_the_same_card_again_and_ipython_cells_are_covered(monkeypatch):
    first, second, loop = judged(monkeypatch, ["a.node", "a.node", "a.loop"], f"%pwd\n{CODE}", answer_s=5)
    assert not first and (second.message, second.trace) == (first.message, first.trace)
    assert "100,000 iterations" in loop.message


def test_a_call_is_not_stuck_while_another_could_release_it():
    monitor, report = HangMonitor(), {"ev": "stuck", "reason": "loop", "code": "while busy:", "function": "call"}
    monitor.sent({"op": "call", "id": 1})
    monitor.sent({"op": "call", "id": 2})
    assert monitor.is_report(report)
    monitor.received({"ev": "done", "id": 1})
    with pytest.raises(SubjectLost, match="while busy"):
        monitor.is_report(report)
    assert not monitor.is_report({**report, "reason": []})
