"""The map of copies: a copy that is switched off can be pressed anywhere, and helps at once."""

from __future__ import annotations

from tests.panels import act_and_wait, opened, press


def test_a_standby_that_is_switched_on_takes_over(stage):
    panel = opened(stage, "places_panel", "reveal=True")
    standby = press(panel, "Hot backup, Second region")
    assert "Turned off" in standby.text_content()
    act_and_wait(panel, lambda: standby.click(timeout=5_000))
    assert "Promoted to primary" in standby.text_content()
    act_and_wait(panel, lambda: standby.press("Enter"))
    assert "Turned off" in standby.text_content() and not stage.complaints
