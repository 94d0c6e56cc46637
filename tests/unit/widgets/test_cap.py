"""What the CAP panel computes: who is answered on which side of the cut, what contradicts what, what is lost."""

from __future__ import annotations

import json
from collections import Counter

import pytest

from faultlab.models.cap_register import APRegister, CPRegister, NaiveRegister
from faultlab.sim.faults import crash, partition, restart
from faultlab.sim.history import VIOLATED, Operation, linearizable
from faultlab.sim.node import Node
from faultlab.widgets import cap_panel
from faultlab.widgets.cap import STORIES, cuts
from faultlab.widgets.cap.account import (
    NOT_THERE,
    contradiction,
    held_of,
    read,
    sides,
    stale_by,
    write,
)

VIEW_BYTES_MAX = 200_000
COMES_TRUE = {
    "majority": "refused",
    "ap_cut": "old",
    "ap_heal": "first",
    "moved": "answered",
    "begun": "open",
    "naive": "old",
    "crashes": "yes",
    "yours": "no",
}
NOT_LINEARIZABLE = {"ap_cut", "ap_heal", "naive"}


def texts(panel, flag: str) -> list[str]:
    return [f"{op['node']} {op['text']}" for op in panel.view["cap"]["ops"] if op[flag]]


def row(panel, label: str) -> list:
    return next(r["values"] for r in panel.view["numbers"] if r["label"] == label)


def mine(name: str, **members):
    return type(name, (CPRegister,), members)


# Scenarios


@pytest.mark.parametrize("name", STORIES)
def test_every_scenario_has_a_question_whose_answer_comes_from_its_run(name):
    panel = cap_panel(preset=name)
    assert "error" not in panel.view and panel.view["notice"] is None
    told = panel.view["answers"][name]
    assert told["answer"] == COMES_TRUE[name] and told["because"]
    assert panel.spec["question"]["name"] == name
    assert told["answer"] in [o["value"] for o in panel.spec["question"]["options"]]
    chosen = next(p for p in panel.spec["presets"] if p["name"] == name)
    assert all(panel.params[key] == value for key, value in chosen["params"].items())
    assert panel.spec["words"]["hide_after_s"][name] == STORIES[name].hide_after_s
    assert len(json.dumps(panel.view)) < VIEW_BYTES_MAX


def test_of_two_coasts_that_always_answer_one_loses_an_acknowledged_change():
    panel = cap_panel(part="coasts")
    answers = {}
    for one in panel.spec["presets"]:
        panel.params = {**panel.params, **one["params"]}
        answers[one["name"]] = panel.view["answers"][one["name"]]["answer"]
    assert answers == {"both": "one", "reader": "old", "busy": "earlier"}
    assert panel.account.texts(panel.account.lost) == "B x=5", "the newest change is lost"


@pytest.mark.parametrize("seed", range(2, 6))
@pytest.mark.parametrize("name", STORIES)
def test_the_lesson_of_a_scenario_does_not_hang_on_the_seed(name, seed):
    panel = cap_panel(preset=name, seed=seed)
    assert (panel.account.verdict.status == VIOLATED) == (name in NOT_LINEARIZABLE)
    # When the write of "begun" is cut in two is a matter of its messages: its moment is chosen for seed 1.
    if name != "begun":
        assert panel.view["answers"][name]["answer"] == COMES_TRUE[name]


@pytest.mark.parametrize("name", STORIES)
def test_the_answer_lies_behind_the_point_up_to_which_the_run_may_be_played(name):
    story = STORIES[name]
    panel = cap_panel(preset=name)
    asked = {
        "majority": ("E", "read"), "ap_cut": ("E", "read"), "moved": ("B", "write"), "naive": ("E", "read"),
    }.get(name)  # fmt: skip
    if asked:
        at_s = story.answer.keywords["at_s"]
        assert at_s > story.hide_after_s and panel.account.find(*asked, at_s) is not None


def test_a_minority_refuses_and_a_majority_goes_on_linearizable():
    panel = cap_panel(preset="majority")
    assert texts(panel, "blamed") == [] and panel.account.verdict.ok
    assert row(panel, "Requests") == [5, 2, 2, 1]
    assert row(panel, "Successful requests") == [4, 2, 2, 0]
    assert row(panel, "Rejected requests") == [1, 0, 0, 1]
    assert "CAP availability requires every running node" in panel.view["summary"]
    assert "failed to serve 1 request (E x→✗)" in panel.view["summary"]


