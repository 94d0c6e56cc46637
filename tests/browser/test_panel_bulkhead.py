"""The bulkhead panel: the dragged hang, a learner's design, a cursor that needs no Python."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, choose_scenario, drag, opened, picture_of, show_view

DESIGN = (
    '{"pools": [{"name": "front", "threads": 40, "queue": 20}, {"name": "heavy", "threads": 10, "queue": 5}], '
    '"routes": {"api": "front", "admin": "front", "reports": "heavy"}}'
)


@pytest.fixture
def panel(stage):
    panel = opened(stage, "bulkhead_panel", "reveal=True")
    yield panel
    assert not stage.complaints


def test_the_hang_is_dragged_and_moved_by_keys(panel):
    start = panel.get_by_role("slider", name="Hang start")
    end = panel.get_by_role("slider", name="Hang end")
    act_and_wait(panel, lambda: start.press("ArrowRight"))
    assert start.get_attribute("aria-valuenow") == "11"
    drag(panel, end, -100)
    assert int(end.get_attribute("aria-valuenow")) < 30


def test_the_load_of_the_formula_is_dragged_by_keys(panel):
    show_view(panel, "erlang")
    load = panel.get_by_role("slider", name="Offered load")
    act_and_wait(panel, lambda: load.press("ArrowLeft"))
    assert load.get_attribute("aria-valuenow") == "95"


def test_the_labels_tell_what_is_so_at_the_cursor(panel):
    before = panel.get_attribute("data-seq")
    panel.locator('[data-action="time"]').fill("28")
    words = panel.locator("svg.fl-picture:visible").first.text_content()
    assert all(text in words for text in ("Reports 20", "Reports 80", "Queue: 50"))
    panel.locator('[data-action="time"]').fill("5")
    assert "Reports 80" not in panel.locator("svg.fl-picture:visible").first.text_content()
    assert panel.get_attribute("data-seq") == before, "the browser does this alone"


def test_a_learners_design_is_shown_and_a_broken_one_is_one_line(stage):
    panel = opened(stage, "bulkhead_panel", f"{DESIGN}, reveal=True")
    assert "50 threads" in picture_of(panel)
    for name in ("surge", "night"):
        choose_scenario(panel, name)
        assert panel.locator(".fl-status").inner_text() == ""
    panel = opened(stage, "bulkhead_panel", "{'pools': []}, reveal=True")
    assert "'pools' and 'routes'" in panel.locator(".fl-status").inner_text()
    assert "80 threads" in picture_of(panel)
    assert not stage.complaints
