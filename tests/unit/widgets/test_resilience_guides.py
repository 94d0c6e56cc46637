"""The captions of the resilience and load-balancing panels report what happened in the run."""

from __future__ import annotations

import pytest

from faultlab import widgets


@pytest.mark.parametrize(
    ("name", "params", "expected"),
    [
        ("breaker", {"other": "numbers", "recovery_s": 3, "recovery_b_s": 60}, ["B is still waiting"]),
        ("breaker", {"outage_s": 0}, ["Breaker A never opened."]),
        ("backoff", {}, ["come back in a wave", "Group A's delays are now long and similar"]),
        ("backoff", {"a": "full", "b": "exponential"}, ["Group B's delays are now long and similar"]),
        ("backoff", {"a": "none"}, ["the rest must retry", "arrive together collide"]),
        ("stack", {"jitter_b": True, "budget_b": True}, ["only within their budget"]),
        ("stack", {"order_b": "retry-breaker"}, ["An open breaker rejects"]),
        ("stack", {"trouble": "down"}, ["The service goes down"]),
        ("stack", {}, ["only 4 req/s", "adds about 40 req/s", "A can serve 20 req/s", "already gave up"]),
        ("stack", {"order_a": "retry", "jitter_b": True}, ["After 1 s, a client gives up", "Jitter shifts B's"]),
        ("stack", {"attempts": 1}, ["short enough to beat the timeout"]),
        ("bulkhead", {}, ["“Reports” pool runs out", "In the shared pool, API requests now have to queue"]),
        ("timeouts", {}, ["nothing cancels the work"]),
        ("timeouts", {}, ["after the client has left"]),
        ("timeouts", {"propagate": True}, ["every layer stops"]),
        ("balancing", {}, ["no health checks", "C is almost never busy"]),
    ],
)
def test_captions_have_the_values_of_the_run(name, params, expected):
    panel = getattr(widgets, f"{name}_panel")(**params)
    text = " ".join(step["text"] for step in panel.view["guide"])
    assert [part for part in expected if part not in text] == []


@pytest.mark.parametrize("params", [{"queue": 0}, {"length_s": 0}])
def test_the_queue_gets_no_credit_if_nothing_timed_out_in_it(params):
    assert not any("queue" in step["text"] for step in widgets.stack_panel(**params).view["guide"])


def test_a_backoff_strategy_that_crashes_does_not_finish_first():
    view = widgets.backoff_panel(lambda *args: 1 / 0).view
    assert view["answers"]["sooner"] == {"because": view["notice"]} and "ZeroDivisionError" in view["summary"]


def test_errors_after_the_hang_are_not_blamed_on_it():
    steps = widgets.bulkhead_panel(hang_start_s=2, hang_s=1, api_rate=150, api_surge=5).view["guide"]
    assert steps[-1]["says"] == ""


def test_the_failing_worker_is_reported_with_its_share_of_requests():
    assert any("80 requests" in one["because"] for one in widgets.balancing_panel().view["answers"].values())


def test_a_broken_breaker_gets_its_error_as_the_caption():
    view = widgets.breaker_panel(lambda clock, **settings: 1 / 0).view
    assert [step["text"] for step in view["guide"][:-1]] == [view["notice"]]


def test_the_breaker_steps_stop_at_its_changes_of_state():
    steps = widgets.breaker_panel().view["guide"]
    assert [round(step["at"], 1) for step in steps] == [18.0, 19.3, 31.6, 47.4, 49.4, 49.8, 90]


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
