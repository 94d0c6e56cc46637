"""Every mutant fails the check that it targets, and fails a visible case, so a learner sees it before submitting.

A mutant runs only up to its first failure. The first mutant of each check then runs again, to show that the check is
deterministic. After a change to their task, and in `make thorough`, they all do. The ledger's mutants are in
`test_ledger_answers.py`.
"""

from dataclasses import replace

import pytest

from autograder.calibration import harness, loading
from faultlab.checks import judging
from tests.answers import answers, has_task_changed, tasks
from tests.sampling import sampled

SEEDS = 2
FAILED = (judging.WRONG, judging.PARTLY, judging.NOT_ATTEMPTED)
# No one would make these mistakes by accident. They show that the hidden cases go beyond the visible ones.
CONTRIVED = ("ten_links_at_most", "keeps_five_writes")
# These fail only by using up their time limit. Other mutants fail the same checks sooner.
SLOW = ("walks_for_each_change", "compares_every_pair")
# Of these tasks' mutants, `make test` runs only the first of each check, and leaves the others to `make test-grading`.
SLOW_TASKS = ("breaker", "cap_register", "cart", "drill", "raft", "takeover")

CASES = [(task, one) for task in tasks().values() if task.name != "ledger" for one in answers(task.name) if one.meant]
FIRST_MUTANT = {mutant.meant: mutant for _task, mutant in reversed(CASES) if mutant.name not in SLOW}
# Each of these takes a whole batch of hidden cases, so an unchanged task runs only one.
FIRST_HIDDEN = {task.name: mutant for task, mutant in reversed(CASES) if mutant._passes_examples}


def run(bench, check):
    """The verdict on the visible cases or, if they pass, on the hidden ones."""
    visible = bench.judge(check, [])
    if not visible:
        return visible
    # A specification relies on generated cases instead of one example per mistake.
    seeds = check.hidden if check.pool else SEEDS
    return bench.judge(replace(check, examples=[]), range(seeds))


def needs_hidden_cases(mutant):
    return mutant.name in CONTRIVED or mutant._passes_examples


def in_sample(task, mutant):
    is_slow = mutant.name in SLOW or (mutant._passes_examples and mutant is not FIRST_HIDDEN[task.name])
    return not is_slow or has_task_changed(task.name)


def name_of(task, mutant):
    return f"{task.name}-{mutant.name}"


def is_first(mutant):
    return mutant is FIRST_MUTANT[mutant.meant]


def with_tier(case):
    task, mutant = case.values
    marks = list(case.marks)
    if "retry.redis_server" in targets_of(task, mutant):
        marks.append(pytest.mark.server)
    elif mutant._passes_examples:
        pass  # it takes a whole batch of hidden cases, and then shrinking
    elif mutant.name not in SLOW and (task.name not in SLOW_TASKS or is_first(mutant)):
        marks.append(pytest.mark.essential)
    return pytest.param(task, mutant, id=case.id, marks=marks)


def targets_of(task, mutant):
    return task.objects if mutant.meant == loading.EVERY else [mutant.meant]


def assert_repeatable(bench, verdicts):
    bench.clear_cache()
    for name, first in verdicts.items():
        second = run(bench, judging.find(name))
        assert (second.status, second.fraction) == (first.status, first.fraction), name


@pytest.mark.parametrize(("task", "mutant"), [with_tier(case) for case in sampled(CASES, in_sample, name_of)])
def test_a_mutant_fails_its_check_and_a_visible_case(task, mutant):
    bench = harness.Bench(task, mutant)
    targets = targets_of(task, mutant)
    verdicts = {name: run(bench, judging.find(name)) for name in targets}
    for name, verdict in verdicts.items():
        assert verdict.status in FAILED, (name, verdict.status, verdict.message)
        if verdict.hidden:  # these have the largest evidence, and grading has to render it
            assert verdict.snippet in verdict.to_text()
            assert "fl-card" in verdict.to_html()

    if all(verdict.hidden for verdict in verdicts.values()) and not needs_hidden_cases(mutant):
        others = (bench.judge(judging.find(name), []) for name in task.objects if name not in targets)
        assert any(verdict.status in FAILED for verdict in others), "only hidden cases find this mistake"

    if is_first(mutant):
        assert_repeatable(bench, verdicts)


# This is a separate test so that the one above, which `make test` runs, doesn't depend on the Git history.
@pytest.mark.parametrize(
    ("task", "mutant"),
    sampled([case for case in CASES if not is_first(case[1])], lambda task, _: has_task_changed(task.name), name_of),
)
def test_every_other_mutant_also_gets_the_same_verdict_twice(task, mutant):
    bench = harness.Bench(task, mutant)
    assert_repeatable(bench, {name: run(bench, judging.find(name)) for name in targets_of(task, mutant)})
