"""The failover panel: its answers follow from the model, and a learner's runbook is taken, or refused in one line."""

import re

import pytest

from faultlab.authoring.build import ROOT
from faultlab.models import failover as model
from faultlab.models.failover import Step
from faultlab.widgets import failover_panel
from faultlab.widgets.failover import own_steps
from faultlab.widgets.kit.panel import defaults_of

MINE = {
    "fence": {"minutes": 1},
    "promote": {"minutes": 2, "after": ["fence"], "owner": "dba"},
    "resize": {"minutes": 4, "after": [], "owner": "dba"},
}


def at(panel, name):
    """What the panel shows in one of its scenarios."""
    scenario = next(preset for preset in panel.spec["presets"] if preset["name"] == name)
    panel.params = defaults_of(panel.spec) | scenario["params"]
    return panel.view


def test_a_step_beside_the_critical_path_can_be_shorter_in_vain():
    view = at(failover_panel(), "path")
    heavy = {row["step"] for row in view["rows"] if row["critical"]}
    assert view["answers"]["shorter"]["answer"] == "fence"
    assert "fence" in heavy and not heavy & {"start applications", "tell customers"}


def test_fair_estimates_add_up_in_a_row_and_do_not_where_chains_meet():
    panel = failover_panel()
    assert [at(panel, name)["answers"]["sum"]["answer"] for name in ("sum", "meeting")] == ["same", "less"]


def test_one_person_needs_as_long_as_all_that_people_do_together():
    view = failover_panel(alone=True, changed=[]).view
    assert view["whole_min"] == sum(step.minutes for step in model.TOGETHER)


def test_what_was_dragged_counts_in_its_own_runbook_only():
    changed = [{"of": "in_turn", "step": "promote", "minutes": 13}]
    assert failover_panel(book="in_turn", changed=changed).view["whole_min"] == 25
    assert failover_panel(changed=changed).view["whole_min"] == 11


def test_the_chapters_example_shows_its_own_runbook_in_both_languages():
    chapter = (ROOT / "course" / "src" / "3.4-disaster-recovery.md").read_text(encoding="utf-8")
    critical = []
    for example in re.findall(r"^```python\n(.*?)^```", chapter, re.DOTALL | re.MULTILINE):
        imports, call = example.split("\n\n")
        names = {}
        exec(imports, names)
        critical.append({row["step"] for row in eval(call, names).view["rows"] if row["critical"]})
    assert critical == [{"scale up", "redirect"}, {"серверы", "трафик"}]


def test_a_usual_runbook_that_is_handed_in_opens_the_usual_panel():
    panel = failover_panel(model.IN_TURN)
    assert panel.params["book"] == "in_turn"
    assert panel.spec["presets"] == failover_panel().spec["presets"]


def test_the_runbook_of_a_plan_is_shown_with_its_given_minutes():
    plan = [{"do": "notice"}, {"do": "Decide", "who": "Ann", "after": ["notice"]}]
    assert own_steps(plan) == (Step("notice", 2.0), Step("decide", 3.0, ("notice",), "Ann"))
    with pytest.raises(ValueError, match="Unknown step 'reboot'"):
        own_steps([{"do": "reboot"}])


def test_a_learners_runbook_may_be_a_dict_or_steps():
    steps = [
        Step(name, said["minutes"], tuple(said.get("after", ())), said.get("owner", "")) for name, said in MINE.items()
    ]
    ours, same = failover_panel(MINE), failover_panel(steps)
    assert ours.view == same.view
    assert ours.view["whole_min"] == 6  # the dba does one thing after the other
    assert [row["waits"] for row in ours.view["rows"] if row["step"] == "promote"] == [[[0, "after"], [1, "person"]]]


@pytest.mark.parametrize(
    ("steps", "why"),
    [
        ({}, "1 to 12 steps"),
        ({"a": 5}, "Step a is invalid"),
        ({"a": {"minutes": "5 min"}}, "step a, “minutes” must be a number"),
        ({"a": {"minutes": -1}}, "step a, “minutes” must be a number"),
        ({"a": {"minutes": 1, "after": "b"}}, "step a, “after” must be a list"),
        ({"a": {"minutes": 1, "befor": ["b"]}}, "Step a is invalid"),
        ({"a": {"minutes": 1, "after": ["b"]}}, "unknown step 'b'"),
        ({"a": {"minutes": 1, "after": ["b"]}, "b": {"minutes": 1, "after": ["a"]}}, "cycle blocks these steps: a, b"),
        ([("a", 5)], "isn't a runbook step"),
    ],
)  # fmt: skip
def test_a_runbook_that_cannot_be_followed_is_refused_in_one_line(steps, why):
    with pytest.raises(ValueError, match=why) as refused:
        failover_panel(steps)
    assert "\n" not in str(refused.value)


def test_the_captions_follow_the_run():
    guides = failover_panel(changed=[]).view["guides"]
    assert "at 8 min" in guides["clients"][1]["text"]
    cuts = failover_panel().view["guides"]["shorter"][1:-1]
    ends = {one["cut"]: one["times"]["check"]["end"] for one in cuts}
    assert ends == {"start applications": 14, "tell customers": 14, "fence": 13}


def test_exact_estimates_are_not_captioned_as_a_range():
    view = failover_panel([{"step": "redirect"}]).view
    assert view["guides"]["kept"][1]["text"].startswith("Every run takes")