def test_with_ap_the_same_calls_are_all_answered_and_contradict_each_other():
    panel = cap_panel(preset="majority", register="ap")
    assert row(panel, "Successful requests") == row(panel, "Requests")
    assert texts(panel, "stale") == ["E x→1"]
    assert set(texts(panel, "blamed")) == {"A x=1", "B x=2", "E x→1"}
    assert panel.account.history[panel.account.verdict.operations[0]].returned_s == 3.0
    assert "Every request to a running node succeeded" in panel.view["summary"]


def test_after_healing_ap_agrees_and_one_acknowledged_write_is_gone():
    panel = cap_panel(preset="ap_heal")
    assert panel.account.final == "2", "the name decides between equal numbers, not the clock"
    assert texts(panel, "lost") == ["B x=3"] and row(panel, "Acknowledged writes lost") == [1]
    # A gossip by the timer and one message more, or even what was under way when the network was healed.
    assert 0 < panel.account.healing_s < 0.6
    assert panel.account.lost_at() == pytest.approx(5.0 + panel.account.healing_s)


def test_a_write_that_has_begun_is_silent_until_the_heal_though_others_read_it():
    panel = cap_panel(preset="begun")
    ops = {f"{op['node']} {op['do']} {op['from_s']}": op for op in panel.view["cap"]["ops"]}
    assert ops["D read 2.4"]["text"] == "x→2" and ops["D read 2.4"]["to_s"] < 5.0 < ops["A write 1.0"]["to_s"]
    assert panel.account.verdict.ok


def test_the_naive_register_is_stale_without_a_cut_and_never_agrees():
    panel = cap_panel(preset="naive")
    assert row(panel, "Stale reads") == [2, 2, 0, 0] and panel.account.final is None
    assert row(panel, "Acknowledged writes lost") == ["–"]
    assert not panel.params["faults"]


def test_who_has_failed_need_not_answer_but_who_lost_his_majority_must():
    assert "is available" in cap_panel(preset="crashes").view["summary"]
    panel = cap_panel(preset="crashes", faults=[*STORIES["crashes"].faults, crash("C", 4.0)])
    assert panel.view["answers"]["crashes"]["answer"] == "no" and "serve 1 request (B x→✗)" in panel.view["summary"]
    asked = cap_panel(preset="crashes", ops=[read("D", 2.0)])
    assert asked.view["cap"]["ops"][0]["status"] == "down" and "is available" in asked.view["summary"]


def test_what_the_learner_changes_changes_the_answer():
    assert cap_panel(preset="majority", faults=[]).view["answers"]["majority"]["answer"] == "new"
    assert (
        cap_panel(preset="majority", faults=partition("A B | C D E", 1.5, 5.0)).view["answers"]["majority"]["answer"]
        == "old"
    ), "B cannot write, E can read"
    assert cap_panel(preset="majority", ops=[]).view["answers"]["majority"]["answer"] == ""
    assert (
        cap_panel(preset="ap_heal", faults=partition("A B C | D E", 1.5)).view["answers"]["ap_heal"]["answer"]
        == "apart"
    )


def test_cp_objects_to_nothing_however_the_cut_is_moved():
    for k in range(1, 5):
        groups = f"{' '.join('ABCDE'[:k])} | {' '.join('ABCDE'[k:])}"
        for register, kind in (("cp", CPRegister), ("ap", APRegister)):
            ops = [write("A", 1, 0.5), write("E", 2, 2.0), read("A", 3.5), read("E", 3.6), read("A", 6.5)]
            panel = cap_panel(register=register, ops=ops, faults=partition(groups, 1.5, 5.0))
            assert panel.account.verdict.ok == (kind is CPRegister), groups


# Controls


def test_three_nodes_leave_out_what_speaks_of_the_others():
    panel = cap_panel(preset="majority", nodes="3")
    assert "error" not in panel.view and panel.trace.nodes == ("A", "B", "C")
    assert [op["node"] for op in panel.view["cap"]["ops"]] == ["A", "B", "C"]
    assert panel.view["cap"]["cuts"] == [], "all three are on one side"
    moved = cap_panel(preset="moved", nodes="3")
    assert [c["text"] for c in moved.view["cap"]["cuts"]] == ["A B | C", "A | B C"]


def test_what_is_asked_after_the_end_is_not_made():
    panel = cap_panel(preset="majority", until_s=3.2)
    assert [op["text"] for op in panel.view["cap"]["ops"]] == ["x=1", "x=2", "x→…"]
    assert panel.view["cap"]["ops"][2]["status"] == "open" and panel.view["cap"]["cuts"][0]["to_s"] == 3.2


