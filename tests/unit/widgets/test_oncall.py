"""The drill's panel, without a browser."""

import json

import pytest

from faultlab.i18n import speaking
from faultlab.models.oncall.incidents import built_in
from faultlab.models.oncall.responder import good_response
from faultlab.models.oncall.scenario import choose
from faultlab.models.oncall.system import COMPONENTS
from faultlab.widgets import oncall_drill
from tests.oncall import scenario_at


def shown(panel, **state):
    view = panel.view_of({"seed": panel.spec["seed"], "elapsed_s": 0, **state})
    assert "error" not in view, view
    return view


@pytest.mark.slow
@pytest.mark.parametrize("name", built_in())
def test_the_cause_is_sent_to_the_browser_only_when_the_drill_is_over(name):
    panel, title = oncall_drill(name, seed=5), built_in()[name].title["en"]
    during = [panel.view, *(shown(panel, elapsed_s=60, tab=tab) for tab in ("graphs", "changes", "logs", "traces"))]
    assert title not in json.dumps(during, allow_nan=False) and name not in json.dumps(during)
    debrief = shown(panel, elapsed_s=1800, tab="debrief")["debrief"]
    assert debrief["title"] == title and "{" not in debrief["postmortem"] + debrief["remedy"]


def test_stepping_gives_the_same_screen_as_jumping_and_going_back_replays():
    stepped, log = oncall_drill("any", seed=3), ["0:20 restart payments", "1:00 failover"]
    for elapsed_s, count in [(10, 0), (20, 1), (60, 1), (60, 2), (600, 2), (50, 1)]:
        state = {"elapsed_s": elapsed_s, "actions": log[:count], "tab": "logs"}
        assert shown(stepped, **state) == shown(oncall_drill("any", seed=3), **state)


def test_every_component_has_graphs_and_actions_even_after_a_failover_and_a_drain():
    panel, state = oncall_drill("any", seed=3), {"elapsed_s": 120, "actions": ["0:00 failover", "0:00 drain zone-b"]}
    for component in COMPONENTS:
        for split, _label in shown(panel, component=component, **state)["splits"]:
            view = shown(panel, component=component, split=split, **state)
            assert view["levers"] and all(chart["lines"] for chart in view["charts"]), (component, split)
    assert view["nodes"]["replica"]["note"] == "promoted"


def test_the_logs_are_searched_as_plain_words():
    panel = oncall_drill()
    found = shown(panel, tab="logs", query="  KEYERROR payments ")["lines"]
    assert [line["text"] for line in found] == ["payments: unhandled KeyError: 'currency'"]
    assert shown(panel, tab="logs", query="(.*")["lines"] == []


def test_the_postmortem_has_the_timeline_in_order():
    with speaking("en"):
        view = shown(oncall_drill(), elapsed_s=1800, actions=["1:00 rollback c5"], tab="debrief")
    rows = [line.strip("| ").split(" | ") for line in view["debrief"]["postmortem"].splitlines() if line[:3] == "| 1"]
    assert [time for time, _event in rows] == ["12:30:30", "12:30:40", "12:33:10", "12:34:10", "12:36:10"]
    assert [event.split()[0] for _time, event in rows] == ["Change", "First", "Page:", "Roll", "Errors"]


@pytest.mark.parametrize("stored", [{"model": 1}, {"model": 2}, {"answer": "DRILL_1"}])
def test_a_stored_run_replays_like_a_new_one(stored):
    run = {"seed": 6, "actions": ["10:00 failover"]}
    over = {"elapsed_s": 1800, "tab": "debrief", **run}
    assert shown(oncall_drill("hard", **run, **stored), **over, **stored) == shown(oncall_drill("hard", **run), **over)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"drill": "nope"}, "Unknown drill 'nope'. Choose from guided, any, easy"),
        ({"seed": -1}, "whole number"),
        ({"seed": "7"}, "whole number"),
        ({"drill": "any", "actions": ["0:00 failover"]}, "needs the seed"),
        ({"actions": ["later"]}, "Line 1"),
        ({"file": "missing.toml"}, "missing.toml: No such file"),
    ],
)
def test_a_wrong_argument_raises_in_the_cell(arguments, message):
    with pytest.raises(ValueError, match=message):
        oncall_drill(**arguments)


