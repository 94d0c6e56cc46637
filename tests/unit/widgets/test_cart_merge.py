"""What the panel of the cart in two regions computes: three merges of one history, the yardstick, the merge diagram."""

from __future__ import annotations

import json
import random
import re
from pathlib import Path

import pytest

from faultlab.models.crdt import ORSetNaive
from faultlab.widgets import cart_merge as module
from faultlab.widgets import cart_merge_panel
from faultlab.widgets.cart_merge import (
    ABSENT,
    ADD,
    BACK,
    EU,
    HEAL,
    IN,
    ITEMS,
    LOST,
    LWW,
    MERGES,
    OR_SET,
    OUT,
    REGIONS,
    REMOVE,
    START,
    STEPS_MAX,
    TWO,
    UNION,
    US,
    Run,
    add,
    again,
    cut,
    heal,
    remove,
    settled,
    standings,
    start,
)

WIDGETS = Path(module.__file__).parent


def presets():
    return {p["name"]: p for p in cart_merge_panel().spec["presets"]}


def view_of(name, **more):
    return cart_merge_panel(**{**presets()[name]["params"], **more}).view


def carts(run_or_steps, at=US, skew=0):
    run = run_or_steps if isinstance(run_or_steps, Run) else Run(skew).play(run_or_steps)
    return run.last["carts"][at]


def random_steps(seed, count=15, ends_healed=True):
    rng = random.Random(seed)
    steps = [start(rng.choice(["", "AB", "ABC"]))]
    for _step in range(count):
        at, item = rng.choice(REGIONS), rng.choice(ITEMS[:4])
        steps.append(rng.choice([add(at, item), add(at, item), remove(at, item), remove(at, item), cut(), heal(),
                                 again()]))  # fmt: skip
    return [*steps, heal()] if ends_healed else steps


def test_of_additions_only_the_last_writer_loses_any():
    assert carts(module.only_additions()) == {LWW: "ABE", UNION: "ABCDE", OR_SET: "ABCDE"}
    assert view_of("additions")["answers"]["keep"]["answer"] == "two"


def test_the_removed_item_comes_back_in_the_union_alone():
    assert carts(module.comes_back()) == {LWW: "AC", UNION: "ABCD", OR_SET: "ACD"}
    view = view_of("comes_back")
    assert view["answers"]["union"]["answer"] == "ABCD"
    union = next(one for one in view["results"] if one["merge"] == UNION)
    assert [slot["item"] for slot in union["slots"] if slot["state"] == BACK] == ["B"]
    assert (
        "A union keeps an item that one region deleted" in union["lines"][-1]["text"]
        and "DynamoDB" not in union["lines"][-1]["text"]
    )


def test_what_was_removed_stays_away_unless_it_was_put_in_elsewhere_meanwhile():
    assert carts(module.added_again()) == {LWW: "A", UNION: "ABC", OR_SET: "AB"}
    assert view_of("again")["answers"]["or_set"]["answer"] == "B"


def test_a_union_knows_a_removal_that_has_seen_the_other_version():
    seen = [start("AB"), cut(), heal(), remove(EU, "B"), cut(), remove(US, "A"), heal()]
    assert carts(seen)[UNION] == "", "EU-West did nothing during the cut, so its version is the older one"


def test_the_clock_decides_whose_cart_wins_and_with_a_right_one_the_later_does():
    assert view_of("clock")["answers"]["lost"]["answer"] == "eu"
    assert view_of("clock", skew=0)["answers"]["lost"]["answer"] == "us"
    assert "3\u00a0s vs. −1\u00a0s" in view_of("clock")["summary"]


def test_with_a_clock_that_is_behind_the_last_writer_loses_a_write_without_any_cut():
    view = cart_merge_panel(skew=-5, steps=[start("A"), add(EU, "B")]).view
    assert "Last writer wins: A. Lost items: B. LWW discards a write whose timestamp is lower" in view["summary"]
    assert "OR-Set: A\u00a0B. Every edit is kept." in view["summary"]


def test_the_last_writer_says_each_reason_for_which_something_is_lost():
    steps = [start("A"), cut(), add(EU, "B"), add(US, "C"), heal(), add(EU, "D")]
    view = cart_merge_panel(skew=-20, steps=steps).view
    text = next(one for one in view["results"] if one["merge"] == LWW)["lines"][-1]["text"]
    assert "The US-East cart wins on timestamp" in text and "LWW discards a write" in text


def test_a_cart_that_was_never_written_has_no_timestamp_to_lose_by():
    view = cart_merge_panel(skew=-9, steps=[cut(), add(EU, "A"), heal()]).view
    assert {one["lines"][0]["text"] for one in view["results"]} == {"Every edit is kept."}


