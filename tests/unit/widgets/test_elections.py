"""What the election-time panel computes: curves in slices, verdicts, words."""

from __future__ import annotations

import math

import pytest

from faultlab import i18n
from faultlab.models.raft_elections import LEVELS_S, SPREADS_S, election_times
from faultlab.widgets import elections, elections_panel

FEW = {"runs": 20}


@pytest.fixture(scope="module")
def whole():
    return elections_panel(**FEW).complete()


def curves(panel, graph):
    return {c["name"]: c for c in panel.view["graphs"][graph]}


def test_the_graphs_have_the_ranges_of_figure_16_and_the_learners_own(whole):
    for graph, ranges in (("spreads", SPREADS_S), ("levels", LEVELS_S)):
        names = list(curves(whole, graph))
        assert names[:-1] == [elections.range_text(r) for r in ranges] and names[-1] == "150–250 ms"
        assert [c["own"] for c in whole.view["graphs"][graph]] == [False] * len(ranges) + [True]


def test_a_range_of_the_figure_that_is_the_learners_own_stands_there_once():
    names = [c["name"] for c in elections_panel(spread_ms=150, **FEW).view["graphs"]["levels"]]
    assert names.count("150–300 ms") == 1 and len(names) == len(LEVELS_S)


def test_a_run_that_livelocks_is_spread_over_many_updates(monkeypatch):
    monkeypatch.setattr(elections, "_TIMES", {})
    panel = elections_panel(slice_s=0.0, shown="spreads", **FEW)
    done = []
    for seq in range(1, 101):
        panel.params = {**panel.params, "seq": seq}
        done.append(panel.view["runs"][0])
    # The first curve never elects a leader, and an update simulates a quarter of a second of a ten-second run.
    assert done[::20] == [0, 0, 1, 1, 1]
    assert panel.view["summary"].startswith("The simulation is still running. Runs completed: 2 of ")


def test_two_panels_that_pause_in_the_same_run_record_it_once(monkeypatch):
    monkeypatch.setattr(elections, "_TIMES", {})
    panels = [elections_panel(slice_s=0.0, **FEW) for _ in range(2)]
    for _ in range(100):
        for panel in panels:
            panel._run_slice([SPREADS_S[2]], 5, elections.BROADCAST_MS, 1)
    expected = [election_times(SPREADS_S[2], 1, f"1/{index}")[0] for index in range(5)]
    assert elections._TIMES[SPREADS_S[2], elections.BROADCAST_MS, 1] == expected


@pytest.mark.slow
def test_the_curves_do_not_depend_on_how_often_one_asks(monkeypatch, whole):
    monkeypatch.setattr(elections, "_TIMES", {})
    again = elections_panel(slice_s=0.01, **FEW).complete()
    assert again.view["graphs"] == whole.view["graphs"]


def test_what_has_been_run_stays(whole, monkeypatch):
    monkeypatch.setattr(elections, "_election_steps", None)
    assert elections_panel(**FEW).view["graphs"] == whole.view["graphs"]


def test_no_more_than_a_bounded_number_of_curves_is_kept(monkeypatch):
    monkeypatch.setattr(elections, "_TIMES", {})
    monkeypatch.setattr(elections, "KEPT_MAX", 3)
    for seed in range(5):
        list(elections._next_run((0.15, 0.3), 15, seed))
    assert [key[2] for key in elections._TIMES] == [2, 3, 4]


def test_more_runs_prolong_the_curves_and_change_none(whole):
    longer = elections_panel(runs=40).complete()
    for name, c in curves(whole, "levels").items():
        # Of the twenty runs all are among the forty.
        assert set(c["ms"]) <= set(curves(longer, "levels")[name]["ms"])
        assert curves(longer, "levels")[name]["runs"] == 40 and c["runs"] == 20


@pytest.mark.slow
def test_every_slider_changes_the_finished_curves(whole):
    def times(panel):
        return [curve["ms"] for curve in panel.view["graphs"]["levels"]]

    others = {"base_ms": 200, "spread_ms": 200, "broadcast_ms": 3, "runs": 40}
    assert others.keys() == {control["name"] for control in whole.spec["controls"]} - {"shown"}
    for name, value in others.items():
        assert times(elections_panel(**FEW | {name: value}).complete()) != times(whole), name


@pytest.mark.slow
def test_a_curve_without_any_leader_is_given_up():
    panel = elections_panel(runs=60).complete()
    same = curves(panel, "spreads")["150–150 ms"]
    assert (same["runs"], same["ms"]) == (elections.HOPELESS_RUNS, [])
    assert curves(panel, "spreads")["150–300 ms"]["runs"] == 60
    assert panel.view["runs"][0] == panel.view["runs"][1]


def test_without_randomness_nobody_leads_within_ten_seconds(whole):
    told = whole.view["answers"]["same"]
    assert told["answer"] == "never" and f"0 of {elections.HOPELESS_RUNS}" in told["because"]


def test_five_milliseconds_end_the_livelock(whole):
    assert whole.view["answers"]["five"]["answer"] in ("long", "short")


def test_the_quickest_range_is_the_one_with_the_smallest_median(whole):
    medians = {row["label"]: row["values"][0] for row in whole.view["numbers"]}
    quickest = min((elections.range_text(r) for r in LEVELS_S), key=medians.get)
    told = whole.view["answers"]["level"]["answer"]
    assert elections.range_text(LEVELS_S[int(told)]) == quickest


