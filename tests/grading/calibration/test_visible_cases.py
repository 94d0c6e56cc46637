"""A known mistake must fail a visible test case, so that the learner sees it before submitting."""

import pytest

from autograder.calibration import loading
from autograder.calibration.harness import stop_threads, submission
from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from tests.sampling import THOROUGH, sampled

# No one would make these mistakes by accident. They show that the hidden cases go beyond the visible ones.
CONTRIVED = {"ten_links_at_most", "keeps_five_writes"}
QUICK = ("vector_clock", "resolution", "pn_counter", "or_set", "cart", "session", "balancer", "map_reduce", "restore")
SLOW_CHECKS = () if THOROUGH else ("cart.large", "cart.tests_")
TASKS = [[task] for task in loading.tasks() if task.name != "ledger"]


def fails_visibly(task, mutant):
    names = submission(mutant)
    subject = Subject(LocalChannel(names), settle_s=0.02)
    for name in sorted(task.objects, key=lambda name: name != mutant.meant):
        objects = [named(one) for one in task.objects[name]]
        verdict = judging.judge(judging.find(name), subject, objects, shorten=False)
        assert verdict.status != judging.GRADER_ERROR, (mutant.name, verdict.message)
        if not verdict:
            stop_threads(names)
            return True
    return False


@pytest.mark.parametrize("task", sampled(TASKS, lambda task: task.name in QUICK, lambda task: task.name))
def test_every_mutant_fails_a_visible_case(task):
    mutants = [mutant for mutant in loading.mutants(task) if not mutant.meant.startswith(SLOW_CHECKS)]
    hidden_only = {mutant.name for mutant in mutants if not fails_visibly(task, mutant)}
    assert hidden_only <= CONTRIVED
