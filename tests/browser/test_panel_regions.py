"""The panel of active-passive and active-active: what a region can carry is dragged up and down."""

from __future__ import annotations

from tests.panels import drag, evaluate, opened, wait_for_answers


def test_the_room_in_the_region_that_is_left_is_dragged_up_and_down(stage):
    panel = opened(stage, "regions_panel", "reveal=True")
    handles = panel.get_by_role("slider", name=": surviving capacity")
    drag(panel, handles.first, 0, -20)
    assert evaluate(panel, "(p) => p.faultlab.params.ready_percent") > 95
    drag(panel, handles.last, 0, 40)
    assert evaluate(panel, "(p) => p.faultlab.params.ready_percent") < 75
    wait_for_answers(panel)
    assert panel.locator("text", has_text="Capacity: 6").count() == 2
    assert not stage.complaints


def test_the_clock_keeps_its_decimal_at_a_whole_minute(stage):
    panel = opened(stage, "regions_panel", "reveal=True")
    clock = evaluate(panel, "({ faultlab: { timeline } }) => { timeline.seek(5); return timeline.clock(); }")
    assert "5.0" in clock
