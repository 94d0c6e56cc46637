"""The backoff panel: what both sides have done by the cursor, and the curves of what they cost."""

from __future__ import annotations

from tests.panels import act_and_wait, opened, show_view


def test_the_counts_follow_the_time_cursor_and_the_curves_the_strategies(stage):
    panel = opened(stage, "backoff_panel", "reveal=True")
    before = panel.get_attribute("data-seq")
    panel.locator('[data-action="time"]').fill("1")
    assert panel.locator("text.fl-huge:not(:empty)").all_text_contents() == ["29", "44"]
    assert panel.get_attribute("data-seq") == before, "the cursor needs no Python"
    show_view(panel, "curves")
    assert panel.locator("text.fl-backoff-A:not(.fl-strong)", has_text="±25%").count() == 2
    act_and_wait(panel, lambda: panel.locator('[data-control="a"] select').select_option("none"))
    assert panel.locator("text.fl-backoff-A:not(.fl-strong)", has_text="no delay").count() == 2
    assert not stage.complaints
