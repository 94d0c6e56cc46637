"""The panel of active-passive and active-active: its areas and answers follow from the model."""

from __future__ import annotations

import pytest

from faultlab.widgets import regions_panel
from faultlab.widgets.regions import LATER_MIN, STEP_MIN


def answer(name: str, **params: float) -> str:
    return regions_panel(**params).view["answers"][name]["answer"]


def test_two_regions_at_60_percent_answer_most_requests_or_none_with_and_without_refusals():
    assert answer("later") == "most"
    assert answer("later", sheds=False) == "none"
    assert answer("later", sheds=False, ready_percent=100) == "all"
    later = round(LATER_MIN / STEP_MIN)
    assert [regions_panel(sheds=sheds).view["designs"][1]["served"][later] for sheds in (True, False)] == [83, 0]


def test_active_active_has_a_downtime_that_grows_with_the_time_for_which_addresses_are_cached():
    assert [answer("short", ready_percent=100, ttl_min=minutes) for minutes in (1, 4, 10)] == [
        "minutes",
        "minutes",
        "long",
    ]


def test_active_passive_misses_more_the_longer_people_decide():
    found = [answer("times", ready_percent=100, ttl_min=5, decide_min=minutes) for minutes in (1, 15)]
    assert found == ["few", "many"]


def test_a_value_that_no_control_offers_is_refused_in_one_line():
    with pytest.raises(ValueError, match="must be a number from 50 to 120"):
        regions_panel(ready_percent=20)


def test_the_captions_follow_the_run():
    view = regions_panel().view
    assert view["guides"]["later"][2]["at"] == pytest.approx(1.2, abs=0.05)
    assert view["answers"]["later"]["because"] == "Region 2 gets 120 requests/s and serves 83% of all traffic."
    assert "serves 0% of all traffic" in regions_panel(sheds=False).view["answers"]["later"]["because"]
    assert all(step.get("says") != "Full" for step in regions_panel(ready_percent=100).view["guides"]["later"])
    assert regions_panel(start_min=16, ready_percent=80).view["guides"]["help"][1]["at"] == 8
