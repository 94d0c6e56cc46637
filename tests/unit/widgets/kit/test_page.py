"""Panels on a page without a kernel: what is in the file."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest

from faultlab.models.bank.play import NAIVE, SOUND
from faultlab.widgets import balancing_panel, regions_panel, world_panel
from faultlab.widgets.bank.parts import PARTS
from faultlab.widgets.bank.recorded import recorded
from faultlab.widgets.kit.page import page, record
from tests.recordings import recordings_in

HOSTILE = "</script><script>document.title = 'taken'</script><!-- {0}"


def test_a_recording_has_each_scenario_as_the_panel_would_compute_it():
    panel = regions_panel(ttl_min=7)
    (told,) = recordings_in(page("Regions", [record(panel)]))
    assert [run["params"]["ttl_min"] for run in told["runs"]] == [7, 1, 1, 10, 10, 1]
    queue = next(run for run in told["runs"] if not run["params"]["sheds"])
    assert queue["view"] == json.loads(json.dumps(regions_panel(sheds=False).view))


def test_two_panels_share_one_copy_of_the_code():
    one, other = record(regions_panel()), record(balancing_panel())
    both = page("Both", [one, other, one])
    assert both.count("class FaultlabPanel") == 1 and len(recordings_in(both)) == 3
    assert len(both) < 260_000


def test_a_panel_that_sends_only_what_is_new_is_recorded_whole():
    from faultlab.sim import Node, crash

    panel = world_panel({"A": Node, "B": Node}, 1, faults=[crash("A", 0.5)])
    panel.params = {**panel.params, "seq": 1, "have": panel.view["trace"]["id"]}
    assert panel.view["trace"]["base"] is not None
    assert record(panel).runs[0]["view"]["trace"]["base"] is None


def test_what_a_learner_writes_is_no_part_of_the_pages_code():
    told = record(regions_panel())
    for presets in ([], told.spec["presets"]):  # a small recording, and a packed one
        text = page(HOSTILE, [replace(told, spec={**told.spec, "title": HOSTILE, "presets": presets})] * 2)
        assert HOSTILE not in text and text.count("</script") == 4
        assert [one["spec"]["title"] for one in recordings_in(text)] == [HOSTILE] * 2


@pytest.mark.slow
def test_only_what_a_design_changes_counts_as_a_replaced_part_of_the_bank():
    now, before = recorded(replace(NAIVE, bulkheads=SOUND.bulkheads))
    (spoilt,) = (view for preset, view in before.scenarios() if preset["name"] == "fraud")
    (kept,) = (view for preset, view in now.scenarios() if preset["name"] == "fraud")
    values = now.runs[0]["params"]
    assert [part for part in PARTS if values[part]] == ["bulkheads"]
    assert not all(one["kept"] for one in spoilt["requirements"])
    assert all(one["kept"] for one in kept["requirements"])
