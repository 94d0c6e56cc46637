"""The hidden cases of Raft and Paxos: long random runs, and decisions at large sizes."""

from dataclasses import replace
from functools import cache

import pytest

from autograder.calibration import loading
from autograder.calibration.harness import Bench, submission
from faultlab.checks import judging
from faultlab.checks.exercises.consensus import prerequisites
from faultlab.checks.judging.play import play_once
from faultlab.checks.judging.subject import LocalChannel, Subject, named


@cache
def answers(task_name):
    (task,) = (task for task in loading.tasks_of("3.5-consensus") if task.name == task_name)
    return task, {candidate.name: candidate for candidate in loading.candidates(task)}


def play(check, answer, case, batch=None):
    task, candidates = answers(check.partition(".")[0])
    subject = Subject(LocalChannel(submission(candidates[answer])))
    return play_once(judging.find(check), subject, [*map(named, task.objects[check])], case, 0, True, batch)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("check", "mutant", "rule"),
    [
        ("raft.faults", "guards_only_its_first_commit", "Commit:"),
        ("paxos.promise", "compares_proposers_by_number", "Rule"),
    ],
)
def test_a_failure_is_short_names_its_rule_and_replays(check, mutant, rule):
    (batch,) = judging.find(check).batches
    verdict = play(check, mutant, [], batch)
    assert verdict.message.startswith(rule) and len(verdict.schedule) <= 15
    assert play(check, mutant, verdict.schedule).message == verdict.message
    assert play(check, "reference", verdict.schedule).status == judging.RIGHT


def test_a_backoff_that_overflows_in_a_long_outage_fails():
    case = [["at scale", 0]]
    assert "OverflowError" in play("paxos.retry", "backoff_overflows", case).message


def hidden_status(check, edits):
    task, _candidates = answers("raft")
    bench = Bench(task, loading.Candidate("answer", loading.substitute(task.reference, edits, "")))
    return bench.judge(replace(judging.find(check), examples=[]), [0]).status


@pytest.mark.parametrize(
    "edits",
    [
        [("if number > last:", "if {call} and number > last:")],
        [("sessions.get(client,", "sessions.get(request,"), ("sessions[client]", "sessions[request]")],
    ],
    ids=["hashes its calls", "runs an overtaken request"],
)
def test_the_large_cases_enforce_the_rules_for_retries(edits, monkeypatch):
    monkeypatch.setattr(prerequisites, "all_pass", lambda *_args: True)  # they take seconds
    assert hidden_status("raft.sessions", edits) == judging.WRONG


def test_a_proposer_that_learned_the_value_after_a_restart_needs_no_timer():
    case = ["cluster(1)", "propose('x')", "wait(0.035)", "reboot('p3')", "wait(0.02)"]
    assert play("paxos.retry", "log_of_messages", case).status == judging.RIGHT


@pytest.mark.parametrize("answer", ["reference", "whole_log_each_time"])
def test_a_vote_request_that_is_repeated_after_the_election_can_get_either_response(answer):
    case = ["cluster(3)", "elect('A')", "write('ann', 'A', 1)", "wait(0.03)", "replay('A', 'B', 0, 8)", "wait(0.03)"]
    assert play("raft.faults", answer, case).status == judging.RIGHT
