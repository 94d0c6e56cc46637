"""The shrinker keeps the steps that a failure needs, and stays within its budget."""

import random

import pytest

from faultlab.checks.judging.shrinker import OutOfBudget, Shrinker


def failing_if(condition, runs=None):
    def attempt(case):
        if runs is not None:
            runs.append(case)
        return case if condition(case) else None

    return attempt


@pytest.mark.parametrize("seed", range(30))
def test_only_the_needed_steps_remain_and_no_candidate_runs_twice(seed):
    rng, runs = random.Random(seed), []
    case = list(range(rng.randint(1, 300)))
    needed = set(rng.sample(case, min(len(case), rng.randint(1, 4))))
    assert Shrinker(case, failing_if(needed.issubset, runs), runs_max=200).shrink() == sorted(needed)
    assert len(set(map(tuple, runs))) == len(runs)


@pytest.mark.parametrize("case", [["a", "crash", "restart", "b"], ["crash", "restart", "b"], ["a", "crash", "restart"]])
def test_two_steps_that_only_make_sense_together_are_deleted(case):
    rest = [step for step in case if len(step) == 1]
    attempt = failing_if(lambda steps: set(rest) <= set(steps) and ("crash" in steps) == ("restart" in steps))
    assert Shrinker(case, attempt, runs_max=50).shrink() == rest


def test_the_first_steps_can_be_kept_and_any_step_simplified():
    shrinker = Shrinker([9, 8, 7, 6], failing_if(lambda case: sum(case) >= 3), runs_max=50, keep=1)
    assert shrinker.shrink(simpler_steps=lambda step: [step - 1]) == [3]


def test_it_stops_at_its_limit_or_when_an_attempt_says_so():
    def give_up(case):
        raise OutOfBudget

    runs, case = [], list(range(100))
    assert Shrinker(case, failing_if(lambda steps: False, runs), runs_max=7).shrink() == case
    assert len(runs) == 7
    assert Shrinker(case, give_up, runs_max=7).shrink() == case
