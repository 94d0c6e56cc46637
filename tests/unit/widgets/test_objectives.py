"""RPO and RTO: no incident costs more than the worst, and one that does refutes a learner's function."""

from __future__ import annotations

import pytest

from faultlab.models.objectives import RENAMED_KEYS
from faultlab.widgets import objectives
from faultlab.widgets.kit.panel import defaults_of
from faultlab.widgets.objectives import objectives_panel


def worst_case(policy):
    """Exercise 3.3, done."""
    age = policy["every"] + policy["takes"]
    replay = age * policy["log_size"] / policy["replay"] if policy["log_every"] else 0
    people = policy["notice"] + policy["decide"] + policy["check"]
    return policy["log_every"] or age, people + policy["size"] / policy["speed"] + replay


def test_half_an_hour_decides_whether_a_copy_counts():
    before, after = (objectives_panel(at=at).view for at in (50, 50.5))
    assert (before["loss"]["h"], before["loss"]["kept"]) == (26, False)
    assert (after["loss"]["h"], after["loss"]["kept"], after["loss"]["always"]) == (2.5, True, False)


def test_a_log_bounds_the_loss_and_lengthens_the_restore():
    phases = {log: dict(row[:2] for row in objectives_panel(log=log).view["phases"]) for log in ("none", "minute")}
    assert objectives_panel(log="minute").view["loss"]["text"] == "1 min"
    assert phases["none"]["replay"] == 0 < phases["minute"]["replay"]


def test_no_incident_refutes_a_correct_function():
    mine, reference = objectives_panel(worst_case), objectives_panel()
    for preset in mine.spec["presets"]:
        for at in (12, 26, 38.5, 50, 60):
            for panel in (mine, reference):
                panel.params = defaults_of(panel.spec) | preset["params"] | {"at": at}
            assert mine.view == reference.view and mine.view["notice"] is None


@pytest.mark.parametrize(
    ("answer", "told"),
    [
        ((24, 9), "Your function estimates worst-case data loss at 24 h, but this incident loses 26 h of data."),
        ((26, 1), "Your function estimates worst-case downtime at 1 h, but this incident lasts 1.5 h."),
        (26, "Your function returned 26. It must return (loss, downtime), both in hours."),
        ((None, "h"), "Your function returned (None, 'h'). It must return (loss, downtime), both in hours."),
    ],
)
def test_a_wrong_answer_is_told_in_one_line(answer, told):
    assert objectives_panel(lambda policy: answer).view["notice"] == told


def test_the_captions_follow_the_run():
    saved, written, failed, slowest, _result = objectives_panel().view["steps"]
    assert (saved["now_h"], written["now_h"], failed["hour"]) == (26, 48, 50)
    assert "“Data load”: 1 h" in slowest["text"]


def test_the_result_says_when_the_picture_is_not_the_worst_case():
    assert "luckier" in objectives_panel(every=44).view["answers"]["most"]["because"]
    assert "luckier" not in objectives_panel().view["answers"]["most"]["because"]
    assert "all but the last 1 h" in objectives_panel(log="hour").view["steps"][2]["text"]


@pytest.mark.parametrize("key", ["every", "backup_interval"])
def test_the_learners_function_gets_each_value_under_its_key(key):
    seen = []

    def worst(given):
        seen.append(given)
        return given[key], 100

    panel = objectives_panel(worst, every=12, log="hour", speed=200)
    policy = objectives.policy(panel.params)
    old = {
        "every": policy.every_h, "takes": policy.takes_h, "log_every": policy.log_every_h,
        "size": policy.size_gb, "speed": policy.restore_gb_h, "log_size": policy.log_gb_h, "replay": policy.replay_gb_h,
        "notice": policy.notice_h, "decide": policy.decide_h, "check": policy.check_h,
    }  # fmt: skip
    assert seen[-1] == (old if key in old else {RENAMED_KEYS[name]: value for name, value in old.items()})
