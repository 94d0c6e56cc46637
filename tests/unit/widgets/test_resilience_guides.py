"""The captions of the resilience and load-balancing panels report what happened in the run."""

from __future__ import annotations

import pytest

from faultlab import widgets


@pytest.mark.parametrize(
    ("name", "params", "expected"),
    [
        ("breaker", {}, ["At 19.3 s, breaker A has counted", "At 49.4 s, it goes half-open", "49.5 s, a probe succ"]),
        ("breaker", {"outage_s": 0}, ["Breaker A never opened."]),
        ("backoff", {"span": "5"}, ["835 ms in group A and 86 ms in group B", "89 in group A and 100 in group B"]),
        ("stack", {}, ["A sends 12 req/s and B sends 40", "A sends 13, and B sends 51"]),
        ("bulkhead", {}, ["“Reports” pool runs out", "they fail (shared pool)"]),
        ("timeouts", {}, ["At 10 s, “DB driver” is the first", "work continues until 15 s"]),
        ("timeouts", {"propagate": True}, ["Every layer has stopped"]),
        ("balancing", {}, ["8 s: C returns errors.", "0 on C", "80 of the 255"]),
    ],
)
def test_captions_have_the_values_of_the_run(name, params, expected):
    panel = getattr(widgets, f"{name}_panel")(**params)
    text = " ".join(step["text"] for step in panel.view["guide"])
    assert [part for part in expected if part not in text] == []


def test_a_broken_breaker_gets_its_error_as_the_caption():
    view = widgets.breaker_panel(lambda clock, **settings: 1 / 0).view
    assert [(step["text"], step["lane"]) for step in view["guide"]] == [(view["notice"], 1)]


def test_the_last_stack_callouts_say_which_system_recovers():
    callouts = widgets.stack_panel().view["guide"][-1]["callouts"]
    assert callouts == [["13 req/s: recovers", "fl-good"], ["51 req/s: doesn't recover", "fl-wrong"]]


@pytest.mark.parametrize(("threshold", "expected"), [(5, "few"), (10, "most")])
def test_the_calls_that_reach_the_service_are_counted(threshold, expected):
    view = widgets.breaker_panel(threshold=threshold, recovery_s=5).view
    assert expected in view["answers"]["reach"].values()


@pytest.mark.parametrize(("name", "expected"), [("stack", "After the fault"), ("timeouts", "gets an error")])
def test_the_key_step_is_the_one_that_decides_the_outcome(name, expected):
    [key] = [step for step in getattr(widgets, f"{name}_panel")().view["guide"] if step["key"]]
    assert expected in key["text"]
