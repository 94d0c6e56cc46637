"""What the panel of the cart computes: who meets whom, what each merge leaves, what was meant, and who is asked."""

from __future__ import annotations

import json
import random
import re
from pathlib import Path

import pytest

from faultlab.widgets import cart as module
from faultlab.widgets import cart_panel
from faultlab.widgets.cart import (
    COUNTER,
    DEVICES,
    EVERY,
    ITEMS,
    LWW,
    OWN,
    PHONE,
    SERVER,
    SETTING_MAX,
    STEPS_MAX,
    TABLET,
    UNION,
    EveryChangeCart,
    add,
    both_set,
    fewer,
    meant,
    offline,
    online,
    played,
    remove,
    set_quantity,
)

WIDGETS = Path(module.__file__).parent


class Adding:
    """A learner's cart with the contract's methods and a merge that adds: not idempotent."""

    def __init__(self, device):
        self.found = {}

    def add(self, item, quantity=1):
        if quantity < 1:
            raise ValueError(quantity)
        self.found[item] = self.found.get(item, 0) + quantity

    def set_quantity(self, item, quantity):
        self.found[item] = quantity

    def remove(self, item):
        self.found.pop(item, None)

    def items(self):
        return {item: quantity for item, quantity in self.found.items() if quantity}

    def conflicts(self):
        return {}

    def state(self):
        return self.found

    def merge(self, state):
        for item, quantity in state.items():
            self.found[item] = self.found.get(item, 0) + quantity


def presets(*args):
    return {p["name"]: p for p in cart_panel(*args).spec["presets"]}


def view_of(name, **more):
    return cart_panel(**{**presets()[name]["params"], **more}).view


def shown(view, device=PHONE):
    screen = next(one for one in view["devices"] if one["name"] == device)
    return {row["item"]: row["quantity"] for row in screen["rows"] if row["quantity"]}


def random_steps(seed, count=14):
    rng = random.Random(seed)
    steps = []
    for _step in range(count):
        at, item = rng.choice(DEVICES), rng.choice(ITEMS)
        steps.append(rng.choice([
            add(at, item, rng.randint(1, 3)), fewer(at, item), set_quantity(at, item, rng.randint(0, 6)),
            remove(at, item), offline(at), online(at),
        ]))  # fmt: skip
    return [*steps, online(PHONE), online(TABLET), *([] if seed % 2 else [offline(PHONE), online(PHONE)])]


def test_what_both_add_is_three_by_counters_and_two_by_the_other_merges():
    found = {merge: shown(view_of("both_add", merge=merge)) for merge in (LWW, UNION, COUNTER, EVERY)}
    assert found == {LWW: {"milk": 2}, UNION: {"milk": 2}, COUNTER: {"milk": 3}, EVERY: {"milk": 3}}


def test_a_union_lets_an_item_go_if_the_removal_has_seen_all_of_it():
    steps = [add(PHONE, "tea"), remove(TABLET, "tea")]
    assert shown(cart_panel(merge=UNION, steps=steps).view) == {}
    apart = [add(PHONE, "tea"), offline(TABLET), remove(TABLET, "tea"), online(TABLET)]
    assert shown(cart_panel(merge=UNION, steps=apart).view) == {}, "nobody changed the cart meanwhile"


def test_a_removal_takes_what_it_has_seen_and_a_union_brings_it_back():
    found = {merge: shown(view_of("removed", merge=merge)) for merge in (UNION, COUNTER, EVERY)}
    assert found == {UNION: {"milk": 3}, COUNTER: {"milk": 1}, EVERY: {"milk": 1}}
    assert view_of("removed")["answers"]["removed"]["answer"] == "1"


def test_the_deleted_item_comes_back_by_the_union_and_by_no_counters():
    assert view_of("back")["answers"]["tea"]["answer"] == "yes"
    assert view_of("back", merge=COUNTER)["answers"]["tea"]["answer"] == "no"
    rows = {row["label"]: row["values"] for row in view_of("back")["numbers"]}
    assert rows["Extra items"] == ["tea", "tea"] and rows["Missing items"] == ["–", "–"]


def test_two_settings_make_six_by_counters_and_a_question_where_they_are_kept_apart():
    assert view_of("sets")["answers"]["sets"]["answer"] == "6"
    view = view_of("asks")
    assert view["answers"]["asks"]["answer"] == "asks"
    for device in view["devices"]:
        asked = [(one["to"], one["who"]) for one in device["questions"][0]["quantities"]]
        assert asked == [(3, "Phone"), (5, "Tablet")], device["name"]


def test_two_settings_are_two_quantities_that_may_have_been_meant():
    view = view_of("asks")
    assert "Phone: milk\u00a0×5 (expected: milk\u00a0×3\u00a0or\u00a05)." in view["summary"]
    assert "as expected" not in view["summary"], "nobody knows before the customer has answered"
    rows = {row["label"]: row["values"] for row in view["numbers"]}
    assert rows["Missing items"] == rows["Extra items"] == ["–", "–"]
    added = cart_panel(merge=EVERY, steps=[*both_set()[:5], add(PHONE), *both_set()[5:]]).view
    assert "(expected: milk\u00a0×4\u00a0or\u00a06)." in added["summary"], (
        "what was added stays, whichever setting holds"
    )