@pytest.mark.parametrize(
    ("values", "said"),
    [
        ({"ops": [{"at_s": -1, "node": "A", "do": "read"}]}, "Invalid operation"),
        ({"ops": [{"at_s": True, "node": "A", "do": "read"}]}, "Invalid operation"),
        ({"ops": [{"at_s": 1, "node": "Z", "do": "read"}]}, "Invalid operation"),
        ({"ops": [{"at_s": 1, "node": "", "do": "read"}]}, "Invalid operation"),
        ({"ops": [{"at_s": 1, "node": "A", "do": "add", "value": 1}]}, "Invalid operation"),
        ({"ops": [{"at_s": 1, "node": "A", "do": "write"}]}, "Invalid operation"),
        ({"ops": [{"at_s": 1, "node": "A", "do": "read", "by": 2}]}, "Invalid operation"),
        ({"ops": [write("A", 1, 1.0), write("B", 1, 2.0)]}, "unique value"),
        ({"ops": [read("A", 1.0)] * 25}, "limit is 24"),
        ({"faults": [{"at_s": 1.0, "kind": "flood"}]}, "flood"),
    ],
)
def test_what_cannot_be_a_scenario_is_said_in_one_line(values, said):
    error = cap_panel(**values).view["error"]
    assert said in error and "\n" not in error


def test_unknown_scenarios_and_controls_are_said_in_one_line():
    with pytest.raises(ValueError, match=r"Unknown scenario “ca”.*majority"):
        cap_panel(preset="ca")
    with pytest.raises(ValueError, match="no control named “theorem”"):
        cap_panel(theorem=True)
    with pytest.raises(ValueError, match="register"):
        cap_panel(register="mine")


def test_the_cuts_tell_which_faults_begin_and_end_them():
    faults = [
        {"at_s": 5.0, "kind": "heal"},
        {"at_s": 1.0, "kind": "partition", "groups": [["B", "A"], ["E", "C", "D"]]},
        {"at_s": 2.0, "kind": "crash", "node": "A"},
        {"at_s": 3.0, "kind": "partition", "groups": [["A", "C"], ["B", "D", "E"]]},
        {"at_s": 9.0, "kind": "partition", "groups": [["A"], ["B", "C", "D", "E"]]},
    ]
    found = cuts({"faults": faults}, tuple("ABCDE"), 8.0)
    assert found == [
        {"from_s": 1.0, "to_s": 3.0, "text": "A B | C D E", "after": 2, "begins": 1, "ends": 3},
        {"from_s": 3.0, "to_s": 5.0, "text": "A C | B D E", "after": None, "begins": 3, "ends": 0},
    ]


def test_a_cut_that_lasts_until_the_end_has_no_fault_that_ends_it():
    panel = cap_panel(faults=partition("A | B C D E", 2.0))
    assert panel.view["cap"]["cuts"][0] | {"text": ""} == {
        "from_s": 2.0, "to_s": 8.0, "text": "", "after": 1, "begins": 0, "ends": None,
    }  # fmt: skip


def test_an_added_call_keeps_the_column_of_its_client():
    panel = cap_panel(preset="majority")
    assert panel.trace.clients == ("a", "b", "c", "e")
    asks = Counter(event.other for event in panel.trace.of("request"))
    assert asks == {"a": 1, "b": 1, "c": 1, "e": 2}


# The checker and its words


def test_of_a_history_only_what_contradicts_is_shown():
    history = [
        Operation("a1", ("write", "x", 1), None, 0.0, 1.0),
        Operation("b2", ("write", "x", 2), None, 2.0, 3.0),
        Operation("c3", ("read", "x"), 2, 3.5, 3.6),
        Operation("d4", ("write", "x", 3), None, 2.0, 9.0),
        Operation("e5", ("read", "x"), 1, 4.0, 5.0),
        Operation("e6", ("read", "x"), 2, 6.0, 7.0),
    ]
    verdict = linearizable(history)
    shown = contradiction(history, verdict)
    assert shown in [(0, 1, 4), (0, 2, 4)] or shown == (0, 1, 2, 4)
    assert linearizable([history[i] for i in shown]).status == VIOLATED
    for left_out in set(shown) - {4}:
        fewer = [history[i] for i in shown if i != left_out]
        assert linearizable(fewer).ok or left_out == 0, "without the write of 1, the read of 1 is wrong for itself"


