"""A check is complete when it's registered, and a batch's finding costs only the checks that it blames."""

import subprocess
import sys

import pytest

from faultlab.checks import judging
from faultlab.checks.exercises import TOPICS
from faultlab.checks.judging import registry
from faultlab.checks.judging.batches import Batch, Finding, once
from faultlab.checks.judging.play import all_pass
from faultlab.checks.judging.subject import LocalChannel, Subject, SubjectLost, named

NAMES = ["toy.first", "toy.second"]
# This needs a process that hasn't imported any topic yet.
PRINT_REPLACED = """
from faultlab.checks.judging import registry

class Watched(dict):
    def __setitem__(self, name, check):
        if name in self:
            print(name)
        super().__setitem__(name, check)

registry.CHECKS = Watched()
assert all(map(registry.names, registry.TOPICS))
"""


def test_no_registered_check_is_replaced():
    result = subprocess.run([sys.executable, "-c", PRINT_REPLACED], capture_output=True, text=True, check=True)
    assert not result.stdout


@pytest.mark.parametrize("topic", TOPICS)
def test_a_batch_belongs_to_exactly_the_checks_that_it_lists(topic):
    owners = {}
    for name in judging.names(topic):
        for batch in judging.find(name).batches:
            owners.setdefault(id(batch), (batch, set()))[1].add(name)
    assert [set(batch.checks) for batch, _names in owners.values()] == [names for _batch, names in owners.values()]


class Toy(Batch):
    checks = NAMES

    def __init__(self, investigate):
        self.investigate, self.numbers = investigate, []

    def search(self, t, check, case):
        return once(t, "toy", lambda: self.numbers.append(t.seed) or self.investigate(t))


def blame_second(t):
    return Finding(NAMES[1:], lambda t: t.fail("Found.")) if all_pass(t, NAMES[:1]) else None


def lose_the_process(t):
    raise SubjectLost("it ended")


@pytest.fixture
def statuses():
    def judge_both(batch, answer, hidden=True):
        for name, example in zip(NAMES, ([True], []), strict=True):
            register = judging.register(name, title=name, examples=[example], batches=[batch])
            register(lambda t, case: t.expect(not case or t.value(t.objects[0]), "Wrong."))
        subject = Subject(LocalChannel({"answer": answer}))
        options = {"hidden": hidden, "seeds": [7, 8]}
        return [judging.judge(judging.find(name), subject, [named("answer")], **options).status for name in NAMES]

    yield judge_both
    for name in NAMES:
        del registry.CHECKS[name]


def test_a_shared_batch_runs_once_and_only_the_blamed_check_pays(statuses):
    batch = Toy(blame_second)
    assert statuses(batch, True) == [judging.RIGHT, judging.WRONG]
    assert batch.numbers == [7]


def test_a_batch_is_hidden(statuses):
    assert statuses(Toy(blame_second), True, hidden=False) == [judging.RIGHT, judging.RIGHT]


def test_a_mistake_that_an_example_shows_is_not_charged_again(statuses):
    assert statuses(Toy(blame_second), False) == [judging.WRONG, judging.RIGHT]


def test_only_the_check_that_ran_the_batch_pays_for_a_lost_process(statuses):
    assert statuses(Toy(lose_the_process), True) == [judging.WRONG, judging.RIGHT]
