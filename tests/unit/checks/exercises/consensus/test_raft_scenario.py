"""The checks of the Raft scenario, held to a right prediction in other forms, to bad data, and to what they show."""

from __future__ import annotations

import copy

import pytest

from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import use_language
from faultlab.legacy.raft_scenario.model import all_runs, answer_key, outage_of
from faultlab.models import raft_story
from faultlab.sim.trace import Trace

NAMES = judging.names("raft_scenario")
RIGHT = answer_key()


def changed(path, value):
    """The right prediction with one value replaced; `path` leads to it."""
    prediction = copy.deepcopy(RIGHT)
    place = prediction
    for step in path[:-1]:
        place = place[step]
    place[path[-1]] = value
    return prediction


def verdict_on(prediction, name, check=None, shorten=False):
    subject = Subject(LocalChannel({"PREDICTION": prediction}), answer_timeout_s=5.0)
    return judging.judge(check or judging.find(name), subject, [named("PREDICTION")], shorten=shorten)


def verdict_at(path, value):
    return verdict_on(changed(path, value), f"raft_scenario.{path[0]}")


def leaves(data, path=()):
    for key, value in data.items():
        yield from leaves(value, (*path, key)) if isinstance(value, dict) else [((*path, key), value)]


LEAVES = dict(leaves(RIGHT))
SETS = [path for path, value in LEAVES.items() if isinstance(value, set)]


def label(path):
    return "-".join(map(str, path))


@pytest.mark.parametrize("name", NAMES)
def test_the_right_prediction_is_right(name):
    assert verdict_on(RIGHT, name).status == judging.RIGHT


def test_all_checks_together_make_the_search_once():
    all_runs.cache_clear()
    answer_key.cache_clear()
    for name in NAMES:
        verdict_on(RIGHT, name)
    assert all_runs.cache_info().misses == answer_key.cache_info().misses == 1


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("blank", [None, {}, "template", "empty sets"])
def test_an_entry_in_which_nothing_stands_is_not_attempted(name, blank):
    entry = name.partition(".")[2]
    template = copy.deepcopy(RIGHT)
    for path, value in LEAVES.items():
        place = template
        for step in path[:-1]:
            place = place[step]
        place[path[-1]] = set() if isinstance(value, set) and blank == "empty sets" else None
    prediction = template if isinstance(blank, str) else {**RIGHT, entry: blank}
    assert verdict_on(prediction, name).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize("name", NAMES)
def test_without_an_entry_or_a_prediction_nothing_is_attempted(name):
    entry = name.partition(".")[2]
    assert verdict_on({k: v for k, v in RIGHT.items() if k != entry}, name).status == judging.NOT_ATTEMPTED
    subject = Subject(LocalChannel({}), answer_timeout_s=5.0)
    assert judging.judge(judging.find(name), subject, [named("PREDICTION")]).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize("name", NAMES)
def test_each_entry_is_judged_alone(name):
    entry = name.partition(".")[2]
    assert verdict_on({entry: RIGHT[entry]}, name).status == judging.RIGHT


@pytest.mark.parametrize("name", NAMES)
def test_even_an_empty_schedule_demands_something(name):
    found = judging.find(name)
    bare = judging.Check(name, found.title, found.run, [[]])
    first = next(path for path in LEAVES if path[0] == name.partition(".")[2])
    worse = {"E"} if isinstance(LEAVES[first], set) and "B" in LEAVES[first] else 1
    if isinstance(LEAVES[first], set) and worse == 1:
        worse = {1}
    if isinstance(LEAVES[first], tuple):
        worse = (0, 99)
    assert verdict_on(RIGHT, name, bare).status == judging.RIGHT
    assert verdict_on(changed(first, worse), name, bare).status == judging.WRONG


@pytest.mark.parametrize("path", LEAVES, ids=label)
def test_a_value_that_is_left_out_costs_its_entry(path):
    verdict = verdict_at(path, None)
    assert verdict.status in (judging.WRONG, judging.NOT_ATTEMPTED)
    if verdict.status == judging.WRONG:
        assert verdict.message.endswith("isn't filled in.")


@pytest.mark.parametrize("path", SETS, ids=label)
def test_a_set_without_one_of_its_elements_is_wrong_and_a_run_shows_it(path):
    for element in sorted(LEAVES[path], key=str):
        verdict = verdict_at(path, LEAVES[path] - {element})
        if not LEAVES[path] - {element} and verdict.status == judging.NOT_ATTEMPTED:
            continue
        assert verdict.status == judging.WRONG
        trace = Trace.from_json(verdict.trace)
        assert 0 < verdict.at < len(trace)
        assert "\n" not in verdict.message


@pytest.mark.parametrize("path", SETS, ids=label)
def test_a_set_with_one_element_too_many_is_wrong_and_a_run_comes_near(path):
    known = {"kept", "overwritten", "committed"} if path[-1] == "anns_entry" else set("ABCDE") | {"nobody"}
    if path[-1] == "roles":
        known = {"follower", "candidate", "leader"}
    elif any(isinstance(value, int) for value in LEAVES[path]):
        known = set(range(2, 9))
    elif path[-1] in ("BC", "DE"):
        known = set(path[-1]) | {"nobody"}
    elif path[0] in ("entry", "electable"):
        known = set("ABCDE")
    for element in sorted(known - LEAVES[path], key=str):
        verdict = verdict_at(path, LEAVES[path] | {element})
        assert verdict.status == judging.WRONG, element
        assert verdict.trace is not None and verdict.message.count("PREDICTION") == 1


