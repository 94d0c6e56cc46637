"""What the panel of three resolutions computes: who hears of what, what each resolution leaves, and what it loses."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from faultlab.models.clocks import BEFORE, CONCURRENT
from faultlab.widgets import resolution as module
from faultlab.widgets import resolution_panel
from faultlab.widgets.resolution import B_WRITES_S, METHODS

PICTURE = Path(module.__file__).parent / "picture.js"


def presets():
    return {p["name"]: p for p in resolution_panel().spec["presets"]}


def view_of(preset):
    return resolution_panel(**presets()[preset]["params"]).view


def run(view, method):
    return next(one for one in view["runs"] if one["method"] == method)


def shown(view, method, what):
    return next(row["values"] for row in run(view, method)["rows"] if row["what"] == what)


def lost(view):
    return {one["method"]: one["lost"] for one in view["runs"]}


def test_of_two_concurrent_writes_the_last_writer_keeps_one_and_the_counter_both():
    view = view_of("concurrent")
    assert view["relation"] == CONCURRENT and lost(view) == {"lww": ["A"], "siblings": [], "merge": []}
    assert [one["value"] for one in view["runs"]] == ["15", "18", "18"]
    assert (
        view["answers"]["lww"]["answer"] == "a"
        and "A's +3 is lost, so the total is 15 instead of 18." in view["summary"]
    )


def test_a_clock_that_is_behind_makes_the_later_write_lose():
    view = view_of("behind")
    assert lost(view)["lww"] == ["B"] and run(view, "lww")["value"] == "13"
    assert view["stamps_s"]["B"] < view["stamps_s"]["A"] and view["answers"]["lww"]["answer"] == "b"


def test_a_write_that_knows_of_the_other_is_no_conflict_in_any_resolution():
    view = view_of("heard")
    assert view["relation"] == BEFORE and {one["value"] for one in view["runs"]} == {"18"}
    assert all("|" not in row["values"][n] for one in view["runs"] for row in one["rows"] for n in "AB")


def test_the_last_writer_may_lose_without_any_conflict():
    view = view_of("heard_behind")
    assert view["relation"] == BEFORE and lost(view) == {"lww": ["B"], "siblings": [], "merge": []}
    # Its own writer does not take it.
    row = next(row for row in run(view, "lww")["rows"] if row["what"] == "write_b")
    assert row["idle"] and row["values"]["B"] == "13"


def test_siblings_lose_what_the_one_who_settles_them_forgets():
    view = view_of("larger")
    assert lost(view)["siblings"] == ["A"] and view["answers"]["siblings"]["answer"] == "one"


def test_both_see_two_values_as_soon_as_they_have_heard_and_until_they_hear_of_the_settling_write():
    view = view_of("concurrent")
    assert shown(view, "siblings", "b_hears") == {"A": "13", "B": "13 | 15"}
    assert shown(view, "siblings", "a_hears") == {"A": "13 | 15", "B": "13 | 15"}
    assert shown(view, "siblings", "settle") == {"A": "18", "B": "13 | 15"}
    assert shown(view, "siblings", "settled") == {"A": "18", "B": "18"}
    rows = {row["label"]: row["values"] for row in view["numbers"]}
    assert rows["Time with siblings on A (s)"] == [0, 1.0, 0] and rows["Time with siblings on B (s)"] == [0, 3.5, 0]


def test_siblings_that_nobody_settles_stay_and_lose_nothing():
    view = resolution_panel(settle="nobody").view
    assert run(view, "siblings")["open"] and lost(view)["siblings"] == []
    assert "13 | 15" in run(view, "siblings")["text"]


@pytest.mark.parametrize("heard_s", [2.5, 5.5, 6.0, 6.5, 8.5])
def test_the_writes_are_concurrent_exactly_if_b_hears_after_it_has_written(heard_s):
    view = resolution_panel(heard=heard_s).view
    assert view["relation"] == (BEFORE if heard_s < B_WRITES_S else CONCURRENT)
    assert (shown(view, "siblings", "a_hears")["A"] == "13 | 15") == (view["relation"] == CONCURRENT)


@pytest.mark.parametrize("settle", ["nobody", "sum", "larger"])
def test_the_merge_of_additions_never_loses_any_and_all_replicas_agree_in_the_end(settle):
    for heard_s in (2.5, 6.0, 8.5):
        for skew_s in (-6, -4, 0, 6):
            for a, b in ((1, 9), (4, 4)):
                view = resolution_panel(heard=heard_s, skew=skew_s, a=a, b=b, settle=settle).view
                assert run(view, "merge")["value"] == str(10 + a + b) and lost(view)["merge"] == []
                for one in view["runs"]:
                    last = one["rows"][-1]["values"]
                    assert last["A"] == last["B"], one["method"]


def test_equal_additions_are_still_two_siblings():
    view = resolution_panel(a=4, b=4, settle="nobody").view
    assert run(view, "siblings")["value"] == "14 | 14"


def test_at_equal_timestamps_the_name_decides():
    view = resolution_panel(skew=-4).view
    assert view["stamps_s"] == {"A": 2.0, "B": 2.0} and lost(view)["lww"] == ["A"]


def test_the_three_columns_have_the_same_moments_in_the_order_of_true_time():
    for heard_s in (3, 7):
        runs = resolution_panel(heard=heard_s).view["runs"]
        assert len({tuple(row["what"] for row in one["rows"]) for one in runs}) == 1
        times = [row["at_s"] for row in runs[0]["rows"]]
        assert times == sorted(times) and heard_s in times and [one["method"] for one in runs] == list(METHODS)


def test_a_value_that_the_panel_does_not_offer_is_refused():
    with pytest.raises(ValueError, match="heard"):
        resolution_panel(heard=11)


def test_the_panel_speaks_the_language_and_is_plain_json(language):
    for name in presets():
        view = view_of(name)
        json.dumps(view, allow_nan=False)
        text = " ".join([view["summary"], *view["log"]])
        assert bool(re.search("[а-я]", text)) == (language == "ru"), name
        own = presets()[name]["question"]
        options = [o["value"] for o in (own or resolution_panel().spec["question"])["options"]]
        assert view["answers"][own["name"] if own else "lww"]["answer"] in options


def test_every_word_of_the_picture_is_in_its_words():
    source = PICTURE.read_text("utf-8")
    words = resolution_panel().spec["words"]
    used = set(re.findall(r"words\.(\w+)", source))
    assert words.keys() == used | {"concurrent", "before"}


def test_the_steps_say_which_value_survives():
    for skew, value in ((0, 15), (-5, 13)):
        steps = resolution_panel(skew=skew).view["runs"][0]["guide"]
        assert steps[1]["key"] and (steps[1]["says"] == "Later write, earlier stamp") == (skew < 0)
        assert steps[2]["text"].endswith("B replaces 15 with 13." if skew else "B keeps 15.")
        assert steps[3]["text"].endswith(f" {value}.")


def test_equal_stamps_are_explained_as_a_tie():
    run = resolution_panel(skew=-4).view["runs"][0]
    assert run["lost"] == ["A"]
    assert all("tie in B's favor" in step["text"] and not step["says"] for step in run["guide"][2:4])