def test_counters_have_too_much_of_what_two_devices_set():
    rows = {row["label"]: row["values"] for row in view_of("sets")["numbers"]}
    assert rows["Cart contents"] == ["milk\u00a0×6"] * 2 and rows["Extra items"] == ["milk", "milk"]


def test_an_answer_on_one_device_settles_the_question_on_the_other():
    view = cart_panel(merge=EVERY, steps=[*both_set(), set_quantity(TABLET, "milk", 3)]).view
    assert all(not device["questions"] for device in view["devices"])
    assert shown(view, PHONE) == shown(view, TABLET) == {"milk": 3}


def test_an_answer_given_offline_settles_it_when_the_device_is_back():
    steps = [*both_set(), offline(PHONE), set_quantity(PHONE, "milk", 5)]
    before = cart_panel(merge=EVERY, steps=steps).view
    assert [len(device["questions"]) for device in before["devices"]] == [0, 1]
    after = cart_panel(merge=EVERY, steps=[*steps, online(PHONE)]).view
    assert [len(device["questions"]) for device in after["devices"]] == [0, 0]


def test_a_clock_that_is_behind_makes_the_later_cart_lose():
    assert view_of("later")["answers"]["lost"]["answer"] == "tablet"
    assert view_of("later", skew=0)["answers"]["lost"]["answer"] == "phone"


def test_a_device_that_is_offline_keeps_its_changes_to_itself():
    view = cart_panel(merge=COUNTER, steps=[offline(PHONE), add(PHONE), add(PHONE, "tea")]).view
    phone, tablet = view["devices"]
    assert phone["unsent"] == ["+1\u00a0milk", "+1\u00a0tea"] and not phone["online"]
    assert view["numbers"][-1]["values"] == [0, 0], "states sent"
    assert shown(view, TABLET) == {} and tablet["unsent"] == [] and view["server"] == "empty"
    back = cart_panel(merge=COUNTER, steps=[offline(PHONE), add(PHONE), online(PHONE)]).view
    assert (
        back["devices"][0]["unsent"] == [] and shown(back, TABLET) == {"milk": 1} and back["server"] == "milk\u00a0×1"
    )


def test_a_change_made_online_is_on_the_other_device_at_once():
    view = cart_panel(merge=COUNTER, steps=[add(PHONE, "tea", 2)]).view
    assert shown(view, TABLET) == {"tea": 2}
    assert view["steps"][0]["messages"] == [[PHONE, SERVER], [SERVER, PHONE], [SERVER, TABLET]]


def test_to_go_online_twice_sends_nothing_new():
    run = played(COUNTER, [online(PHONE), offline(PHONE), offline(PHONE)])
    assert [step["idle"] for step in run.done] == [True, False, True]
    assert all(not step["messages"] for step in run.done)


@pytest.mark.parametrize("merge", [LWW, UNION, COUNTER, EVERY])
def test_all_three_copies_agree_after_they_have_met(merge):
    for seed in range(40):
        run = played(merge, random_steps(seed), skew_s=seed % 7 - 3)
        copies = [run.last[name]["items"] for name in (*DEVICES, SERVER)]
        assert copies[0] == copies[1] == copies[2], seed


def test_the_yardstick_agrees_with_itself_and_with_counters_where_nothing_is_set():
    for seed in range(60):
        changes = [step for step in random_steps(seed) if step["do"] not in ("set", "fewer")]
        run, yardstick = played(COUNTER, changes), meant(COUNTER, changes)
        assert run.frames[-1][PHONE]["items"] == yardstick.last[PHONE]["items"], seed


def test_a_setting_of_none_is_a_removal():
    cart = EveryChangeCart(PHONE)
    cart.change("add", "milk", 2)
    cart.change("set", "milk", 0)
    assert cart.items() == {} and cart.conflicts() == {} and not cart.live("milk")


def test_one_fewer_than_none_is_none_in_every_merge():
    for merge in (LWW, UNION, COUNTER, EVERY):
        run = played(merge, [fewer(PHONE), add(PHONE), fewer(PHONE), fewer(PHONE), add(PHONE)])
        assert run.last[PHONE]["items"] == {"milk": 1}, merge


def test_a_learners_merge_that_adds_is_seen_to_count_twice():
    panel = cart_panel(Adding)
    assert panel.params["merge"] == OWN and "error" not in panel.view
    assert shown(panel.view)["milk"] > 3 and "expected: milk" in panel.view["summary"]
    assert panel.view["numbers"][3]["values"] == ["milk", "milk"]


def test_a_learners_state_is_sent_as_a_copy():
    # Were it the device's own dict, what the phone adds offline would be at the server at once.
    view = cart_panel(Adding, steps=[add(PHONE), offline(PHONE), add(PHONE, "tea")]).view
    assert "tea" not in view["server"] and "milk" in view["server"]


