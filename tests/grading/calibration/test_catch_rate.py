"""The two measurements that use fresh seeds: the catch rate of mechanical mutants, and the search for false alarms."""

import subprocess
import sys
from collections import Counter

import pytest

from autograder.calibration import _soak, catch_rate
from autograder.calibration.catch_rate import Outcome
from autograder.calibration.loading import Candidate
from tests.answers import tasks

# It forks, which is only safe in a process of its own. The check passes its seed, so round 2 tries 2000 and 2001.
TOY = """
from autograder.calibration import catch_rate, loading
from faultlab.checks import judging

@judging.register("toy.same", title="Returns its argument", examples=[[0]], generate=lambda rng: [0], hidden=2)
def same(t, case):
    t.equal(t.call(t.objects[0], "", t.seed), t.seed, "the result")

task = loading.Task("a", "toy", "", {"toy.same": ["same"]})
for bad in (0, 1, 2001, 3000):
    print(catch_rate.classify(task, f"def same(n): return n + (n == {bad})", rounds=2).name)
"""


@pytest.mark.slow
def test_a_mutant_is_classified_by_the_first_stage_that_fails_it():
    output = subprocess.check_output([sys.executable, "-c", TOY], text=True)
    assert output.split() == ["EXAMPLES", "HIDDEN", "MISSED", "SURVIVED"]


@pytest.mark.parametrize(("missed", "crashed", "meets_goal"), [(2, 0, True), (3, 0, False), (0, 1, False)])
def test_the_goal_leaves_out_mutants_that_may_be_correct(missed, crashed, meets_goal):
    counts = Counter({Outcome.EXAMPLES: 90, Outcome.HIDDEN: 8, Outcome.SURVIVED: 500})
    counts.update({Outcome.MISSED: missed, Outcome.CRASHED: crashed})
    assert catch_rate.report_rate(counts) is meets_goal


def test_a_larger_sample_extends_a_smaller_one():
    task = tasks()["objectives"]
    assert catch_rate.sample(task, 3) == catch_rate.sample(task, None)[:3]


def test_the_soak_reports_a_failure_with_its_fresh_seed():
    task = tasks()["critical"]
    wrong = Candidate("wrong", "def critical_path(steps): return None")
    assert "seed 7000" in _soak.first_alarm(task, wrong, range(7, 8))
    assert _soak.first_alarm(task, Candidate("reference", task.reference), range(7, 8)) == ""


def test_the_soak_reports_an_answer_whose_failing_examples_silence_its_batches():
    task = tasks()["quorum_log"]
    idle = Candidate("idle", task.reference.replace("def on_request(", "def unused("))
    assert "an example" in _soak.first_alarm(task, idle, range(1, 2))


@pytest.mark.parametrize("command", [catch_rate, _soak])
def test_an_unknown_task_is_reported_in_one_line(command, capsys):
    with pytest.raises(SystemExit):
        command.main(["--only", "nothing"])
    assert capsys.readouterr().err == "No code task matches 'nothing'. Check the --only pattern.\n"
