"""The automatic failover panel: what the logs show once writes are lost."""

from __future__ import annotations

from tests.panels import evaluate, opened


def test_lost_writes_keep_their_acknowledgments(stage):
    panel = opened(stage, "takeover_panel", "reveal=True")
    evaluate(panel, "(p) => p.faultlab.seek(p.faultlab.view.guide.at(-1).at)")
    panel.locator("svg text", has_text="4 writes lost").wait_for()
    assert panel.locator("path.fl-timer.fl-hue-ok").get_attribute("d").count("M") == 8
    assert not stage.complaints