def test_a_learner_without_one_fewer_is_measured_by_what_the_contract_can_say():
    view = cart_panel(Adding, steps=[offline(PHONE), add(PHONE, "milk", 3), fewer(PHONE)]).view
    assert shown(view) == {"milk": 2} and "Phone: milk\u00a0×2 (as expected)." in view["summary"]


def test_what_a_learners_class_returns_is_looked_at():
    class Strange(Adding):
        def items(self):
            return [("milk", 1)]

    class Odd(Adding):
        def conflicts(self):
            return {"milk": 3}

    assert "items() returned [('milk', 1)]. It must return a dict" in cart_panel(Strange).view["error"]
    assert "must return a dict that maps each item to a list" in cart_panel(Odd).view["error"]


def test_a_question_about_an_item_that_nobody_set_names_nobody():
    class Asks(Adding):
        def conflicts(self):
            return {"milk": [1, 2]}

    question = cart_panel(Asks).view["devices"][0]["questions"][0]
    assert [(one["to"], one["who"]) for one in question["quantities"]] == [(1, ""), (2, "")]


def test_a_learners_mistake_is_told_and_the_models_go_on():
    class Broken(Adding):
        def merge(self, state):
            raise KeyError("milk")

    panel = cart_panel(Broken)
    assert "KeyError" in panel.view["error"]
    panel.params = {**panel.params, "merge": COUNTER, "seq": 1}
    assert "error" not in panel.view and shown(panel.view) == {"milk": 3}


@pytest.mark.parametrize(
    "step",
    [{}, {"do": "add", "at": "laptop", "item": "milk"}, {"do": "add", "at": PHONE, "item": "salt"},
     {"do": "add", "at": PHONE, "item": "milk", "quantity": 0},
     {"do": "set", "at": PHONE, "item": "milk", "quantity": -1},
     {"do": "set", "at": PHONE, "item": "milk", "quantity": SETTING_MAX + 1}, {"do": "online", "at": SERVER},
     {"do": "add", "at": PHONE, "item": "milk", "quantity": True}],
)  # fmt: skip
def test_a_step_that_makes_no_sense_is_refused(step):
    with pytest.raises(ValueError, match="Invalid step"):
        cart_panel(steps=[step])


def test_there_is_a_limit_to_the_steps_and_the_panel_says_so():
    full = cart_panel(steps=[add(PHONE)] * STEPS_MAX).view
    assert full["full"] and "error" not in full
    assert "first 24 steps" in cart_panel(steps=[add(PHONE)] * (STEPS_MAX + 1)).view["notice"]


def test_a_value_that_the_panel_does_not_offer_is_refused():
    with pytest.raises(ValueError, match="merge"):
        cart_panel(merge=OWN)


def test_the_panel_speaks_the_language_and_is_plain_json(language):
    for name, preset in presets().items():
        view = view_of(name)
        json.dumps(view, allow_nan=False)
        text = " ".join([view["summary"], *view["log"]])
        assert bool(re.search("[а-я]", text)) == (language == "ru"), name
        asked = preset["question"]
        assert view["answers"][asked["name"]]["answer"] in [o["value"] for o in asked["options"]], name


def test_every_answer_is_an_option_whatever_is_done():
    asked = {p["question"]["name"]: [o["value"] for o in p["question"]["options"]] for p in presets().values()}
    for seed in range(8):
        for merge in (LWW, UNION, COUNTER, EVERY):
            view = cart_panel(merge=merge, steps=random_steps(seed)).view
            assert all(view["answers"][name]["answer"] in options for name, options in asked.items()), seed


def test_every_word_of_the_picture_is_in_its_words():
    source = (WIDGETS / "picture.js").read_text("utf-8")
    used = set(re.findall(r"words\.(\w+)", source)) | {"fewer", "add", "remove"}  # of the three buttons for an item
    assert cart_panel().spec["words"].keys() == used


def test_each_step_shows_the_cart_as_it_was_then():
    phones = [step["devices"][0] for step in cart_panel(merge="counter").view["guide"]]
    assert [phone["rows"][0]["quantity"] for phone in phones] == [2, 3] and phones[-1]["rows"][0]["expected"] == [3]
    assert cart_panel().view["guide"][-1]["devices"][0]["rows"][0]["expected"] == [3]


def test_the_server_keeps_the_cart_with_the_later_timestamp():
    *_, offline_step, last = cart_panel().view["guide"]
    assert [device["stamp"][0] for device in offline_step["devices"]] == [4, 5]
    assert last["merged"]["stamp"][0] == 5 and last["merged"]["rows"][0]["expected"] == [3]
    assert last["merged"]["rows"][0]["expected"] == [3]


def test_a_slow_clock_loses_the_later_edit():
    last = cart_panel(skew=-5, steps=module.later_loses()).view["guide"][-1]
    assert last["text"].endswith("The higher timestamp wins.")
    assert [row["item"] for row in last["merged"]["rows"] if row["quantity"] not in row["expected"]] == ["bread"]
