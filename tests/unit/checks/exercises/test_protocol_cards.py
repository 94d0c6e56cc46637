"""The cards of `failover`, `takeover`, and `quorum_log` name the first bad step, and a mistake is charged once."""

from functools import cache

import pytest

from autograder.calibration.harness import Bench
from autograder.calibration.loading import Candidate, mutants, substitute, tasks_of
from faultlab.checks import judging
from faultlab.sim.trace import Trace

ASSIGNMENTS = {"failover": "3.4-disaster-recovery"}


@cache
def task_of(topic):
    return next(task for task in tasks_of(ASSIGNMENTS.get(topic, "3.7-controller-responder")) if task.name == topic)


@cache
def bench_of(topic, mutant):
    task = task_of(topic)
    return Bench(task, next(one for one in mutants(task) if one.name == mutant))


def verdict_on(name, mutant):
    return bench_of(name.partition(".")[0], mutant).judge(judging.find(name), [])


def edited_failover(*pairs):
    task = task_of("failover")
    return Bench(task, Candidate("edited", substitute(task.reference, pairs, "edited")))


def failed(bench):
    return {name.partition(".")[2] for name in task_of("failover").objects if not bench.judge(judging.find(name), [])}


@pytest.mark.parametrize(
    ("name", "mutant", "text", "kind"),
    [
        ("failover.fences", "no_fence", "sent ('promote',) before it received ('off', 'east')", "send"),
        ("failover.order", "any_answer_will_do", "This happened when ('pong',) arrived from east.", "send"),
        ("failover.slow", "a_late_pong_stops_it", "a late ('pong',) arrived from east at 7.015 s", "deliver"),
        ("failover.losses", "asks_once", "didn't resend it by 8.1 s", "send"),
        ("failover.takes_over", "two_misses", "but the count was 2", "send"),
        ("takeover.most_advanced", "one_seal_is_enough", "it had heard from 1", "send"),
        ("takeover.replaces", "the_same_epoch_again", "sent ('seal', 1) to A, but it had already made A", "send"),
        ("takeover.replaces", "waits_for_all_three", "two servers were sealed for epoch 2", "deliver"),
        ("quorum_log.majority", "an_answer_confirms_everything", "when ('stored', 1) arrived from B", "reply"),
        ("quorum_log.remembers", "keeps_all_in_memory", "self.log on A changed from ['a', 'b', 'c'] to []", "start"),
    ],
)
def test_a_card_opens_at_the_first_bad_step(name, mutant, text, kind):
    verdict = verdict_on(name, mutant)
    assert text in verdict.message and Trace.from_json(verdict.trace)[verdict.at].kind == kind


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mutant", "checks"),
    [
        ("a_late_pong_stops_it", {"slow"}),  # `losses` must not advise resending
        ("waits_for_ten_misses", {"watches", "takes_over"}),  # the model checker must not fail it too
        ("redirects_first", {"order"}),
    ],
)
def test_a_failover_mistake_fails_only_its_own_check(mutant, checks):
    assert failed(bench_of("failover", mutant)) == checks


def test_a_missing_redirect_is_not_reported_as_a_missing_promotion():
    assert "didn't send ('use', 'west') to router" in verdict_on("failover.order", "forgets_the_router").message


def test_a_command_that_is_not_a_tuple_is_named():
    verdict = edited_failover(('("promote",)', '("promote")')).judge(judging.find("failover.takes_over"), [])
    assert "sent 'promote' to west, which understands only the tuple ('promote',)" in verdict.message


def test_a_later_failover_never_earns_more():
    check = judging.find("failover.takes_over")
    earned = [edited_failover(("== 3", f"== {misses}")).judge(check, []).fraction for misses in (3, 4, 6, 10)]
    assert earned[0] == 1 > earned[1] > earned[2] > earned[3] == 0


def test_a_failover_without_a_reason_earns_nothing_for_tolerating_faults():
    bench = edited_failover(("self.step = None  #", "self.step = 0  #"))
    assert failed(bench) == {"watches", "takes_over", "slow", "losses", "again"}
