"""The checks of the Raft scenario, held to a right prediction in other forms, to bad data, and to what they show."""

from __future__ import annotations

import pytest

from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import use_language
from faultlab.models import raft_story
from faultlab.sim.trace import Trace

NAMES = judging.names("raft_scenario")
SHORT = raft_story.answers()


def verdict_on(prediction, name):
    subject = Subject(LocalChannel({"PREDICTION": prediction}), answer_timeout_s=5.0)
    return judging.judge(judging.find(name), subject, [named("PREDICTION")])


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("blank", [None, {}, {"at_14": None, "steps_down_s": (None, None)}])
def test_a_blank_entry_is_not_attempted(name, blank):
    assert verdict_on({**SHORT, name.partition(".")[2]: blank}, name).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize("name", NAMES)
def test_without_an_entry_or_a_prediction_nothing_is_attempted(name):
    entry = name.partition(".")[2]
    assert verdict_on({k: v for k, v in SHORT.items() if k != entry}, name).status == judging.NOT_ATTEMPTED
    subject = Subject(LocalChannel({}), answer_timeout_s=5.0)
    assert judging.judge(judging.find(name), subject, [named("PREDICTION")]).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize("name", NAMES)
def test_each_entry_is_judged_alone(name):
    entry = name.partition(".")[2]
    assert verdict_on({entry: SHORT[entry]}, name).status == judging.RIGHT


def test_a_prediction_that_is_no_dict_gets_one_line():
    for value in ([], 7, "B"):
        assert verdict_on(value, NAMES[0]).message == "PREDICTION should be a dict, as in the template."


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("value", [40, {"E"}, {"commits": 0}])
def test_a_wrong_entry_speaks_russian_too(name, value):
    use_language("ru")
    message = verdict_on({name.partition(".")[2]: value}, name).message
    assert any("а" <= letter <= "я" for letter in message)


@pytest.mark.parametrize("name", NAMES)
def test_a_short_answer_is_judged_and_a_wrong_one_gets_the_run_up_to_what_decides_it(name):
    entry = name.partition(".")[2]
    assert verdict_on(SHORT, name).status == judging.RIGHT
    verdict = verdict_on({**SHORT, entry: {"E"} if isinstance(SHORT[entry], set) else 40}, name)
    assert verdict.status == judging.WRONG and verdict.message.startswith(f'PREDICTION["{entry}"]')
    decided_s = SHORT[entry] if entry in ("first_leader", "outage", "next_leader") else raft_story.HEAL_S
    assert Trace.from_json(verdict.trace).end_s < decided_s


@pytest.mark.parametrize(
    ("entry", "value", "said"),
    [
        ("terms", "six", "to be a number, but got 'six'."),
        ("outage", {29}, "to be a number, but got {29}."),
        ("outage", True, "to be a number, but got True."),
        ("outage", float("nan"), "to be a number"),
        ("outage", {"total_s": (23, 35), "longest_s": (13, 35)}, "describes another scenario"),
        ("electable", {1: "BCDE", 3: "BC"}, "describes another scenario"),
        ("electable", object(), "to be a set"),
        ("electable", "BF", "to be a set of names"),
        ("electable", [["B"]], "contains ['B'], which isn't valid."),
        ("electable", [None, "B"], "contains None, which isn't valid."),
        ("returner", 3, "to be a set, but got 3."),
        ("electable", "F", "contains 'F', which isn't valid. Choose from 'A', 'B', 'C', 'D', 'E'."),
    ],
)
def test_a_short_answer_of_another_kind_gets_one_line(entry, value, said):
    verdict = verdict_on({**SHORT, entry: value}, f"raft_scenario.{entry}")
    assert verdict.status == judging.WRONG and said in verdict.message and "\n" not in verdict.message


def test_no_node_is_an_answer_to_a_short_question():
    verdict = verdict_on({"returner": set()}, "raft_scenario.returner")
    assert verdict.status == judging.WRONG and "is incorrect" in verdict.message


@pytest.mark.parametrize(("typo", "template"), [("spilt_brain", {}), ("Split brain", {"split_brain": None}), (7, {})])
def test_a_misspelled_key_is_named(typo, template):
    prediction = {**template, typo: {"A"}, "terms": SHORT["terms"]}
    verdict = verdict_on(prediction, "raft_scenario.split_brain")
    assert f"unknown key, {typo!r}, and no answer for 'split_brain'" in verdict.message
    assert verdict_on(prediction, "raft_scenario.terms").status == judging.RIGHT


def test_a_misspelled_key_is_not_reported_for_another_question():
    assert verdict_on({"spilt_brain": {"A"}}, "raft_scenario.outage").status == judging.NOT_ATTEMPTED