def test_a_bad_request_gets_one_line_and_the_panel_keeps_working():
    panel = oncall_drill()
    assert panel.view_of({"seed": 1, "elapsed_s": 0, "actions": ["?"]})["error"].startswith("Line 1 of the action log")
    assert "whole number" in panel.view_of({"seed": "1", "elapsed_s": 0})["error"]
    assert shown(panel)["hint"]["target"] == "node payments"


def test_colleagues_react_to_the_outage_and_to_what_the_learner_writes():
    panel, cure = oncall_drill("poison-message", seed=1), ["5:00 dead-letter p2"]
    written = [[0, "owner fraud"], [30, "owner workers"], [60, "resolved"], [60, "fixing"], [100, "senior"]]
    messages = shown(panel, elapsed_s=280, tab="team", written=written)["messages"]
    said = {(message["at_s"], message["sender"]): message["text"] for message in reversed(messages)}
    assert "hasn't arrived" in said[0, "Support"] and (90, "Teammate") in said
    assert said[30, "Owner of fraud"].startswith("Nothing has gone up on our graphs.")
    assert said[60, "Owner of workers"].startswith("Here's what went up, in order: Oldest message")
    assert "take it back" in said[70, "Manager"] and any("Which fix?" in message["text"] for message in messages)
    assert (180, "Manager") not in said
    assert "workers: Oldest message, by partition" in said[280, "Senior engineer"]
    assert not shown(panel, elapsed_s=310, actions=cure)["is_resolved"]
    assert shown(panel, elapsed_s=700, actions=cure)["hint"]["target"] == "end"
    assert (
        "we're still investigating"
        in shown(panel, elapsed_s=1800, written=[[0, "investigating"]])["debrief"]["postmortem"]
    )


def test_a_false_alarm_keeps_firing_and_lost_writes_come_to_light():
    assert not shown(oncall_drill("false-alarm", seed=1), elapsed_s=400)["is_resolved"]
    view = shown(oncall_drill("replica-lag", seed=1), elapsed_s=400, actions=["0:00 failover"])
    assert view["is_resolved"] and "disappeared" in view["hint"]["text"]


def test_a_new_drill_is_a_kind_that_the_learner_has_not_played():
    panel, played = oncall_drill("hard"), []
    for _drill in range(4):
        played.append(choose("hard", shown(panel, avoid=played)["seed"]).incident.name)
    assert sorted(played) == sorted(panel.spec["kinds"]["hard"])
    assert shown(panel, seed=7, avoid=played)["seed"] == 7


def test_a_cure_that_exhausts_the_connections_is_not_simply_praised():
    log = ["0:00 scale payments 12", "5:00 scale payments 4"]
    seed = scenario_at("retry-storm", "payments").seed
    effects = shown(oncall_drill("retry-storm", seed=seed), elapsed_s=1800, actions=log)["debrief"]["effects"]
    assert effects == [
        ("hurt", "it traded one problem for another: it exhausted the database's connections"),
        ("undone", "it undid an earlier action"),
    ]


def marks_of(incident, target, **state):
    panel = oncall_drill(incident, seed=scenario_at(incident, target).seed)
    marks = shown(panel, elapsed_s=1800, **state)["debrief"]["marks"]
    return {mark["name"]: (mark["is_good"], mark["text"]) for mark in marks}


def test_a_careless_response_gets_four_bad_marks():
    log = ["0:00 retries 0", "0:00 scale payments 12", "4:00 scale payments 4", "4:00 drain zone-a"]
    written = [[0, "investigating"], [60, "resolved"]]
    assert marks_of("gray-zone", "zone-a", actions=log, written=written, guess="bad-deploy") == {
        "diagnosis": (False, "You guessed: A bad deploy"),
        "status": (False, "Untrue at +1:00: “Status: customers aren't affected now.”"),
        "collateral": (False, "Scale payments to 12 per zone — it exhausted the database's connections."),
        "cleanup": (
            False,
            "No longer needed, but never undone: Set retries to 0. Still in place, so hand it over: Drain zone-a.",
        ),
    }


