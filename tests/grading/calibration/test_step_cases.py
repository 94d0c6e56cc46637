"""In exercises 3.1 to 3.4, a mistake fails an example of its own step."""

import pytest

from autograder.calibration import harness
from autograder.judge import confined
from autograder.judge.runner import Cell, judge_cells
from faultlab.checks import judging
from tests.answers import answers, code_of, tasks

# By task: a mutant, and part of the message that explains it.
MISTAKES = {
    "breaker": {
        "hardcodes_the_threshold": "the breaker opens at 2",
        "hardcodes_the_window": "last 2 s should be 3",
        "hardcodes_the_recovery_time": "recovery_time_s is 5 s",
        "extra_probe_gets_another_error": "expected CircuitOpenError",
        "admits_without_the_lock": "two calls became probes. One paused in _admit_or_reject",
        "records_without_the_lock": "both changed the state",
        "two_locks": "use the same lock?",
    },
    "retry": {
        "s3_retries_unlisted_statuses": "S3Error(505, '505')): expected False",
        "calls_share_the_deadline": "Expected a retry after attempt 1",
    },
    "restore": {"only_one_candidate": "candidates: expected ['thu', 'wed', 'tue', 'mon'], got ['thu']"},
    "objectives": {"loads_in_whole_hours": "loading takes 4.44 h"},
    "failover": {"waits_for_four_misses": "started at 8 s", "resends_too_often": "every 0.5 s"},
    "cap_register": {
        "stamps_with_the_clock": "isn't linearizable",
        "never_dares_to_refuse": "a rejection was due",
        "reads_zero_as_none": "Expected 0, got None",
        "compares_stamps_as_text": "Expected 'A10', got 'B9'",
    },
}


@pytest.mark.slow
@pytest.mark.parametrize(("topic", "name"), [(topic, name) for topic in MISTAKES for name in MISTAKES[topic]])
def test_a_mistake_fails_its_own_steps_examples(topic, name):
    task = tasks()[topic]
    mutant = next(answer for answer in answers(topic) if answer.name == name)
    check = judging.find(mutant.meant)
    verdict = harness.Bench(task, mutant).judge(check, [])
    assert not verdict
    assert MISTAKES[topic][name] in " ".join(verdict.message.split())


@pytest.mark.sandbox
def test_the_cases_that_inspect_an_answer_work_in_the_sandbox():
    cells = [
        Cell(code_of("3.2-resilience/breaker", "records_without_the_lock")),
        Cell(code_of("3.3-backup/restore", "only_one_candidate")),
        Cell('check("breaker.probe_race", CircuitBreaker)', "race"),
        Cell('check("restore.newest", plan_restore)', "newest"),
    ]
    race, newest = judge_cells(cells, confined.starter()).verdicts.values()
    assert "both changed the state" in race.message
    assert newest.message.startswith("candidates: expected")
