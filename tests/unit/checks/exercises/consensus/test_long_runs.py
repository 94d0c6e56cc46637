"""The hidden cases of Raft and Paxos: long random runs, and decisions at large sizes."""

from dataclasses import replace
from functools import cache

import pytest

from autograder.calibration import loading
from autograder.calibration.harness import Bench, submission
from faultlab.checks import judging
from faultlab.checks.exercises.consensus import _prerequisites
from faultlab.checks.judging.play import play_once
from faultlab.checks.judging.subject import LocalChannel, Subject, named


@cache
def answers(task_name):
    (task,) = (task for task in loading.tasks_of("3.5-consensus") if task.name == task_name)
    return task, {candidate.name: candidate for candidate in loading.candidates(task)}


def play(check, answer, case, revisions=None):
    task, candidates = answers(check.partition(".")[0])
    subject = Subject(LocalChannel(submission(candidates[answer])))
    subject._revisions = revisions
    return play_once(judging.find(check), subject, [*map(named, task.objects[check])], case, 0, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("check", "mutant", "rule"),
    [
        ("raft.faults", "guards_only_its_first_commit", "Commit:"),
        ("paxos.promise", "compares_proposers_by_number", "Rule"),
    ],
)
def test_a_failure_is_short_names_its_rule_and_replays(check, mutant, rule):
    (batch,) = judging.find(check)._batch_cases(0)
    verdict = play(check, mutant, batch)
    assert verdict.message.startswith(rule) and len(verdict.schedule) <= 15
    assert play(check, mutant, verdict.schedule).message == verdict.message
    assert play(check, "reference", verdict.schedule).status == judging.RIGHT


def test_only_a_copy_that_warns_of_the_overflow_loses_points_for_it():
    case = [["at scale", 0]]
    assert "OverflowError" in play("paxos.retry", "backoff_overflows", case).message
    assert play("paxos.retry", "backoff_overflows", case, {"raft": 3}).status == judging.RIGHT


def hidden_status(check, edits, revisions):
    task, _candidates = answers("raft")
    bench = Bench(task, loading.Candidate("answer", loading.substitute(task.reference, edits, "")))
    bench._subject._revisions = revisions
    return bench.judge(replace(judging.find(check), examples=[]), [0]).status


@pytest.mark.parametrize(
    "edits",
    [
        [("if number > last:", "if {call} and number > last:")],
        [("sessions.get(client,", "sessions.get(request,"), ("sessions[client]", "sessions[request]")],
    ],
    ids=["hashes its calls", "runs an overtaken request"],
)
def test_the_newer_rules_for_retries_apply_only_to_copies_that_state_them(edits, monkeypatch):
    monkeypatch.setattr(_prerequisites, "all_pass", lambda *_args: True)  # they take seconds
    assert hidden_status("raft.sessions", edits, {"raft": 3}) == judging.RIGHT
    assert hidden_status("raft.sessions", edits, {"raft": 4}) == judging.WRONG


def test_a_copy_that_is_too_old_for_the_large_cases_still_gets_hidden_ones():
    assert hidden_status("raft.sessions", [("if number > last:", "if True:")], {}) == judging.WRONG


def test_a_proposer_that_learned_the_value_after_a_restart_needs_no_timer():
    case = ["cluster(1)", "propose('x')", "wait(0.035)", "reboot('p3')", "wait(0.02)"]
    assert play("paxos.retry", "log_of_messages", case).status == judging.RIGHT


@pytest.mark.parametrize("answer", ["reference", "whole_log_each_time"])
def test_a_vote_request_that_is_repeated_after_the_election_can_get_either_response(answer):
    case = ["cluster(3)", "elect('A')", "write('ann', 'A', 1)", "wait(0.03)", "replay('A', 'B', 0, 8)", "wait(0.03)"]
    assert play("raft.faults", answer, case).status == judging.RIGHT
