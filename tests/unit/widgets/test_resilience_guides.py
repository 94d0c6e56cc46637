"""The captions of the resilience and load-balancing panels report what happened in the run."""

from __future__ import annotations

import pytest

from faultlab import widgets


@pytest.mark.parametrize(
    ("name", "params", "expected"),
    [
        ("breaker", {"other": "numbers", "recovery_s": 3, "recovery_b_s": 60}, ["B is still waiting"]),
        ("breaker", {"outage_s": 0}, ["Breaker A never opened."]),
        ("backoff", {}, ["come back in a wave", "leave gaps"]),
        ("stack", {}, ["only 4 req/s", "adds 29 req/s", "already gave up"]),
        ("stack", {"order_a": "retry", "jitter_b": True}, ["After 1 s, a client gives up", "Jitter changes when"]),
        ("stack", {"attempts": 1}, ["short enough to beat the timeout"]),
        ("bulkhead", {}, ["“Reports” pool runs out", "In the shared pool, API requests now have to queue"]),
        ("timeouts", {}, ["nobody tells the layers that are still working"]),
        ("timeouts", {"propagate": True}, ["every layer stops"]),
        ("balancing", {}, ["no health checks", "C is almost never busy"]),
    ],
)
def test_captions_have_the_values_of_the_run(name, params, expected):
    panel = getattr(widgets, f"{name}_panel")(**params)
    text = " ".join(step["text"] for step in panel.view["guide"])
    assert [part for part in expected if part not in text] == []


def test_the_failing_worker_is_reported_with_its_share_of_requests():
    assert any("80 requests" in one["because"] for one in widgets.balancing_panel().view["answers"].values())


def test_a_broken_breaker_gets_its_error_as_the_caption():
    view = widgets.breaker_panel(lambda clock, **settings: 1 / 0).view
    assert [(step["text"], step["lane"]) for step in view["guide"][:-1]] == [(view["notice"], 1)]


def test_the_breaker_steps_stop_at_its_changes_of_state():
    steps = widgets.breaker_panel().view["guide"]
    assert [round(step["at"], 1) for step in steps] == [18.0, 19.3, 31.6, 47.4, 49.4, 61.8, 90]


def test_the_last_stack_step_points_at_the_overloaded_system():
    assert widgets.stack_panel().view["guide"][-1]["says"] == ["Recovered", "Still failing"]


def test_the_drawn_queue_holds_the_requests_of_the_run():
    a, b = widgets.stack_panel().view["lanes"]
    assert [len(letters) for letters in b["queued"]] == b["queue"]
    assert "r" not in "".join(a["queued"])
    assert b["queued"][-1].startswith("x") and set(b["queued"][-1].lstrip("x")) == {"n", "r"}


@pytest.mark.parametrize(("threshold", "expected"), [(5, "few"), (10, "most")])
def test_the_calls_that_reach_the_service_are_counted(threshold, expected):
    view = widgets.breaker_panel(threshold=threshold, recovery_s=5).view
    assert expected in view["answers"]["reach"].values()


@pytest.mark.parametrize(("name", "expected"), [("stack", "gave up"), ("timeouts", "gets an error")])
def test_the_key_step_is_the_one_that_decides_the_outcome(name, expected):
    [key] = [step for step in getattr(widgets, f"{name}_panel")().view["guide"] if step["key"]]
    assert expected in key["text"]