@pytest.mark.parametrize("skew", [-4, 0, 7])
def test_the_regions_agree_as_soon_as_they_are_connected(skew):
    for seed in range(60):
        for frame in Run(skew).play(random_steps(seed)).frames:
            assert not frame["connected"] or frame["carts"][US] == frame["carts"][EU], seed


@pytest.mark.parametrize("skew", [-4, 0, 7])
def test_the_same_messages_once_more_change_nothing(skew):
    for seed in range(60):
        run = Run(skew).play(random_steps(seed))
        before = run.last["states"]
        assert run.play([again()]).last["states"] == before, seed


def test_the_or_set_does_what_was_meant_and_of_opposite_wishes_it_keeps_the_addition():
    opposite = 0
    for seed in range(200):
        for frame in Run().play(random_steps(seed)).frames:
            if frame["connected"]:
                wanted = frame["meant"]
                assert set(frame["carts"][US][OR_SET]) == {i for i in ITEMS if wanted[i] != OUT}, seed
                opposite += TWO in wanted.values()
    assert opposite > 30, "the histories are of the kind that is meant"


def test_the_union_loses_nothing_and_brings_back():
    states = [standings(Run().play(random_steps(seed)).last, UNION).values() for seed in range(200)]
    assert not any(LOST in found for found in states) and sum(BACK in found for found in states) > 20


def test_with_tombstones_the_or_set_shows_the_same(monkeypatch):
    lean = [Run().play(random_steps(seed, ends_healed=False)) for seed in range(60)]
    monkeypatch.setitem(module.KINDS, OR_SET, (module.Observed, ORSetNaive))
    for seed, run in enumerate(lean):
        naive = Run().play(random_steps(seed, ends_healed=False))
        assert [f["carts"] for f in naive.frames] == [f["carts"] for f in run.frames], seed


@pytest.mark.parametrize(
    ("before", "wishes", "together"),
    [(IN, (None, None), IN), (OUT, (IN, None), IN), (IN, (None, OUT), OUT), (OUT, (IN, IN), IN), (IN, (IN, OUT), TWO),
     (TWO, (None, None), TWO), (TWO, (OUT, None), OUT)],
)  # fmt: skip
def test_who_wishes_nothing_agrees_and_opposite_wishes_are_nobodys_to_settle(before, wishes, together):
    assert settled(before, wishes) == together


def test_opposite_wishes_are_neither_lost_nor_back():
    view = view_of("again")
    assert "Added and removed concurrently: B." in view["meant"]
    states = {one["merge"]: {s["item"]: s["state"] for s in one["slots"]}["B"] for one in view["results"]}
    assert states == {LWW: "gone", UNION: "kept", OR_SET: "kept"}


def test_while_the_link_is_cut_nothing_is_merged_and_the_panel_says_so():
    view = cart_merge_panel(steps=module.comes_back()[:-1]).view
    assert view["results"] is None and view["numbers"] == [] and not view["may_repeat"]
    assert view["summary"].endswith("US-East: A\u00a0B\u00a0C\u00a0D. EU-West: A\u00a0C.")
    assert {answer["answer"] for answer in view["answers"].values()} == {""}


def test_steps_that_change_nothing_are_said_and_are_not_in_the_diagram():
    steps = [start("A"), heal(), again(), remove(US, "F"), cut(), cut(), again(), heal(), heal()]
    run = Run().play(steps)
    assert [step["idle"] for step in run.done] == [False, True, True, True, False, True, True, False, True]
    view = cart_merge_panel(steps=steps).view
    assert sum("This step has no effect." in line for line in view["log"]) == 6
    assert [one["do"] for one in view["picture"]["after"]] == [HEAL]


def held(version):
    return ["".join(slot["item"] for slot in one["slots"] if slot["state"] == "present") for one in version["cards"]]


def test_the_result_is_a_sentence():
    because = view_of("comes_back")["answers"]["union"]["because"]
    assert because == "After a union merge, the cart is A\u00a0B\u00a0C\u00a0D."


def test_the_diagram_has_the_version_before_both_branches_and_what_came_after():
    picture = view_of("twice")["picture"]
    assert picture["cut"] and held(picture["root"]) == ["ABC"] * 3
    assert [(one["at"], one["label"]) for one in picture["apart"]] == [(US, "+D"), (EU, "−B")]
    assert [one["do"] for one in picture["after"]] == [HEAL, REMOVE, "again"]


def test_the_diagram_is_of_the_last_cut_and_without_one_it_is_a_line():
    steps = [*module.comes_back(), cut(), add(EU, "F")]
    picture = cart_merge_panel(steps=steps).view["picture"]
    assert [one["label"] for one in picture["apart"]] == ["+F"]
    assert held(picture["root"]) == ["AC", "ABCD", "ACD"]
    line = cart_merge_panel(steps=[start("A"), add(EU, "F")]).view["picture"]
    assert not line["cut"] and [one["label"] for one in line["after"]] == ["+F"]