@pytest.mark.slow
def test_on_a_slow_network_short_timeouts_elect_nobody():
    for _run in range(elections.HOPELESS_RUNS):
        list(elections._next_run(LEVELS_S[1], elections.SLOW_BROADCAST_MS, 1))
    panel = elections_panel(broadcast_ms=elections.SLOW_BROADCAST_MS, slice_s=0.0, **FEW)
    assert panel.view["answers"]["slow"]["answer"] == "never"
    assert elections_panel(**FEW).complete().view["answers"]["slow"]["answer"] == "soon"


def test_a_recording_has_all_runs_because_a_page_cannot_ask_for_more():
    panel = elections_panel(slice_s=0.0, **FEW)
    view = panel.view_of({name: value for name, value in panel.params.items() if name != "seq"})
    done, total = view["runs"]
    assert done == total > 20


@pytest.mark.slow
def test_no_option_has_come_true_until_all_its_runs_are_there():
    panel = elections_panel(seed=99, slice_s=0.0, **FEW)
    assert panel.view["runs"][0] < panel.view["runs"][1] and panel.view["answers"] == {}
    assert panel.complete().view["answers"].keys() == {"same", "five", "level", "slow"}


@pytest.mark.parametrize("graph", ["spreads", "levels"])
def test_a_curve_is_ascending_and_holds_every_run_that_had_a_leader(whole, graph):
    for c in whole.view["graphs"][graph]:
        assert c["ms"] == sorted(c["ms"]) and len(c["ms"]) <= c["runs"]
        assert c["runs"] == (20 if c["ms"] else elections.HOPELESS_RUNS)
        assert all(0 < ms < 1000 * elections.UNTIL_S for ms in c["ms"])


def test_every_preset_asks_a_question_that_the_runs_answer(whole):
    for one in whole.spec["presets"]:
        asked = one["question"]
        panel = elections_panel(**one["params"], **FEW)
        while asked["name"] not in panel.view["answers"]:
            panel._answer(panel.params)
        told = panel.view["answers"][asked["name"]]
        assert told["answer"] in [o["value"] for o in asked["options"]] and told["because"]


def test_the_published_values_are_those_of_the_papers_text():
    marks = {(name, ms, share) for name, ms, share in elections_panel(**FEW).view["published"]}
    assert marks == {("150–150 ms", 10_000, 0.0), ("150–155 ms", 287, 0.5), ("150–200 ms", 513, 1.0)}
    assert all(p.range_s in SPREADS_S for p in elections.PUBLISHED)


def test_the_text_says_that_milliseconds_depend_on_the_network(whole):
    assert "about 15 ms" in whole.text() and "150–250 ms" in whole.text()
    assert len(whole.view["log"]) == len(whole.view["numbers"]) == len(SPREADS_S) + len(LEVELS_S)


def test_the_panel_speaks_russian():
    i18n.use_language("ru")
    try:
        text = elections_panel(**FEW).complete().text()
    finally:
        i18n.use_language("en")
    assert "Время до избрания нового лидера" in text and "около 15 мс" in text


def test_a_share_that_is_not_reached_is_told_as_more_than_ten_seconds():
    assert elections._format_ms(math.inf) == "> 10,000" and elections._format_ms(0.1234) == 123


def test_a_control_that_is_not_there_is_named():
    with pytest.raises(ValueError, match="base_ms"):
        elections_panel(level=3)


def test_the_last_step_marks_the_fastest_range(whole):
    last, best = whole.view["guide"][-1], min(whole.view["graphs"]["levels"], key=lambda curve: curve["median"])
    assert last["row"] == best["name"]


def test_the_comparison_runs_first_and_shows_nothing_until_it_is_final(monkeypatch, whole):
    monkeypatch.setattr(elections, "_TIMES", {})
    panel = elections_panel(slice_s=0.0, **FEW)
    while panel.view["conclusion"] != "Simulating: 100%":
        assert panel.view["replays"] == [] and "simulating" in panel.view["guide"][0]["text"]
        panel._answer(panel.params)
    assert panel.view["guide"] == whole.view["guide"]
    assert curves(panel, "spreads")["150–150 ms"]["runs"] == 0


def test_short_timeouts_need_more_elections(whole):
    starts, longest = [one["starts"] for one in whole.view["replays"]], whole.view["graphs"]["levels"][4]
    assert len(starts[0]) > len(starts[4])
    assert 10 <= longest["ms"][(longest["runs"] - 1) // 2] - starts[4][-1] <= 20, "the vote takes one round trip"


def test_a_close_up_ends_with_the_only_election_that_succeeds(whole):
    for run in whole.view["replays"]:
        won = [election for lane in run["lanes"] for election in lane if election[2] == "ok"]
        assert won == [run["lanes"][0][-1]]


@pytest.mark.slow
def test_the_fastest_range_is_still_marked_at_the_latency_of_another_scenario():
    view = elections_panel(broadcast_ms=elections.SLOW_BROADCAST_MS, **FEW).complete().view
    assert view["answers"]["level"]["because"].startswith(view["guide"][-1]["row"])


def test_the_progress_label_has_plural_forms():
    assert elections.elections_words()["progress"] == i18n.plural_forms("{done} of {n} run", "{done} of {n} runs")


def test_a_failed_election_shows_fewer_votes_than_a_quorum(whole):
    parts = [part for run in whole.view["replays"] for lane in run["lanes"] for part in lane]
    assert {tally for _from, _to, kind, tally in parts if kind == "failed"} == {1, 2}
