"""The panel of MapReduce: what a slow worker, a death and a frequent key cost follows from the model."""

from __future__ import annotations

import pytest

from faultlab.models.map_reduce import Job, run
from faultlab.widgets import map_reduce_panel

EQUAL = {"speed_percent": 100}


def answers(**params: object) -> dict[str, str]:
    return {name: found["answer"] for name, found in map_reduce_panel(**params).view["answers"].items()}


def test_the_bars_are_those_of_the_model():
    job = Job((3.0,) * 20, (3.0,) * 10, workers=6, speeds={1: 0.5}, dies_s={3: 7.0})
    view = map_reduce_panel(workers=6, speed_percent=50, dies_s=7).view
    assert view["bars"] == [list(vars(bar).values()) for bar in run(job)]


def test_one_slow_worker_of_five_doubles_the_time_and_copies_save_two_thirds_of_that():
    views = [map_reduce_panel(**params).view for params in (EQUAL, {}, {"copies": True})]
    assert [view["rest_s"] for view in views] == [18.0, 36.0, 24.0]
    assert [answers()[name] for name in ("slow", "saved")] == ["twice", "most"]
    assert answers(**EQUAL)["slow"] == "little"


def test_map_tasks_run_again_only_if_their_worker_dies_before_the_job_is_over():
    assert [answers(dies_s=seconds, **EQUAL)["again"] for seconds in (1, 13, 30)] == ["task", "maps", ""]


def test_neither_workers_nor_copies_shorten_the_task_of_a_frequent_key():
    assert [answers(key_percent=share, **EQUAL)["shorter"] for share in (10, 50)] == ["workers", "neither"]


@pytest.mark.parametrize("workers", range(4, 11))
@pytest.mark.parametrize("speed_percent", [20, 25, 100])
def test_the_time_axis_has_room_for_every_run(workers, speed_percent):
    for key_percent in (10, 30, 60):
        for dies_s in (0, 12.5, 25, 39.5):
            view = map_reduce_panel(
                workers=workers, speed_percent=speed_percent, key_percent=key_percent, dies_s=dies_s
            ).view
            assert view["rest_s"] <= view["time_end_s"]


def test_a_value_that_no_control_offers_is_refused_in_one_line():
    with pytest.raises(ValueError, match="must be a number from 4 to 10"):
        map_reduce_panel(workers=1)


def test_the_captions_follow_the_run():
    says = [step.get("says") for step in map_reduce_panel().view["guide"]]
    assert says == ["B takes a task", "Everyone waits for B", "", None]


@pytest.mark.parametrize(
    ("params", "cause"),
    [
        ({"copies": True}, "a duplicate of B's task"),
        ({"speed_percent": 100, "dies_s": 13}, "D crashes"),
        ({"speed_percent": 100, "key_percent": 50}, "reduce task runs long"),
    ],
)
def test_the_key_step_names_the_cause_and_no_healthy_worker_is_called_slow(params, cause):
    guide = map_reduce_panel(**params).view["guide"]
    assert [cause in step["text"] for step in guide if step["key"]] == [True]
    assert not any("however slow" in step["text"] for step in guide)


def test_a_reduce_task_is_called_long_only_after_the_others_have_finished():
    view = map_reduce_panel().view
    (long,) = (step for step in view["guide"] if "runs long" in step["text"])
    assert sum(end_s > long["at"] for _kind, _task, _worker, _begin_s, end_s, _how in view["bars"]) == 1
