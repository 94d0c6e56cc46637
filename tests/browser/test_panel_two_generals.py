"""The panel of the two generals: messages, ends and rules are clicked, with mouse and keys."""

from __future__ import annotations

from tests.panels import act_and_wait, opened, picture_of, press, shared_scenario, show_view


def summary_of(panel) -> str:
    return panel.locator(".fl-summary").inner_text()


def test_messages_are_lost_and_arrive_again_by_mouse_and_by_key(stage):
    panel = opened(stage, "two_generals_panel", "3, reveal=True")
    assert "Only A attacks" in summary_of(panel)
    act_and_wait(panel, lambda: press(panel, "Drop message 2").click())
    assert "Message 2 is lost. Neither general attacks." in summary_of(panel)
    assert "3: not sent" in picture_of(panel)
    act_and_wait(panel, lambda: press(panel, "Drop message 1").press("Enter"))
    assert "Message 1 is lost. Neither general attacks." in summary_of(panel)
    lost = press(panel, "Deliver lost message 1")
    assert lost.get_attribute("aria-pressed") == "true"
    act_and_wait(panel, lambda: lost.press(" "))
    assert "No messages are lost. Both generals attack." in summary_of(panel)
    assert not stage.complaints


def test_a_row_shows_that_end(stage):
    panel = opened(stage, "two_generals_panel", "3, reveal=True")
    show_view(panel, "ends")
    delivered = press(panel, "No messages are lost. Last message received by A: 2; by B: 3. Both generals attack.")
    act_and_wait(panel, delivered.click)
    assert "No messages are lost" in summary_of(panel)
    row = press(panel, "Message 3 is lost. Last message received by A: 2; by B: 1. Only A attacks.")
    act_and_wait(panel, lambda: row.press("Enter"))
    assert "Message 3 is lost. Only A attacks." in summary_of(panel) and row.get_attribute("aria-pressed") == "true"
    assert picture_of(panel).count("can't tell these cases apart") == 3


def test_rules_are_changed_and_some_demand_is_always_broken(stage):
    panel = opened(stage, "two_generals_panel", "reveal=True")
    assert "Requirements not met: (b)." in summary_of(panel)
    for name, broken in (
        ("A attacks without receiving any message", "(b)"),
        ("B attacks without receiving any message", "(c)"),
    ):
        act_and_wait(panel, lambda name=name: press(panel, name).click())
        assert f"Requirements not met: {broken}." in summary_of(panel)
    act_and_wait(panel, lambda: press(panel, "A attacks if the last message he received is number 2").press("Enter"))
    assert "(a)" in summary_of(panel)
    act_and_wait(panel, lambda: press(panel, "Reset rules").click())
    assert "Requirements not met: (b)." in summary_of(panel)
    assert press(panel, "Reset rules").is_disabled()
    assert shared_scenario(panel)["params"]["rules"] == []
    assert not stage.complaints
