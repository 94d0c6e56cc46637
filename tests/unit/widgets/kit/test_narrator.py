"""The captions and node labels that the player computes for any protocol."""

from __future__ import annotations

import json
from collections import deque
from dataclasses import dataclass
from enum import Enum

import pytest

from faultlab.models.fencing import CONTROLLER, HastyController, around, safety
from faultlab.sim import Node, always, drop, explore, simulate
from faultlab.sim.trace import Finding
from faultlab.widgets import trace_panel
from faultlab.widgets.kit.player.history import GAP_MAX
from faultlab.widgets.kit.player.narrator import SLOW_HUE, narrate


class Echo(Node):
    def on_start(self, ctx):
        self.count = 0
        if ctx.peers[0] == "B":
            ctx.send("B", ("ball", 0))

    def on_message(self, ctx, sender, message):
        self.count += 1
        ctx.send(sender, ("ball", self.count))


class Role(Enum):
    LEADER = 1


@dataclass(frozen=True)
class Point:
    x: int


NODES = {"A": Echo, "B": Echo}


def test_a_counterexample_has_one_caption_for_each_step_of_the_model_checker():
    story = narrate(explore(NODES, [always("few", lambda s: s["A"].count < 1 or "A counted")]).trace())
    assert [step["text"] for step in story["guide"]] == [
        "B receives “ball” from A. Its state is now “count: 1.” It sends “ball” to A.",
        "A receives “ball” from B. Its state is now “count: 1.” It sends “ball” to B.",
    ]
    assert story["conclusion"] == "The property “few” is violated: A counted."


def test_a_dropped_message_is_the_key_step():
    story = narrate(simulate(NODES, 1, faults=[drop("A", "B", 2)]))
    assert [step["text"] for step in story["guide"] if step["key"]] == ["The message “ball” from A to B is lost."]
    assert story["conclusion"] == "Messages delivered: 2. Lost: 1."
    assert [arrow["text"] for arrow in story["history"]["arrows"]] == ["ball", "ball", "ball: lost"]
    assert story["history"]["rows"][-1]["states"] == {"A": ["count: 1"], "B": ["count: 1"]}


def test_the_history_leaves_out_idle_nodes_and_marks_the_delayed_messages():
    trace = explore({**around(), CONTROLLER: HastyController}, safety(), timers=4).trace("one primary")
    history = narrate(trace)["history"]
    assert history["columns"] == ("east", "controller", "west")
    assert [arrow["text"] for arrow in history["arrows"] if arrow["hue"] == SLOW_HUE] == ["ping"] * 3
    assert [row["leaders"] for row in history["rows"][-2:]] == [["east"], ["east", "west"]]


def test_an_authors_captions_apply_only_to_a_run_that_reaches_their_cues():
    story = {"steps": [("A count 2", "Got it", "First.", "key"), ("B idle 1", "Waits", "Last.")], "takeaway": "So."}
    trace = simulate(NODES, 1, faults=[drop("A", "B", 2)])
    steps = trace_panel(trace, story=story).view["guide"]
    assert [(step["text"], step["at"]) for step in steps] == [("First.", trace.of("deliver")[1].at_s), ("Last.", 1)]
    assert "takeaway" not in trace_panel(simulate(NODES, 1), story=story).view


@pytest.mark.parametrize(
    "story",
    ["hi", {"step": []}, {"setup": 1}, {"steps": ["A"]}, {"steps": [("Z send 1", "", "")]}, {"table": ("count",)}],
)
def test_a_malformed_story_is_rejected_in_one_line(story):
    with pytest.raises(ValueError, match=r"^story.* must .*$"):
        trace_panel(simulate(NODES, 0.1), story=story)


def test_labels_rename_messages_and_a_final_silence_is_skipped():
    trace = simulate(NODES, 1, faults=[drop("A", "B", 2)])
    history = narrate(trace, script={"labels": {"ball to B": "serve"}})["history"]
    assert [arrow["text"] for arrow in history["arrows"]] == ["serve", "ball", "serve: lost"]
    assert [row["skips"] for row in history["rows"]] == [False, False, False, True]


def test_rows_are_spaced_by_time_and_mark_each_new_count():
    start, ping, pong, end = narrate(simulate(NODES, 1, faults=[drop("A", "B", 2)]))["history"]["rows"]
    assert (ping["depth"] - start["depth"]) / (pong["depth"] - start["depth"]) == pytest.approx(ping["at"] / pong["at"])
    assert [row["badges"] for row in (start, ping, pong, end)] == [{}, {"B": "1"}, {"A": "1"}, {}]
    assert end["depth"] - pong["depth"] == pytest.approx(GAP_MAX)


def test_a_long_run_has_a_short_story():
    assert len(json.dumps(narrate(simulate(NODES, 20)))) < 4000