def test_a_history_that_is_linearizable_has_no_contradiction():
    history = [Operation("a1", ("write", "x", 1), None, 0.0, 1.0)]
    assert contradiction(history, linearizable(history)) == ()


def test_a_read_is_stale_only_if_what_it_returns_was_overwritten_before_it_was_asked():
    history = [
        Operation("a1", ("write", "x", 1), None, 0.0, 1.0),
        Operation("b2", ("write", "x", 2), None, 2.0, 3.0),
        Operation("c3", ("read", "x"), 1, 2.5, 4.0),
        Operation("d4", ("read", "x"), 1, 3.5, 4.0),
        Operation("e5", ("read", "x"), None, 3.5, 4.0),
        Operation("e6", ("read", "x"), 2, 5.0, 6.0),
        Operation("e7", ("read", "x"), 7, 7.0, 8.0),
    ]
    assert [stale_by(history, i) for i in range(7)] == [None, None, None, 1, 1, None, None]


def test_sides_are_told_by_who_reaches_a_majority():
    pairs = {(a, b) for a in "AB" for b in "CDE"} | {(b, a) for a in "AB" for b in "CDE"}
    assert sides("ABCDE", pairs) == dict(zip("ABCDE", ["without"] * 2 + ["with"] * 3, strict=True))
    assert set(sides("ABCDE", ()).values()) == {"whole"}
    # One direction of one link is not enough to be apart: there is a way around.
    assert set(sides("ABC", {("A", "B")}).values()) == {"with"}


@pytest.mark.parametrize(
    ("fields", "held"),
    [
        ({"store": {"x": ((2, "B"), 7)}}, ("7", "2 B")),
        ({"known": {"x": (7, (2, "B"))}}, ("7", "2 B")),
        ({"values": {"x": [2, "B", 7]}}, ("7", "2 B")),
        ({"kept": {"x": {"value": 7, "stamp": (2, "B")}}}, ("7", "2 B")),
        ({"kept": {"x": 7}}, ("7", "")),
        ({"kept": {"x": None}}, ("∅", "")),
        ({"kept": {"y": 7}, "x": 7}, NOT_THERE),
        ({"disk.kept": {"x": 1}, "kept": {"x": 2}}, ("2", "")),
        ({"disk.kept": {"x": 1}}, ("1", "")),
    ],
)
def test_what_a_node_holds_is_found_in_the_usual_forms(fields, held):
    assert held_of(fields) == held


def test_of_a_node_that_is_down_its_disk_is_shown():
    panel = cap_panel(preset="yours", faults=[crash("A", 2.0), restart("A", 4.0, disk=False)])
    of_a = [(panel.trace.rows[event][0], held) for event, name, held in panel.account.held if name == "A"]
    assert [held[0] for _at_s, held in of_a] == ["1", "∅"] and of_a[1][0] == 4.0


# A class of the learner's


def test_a_class_of_the_learners_takes_the_place_of_the_model_in_every_scenario():
    panel = cap_panel(mine("Mine"), preset="ap_heal")
    assert panel.params["register"] == "mine" and panel.account.verdict.ok
    assert all("register" not in p["params"] for p in panel.spec["presets"])
    register = next(c for c in panel.spec["controls"] if c["name"] == "register")
    assert [o["value"] for o in register["options"]] == ["mine", "cp", "ap", "naive"]
    assert register["options"][0]["label"] == "Mine"
    assert not cap_panel(mine("Mine"), preset="ap_heal", register="ap").account.verdict.ok


def raises(self, ctx, request, call):
    raise RuntimeError("no such register")


def hangs(self, ctx, request, call):
    while True:
        pass


def test_of_a_class_that_is_not_written_yet_nothing_is_judged():
    def on_start(self, ctx):
        raise NotImplementedError

    assert "no request got a response" in cap_panel(mine("Stub", on_start=on_start), reveal=True).text()


def test_a_class_that_raises_is_named_in_one_line():
    panel = cap_panel(mine("Raises", on_request=raises))
    assert "RuntimeError" in panel.view["notice"] and "no such register" in panel.view["notice"]
    assert "\n" not in panel.view["notice"]
    assert panel.view["cap"]["ops"][0]["status"] == "down", "the node crashes of it"


@pytest.mark.slow
def test_a_class_that_hangs_is_stopped():
    assert "endless loop" in cap_panel(mine("Hangs", on_request=hangs)).view["error"]


class Silent(Node):
    """Does nothing at all."""


