"""The panel of replicas that lag: its pages and answers follow from the model, and a learner's reader runs in it."""

from __future__ import annotations

import pytest

from faultlab.models.sessions import Session
from faultlab.widgets import replication_panel


def shown(scenario: str, reader=None, **values) -> dict:
    chosen = next(preset for preset in replication_panel(reader).spec["presets"] if preset["name"] == scenario)
    return replication_panel(reader, **chosen["params"] | values).view


def answer(scenario: str, question: str, **values) -> str:
    return shown(scenario, **values)["answers"][question]["answer"]


def test_the_old_name_is_shown_for_as_long_as_the_change_is_on_its_way():
    assert [page["name"] for page in shown("same")["pages"]] == ["Rob", "Rob", "Rob", *["Robert"] * 4]
    assert [answer("same", "old", way_s=way_s) for way_s in (0.2, 2.0, 4.0)] == ["none", "few", "more"]


def test_replicas_in_turn_take_likes_away_again_and_one_replica_never_does():
    assert [page["likes"] for page in shown("turn")["pages"]] == [0, 2, 2, 5, 4, 8, 7]
    assert [answer("turn", "likes", reads=reads) for reads in ("turn", "same", "session")] == [
        "falls",
        "grows",
        "grows",
    ]


def test_one_replica_that_hangs_holds_up_every_writer_unless_the_primary_has_a_limit():
    assert [answer("stuck", "waits", patience=patience) for patience in ("none", "1")] == ["none", "some"]


def test_with_the_limit_acknowledged_changes_stand_on_one_disk():
    assert shown("alone")["lost"] == [7, 8, 9, 10]
    assert shown("alone", patience="none")["lost"] == []


def test_the_age_of_the_last_change_grows_while_nothing_is_missing():
    view = shown("idle")
    assert (view["lag"]["C"][100], view["age"][100]) == (0, 6.5)


def test_a_learners_reader_runs_like_the_model():
    class Mine(Session):
        pass

    hard = {"stuck": "both", "stuck_from_s": 2.0, "stuck_s": 4.0}
    view = shown("mine", Mine, **hard)
    assert view["pages"] == shown("session")["pages"]
    assert view["answers"]["broken"]["answer"] == "none"


@pytest.mark.parametrize(
    ("chosen", "told"),
    [("D", "returned 'D', which isn't a server. Return one of: B, C, primary"), (None, "returned None")],
)
def test_a_reader_that_chooses_no_server_is_told_so_in_one_line_and_its_pages_end_there(chosen, told):
    class Mine(Session):
        def choose(self, replicas):
            return "B" if self.seen < (1, 4) else chosen

    view = shown("mine", Mine)
    assert told in view["notice"] and "\n" not in view["notice"]
    assert len(view["pages"]) == 3


def test_the_steps_show_the_stale_reads_and_the_blocked_writes():
    reloads = [(one["after"], one["name"]) for one in shown("same")["reloads"]]
    assert reloads == [("0.3", "Rob"), ("1.8", "Rob"), ("3.3", "Robert")]
    assert [round(one["at"], 1) for one in shown("same")["guide"]] == [2.5, 2.8, 4.5, 5.8]
    assert "9 received by the primary, 3 acknowledged, and 3 copied to C" in shown("stuck")["guide"][-1]["text"]


@pytest.mark.parametrize(("way_s", "windows", "stale"), [(0.1, 3, 0), (1.0, 3, 1), (4.0, 4, 3)])
def test_only_stale_reloads_are_captioned_as_early(way_s, windows, stale):
    view = shown("same", way_s=way_s)
    assert len(view["reloads"]) == windows
    assert sum("still on its way" in step["text"] for step in view["guide"]) == min(1, stale)