@pytest.mark.parametrize(
    ("value", "shown"),
    [
        (Role.LEADER, "leader"),
        (deque([Point(1), Point(2)]), "1, 2"),
        ({1, "a", None}, "1, a, empty"),
        ({(1, 2): 0.1 + 0.2}, "1 2 0.3"),
        ((), "empty"),
        (b"a", "b'a'"),
        ("{what}<b>", "{what}<b>"),
        (list(range(99)), "0, 1, 2, 3, 4…"),
    ],
)
def test_any_value_is_shown_in_words(value, shown):
    class Holder(Node):
        def on_start(self, ctx):
            self.role, self.x = value, value
            ctx.broadcast(value)

        def on_message(self, ctx, sender, message):
            pass

    view = trace_panel(simulate({"A": Holder, "B": Holder}, 1), fields=["x"]).view
    look = view["cluster"]["looks"][0][2]
    assert (look["title"], look["note"]) == (shown, f"x: {shown}")


def test_a_noted_timeout_runs_down_from_the_nodes_last_message():
    trace = explore({**around(), CONTROLLER: HastyController}, safety(), timers=4).trace("one primary")
    notes = {f"controller timer {n}": "timeout" for n in (1, 2, 3)}
    story = narrate(trace, script={"notes": notes, "steps": [("west deliver 1", "", "")]})
    assert [(one["since"], one["due"]) for one in story["history"]["timers"]] == [(0, 1), (1, 2), (2, 3)]
    rings = {round(look["timer"], 2) for _event, _who, look in story["cluster"]["looks"] if "timer" in look}
    assert rings == {1, 0.67, 0.33}


@pytest.mark.slow
def test_a_note_on_a_delivery_is_no_timer_and_applies_only_to_the_authors_run():
    trace = explore(NODES, [always("few", lambda s: s["A"].count < 1)]).trace()
    script = {"goal": "win", "notes": {"A start 1": "serves", "B deliver 1": "returns"}}
    story = narrate(trace, script=script | {"steps": [("A deliver 1", "", "")]})
    assert [(one["text"], one["due"]) for one in story["history"]["notes"]] == [("serves", 0), ("returns", 1)]
    assert not story["history"]["timers"] and not any("timer" in look for *_, look in story["cluster"]["looks"])
    assert [one["text"] for one in narrate(trace, script=script)["history"]["notes"]] == ["serves"]


def test_a_noted_event_that_restarts_a_timer_shows_how_much_was_left():
    class Retrying(Echo):
        def on_start(self, ctx):
            super().on_start(ctx)
            ctx.set_timer("retry", 0.1)

        def on_message(self, ctx, sender, message):
            ctx.set_timer("retry", 0.1)

    trace = simulate({"A": Retrying, "B": Echo}, 0.05)
    story = narrate(trace, script={"notes": {"A deliver 1": "in time"}, "steps": [("A deliver 1", "", "")]})
    (timer,) = story["history"]["timers"]
    assert timer["spare"] == pytest.approx(1 - trace.of("deliver")[1].at_s / 0.1)


def test_a_note_on_a_send_is_left_out_of_an_attempt_because_faults_renumber_messages():
    script = {"goal": "win", "notes": {"A send 2": "again"}}
    assert not narrate(simulate(NODES, 1, faults=[drop("A", "B", 2)]), script=script)["history"]["notes"]


def test_notes_replace_the_state_of_a_labeled_node():
    script = {"goal": "win", "labels": {"A": "server"}, "notes": {"A start 1": "serves"}}
    history = narrate(simulate(NODES, 1, faults=[drop("A", "B", 2)]), script=script)["history"]
    assert history["rows"][-1]["states"] == {"A": [], "B": ["count: 1"]}


def test_a_goal_is_missed_only_after_an_attempt():
    before, after = (narrate(simulate(NODES, 1, faults=f), script={"goal": "win"}) for f in ([], [drop("A", "B", 2)]))
    assert (before["goal"], after["goal"]) == ("Goal: win", "✗ Goal not met")
    assert "undo" in after["conclusion"] and "undo" not in before["conclusion"]


def test_a_message_that_only_resets_a_timer_is_not_called_ignored():
    class Watchdog(Echo):
        def on_message(self, ctx, sender, message):
            ctx.set_timer("election", 5)

        def on_timer(self, ctx, timer):
            pass

    steps = narrate(simulate({"A": Echo, "B": Watchdog}, 1))["guide"]
    assert "B receives “ball” from A." in [step["text"] for step in steps]


def test_a_failed_check_concludes_with_its_own_message():
    trace = simulate(NODES, 1).with_findings(Finding("the check", "always", "violated", "B lost a write.", 3))
    assert narrate(trace)["conclusion"] == "B lost a write."