class Parrot(Node):
    def on_request(self, ctx, request, call):
        ctx.reply(request, "polly" if call[0] == "read" else None)


class Chatterbox(Node):
    def on_request(self, ctx, request, call):
        ctx.broadcast("hello")

    def on_message(self, ctx, sender, message):
        ctx.broadcast(message)


class Strange(Node):
    def on_request(self, ctx, request, call):
        ctx.reply(request, {"x": [1, {2}]})


def test_a_class_that_does_nothing_is_not_available():
    panel = cap_panel(Silent)
    assert {op["status"] for op in panel.view["cap"]["ops"]} == {"open"}
    assert "is unavailable" in panel.view["summary"] and panel.account.verdict.ok


def test_a_class_that_answers_nonsense_is_told_so():
    panel = cap_panel(Parrot)
    assert panel.account.reason() == "The read E x→polly returned a value that no client had written."
    assert "can't show" in panel.view["notice"] and not panel.view["cap"]["shows_values"]
    assert panel.view["answers"]["majority"]["answer"] == ""
    assert "error" not in cap_panel(Strange).view


def test_nodes_that_talk_without_end_are_stopped():
    assert "event limit" in cap_panel(Chatterbox).view["notice"]


def test_what_is_no_class_is_said_in_one_line():
    told = cap_panel("CPRegister").view["notice"]
    assert "'str' object is not callable" in told and "\n" not in told


def test_the_naive_register_can_be_given_as_a_class_too():
    assert cap_panel(NaiveRegister, preset="naive").view["answers"]["naive"]["answer"] == "old"


# Words


def test_the_panel_speaks_russian(russian):
    panel = cap_panel(preset="majority")
    assert panel.spec["title"].startswith("CAP: регистр с репликами")
    assert "Узлы на стороне большинства продолжали обслуживать запросы" in panel.text()
    assert (
        panel.view["answers"]["majority"]["because"]
        == "Узел E получил запрос в момент 3,00 с и через 1\u00a0000 мс отклонил его."
    )


@pytest.mark.parametrize("name", STORIES)
def test_every_sentence_is_filled_in_in_both_languages(name, request):
    english = cap_panel(preset=name).text()
    request.getfixturevalue("russian")
    russian_text = cap_panel(preset=name).text()
    assert "{" not in english + russian_text
    assert any("а" <= letter <= "я" for letter in russian_text.lower())


def test_the_steps_end_with_the_write_that_is_lost():
    view = cap_panel(part="coasts").view
    assert [step["text"] for step in view["guide"][:-1]] == [
        "The network splits, isolating D and E.",
        "Ann writes 2 to B. B acknowledges the write.",
        "Bob writes 3 to E. E acknowledges the write.",
        "The link comes back, and the replicas must agree on one value.",
        "Both writes have the same version number, so the node later in the alphabet wins.",
    ]
    assert view["guide"][-1]["rivals"] == {
        "writes": ["version 2, from B", "version 2, from E"],
        "winner": 1,
        "rule": "Tiebreak: E beats B",
    }
    assert [one["asked"] for one in view["requests"] if one["lost"]] == ["writes 2 to B"]


def test_a_rejected_read_heard_only_from_its_own_side():
    assert [name for _event, name in cap_panel().view["requests"][-1]["acks"]] == ["E", "D"]


def test_an_isolated_writer_can_confirm_only_its_own_copy():
    view = cap_panel(preset="begun").view
    last = view["guide"][-1]
    ann, bob = ([name for event, name in one["acks"] if event <= last["events"][1]] for one in view["requests"])
    assert ann == ["A"] and len(bob) == 3 and last["blocked"][0] == "A" and last["messages"] == []
    assert [len(step["messages"]) for step in view["guide"] if step.get("dropped")] == [4], "the OKs are lost once"


@pytest.mark.parametrize(
    ("preset", "result"),
    [("majority", "rejected"), ("ap_cut", "stale: 1"), ("naive", "stale: ∅"), ("moved", "✓ acknowledged")],
)
def test_the_last_step_answers_the_question(preset, result):
    view = cap_panel(preset=preset).view
    assert [one["result"] for one in view["requests"] if one["end"] == view["guide"][-1]["events"][1]] == [result]


def test_the_coasts_report_no_overwrite_without_a_partition():
    answers = cap_panel(part="coasts", faults=[]).view["answers"]
    assert not any("silently overwrites" in one["because"] for one in answers.values())


def test_the_coasts_run_without_any_writes():
    assert not cap_panel(part="coasts", ops=[]).view.get("error")
