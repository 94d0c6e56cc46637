"""The panel of a change of the primary: its answers follow from the model, and a learner's controller runs in it."""

from __future__ import annotations

import pytest

from faultlab.models.takeover import Controller
from faultlab.widgets import takeover_panel


def shown(scenario: str, controller=None, **values) -> dict:
    chosen = next(preset for preset in takeover_panel(controller).spec["presets"] if preset["name"] == scenario)
    return takeover_panel(controller, **chosen["params"] | values).view


def answer(scenario: str, question: str, **values) -> str:
    return shown(scenario, **values)["answers"][question]["answer"]


def lost(scenario: str, **values) -> int:
    return shown(scenario, **values)["counts"]["lost"]


def test_the_next_server_on_the_list_loses_what_it_has_not_copied_and_the_most_advanced_nothing():
    assert [lost("next", decides=decides) for decides in ("hasty", "seals")] == [4, 0]
    assert answer("far", "leads") == "C"


def test_a_primary_that_is_cut_off_acknowledges_nothing_only_if_changes_wait_for_a_majority():
    assert [answer("two", "old", majority=majority) for majority in (True, False)] == ["none", "all"]
    assert [lost("two", majority=majority) for majority in (True, False)] == [0, 11]


def test_the_longer_log_wins_only_where_servers_obey_anybody():
    assert [answer("longer", "remains", fenced=fenced) for fenced in (True, False)] == ["B", "A"]


def test_without_the_controller_everybody_waits_for_the_old_primary():
    assert [answer("away", "again", away=away) for away in (True, False)] == ["back", "soon"]


@pytest.mark.parametrize("what", ["dies", "cut", "still"])
def test_a_learners_controller_runs_like_the_model(what):
    class Mine(Controller):
        pass

    mine, model = shown("mine", Mine, what=what), shown("far", what=what)
    assert (mine["rows"], mine["writes"], mine["notice"]) == (model["rows"], model["writes"], None)


def test_a_controller_that_fails_is_told_in_one_line_and_nobody_takes_over():
    class Mine(Controller):
        def seal(self, ctx):
            raise KeyError("epoch")

    view = shown("mine", Mine)
    assert "KeyError in on_timer: 'epoch'" in view["notice"] and "\n" not in view["notice"]
    assert not any(epoch > 1 for row in view["rows"] for *_part, epoch in row["parts"])


@pytest.mark.parametrize("message", [5, ("lead",), ("lead", "1"), ("seal", [2])])
def test_a_message_that_no_server_can_read_is_told_too(message):
    class Mine(Controller):
        def act(self, ctx):
            ctx.send("A", message)

    assert "TypeError in on_message" in shown("mine", Mine)["notice"]


def test_the_steps_show_a_lagging_replica_overwriting_a_longer_log():
    view = shown("next")
    behind, _crash, promoted, copied = view["guide"]
    assert [[len(log) for at_s, log in view["logs"][name] if at_s <= behind["at"]][-1] for name in "AB"] == [8, 4]
    assert [step for step in view["guide"] if step["key"]] == [copied]
    assert promoted["says"] == {"node": "B", "text": "Promoted with a short log"}
    assert [len(log) for at_s, log in view["logs"]["C"] if at_s <= copied["at"]][-2:] == [8, 4]
    assert "delete any writes it lacks" in copied["text"]


def test_a_crashed_controller_is_not_said_to_run_health_checks():
    assert not any("health check" in step["text"] for step in shown("away")["guide"])
