"""What the backoff panel computes: two runs, what came true, and how long each strategy waits."""

from __future__ import annotations

import json

import pytest

from faultlab.models import backoff
from faultlab.widgets import backoff_panel
from faultlab.widgets.backoff import CLIENTS, COSTS, PUBLISHED_BASE_S, PUBLISHED_CAP_S, WAITS, make_strategy

SPEC = backoff_panel().spec
PRESETS = {preset["name"]: preset for preset in SPEC["presets"]}


class Waits:
    """A `Retry` as the exercise wants it, around the one of the course."""

    def __init__(self, *, attempts_max, base_s, cap_s, deadline_s, is_retryable, clock, sleep, uniform):
        self.attempts_max, self.base_s, self.cap_s, self.sleep, self.uniform = (
            attempts_max,
            base_s,
            cap_s,
            sleep,
            uniform,
        )

    def call(self, operation):
        for attempt in range(1, self.attempts_max + 1):
            try:
                return operation()
            except ConnectionError:
                if attempt == self.attempts_max:
                    raise
                self.sleep(self.uniform(0, min(self.cap_s, self.base_s * 2**attempt)))


@pytest.mark.parametrize("seed", [1, 2, 3])
@pytest.mark.parametrize(
    ("preset", "came_true"), [("source", "B"), ("in-step", "25"), ("herd", "150"), ("low-cap", "16")]
)
def test_every_scenario_has_an_answer_that_does_not_hang_on_the_seed(preset, came_true, seed):
    chosen = PRESETS[preset]
    told = backoff_panel(**chosen["params"], seed=seed).view["answers"][chosen["question"]["name"]]
    assert told["answer"] == came_true
    assert came_true in [option["value"] for option in chosen["question"]["options"]]


def test_the_picture_has_every_write_of_the_time_shown():
    view = backoff_panel(span="0").view
    for side in view["sides"]:
        assert len(side["writes"]) == view["clients"]
        assert sum(map(len, side["writes"])) == side["calls"]
    assert len(json.dumps(view, allow_nan=False)) < 60_000


@pytest.mark.parametrize(
    "strategy", [Waits, lambda attempt, previous_s, rng: rng.uniform(0, 0.01 * 2**attempt)], ids=["class", "function"]
)
def test_a_learners_strategy_is_run_and_its_waits_are_shown(strategy):
    view = backoff_panel(strategy, clients=20).view
    assert view["notice"] is None and view["columns"][0] == "Your strategy"
    assert view["sides"][0]["calls"] < 200
    assert len(view["waits"][0]["bounds"]) == WAITS
    assert all(low <= high for low, high in view["waits"][0]["bounds"])


def test_a_strategy_that_fails_leaves_the_other_side_in_the_picture():
    view = backoff_panel(lambda attempt, previous_s, rng: -1).view
    assert "-1" in view["notice"] and view["waits"][0] is None
    assert view["sides"][0]["calls"] == 0 < view["sides"][1]["calls"]


@pytest.mark.slow
@pytest.mark.parametrize("key", COSTS)
def test_the_costs_that_are_written_down_are_those_of_the_runs(key):
    measured = backoff.curve(make_strategy(key, PUBLISHED_BASE_S, PUBLISHED_CAP_S), CLIENTS, runs=2)
    calls, finish_s = COSTS[key]
    assert [point.calls for point in measured] == pytest.approx(calls)
    assert [point.finish_s for point in measured] == pytest.approx(finish_s, abs=0.01)


def test_a_cap_below_the_base_delay_limits_every_delay():
    above, equal = (backoff_panel(base_ms=base_ms, cap_ms=50, clients=10).view for base_ms in (200, 50))
    assert above["numbers"] == equal["numbers"]
