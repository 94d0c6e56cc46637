"""RPO and RTO: the incident is dragged along its line, and what it costs follows."""

from __future__ import annotations

from tests.panels import act_and_wait, drag, opened


def test_the_incident_is_dragged_with_the_mouse_and_moved_with_the_keys(stage):
    panel = opened(stage, "objectives_panel", "reveal=True")
    costs = panel.locator(".fl-view svg .fl-big")
    assert costs.all_text_contents() == ["Data loss: 26 h", "Downtime: 1.5 h"]
    handle = panel.get_by_role("slider", name="Incident", exact=True)
    act_and_wait(panel, lambda: handle.press("ArrowRight"))
    assert costs.first.text_content() == "Data loss: 2.5 h"
    drag(panel, handle, -100)
    assert 30 < float(handle.get_attribute("aria-valuenow")) < 48
    act_and_wait(panel, lambda: handle.press("Home"))
    assert handle.get_attribute("aria-valuetext") == "just before hour 12"
    assert costs.first.text_content() == "Data loss: 12 h"
    assert not stage.complaints
