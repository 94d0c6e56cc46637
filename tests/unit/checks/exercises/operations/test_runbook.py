"""Task 3 of exercise 3.8 grades a runbook by the rules in its notebook."""

import pytest

from autograder.calibration import harness, loading, penalties
from faultlab.checks import judging
from faultlab.checks.exercises.operations.drill import rules
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models.oncall.incidents import built_in
from faultlab.widgets import oncall_drill
from tests.answers import code_of, tasks


def judge(answer, level="easy", hidden=False):
    subject = Subject(LocalChannel({"answer": answer}))
    return judging.judge(judging.find(f"drill.{level}"), subject, [named("answer")], hidden=hidden)


def mutant(name):
    return loading.Candidate(name, code_of("3.8-operations/drill", name))


def test_each_level_plays_all_four_of_its_kinds():
    for level, kinds in rules.EXAMPLE_SEEDS.items():
        assert list(kinds) == [name for name, incident in built_in().items() if incident.level == level]
        assert len(kinds) == 4


def test_an_action_log_is_told_to_be_a_runbook():
    verdict = judge({"seed": 6, "actions": ["3:00 drain zone-c"]})
    assert verdict.fraction == 0 and "must be a function" in verdict.message


@pytest.mark.parametrize(
    ("runbook", "message"),
    [
        (lambda bank: bank.graph("gatway errors"), "There's no graph 'gatway errors'. Choose from: gateway …, "),
        (lambda bank: bank.usual("cache errors"), "Choose from: cache traffic, cache misses."),
        (lambda bank: bank.graph("workers age by zone"), "Choose from: workers age, workers age by partition."),
        (lambda bank: bank.graph("cache misses", -10), "ago_s must be a number of seconds, 0 or more, but it's -10."),
        (lambda bank: "drain a", "invalid command: expected “drain zone-a|zone-b|zone-c”, but got 'drain a'."),
        (lambda bank: ["failover"], "or None, but the runbook returned ['failover']."),
        (lambda bank: bank.seed, "Your code raised AttributeError"),
    ],
)
def test_a_slip_gets_one_clear_line(runbook, message):
    verdict = judge(runbook)
    assert verdict.status == judging.WRONG and message in verdict.message
    assert message not in str(verdict.log)


@pytest.mark.slow
def test_a_card_says_what_happened_and_replays_the_run():
    verdict = judge(harness.submission(mutant("always_drains_zone_a"))["runbook"])
    assert verdict.fraction == 0.5  # three kinds solved, and one of them canceled
    assert "A gray failure in one zone. The runbook scored 0" in verdict.message
    (line,) = (code for code, _outcome in verdict.log if code.startswith("oncall_drill("))
    assert "3:00 drain zone-a" in line and verdict.message.count("drain zone-a") == 1
    eval(line, {"oncall_drill": oncall_drill})


@pytest.mark.slow
def test_guessing_in_several_kinds_costs_only_one_more():
    solution = harness.submission(mutant("always_drains_zone_a"))["runbook"]

    def runbook(bank):
        command = solution(bank)
        return "restart workers" if command and command.startswith("dead-letter") else command

    assert judge(runbook).fraction == 0.25  # two kinds solved


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "lost"), [("blind_scripts", 30), ("tries_every_lever", 27.5), ("memorizes_the_examples", 30)]
)
def test_a_runbook_that_doesnt_diagnose_earns_next_to_nothing(name, lost):
    assert penalties.measure(tasks()["drill"], mutant(name)).lost == lost
