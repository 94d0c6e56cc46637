"""The gates: wrong implementations lose points in the check meant for them, right ones get full marks.

For a task that hasn't changed, `make test` runs one alternative solution on one hidden test case. It also runs the
task's mutants, but only one per check if the task is in `SLOW_TASKS`. (The reference solution is graded in
`test_exercise_graded.py`.) `make thorough` and `make gates` run everything.
"""

from itertools import groupby

import pytest

from autograder.calibration import held_out, mutation
from faultlab.checks import judging
from faultlab.checks.exercises import TOPICS
from tests.sampling import THOROUGH, sampled
from tests.services import postgres  # noqa: F401
from tests.touched import changed

SEEDS = 2
TASKS = mutation.tasks()
# Loading fails unless every mutant applies and compiles.
CASES = [(task, candidate) for task in TASKS for candidate in mutation.candidates(task)]
REFERENCE = "class Counter:\n    def up(self):\n        return 1\n"
TASK = mutation.Task("a", "counter", REFERENCE, {"counter.limit": ["Counter"]})
# The first by name.
ONE_RIGHT = {task.title: c for task, c in reversed(CASES) if not c.meant and c.name != "reference"}
# These fail only by using up their time limit. Other mutants fail the same checks sooner.
SLOW = ("walks_for_each_change", "compares_every_pair")
SLOW_TASKS = ("breaker", "cap_register", "cart", "raft", "takeover")
FIRST_MUTANT = {c.meant: c for _task, c in reversed(CASES) if c.meant and c.name not in SLOW}
CHANGED = changed()


def is_changed(task):
    places = (
        f"course/faultlab/checks/exercises/{TOPICS[task.name].replace('.', '/')}",
        f"solutions/{task.assignment}.md",
        f"autograder/calibration/answers/{task.title}/",
    )
    return any(path.startswith(places) and not path.endswith(".toml") for path in CHANGED)


def in_sample(task, candidate):
    if task.name == "ledger":  # It's slow, so `test_ledger_answers.py` has a quicker version.
        return False
    if is_changed(task):
        return True
    if not candidate.meant:
        return candidate == ONE_RIGHT[task.title]
    if task.name in SLOW_TASKS and candidate.meant in task.objects:
        return candidate == FIRST_MUTANT[candidate.meant]
    return candidate.name not in SLOW


@pytest.mark.parametrize(("task", "candidate"), sampled(CASES, in_sample, lambda task, c: f"{task.name}-{c.name}"))
def test_the_checks_tell_wrong_from_right(task, candidate, request):
    if task.name == "ledger":
        request.getfixturevalue("postgres")
    seeds = SEEDS if candidate.meant or is_changed(task) or THOROUGH else 1
    if candidate.meant in task.objects and (target := judging.find(candidate.meant)).pool:
        seeds = target.hidden  # a specification relies on generated cases instead of one example per mistake
    result = mutation.examine(task, candidate, seeds)
    assert not result.missed, (result.alarms, result.flakes, result.broken)


@pytest.mark.parametrize("task", TASKS, ids=lambda task: task.name)
def test_every_check_has_a_wrong_implementation_meant_for_it(task):
    meant = {candidate.meant for candidate in mutation.candidates(task)}
    assert not set(task.objects) - meant


@pytest.mark.parametrize("task", TASKS, ids=lambda task: task.name)
def test_every_check_of_the_topic_stands_in_the_assignment(task):
    assert sorted(task.objects) == sorted(judging.names(task.name))


@pytest.mark.parametrize("task", TASKS, ids=lambda task: task.name)
def test_there_are_right_ones_of_at_least_three_shapes(task):
    assert sum(not candidate.meant for candidate in mutation.candidates(task)) >= 4  # the reference and three more


@pytest.mark.parametrize("task", TASKS, ids=lambda task: task.name)
def test_mutants_are_grouped_by_check(task):
    checks = [check for check, _group in groupby(c.meant for c in mutation.candidates(task))]
    assert len(checks) == len(set(checks))


def test_what_the_grader_withholds_is_withheld_here():
    names = mutation.submission(mutation.Candidate("x", "from faultlab.models.breaker import CircuitBreaker\n", "*"))
    assert "CircuitBreaker" not in names
    names = mutation.submission(mutation.Candidate("x", "from faultlab import models\n", "*"))
    assert "models" not in names
    names = mutation.submission(mutation.Candidate("x", "from faultlab.errors import HTTPError\n"))
    assert "HTTPError" in names


def test_a_wrong_one_is_stopped_at_its_first_failure_unless_all_of_it_is_wanted():
    task = next(task for task in TASKS if task.name == "bulkhead")
    candidate = next(c for c in mutation.candidates(task) if c.name == "unbounded_queue")
    stopped, whole = mutation.examine(task, candidate, 2), mutation.examine(task, candidate, 2, thorough=True)
    assert stopped.killed and whole.killed
    assert stopped.plays == 2 and whole.plays == 6  # the examples, then two hidden schedules, each of them twice
    assert (stopped.found_by, whole.found_by) == (None, 2)
    assert stopped.fell_at == f"{candidate.meant}, examples" and stopped.seconds > 0
    assert f"after {stopped.seconds:6.2f} s (examples)" in "\n".join(mutation.report(task, [stopped], 2, 1.0))
    assert "by 100% of the runs" in "\n".join(mutation.report(task, [whole], 2, 1.0))


def test_a_right_one_that_does_not_run_is_a_mistake_of_the_gates():
    with pytest.raises(mutation.GateError, match="failed to run: ZeroDivisionError"):
        mutation.submission(mutation.Candidate("x", "1 / 0\n"))


def test_the_report_counts_what_was_missed():
    missed = mutation.Result(mutation.Candidate("never_stops", "", "counter.limit"))
    alarm = mutation.Result(
        mutation.Candidate("reference", ""), plays=5, alarms=["counter.limit, seed 3: expected 3, got 4"]
    )
    text = "\n".join(mutation.report(TASK, [missed, alarm], 5, 1.0))
    assert missed.missed and alarm.missed
    assert "MISSED" in text and "kill rate     0.0% (0 of 1" in text and "seed 3" in text
    assert mutation.unguarded(TASK, []) == ["counter.limit"]


def test_a_blind_test_counts_misses_and_false_alarms(tmp_path, capsys):
    task = next(task for task in TASKS if task.name == "objectives")
    for kind in ("right", "wrong"):
        (tmp_path / task.title / kind).mkdir(parents=True)
        (tmp_path / task.title / kind / "solved.py").write_text(task.reference, encoding="utf-8")
        (tmp_path / task.title / kind / "blank.py").touch()
    assert held_out.main([str(tmp_path)]) == 1
    told = capsys.readouterr().out
    assert "right/blank: FALSE ALARM, loses 15 of 15" in told and "wrong/solved: MISS" in told
    assert "false alarms: 1 of 2" in told and "misses: 1 of 2" in told


def test_an_unknown_name_is_refused_in_one_line(capsys):
    assert mutation.main(["--only", "nothing-like-it", "--jobs", "1"]) == 2
    assert capsys.readouterr().err == "No task or implementation matches 'nothing-like-it'. Check the --only pattern.\n"
