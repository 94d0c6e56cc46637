"""The week of backups: what it answers follows from the model, and a learner's plan is shown or told to be none."""

from __future__ import annotations

import pytest

from faultlab.models import backup as model
from faultlab.widgets.backup import FRI, STRATEGIES, WED, backup_panel, unreadable
from faultlab.widgets.kit.panel import defaults_of


def restores(backups, logs, target):
    """Exercise 3.3, done: the latest copy whose chain can be read, and the log up to its first gap."""
    by_name = {one["name"]: one for one in backups}
    for last in sorted(backups, key=lambda one: -one["state"]):
        names, link = [], last
        while link and link["ok"]:
            names.insert(0, link["name"])
            if link["base"] is None:
                return names, model.replay(last["state"], target, logs)
            link = by_name.get(link["base"])
    return None


def lost_h(**params) -> dict[str, float]:
    panel = backup_panel(**{"at": FRI + 20, "speed": 50, "damage": unreadable(WED)} | params)
    return {row["kind"]: row["lost_h"] for row in panel.view["rows"]}


def test_a_damaged_link_costs_the_chain_that_needs_it_and_a_log_makes_up_for_it():
    assert lost_h() == {"full": 20, "incremental": 92, "differential": 20}
    assert set(lost_h(log=True).values()) == {0}
    assert lost_h(log=True, damage=[*unreadable(WED), *unreadable(WED + 24, "log")])["incremental"] == 44
    # Without the first copy only full ones are left.
    assert lost_h(damage=unreadable(0)) == {"full": 20, "incremental": 116, "differential": 116}


def test_a_copy_that_is_not_complete_is_of_no_use_yet():
    assert lost_h(at=FRI + 4, speed=10, damage=[]) == {"full": 28, "incremental": 4, "differential": 4}


def test_a_correct_plan_shows_in_each_scenario_what_the_model_shows():
    mine, reference = backup_panel(restores), backup_panel()
    for preset in mine.spec["presets"]:
        for panel in (mine, reference):
            panel.params = defaults_of(panel.spec) | preset["params"]
        assert mine.view == reference.view and mine.view["notice"] is None


@pytest.mark.parametrize(
    ("answer", "told"),
    [
        (7, "returned 7. It must return (names, recovery_point)"),
        ((["9"], 1), "It must return (names, recovery_point)"),
        ((["0", "2"], 48), "returned ['0', '2'], but restoring backup 2 requires the chain ['2']"),
        ((["4"], 116), "point 116, but restoring ['4'] and replaying the WAL reaches 96"),
        ((["1"], 24), "recovers less data than it could"),
        (None, "recovers less data than it could"),
    ],
)
def test_an_answer_that_is_no_plan_is_told_in_one_line(answer, told):
    panel = backup_panel(lambda backups, logs, target: answer, at=FRI + 20, speed=50)
    assert panel.view["notice"].startswith("Full backups: ") and told in panel.view["notice"]
    assert "\n" not in panel.view["notice"] and len(panel.view["rows"]) == len(STRATEGIES)


def test_damage_that_names_no_copy_is_refused():
    assert "Use a damage entry like" in backup_panel(damage=[{"in": "full", "at": 25}]).view["error"]


def test_the_captions_follow_the_run():
    (key,) = (step for step in backup_panel().view["guide"] if step["key"])
    assert key["kind"] == "full" and "isn't finished" in key["text"] and "Thu 0:00" in key["text"]
    assert backup_panel().view["rows"][0]["cause"] == "Needs 10 h to copy"
    key = backup_panel(at=FRI + 20, log=True, damage=unreadable(WED)).view["guide"][-2]
    assert key["kind"] == "incremental" and "corrupt" in key["text"] and "Tue 0:00" in key["text"]
    assert all("nothing can be restored" in step["text"] for step in backup_panel(at=2).view["guide"][1:-1])
