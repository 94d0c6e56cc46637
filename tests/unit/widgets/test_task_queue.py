"""The panel of a task queue: who gets how many mails follows from the model."""

from __future__ import annotations

import pytest

from faultlab.models.task_queue import Work, carry_out
from faultlab.widgets import task_queue_panel

CALM = {"acknowledged": "late", "away_s": 0}


def answers(**params: object) -> dict[str, str]:
    return {name: found["answer"] for name, found in task_queue_panel(**params).view["answers"].items()}


def test_customers_get_what_the_model_says_and_when():
    view = task_queue_panel(acknowledged="late", patience_s=8).view
    found = carry_out(Work((3.0,) * 9, patience_s=8, dies_s={2: 4.0}, back_s={2: 8.0}))
    assert [len(mails) for mails in view["mails"]] == list(found.effects.values())
    assert view["mails"][5] == [14.0]
    given_up = [attempt for attempt in view["attempts"] if attempt[-1] is not None]
    assert given_up == [[5, 2, 3.0, 4.0, "died", 11.0]], "the queue waits 8 s from when it handed the task out"


def test_a_worker_that_dies_costs_one_customer_the_mail_or_everybody_some_time():
    assert answers()["none"] == "one"
    late = [answers(acknowledged="late", patience_s=seconds) for seconds in (4, 8, 12)]
    assert [(found["none"], found["later"]) for found in late] == [
        ("none", "middle"),
        ("none", "middle"),
        ("none", "long"),
    ]


def test_a_key_saves_the_customer_a_second_mail_and_the_workers_nothing():
    assert [answers(report_lost=True, key=key, **CALM)["key"] for key in (False, True)] == ["2 2", "2 1"]
    assert [answers(patience_s=2, key=key, **CALM)["count"] for key in (False, True)] == ["twice", "nine"]
    ends_s = [task_queue_panel(patience_s=2, key=key, **CALM).view["rest_s"] for key in (False, True)]
    assert ends_s == [18.0, 18.0]


@pytest.mark.parametrize("away_s", [0, 16])
@pytest.mark.parametrize("report_lost", [False, True])
@pytest.mark.parametrize("work_s", [1, 4])
def test_the_time_axis_has_room_for_every_run(away_s, report_lost, work_s):
    for patience_s in (1, 12):
        view = task_queue_panel(
            acknowledged="late", away_s=away_s, dies_s=0, report_lost=report_lost, work_s=work_s, patience_s=patience_s
        ).view
        assert view["rest_s"] <= view["time_end_s"]


def test_a_value_that_no_control_offers_is_refused_in_one_line():
    with pytest.raises(ValueError, match="must be one of early, late"):
        task_queue_panel(acknowledged="never")


def test_the_steps_show_the_crash_and_the_retry():
    _start, crash, retry, _end = task_queue_panel(acknowledged="late", patience_s=8).view["guide"]
    assert (crash["at"], crash["text"]) == (4, "Worker C crashes in the middle of task 6.")
    assert (retry["at"], retry["says"]) == (12.5, "Second run")
    result = task_queue_panel().view["guide"][-1]
    assert (result["column"], result["says"]) == (5, "Never sent")
