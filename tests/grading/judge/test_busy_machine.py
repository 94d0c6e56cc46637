"""Load that arrives in the middle of a run extends the time limits, but sleeping and spinning don't."""

import contextlib
import os
import subprocess
import sys
import time
from types import SimpleNamespace

import pytest

from autograder.judge import confined, runner
from autograder.judge.runner import Cell, Limits, judge_cells
from autograder.sandbox import fair_time, watch
from faultlab.checks import judging
from faultlab.checks.judging import registry
from faultlab.sim import search

WORK = """import time

def work():
    end_s = time.process_time() + 0.3
    while time.process_time() < end_s:
        pass
"""


@contextlib.contextmanager
def competing_with(pids):
    """Put these processes on one core, along with four busy ones."""
    with contextlib.ExitStack() as stack:
        for _process in range(4):
            busy = subprocess.Popen([sys.executable, "-S", "-c", "while True: pass"], start_new_session=True)
            stack.enter_context(busy)
            stack.callback(busy.kill)
            pids = [*pids, busy.pid]
        for pid in pids:
            os.sched_setaffinity(pid, {min(os.sched_getaffinity(0))})
        yield


@pytest.mark.slow
@pytest.mark.sandbox
@pytest.mark.skipif(sys.platform != "linux", reason="elsewhere, only the load average shows the load")
def test_sudden_load_fails_no_cell_call_line_check_or_submission(monkeypatch):
    def run(t, _case):
        t.call(t.objects[0], "")
        ((_value, error, _calls),) = t.subject.run_program(["work()"], {"work": t.objects[0]}, "", 0, 1, 0.4, 1)
        t.expect(error is None, str(error))

    for module in (watch, runner):  # the load average hasn't caught up
        monkeypatch.setattr(module, "patience", lambda: 1.0)
    monkeypatch.setitem(registry.CHECKS, "busy.work", judging.Check("busy.work", "", run, [[]]))
    cells = [Cell(f"{WORK}\nwork()"), Cell('check("busy.work", work)', "work")]
    worker = confined.starter()()
    with competing_with(watch.tree(worker._process._popen.pid)):
        judgement = judge_cells(cells, lambda: worker, limits=Limits(submission_s=3, check_s=2, cell_s=1))
    assert judgement.verdicts["work"] and not judgement.skipped, judgement


def test_a_stall_does_not_cut_a_search_short(monkeypatch):
    def run(t, _case):
        book = search._Book(None, [], search.Bounds(seconds_max=0.5), False)
        time.sleep(0.55)
        fair_time.METER.stalled_s += 10
        t.expect(not book.out_of_bounds(1), "the search stopped")

    monkeypatch.setattr(fair_time.METER, "stalled_s", fair_time.METER.stalled_s)  # restores it afterward
    monkeypatch.setitem(registry.CHECKS, "busy.search", judging.Check("busy.search", "", run, [[]]))
    cells = [Cell("x = 1"), Cell('check("busy.search", x)', "search")]
    verdict = judge_cells(cells, confined.starter(unsafe=True)).verdicts["search"]
    assert verdict.status == judging.RIGHT, verdict.message


@pytest.mark.parametrize(
    ("cpu_share", "is_runnable", "load", "expires_after_s"),
    [(1, True, 1, 4), (0, False, 1, 4), (0.25, True, 1, 16), (0, True, 1, 32), (0, False, 2, 8)],
    ids=["spinning", "sleeping", "starved", "capped", "load average"],
)
def test_only_waiting_for_a_cpu_moves_a_deadline(monkeypatch, cpu_share, is_runnable, load, expires_after_s):
    now_s = 0.0
    meter = fair_time.StallMeter()
    clocks = SimpleNamespace(monotonic=lambda: now_s, process_time=lambda: 0.0)
    machine = SimpleNamespace(usage=lambda _root: watch.Usage(cpu_s=now_s * cpu_share), patience=lambda: load)
    for name, fake in {"METER": meter, "time": clocks, "watch": machine}.items():
        monkeypatch.setattr(fair_time, name, fake)
    monkeypatch.setattr(meter, "_wants_cpu", lambda: is_runnable)
    meter.add(root=0)
    deadline = fair_time.Deadline(4)
    while deadline.left_s() > 0:
        now_s += 0.25
        meter.sample()
    assert now_s == expires_after_s
