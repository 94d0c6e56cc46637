"""What the map of copies says: which copy helps against what, as the model has it."""

from __future__ import annotations

import pytest

from faultlab.models.backup_plan import LOG
from faultlab.widgets import places_panel
from faultlab.widgets.kit.panel import defaults_of
from faultlab.widgets.places import COPIES


def fates(panel):
    """What became of each copy of the plan, in its order, with the reason."""
    cards = sorted((card for place in panel.view["places"] for card in place), key=lambda card: card["i"])
    return [card["why"] or card["fate"] for card in cards]


def whole(**params):
    """The usual plan with all its copies."""
    return places_panel(off=[], **params)


def test_each_scenario_has_the_answer_of_the_model():
    panel = places_panel()
    found = {}
    for preset in panel.spec["presets"]:
        panel.params = defaults_of(panel.spec) | preset["params"]
        asked = preset["question"] or panel.spec["question"]
        found[preset["name"]] = panel.view["answers"][asked["name"]]["answer"]
    assert found == {
        "region": "hour",
        "damage": "seconds",
        "ransom": "cold",
        "unpractised": "nothing",
    }


def test_a_standby_helps_when_a_place_is_lost_and_never_against_a_mistake():
    assert fates(whole(disaster="zone"))[:3] == ["place", "used", "spare"]
    assert fates(whole(disaster="region"))[:3] == ["place", "place", "used"]
    assert fates(whole(disaster="mistake"))[:3] == ["used", "same", "same"]


def test_against_an_old_intruder_a_backup_has_to_be_locked_and_kept_for_longer_than_he_was_in():
    assert fates(whole(disaster="ransom"))[3:] == ["not locked", "not locked", "used"]
    assert fates(whole(disaster="ransom", locked=True))[3:] == ["too short", "too short", "used"]


def test_a_log_without_a_backup_brings_nothing_back_and_fewer_copies_cost_less():
    log = [copy.kind for copy in COPIES].index(LOG)
    panel = places_panel(disaster="mistake", off=[{"copy": i} for i in range(len(COPIES)) if i != log])
    assert fates(panel)[log] == "alone" and panel.view["loss"]["hours"] is None
    assert "all the data is lost" in panel.view["summary"]
    assert (panel.view["price"], whole().view["price"]) == ("$42", "$945")


def test_the_captions_follow_the_run():
    view = places_panel().view
    struck, backup, wal, verified, _result = view["guide"]
    assert "2 of its backups" in struck["text"] and "5 s" in wal["says"]
    assert [view["steps"][one["phases"] - 1]["total"] for one in (struck, backup, wal)] == ["1 min", "34 min", "36 min"]
    load = view["steps"][1]
    assert backup["says"] == "500 GB at 15\u00a0GB/min"
    assert 60 * (load["to"] - load["from"]) == pytest.approx(500 / 15)
    assert "verifies" in verified["text"] and view["steps"][-1]["text"] == "Verification: 10 min"


def test_a_failover_has_no_step_for_verification():
    assert not any("verifies" in one["text"] for one in places_panel(off=[]).view["guide"])


def test_the_incident_is_not_blamed_for_untested_backups():
    assert "you can't use 6 of" in places_panel(disaster="mistake", practised=False, off=[]).view["guide"][0]["text"]


def test_loading_is_most_of_the_downtime_as_the_takeaway_says():
    view = places_panel().view
    (load,) = (phase for phase in view["steps"] if phase["text"].startswith("Data load"))
    assert load["to"] - load["from"] > view["downtime"]["hours"] / 2
