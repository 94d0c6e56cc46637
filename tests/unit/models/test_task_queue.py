"""Tasks on workers: what is lost, what is done twice, and when, as the rules of the module say."""

from __future__ import annotations

import pytest

from faultlab.models.task_queue import DIED, DONE, REPEATED, UNHEARD, Attempt, Work, carry_out

NINE = (3.0,) * 9
DIES = {"dies_s": {1: 4.0}, "back_s": {1: 8.0}}  # worker 1 has been at task 4 for a second


def attempts(work: Work, task: int) -> list[Attempt]:
    return [attempt for attempt in carry_out(work).attempts if attempt.task == task]


def test_free_workers_take_the_tasks_in_order():
    outcome = carry_out(Work(NINE))
    assert [(a.task, a.worker, a.begin_s) for a in outcome.attempts] == [(n, n % 3, n // 3 * 3.0) for n in range(9)]
    assert (outcome.lost, outcome.doubled, outcome.end_s) == ([], [], 9.0)


def test_a_worker_that_dies_takes_along_a_task_that_was_acknowledged_early():
    outcome = carry_out(Work(NINE, late=False, **DIES))
    assert (outcome.lost, outcome.doubled) == ([4], [])


def test_acknowledged_late_the_task_is_handed_out_again_when_the_patience_has_run_out():
    assert attempts(Work(NINE, patience_s=8.0, **DIES), 4) == [
        Attempt(4, 1, 3.0, 4.0, DIED),
        Attempt(4, 0, 11.0, 14.0, DONE),
    ]


@pytest.mark.parametrize(("patience_s", "times", "end_s"), [(2.0, 2, 18.0), (3.0, 1, 9.0)])
def test_patience_shorter_than_the_work_makes_everything_twice(patience_s, times, end_s):
    outcome = carry_out(Work(NINE, patience_s=patience_s))
    assert set(outcome.effects.values()) == {times}
    assert outcome.end_s == end_s


def test_a_lost_report_looks_like_a_death_and_the_effect_is_there_twice():
    lost = Work(NINE, unheard=[1])
    assert carry_out(lost).doubled == [1]
    assert [attempt.end for attempt in attempts(lost, 1)] == [UNHEARD, DONE]


def test_an_idempotent_effect_is_there_once_although_the_work_is_done_twice():
    for more in ({"unheard": [1]}, {"patience_s": 2.0}, DIES):
        outcome = carry_out(Work(NINE, idempotent=True, **more))
        assert (outcome.lost, outcome.doubled) == ([], [])
    assert [a.end for a in attempts(Work(NINE, idempotent=True, unheard=[1]), 1)] == [UNHEARD, REPEATED]


@pytest.mark.parametrize("wrong", [{"workers": 0}, {"patience_s": 0.0}, {"tasks_s": (1.0, 0.0)}])
def test_work_that_nobody_can_do_is_refused(wrong):
    with pytest.raises(ValueError, match="must be greater than 0"):
        carry_out(Work(**wrong))
