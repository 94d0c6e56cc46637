"""The panel of four ways: its answers and prices follow from the model."""

from __future__ import annotations

import pytest

from faultlab.models.region_loss import ACTIVE, BACKUP, PILOT, WARM, Preparation, Service, lose_region
from faultlab.widgets import strategies_panel


def answer(name: str, **params: float) -> str:
    return strategies_panel(**params).view["answers"][name]["answer"]


def test_the_more_an_hour_earns_the_more_preparation_pays():
    found = [answer("cheapest", usd_hour=usd, years=3) for usd in (1_000, 100_000, 1_000_000)]
    assert found == [BACKUP, PILOT, WARM]
    assert answer("cheapest", usd_hour=1_000_000, years=1) == ACTIVE


def test_a_way_costs_its_preparation_and_a_share_of_each_outage():
    view = strategies_panel(usd_hour=50_000, years=2, copies_h=6).view
    prepared, missing, work = view["ways"][0]["usd"]
    outage = lose_region(Preparation(BACKUP, copies_h=6), Service())
    assert missing * 24 == pytest.approx(outage.missed_hours() * 50_000)
    assert work * 24 == pytest.approx(outage.loss_min / 60 * 50_000)
    assert prepared < view["ways"][1]["usd"][0]


def test_answers_change_with_what_they_depend_on():
    assert [answer("times", decide_min=minutes) for minutes in (1, 60)] == ["twice", "less"]
    assert [answer("data", data_gb=gb) for gb in (500, 10_000)] == ["none", "one"]
    assert [answer("addresses", ttl_min=minutes) for minutes in (5, 30, 60)] == ["soon", "later", "late"]


def test_a_value_that_no_control_offers_is_refused_in_one_line():
    with pytest.raises(ValueError, match="must be a number from 1 to 20"):
        strategies_panel(years=0)


def test_the_captions_follow_the_run():
    guides = strategies_panel(usd_hour=100_000, decide_min=60).view["guides"]
    assert "after 85 min" in guides["times"][0]["text"] and "after 74 min" in guides["times"][1]["text"]
    view = strategies_panel(usd_hour=100_000).view
    assert (view["ways"][2]["missed"], view["ways"][2]["lost"]) == ("21 min", "$589")
    assert "6.1 h × $100,000/h. Spread over 60 months, that's $10,200" in view["guides"]["cheapest"][0]["text"]
    assert [one["way"] for one in view["guides"]["cheapest"][:-1]] == [one["way"] for one in view["ways"]]
