"""The reference solutions and the alternative solutions get full marks.

By default, each task's first alternative runs on the visible cases and one hidden seed, and the other solutions run
on the visible cases, except in `SLOW_TASKS`. After a change, and in `make thorough`, they all get two hidden seeds.
`test_exercise_graded.py` grades the references in full, and `test_ledger_answers.py` has the ledger's solutions.
"""

import pytest

from autograder.calibration import mutation
from tests.answers import answers, has_task_changed, tasks
from tests.sampling import THOROUGH, sampled
from tests.touched import touches

SEEDS = 2
# Their visible cases take seconds, so only the first alternative runs unless something has changed.
SLOW_TASKS = ("cap_register", "cap_strategy", "cart", "paxos", "quorum_log", "resilience", "takeover")

TASKS = [task for task in tasks().values() if task.name != "ledger"]
CASES = [(task, answer) for task in TASKS for answer in answers(task.name) if not answer.meant]
FIRST = {task.name: solution for task, solution in reversed(CASES) if solution.name != "reference"}


def has_changed(task, solution):
    if has_task_changed(task.name):
        return True
    return solution.name != "reference" and touches(f"autograder/calibration/answers/{task.title}/{solution.name}.py")


def in_sample(task, solution):
    return task.name not in SLOW_TASKS or solution is FIRST[task.name] or has_changed(task, solution)


@pytest.mark.parametrize(("task", "solution"), sampled(CASES, in_sample, lambda task, s: f"{task.name}-{s.name}"))
def test_a_correct_solution_passes_every_check(task, solution):
    seeds = 1 if solution is FIRST[task.name] else 0
    if THOROUGH or has_changed(task, solution):
        seeds = SEEDS
    result = mutation.examine(task, solution, seeds)
    assert not result.missed, (result.alarms, result.broken)