def test_a_version_says_what_each_cart_carries_with_it():
    last = view_of("comes_back")["picture"]["after"][-1]
    assert held(last) == ["AC", "ABCD", "ACD"]
    assert [one["lines"][0]["text"] for one in last["cards"]] == [
        "Timestamp: 4 s (EU-West)", "Version vector: US\u00a04, EU\u00a01",
        "Dots: A·US1, C·US3, D·US4. Version vector: US\u00a04, EU\u00a00",
    ]  # fmt: skip


def test_a_region_has_what_any_of_its_carts_has():
    items = {one["item"]: one["there"] for one in view_of("comes_back")["regions"][0]["items"]}
    assert items == {"A": True, "B": True, "C": True, "D": True, "E": False, "F": False}


def test_a_wrong_clock_is_said_on_the_card_and_at_each_change():
    view = view_of("clock")
    assert [one["clock"] for one in view["regions"]] == ["", "clock 5 s slow"]
    assert [one["saved"] for one in view["picture"]["apart"]] == ["Saved at 3 s", "Saved at −1 s"]


@pytest.mark.parametrize(
    "steps",
    [[{}], [{"do": ADD, "at": "mars", "item": "A"}], [{"do": ADD, "at": US, "item": "G"}],
     [{"do": ADD, "at": US, "item": "AB"}], [{"do": ADD, "at": US, "item": ""}], [{"do": REMOVE, "at": US}],
     [{"do": START, "items": "XY"}], [{"do": START, "items": 3}], [cut(), start("A")]],
)  # fmt: skip
def test_a_step_that_makes_no_sense_is_refused(steps):
    with pytest.raises(ValueError, match="Invalid step"):
        cart_merge_panel(steps=steps)
    panel = cart_merge_panel()
    panel.params = {**panel.params, "steps": steps, "seq": 1}
    assert "Invalid step" in panel.view["error"]


def test_a_value_that_the_panel_does_not_offer_is_refused():
    with pytest.raises(ValueError, match="skew"):
        cart_merge_panel(skew=21)


def test_there_is_a_limit_to_the_steps_and_the_panel_says_so():
    full = cart_merge_panel(steps=[add(US, "A")] * STEPS_MAX).view
    assert full["full"] and "error" not in full
    assert "first 18 steps" in cart_merge_panel(steps=[add(US, "A")] * (STEPS_MAX + 1)).view["notice"]


def test_the_panel_speaks_the_language_and_is_plain_json(language):
    for name, preset in presets().items():
        view = view_of(name)
        json.dumps(view, allow_nan=False)
        text = " ".join([view["summary"], view["meant"], *view["log"]])
        assert bool(re.search("[а-я]", text)) == (language == "ru"), name
        asked = preset["question"] or cart_merge_panel().spec["question"]
        assert view["answers"][asked["name"]]["answer"] in [o["value"] for o in asked["options"]], name


def test_every_answer_is_an_option_whatever_is_done():
    spec = cart_merge_panel().spec
    asked = [p["question"] or spec["question"] for p in spec["presets"]]
    options = {one["name"]: [o["value"] for o in one["options"]] for one in asked}
    for seed in range(20):
        view = cart_merge_panel(skew=seed % 9 - 4, steps=random_steps(seed)).view
        assert view["answers"].keys() == options.keys()
        assert all(view["answers"][name]["answer"] in options[name] for name in options), seed


def test_every_word_of_the_picture_is_in_its_words():
    source = (WIDGETS / "picture.js").read_text("utf-8")
    used = set(re.findall(r"words\.(\w+)", source)) | {"cut", "heal"}  # of the button that does the one or the other
    assert cart_merge_panel().spec["words"].keys() == used | {"lww", "union", "or_set"}


def test_every_missing_or_unwanted_item_has_a_look():
    style = (WIDGETS / "style.css").read_text("utf-8")
    for state in (BACK, LOST, module.GONE):
        assert f".fl-cm-{state}" in style
    seen = {state for seed in range(200) for merge in MERGES
            for state in standings(Run(-3).play(random_steps(seed)).last, merge).values()}  # fmt: skip
    assert seen == {ABSENT, BACK, LOST, module.KEPT, module.GONE, module.PRESENT}


def test_the_key_step_is_the_merge_that_loses_items():
    (key,) = (step for step in cart_merge_panel().view["guide"] if step["key"])
    assert key["merge"] == "lww" and "EU-West cart wins on timestamp (5\xa0s vs. 4\xa0s)" in key["text"]


def test_the_cart_that_wins_by_clock_skew_is_not_called_newer():
    because = cart_merge_panel(skew=-5).view["answers"]["keep"]["because"]
    assert because == "Last writer wins keeps only one of the carts, so it loses E."
