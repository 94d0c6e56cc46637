"""A failed protocol check names the rule that was broken and opens the trace at that step."""

import dataclasses
from functools import cache

import pytest

from autograder.calibration.harness import Bench
from autograder.calibration.loading import candidates, tasks_of
from faultlab.checks import judging
from faultlab.checks.exercises.consensus.paxos.rules import handled
from faultlab.checks.exercises.consensus.raft import checks as raft
from faultlab.checks.exercises.consensus.raft import diagnosis
from faultlab.checks.exercises.consensus.raft.view import RAFT
from faultlab.checks.exercises.consensus.searching import CachedRemote
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models.raft import Raft
from faultlab.sim.trace import Trace


@cache
def answers():
    tasks = [task for task in tasks_of("3.5-consensus") if task.name != "raft_scenario"]
    return {(task.name, answer.name): (task, answer) for task in tasks for answer in candidates(task)}


def verdict_on(answer, check, *schedule):
    found = judging.find(check)
    chosen = dataclasses.replace(found, examples=[list(schedule)]) if schedule else found
    return Bench(*answers()[check.partition(".")[0], answer]).judge(chosen, [])


@pytest.mark.parametrize(
    ("mutant", "check", "situation", "rule", "trigger"),
    [
        ("keeps_the_votes_of_its_last_term", "election_safety", "votes of two terms", "Candidacy", "election"),
        ("votes_twice", "election_safety", "rivals", "Voting", "request_vote"),
        ("never_votes", "election_safety", "rivals", "Voting", "request_vote"),
        ("half_is_a_majority", "election_safety", "four nodes", "Quorum", "vote"),
        ("counts_old_votes", "election_safety", "old votes", "Counting", "vote"),
        ("keeps_its_vote_in_a_new_term", "split_vote", "tie", "Step-down", "request_vote"),
        ("vote_not_on_disk", "vote_kept", "a leader restarts", "Persistence", "again"),
        ("follower_log_not_on_disk", "durability", "two calls", "Persistence", "append_entries"),
        ("any_log_may_lead", "up_to_date", "rejoin", "Log comparison", "request_vote"),
        ("never_truncates", "log_matching", "the first entry differs", "Log repair", "append_entries"),
        ("one_follower_is_enough", "durability", "five nodes", "Commit", "appended"),
        ("expects_the_next_number", "sessions", "a number is skipped", "Retries", "appended"),
        ("no_consistency_check", "log_matching", "third leader", "Raft protocol", "append_entries"),
        ("one_election_only", "split_vote", "tie", "Raft protocol", "election"),
        ("asks_only_one", "candidate", "start", "Raft protocol", "election"),
    ],
)
def test_a_raft_card_leads_with_the_cause(mutant, check, situation, rule, trigger):
    verdict = verdict_on(mutant, f"raft.{check}", [situation, "ABCDE"])
    assert verdict.message.startswith(f"{rule}: ") and " Outcome: " in verdict.message
    step = next(step for step in handled(Trace.from_json(verdict.trace)) if step.at == verdict.at)
    assert (step.given[0] if step.kind == "deliver" else step.given) == trigger


def test_without_a_known_cause_the_card_has_only_the_symptom():
    verdict = verdict_on("leader_keeps_it_to_itself", "raft.replicated", ["a call on its way", "ABCDE"])
    assert verdict.message.startswith("Leader A received one request") and "Outcome" not in verdict.message


def test_a_crash_in_the_diagnosis_does_not_return_the_points(monkeypatch):
    monkeypatch.setattr(diagnosis, "violations", lambda *_arguments: 1 / 0)
    assert verdict_on("votes_twice", "raft.election_safety", ["rivals", "ABCDE"]).status == judging.WRONG


@pytest.mark.parametrize("answer", ["reference", "one_class_and_a_table", "peers_in_dicts", "whole_log_each_time"])
def test_correct_nodes_are_never_blamed(answer, monkeypatch):
    traces = []
    monkeypatch.setattr(raft, "consistent", lambda _t, trace, _answers: traces.append(trace))
    assert verdict_on(answer, "raft.faults", ["faults", 17])
    assert diagnosis.violations(traces[0], RAFT) == []


@pytest.mark.parametrize(
    ("mutant", "check", "start", "blames_restart"),
    [
        ("reports_nothing", "memory", "Rule 1: ", False),
        ("accepts_below_its_promise", "memory", "Rule 3: ", False),
        ("accepted_is_not_on_disk", "memory", "Rule 4: ", True),
        ("promise_is_not_on_disk", "acceptor_orders", "Rule 4: ", True),
        ("skips_phase_1", "proposer_orders", "Rule 6: ", False),
        ("never_tries_again", "storm", "Rule 8: ", False),
    ],
)
def test_a_paxos_card_blames_a_restart_only_if_it_matters(mutant, check, start, blames_restart):
    message = verdict_on(mutant, f"paxos.{check}").message
    assert message.startswith(start) and ("lost state in a restart" in message) == blames_restart


@pytest.mark.parametrize(("mutant", "is_capped"), [("caps_the_delay", True), ("all_have_the_same_chance", False)])
def test_equal_delays_get_advice_about_the_cap_only_if_they_are_capped(mutant, is_capped):
    message = verdict_on(mutant, "paxos.retry", [4.0, 2]).message
    assert "Expected independent random delays" in message and ("The cap applies to w" in message) == is_capped


def test_a_cached_step_runs_once_until_the_code_changes():
    starts = []

    class Counts(Raft):
        def on_start(self, ctx):
            starts.append(ctx.name)
            super().on_start(ctx)

    t = judging.Trial(Subject(LocalChannel({"Mine": Counts})), [named("Mine")], 0, False)
    a, b = ({"name": name, "names": ["A", "B"], "fields": {}, "disk": {}, "event": ("start",)} for name in "AB")
    first = CachedRemote(t, t.objects[0]).steps([a])
    assert CachedRemote(t, t.objects[0]).steps([b, a])[1:] == first and starts == ["A", "B"]
    t.subject.memo.clear()
    CachedRemote(t, t.objects[0]).steps([a])
    assert starts == ["A", "B", "A"]
