"""The penalty distribution, and the limit on single mistakes that cost more than half of a task."""

import threading
from dataclasses import replace

import pytest

from autograder.calibration import harness, loading, mutation, penalties
from autograder.calibration.penalties import Penalty
from faultlab.checks.judging import registry
from tests.answers import answers, tasks
from tests.sampling import sampled
from tests.services import postgres  # noqa: F401
from tests.touched import touches

ASSIGNMENTS = sorted({task.assignment for task in tasks().values()})
# Measuring a penalty runs every check of the task on hidden cases, which is too slow for the other exercises.
QUICK = ["3.3-backup"]
if touches("course/faultlab/checks/exercises/disaster_recovery", "solutions/3.4-disaster-recovery.md"):
    QUICK.append("3.4-disaster-recovery")
POINTS = {"toy.one": 1, "toy.two": 3, "toy.three": 4}
TOY = loading.Task("a", "toy", "def double(n):\n    return 2 * n\n", {key: ["double"] for key in POINTS}, POINTS)


@pytest.fixture
def toy(monkeypatch):
    def run(t, case):
        return sum(t.call(t.objects[0], "", n) == 2 * n for n in case) / len(case)

    for name, case in zip(POINTS, ([1], [2], [3, 4]), strict=True):
        monkeypatch.setitem(registry.CHECKS, name, registry.Check(name, "Doubles", run, [case]))


def wrong_for(*numbers):
    return loading.Candidate("slip", f"def double(n):\n    return 0 if n in {numbers} else 2 * n\n", "toy.two")


@pytest.mark.parametrize(("numbers", "lost", "harsh"), [((2,), 3, False), ((1, 2), 4, False), ((2, 3), 5, True)])
def test_a_loss_is_weighted_by_points_and_partial_credit(toy, numbers, lost, harsh):
    penalty = penalties.measure(TOY, wrong_for(*numbers))
    assert (penalty.lost, penalty.points, penalty.is_harsh) == (lost, 8, harsh)


def test_an_endless_loop_is_stopped_after_its_check(toy, monkeypatch):
    monkeypatch.setattr(harness, "ANSWER_TIMEOUT_S", 0.05)
    stopped = threading.Event()
    monkeypatch.setattr("builtins.stopped", stopped, raising=False)
    code = "def double(n):\n    try:\n        while True:\n            abs(n)\n    finally:\n        stopped.set()\n"
    assert harness.Bench(TOY, loading.Candidate("loops", code)).judge(registry.find("toy.one"), []).lost
    assert stopped.wait(30)


def test_only_single_mistakes_in_larger_tasks_count_toward_the_limit():
    mild, harsh = Penalty("mild", "", 1, 10, 3), Penalty("harsh", "", 6, 10, 3)
    exempt = [replace(harsh, kind=loading.SAFETY), replace(harsh, kind=loading.LAZY), replace(harsh, checks=2)]
    assert penalties.in_proportion([*[mild] * 9, harsh, *exempt])
    assert not penalties.in_proportion([*[mild] * 8, harsh, *exempt])
    text = "\n".join(penalties.report([mild, harsh, *exempt]))
    assert "1 of 2 single mistakes cost more than half (1 more" in text and "earns at most 40%" in text


def test_the_limit_applies_only_to_a_whole_exercise(toy, monkeypatch, capsys):
    mutants = [replace(wrong_for(1, 2, 3, 4), name=name, meant=name) for name in POINTS]
    monkeypatch.setattr(mutation, "tasks", lambda root: [TOY])
    monkeypatch.setattr(mutation, "candidates", lambda task, root: mutants)
    assert mutation.main(["--jobs", "1"]) == 1
    assert "3 of 3 single mistakes cost more than half" in capsys.readouterr().out
    assert mutation.main(["--jobs", "1", "--only", "toy.two"]) == 0
    assert mutation.main(["--jobs", "1", "--no-penalties"]) == 0


@pytest.mark.parametrize("is_terminal", [True, False])
def test_only_a_terminal_shows_how_many_answers_are_graded(toy, monkeypatch, capsys, is_terminal):
    monkeypatch.setattr("sys.stderr.isatty", lambda: is_terminal)
    mutants = [wrong_for(1), wrong_for(2)]
    results = mutation.examine_all(TOY, mutants, seeds=1, jobs=1, thorough=False)
    assert [result.candidate for result in results] == mutants
    assert ("graded 1 of 2 answers" in capsys.readouterr().err) == is_terminal


@pytest.mark.parametrize("assignment", sampled(zip(ASSIGNMENTS), lambda assignment: assignment in QUICK))
def test_penalties_are_in_proportion(assignment, request):
    if assignment == "capstone-ledger":
        request.getfixturevalue("postgres")
    measured = []
    for task in tasks().values():
        if task.assignment == assignment:
            single_mistakes = [answer for answer in answers(task.name) if answer.meant and not answer.kind]
            measured += [penalties.measure(task, mutant) for mutant in single_mistakes]
    assert not [error for one in measured for error in one.errors]
    assert penalties.in_proportion(measured), [one.name for one in measured if one.is_harsh]
