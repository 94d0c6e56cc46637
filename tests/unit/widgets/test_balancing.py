"""The panel of load balancing: every rule gets the same requests, the learner's too, and answers follow from them."""

from __future__ import annotations

import pytest

from faultlab.models.balancing import LeastConnections, RoundRobin
from faultlab.widgets import balancing_panel


def answers() -> dict[str, str]:
    """What comes true in each scenario."""
    panel = balancing_panel()
    found = {}
    for preset in panel.spec["presets"]:
        asked = (preset["question"] or panel.spec["question"])["name"]
        found[asked] = balancing_panel(**preset["params"]).view["answers"][asked]["answer"]
    return found


def test_what_comes_true():
    assert answers() == {
        "gets": "most",
        "counts": "few",
        "best": "connections",
        "new": "most",
        "second": "much",
        "weights": "connections",
    }


def test_a_learners_class_gets_the_same_requests_as_the_model():
    for own, rule in ((RoundRobin, "turns"), (LeastConnections, "connections")):
        for trouble in ("slow", "new"):
            panel = balancing_panel(own, trouble=trouble)
            measured = {one["rule"]: (one["seconds"], one["errors"]) for one in panel.view["rules"]}
            assert measured["yours"] == measured[rule]
            assert panel.view["workers"] == balancing_panel(own, trouble=trouble, rule=rule).view["workers"]


class First:
    """Sends everything to one worker, and never hears of a new one."""

    def __init__(self, workers):
        self.workers = workers

    def choose(self, now_s):
        return self.workers[0]

    def done(self, worker, now_s, ok):
        pass


class Nobody(First):
    def choose(self, now_s):
        return "Z" if now_s > 4 else "A"


class Fails(First):
    def done(self, worker, now_s, ok):
        raise RuntimeError("not written yet")


def test_a_class_without_join_goes_on_without_the_new_worker():
    view = balancing_panel(First, trouble="new").view
    assert view["notice"] is None
    assert [one["got"] > 0 for one in view["workers"]] == [True] + [False] * 8


@pytest.mark.parametrize(
    ("own", "told"),
    [(Nobody, "Your balancer failed at 4.1 s: ValueError: choose() returned 'Z', which isn't a worker. "
              "Return one of: A, B"),
     (Fails, "RuntimeError: not written yet")],
)  # fmt: skip
def test_a_class_that_fails_or_names_nobody_gets_one_line(own, told):
    view = balancing_panel(own).view
    assert told in view["notice"] and "\n" not in view["notice"]
    assert [one["seconds"] == [] for one in view["rules"]] == [True] + [False] * 6


def test_the_last_step_is_at_the_end_of_the_fault():
    assert balancing_panel(from_s=25, lasts_s=1).view["guide"][-1]["at"] == 26


def test_the_captions_account_for_the_penalty_and_for_healthy_workers():
    assert "errors count as requests" in balancing_panel(failure_s=5).view["guide"][1]["text"]
    assert "Every worker is healthy" in balancing_panel(trouble="none").view["guide"][0]["text"]


def test_at_the_key_moment_the_failing_worker_is_the_only_idle_one_and_gets_the_next_request():
    view = balancing_panel().view
    at_s = view["guide"][1]["at"]
    assert [one["name"] for one in view["workers"] if not one["open"][round(at_s / view["step_s"])]] == ["C"]
    assert next(worker for arrival_s, worker in view["arrivals"] if arrival_s > at_s) == "C"
