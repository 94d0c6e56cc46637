"""Code that hangs is stopped in its worker, and fails only the checks that reach the hang, which name its line."""

import pytest

from autograder.judge import confined, runner
from autograder.judge.private import Private
from autograder.judge.runner import Cell, Judgement, Limits, judge_cells
from faultlab.checks import judging
from faultlab.checks.judging import registry, runs
from faultlab.i18n import speaking

pytestmark = pytest.mark.sandbox

CODE = """import threading, time
from faultlab.sim import Node

lock = threading.Lock()

def work(how):
    count = 0
    while how == "loop" or (how == "long" and count < 300_000):
        count += how == "long"
    while how == "overshoot" and count != 10:
        count += 3
    if how == "sleep":
        time.sleep(3600)
    if how == "wait":
        threading.Event().wait()
    if how == "swallow":
        try:
            work("loop")
        except BaseException:
            return
    with lock:
        if how == "lock":
            lock.acquire()

class Spins(Node):
    def on_start(self, ctx):
        work("loop")
"""
LOOP = 'The loop `while how == "loop" or (how == "long" and count < 300_000):` in work, line 8, never ends.'


def call(t, case):
    t.attempt(t.objects[0], "", *case)  # would pass if a hang became an exception


def search(t, case):
    runs.search(t, {"A": t.objects[1]}, [], {})


@pytest.fixture
def tests(monkeypatch):
    """Makes test cells. The one for `how` calls `work(how)`, except that "node" runs `Spins`."""

    def cells(*hows):
        for how in hows:
            check = judging.Check(f"a.{how}", "", search if how == "node" else call, [[how]])
            monkeypatch.setitem(registry.CHECKS, check.name, check)
        return [Cell(f'check("a.{how}", work, Spins)', how) for how in hows]

    return cells


def test_each_hang_is_named_and_the_other_checks_pass_in_the_same_worker(tests):
    cells = [Cell(CODE), *tests("loop", "long", "swallow", "node", "sleep", "lock", "fine")]
    judgement = judge_cells(cells, confined.starter(), limits=Limits(answer_s=60, cell_s=60))
    messages = {how: verdict.message for how, verdict in judgement.verdicts.items() if not verdict}
    assert messages == {
        "loop": f"Your code didn't finish: work('loop') did not return. {LOOP}",
        "swallow": f"Your code didn't finish: work('swallow') did not return. {LOOP}",
        "node": f"Node A: on_start ran too long and was stopped. Check it for an infinite loop. {LOOP}",
        "sleep": "Your code didn't finish: work('sleep') did not return. `time.sleep(3600)` in work, line 13, sleeps "
        "for longer than the time limit.",
        "lock": "Your code didn't finish: work('lock') did not return. `lock.acquire()` in work, line 23, waits for a "
        "lock that's never released.",
    }
    assert judgement.restarts == 0


def test_a_hang_without_evidence_is_named_at_its_limit_and_only_a_blocked_call_costs_the_worker(tests):
    cells = [Cell(CODE), *tests("overshoot", "wait", "fine")]
    judgement = judge_cells(cells, confined.starter(), limits=Limits(answer_s=0.5))
    overshoot, wait, fine = judgement.verdicts.values()
    assert "within 0.5 s. It was stopped at `" in overshoot.message and "` in work, line 1" in overshoot.message
    assert wait.message.endswith("It was stopped at `threading.Event().wait()` in work, line 15.")
    assert fine and judgement.restarts == 1


@pytest.mark.parametrize("first_line", ["", "%pwd\n"])
def test_a_cell_loses_only_the_statement_that_hangs(first_line):
    cell_runner = runner._CellRunner(confined.starter(), Limits(cell_s=60), Judgement())
    try:
        cell_runner.run(0, f"{CODE}\nran = []")
        assert not cell_runner.has_seen_hang
        outputs = cell_runner.run(1, f"{first_line}ran.append(1)\nwork('loop')\nran.append(2)")
        assert [output["evalue"] for output in outputs if "evalue" in output] == [LOOP]
        assert cell_runner.has_seen_hang and cell_runner.judgement.restarts == 0
        assert cell_runner.run(2, "print(ran)")[0]["text"] == "[1, 2]\n"
        cell_runner.drop()
        assert cell_runner.run(3, "print(ran)")[0]["text"] == "[1, 2]\n"
    finally:
        cell_runner.drop()


def test_a_loop_in_a_supporting_file_is_named_in_russian(tests):
    start = confined.starter(files={"helpers.py": CODE.encode()})
    cell_runner = runner._CellRunner(start, Limits(), Judgement())
    with speaking("ru"):
        cell_runner.run(0, "from helpers import Spins, work")
        verdict = cell_runner.judge(*tests("loop"), 1, private=Private(), hidden=True, python="")
    cell_runner.drop()
    assert verdict.message.endswith("в work (helpers.py), строка 8, никогда не завершится.")
    assert cell_runner.has_seen_hang


def test_a_plain_test_that_hangs_fails_and_shows_only_the_learners_lines():
    hidden = "### BEGIN HIDDEN TESTS\nwhile 'secret':\n    pass\nassert True\n### END HIDDEN TESTS"
    cells = [Cell(CODE), Cell("assert work('swallow') is None", "learners"), Cell(hidden, "hidden")]
    learners, own = judge_cells(cells, confined.starter()).verdicts.values()
    assert learners.message == f"Your code didn't finish: it timed out. {LOOP}"
    assert own.message == "Your code didn't finish: it timed out."