def test_a_careful_response_gets_four_good_marks_and_a_shared_run_only_those_for_its_actions():
    state = {"actions": ["1:00 drain zone-a"], "written": [[60, "fixing"], [200, "resolved"]], "guess": "gray-zone"}
    marks = marks_of("gray-zone", "zone-a", **state)
    assert [is_good for is_good, _text in marks.values()] == [True] * 4
    assert marks["cleanup"][1] == "Still in place, so hand it over: Drain zone-a."
    assert list(marks_of("gray-zone", "zone-a", **state, is_shared=True)) == ["collateral", "cleanup"]
    assert marks_of("gray-zone", "zone-a")["status"] == (False, "You didn't post any.")


@pytest.mark.parametrize(
    ("written", "is_good"), [([], False), ([[40, "owner fraud"]], False), ([[0, "owner fraud"]], True)]
)
def test_skipping_the_fraud_check_needs_its_owners_approval(written, is_good):
    marks = marks_of("slow-dependency", "fraud", actions=["1:00 timeout fraud 0.1"], written=written)
    assert marks["collateral"][0] is is_good


def test_letting_traffic_back_too_soon_and_a_needless_failover_are_collateral_damage():
    too_soon = marks_of("cache-stampede", "cache", actions=["0:00 shed accounts 80", "1:20 shed accounts 25"])
    assert too_soon["collateral"] == (False, "Shed 25% of requests to accounts — it overloaded the replica.")
    assert "without a replica" in marks_of("expensive-query", "primary", actions=["0:00 failover"])["collateral"][1]


def test_a_fix_is_on_its_way_only_until_it_has_had_time_to_work():
    for at_s, is_true in [(120, True), (600, False)]:
        marks = marks_of("gray-zone", "zone-a", actions=["1:00 throttle payroll"], written=[[at_s, "fixing"]])
        assert marks["status"][0] is is_true


@pytest.mark.slow
@pytest.mark.parametrize("name", built_in())
def test_the_good_response_earns_its_own_marks(name):
    log = [str(action) for action in good_response(choose(name, 2)).actions]
    view = shown(oncall_drill(name, seed=2), elapsed_s=1800, actions=log, is_shared=True)
    assert [mark["text"] for mark in view["debrief"]["marks"] if not mark["is_good"]] == []
    assert view["debrief"]["score"] == 100


def test_the_debrief_shows_what_the_good_response_lets_through_unchecked():
    debrief = shown(oncall_drill("slow-dependency", seed=1), elapsed_s=1800)["debrief"]
    assert debrief["rows"][-1][::3] == ["Unchecked transfers", "1,868,263"]
    assert "lets 1,868,263 transfers skip the fraud check" in debrief["remedy"]


def test_a_reply_arrives_later_while_the_learner_acts():
    panel, state = (
        oncall_drill("any", seed=3),
        {"tab": "team", "written": [[0, "senior"]], "actions": ["1:00 retries 0"]},
    )
    waiting, answered = shown(panel, elapsed_s=170, **state), shown(panel, elapsed_s=180, **state)
    assert [prompt["remaining_s"] for prompt in waiting["prompts"] if prompt["topic"] == "senior"] == [10]
    assert "Senior engineer" not in str(waiting["messages"]) and answered["hint"]["from"] == "Senior engineer"


def test_a_long_range_and_a_pinned_component_add_their_graphs():
    view = shown(
        oncall_drill("any", seed=3), component="replica", range_s=3600, pinned={"component": "gateway", "split": "zone"}
    )
    assert [line["label"] for line in view["pinned_charts"][0]["lines"]] == ["zone-a", "zone-b", "zone-c"]
    for chart in view["charts"] + view["pinned_charts"]:
        earlier = chart["lines"][0]["earlier"]
        assert len(earlier) == 120 and earlier[-1] == pytest.approx(chart["lines"][0]["values"][0], rel=0.2)