@pytest.mark.parametrize("path", [p for p, v in LEAVES.items() if not isinstance(v, set)], ids=label)
def test_another_number_is_wrong_and_a_run_shows_it(path):
    right = LEAVES[path]
    others = [(right[0] - 1, right[1]), (right[0], right[1] + 1)] if isinstance(right, tuple) else [99, 0.5]
    for other in others:
        verdict = verdict_at(path, other)
        assert verdict.status == judging.WRONG and verdict.trace is not None


def test_a_verdict_names_the_part_that_is_wrong():
    verdict = verdict_on(changed(("outage", "longest_s"), (5, 35)), "raft_scenario.outage", shorten=True)
    assert verdict.schedule == ["longest_s"]


def test_what_is_left_out_is_shown_at_the_moment_of_the_question():
    verdict = verdict_at(("next_leader", "at_34", 5), {"B", "nobody"})
    trace = Trace.from_json(verdict.trace)
    assert "'C' is possible too" in verdict.message
    assert trace.at(34.9)["C"]["role"] == "leader"
    assert trace.at(34.9)["A"]["role"] == "follower"


def test_the_run_of_an_early_step_down_opens_where_b_steps_down():
    verdict = verdict_at(("split_brain", "steps_down_s"), (25, 27))
    trace = Trace.from_json(verdict.trace)
    assert trace.state(verdict.at - 1)["B"]["role"] == "leader"
    assert trace.state(verdict.at)["B"]["role"] == "follower"
    assert 26 <= trace[verdict.at].at_s < 27


def test_the_run_of_the_least_outage_has_it():
    for place, part in enumerate(("total_s", "longest_s")):
        verdict = verdict_at(("outage", part), (0, 35))
        assert outage_of(Trace.from_json(verdict.trace))[place] == RIGHT["outage"][part][0]


@pytest.mark.parametrize(
    ("path", "value", "said"),
    [
        (("first_leader", "elected_s"), [11], '["elected_s"] should be a dict, as in the template.'),
        (("first_leader", "elected_s"), {"1": 11}, "[1] isn't filled in."),
        (("first_leader", "elected_s", 1), "soon", "is 'soon'; it should be a number of seconds, or \"never\"."),
        (("first_leader", "elected_s", 1), True, "is True; it should be a number of seconds"),
        (("first_leader", "elected_s", 1), float("nan"), "it should be a number of seconds"),
        (("first_leader", "at_14"), 3, "to be a set, but got 3."),
        (("first_leader", "at_14"), "BF", "Choose from 'A', 'B', 'C', 'D', 'E', 'nobody'."),
        (("first_leader", "at_14"), [["B"]], "contains ['B'], which isn't valid. Choose from 'A'"),
        (("first_leader", "at_14"), [None, "B"], "contains None, which isn't valid. Choose from 'A'"),
        (("terms", 9, "BC"), {4.5}, "contains 4.5, which isn't valid. Choose from the integers from 1 up."),
        (("terms", 9, "BC"), {True}, "contains True, which isn't valid."),
        (("terms", 9, "BC"), {10**30}, "the integers from 1 up."),
        (("split_brain", "at_20", "DE"), {"B"}, "Choose from 'D', 'E', 'nobody'."),
        (("split_brain", "steps_down_s"), (27, 26), "it should be two numbers, the smaller one first."),
        (("outage", "total_s"), 23, "is 23; it should be two numbers"),
        (("outage", "total_s"), (23, None), "it should be two numbers"),
        (("returner", "anns_entry"), "lost", "Choose from 'kept', 'overwritten', 'committed'."),
    ],
)
def test_bad_data_gets_one_line(path, value, said):
    verdict = verdict_at(path, value)
    assert verdict.status == judging.WRONG and said in verdict.message, verdict.message
    assert "\n" not in verdict.message and len(verdict.message) < 250


@pytest.mark.parametrize("nothing", [set(), [], (), "", {}], ids=repr)
def test_an_empty_set_may_be_written_in_any_way(nothing):
    assert verdict_at(("entry", "holders_at_20", 5), nothing).status == judging.RIGHT
    assert verdict_at(("entry", "holders_at_20", 3), nothing).status == judging.WRONG


def test_a_prediction_that_is_no_dict_gets_one_line():
    for value in ([], 7, "B"):
        assert verdict_on(value, NAMES[0]).message == "PREDICTION should be a dict, as in the template."


def test_an_object_among_the_data_gets_one_line():
    verdict = verdict_at(("electable", 1), object())
    assert verdict.status == judging.WRONG and "to be a set" in verdict.message


@pytest.mark.parametrize("name", NAMES)
def test_a_wrong_entry_speaks_russian_too(name):
    use_language("ru")
    path = next(path for path in LEAVES if path[0] == name.partition(".")[2])
    wrong = set("E") if isinstance(LEAVES[path], set) and "B" in LEAVES[path] else (0, 1)
    message = verdict_at(path, wrong if not isinstance(LEAVES[path], set) or "B" in LEAVES[path] else {1}).message
    assert any("а" <= letter <= "я" for letter in message)


# Short answers, as today's exercise asks for them

SHORT = raft_story.answers()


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
