"""The panel of the stack: what the scenes show at the time cursor, and the trouble that is dragged."""

from __future__ import annotations

from tests.panels import act_and_wait, drag, evaluate, opened


def params_of(panel) -> dict:
    return evaluate(panel, "(p) => p.faultlab.params")


def test_the_scenes_follow_the_time_cursor(stage):
    panel = opened(stage, "stack_panel", "reveal=True")
    before = panel.get_attribute("data-seq")
    now = panel.locator(".fl-stack-share")
    panel.locator('[data-action="time"]').fill("10")
    calm = now.all_text_contents()
    panel.locator('[data-action="time"]').fill("40")
    assert now.all_text_contents() != calm and now.last.text_content() == "0%"
    assert panel.locator("text.fl-wrong", has_text="timed out").count() == 1
    assert panel.get_attribute("data-seq") == before and not stage.complaints


def test_the_trouble_is_dragged_with_the_mouse_and_moved_with_the_keys(stage):
    panel = opened(stage, "stack_panel", "reveal=True")
    start = panel.get_by_role("slider", name="Fault start")
    drag(panel, start, 100)
    moved = params_of(panel)["start_s"]
    assert moved > 18
    assert start.get_attribute("aria-valuenow") == str(moved)
    end = panel.get_by_role("slider", name="Fault end")
    act_and_wait(panel, lambda: end.press("ArrowRight"))
    assert params_of(panel)["length_s"] == 11
    assert not stage.complaints
