"""The panel of three resolutions: the dragged moment, and the write that is crossed out."""

from __future__ import annotations

from tests.panels import act_and_wait, choose_scenario, drag, opened


def text_of(panel) -> str:
    return panel.locator(".fl-view svg").text_content()


def test_the_moment_is_dragged_with_the_mouse_and_moved_with_the_keys(stage):
    panel = opened(stage, "resolution_panel", "reveal=True")
    assert "are concurrent" in text_of(panel) and "15 instead of 18" in panel.locator(".fl-summary").text_content()
    handle = panel.get_by_role("slider", name="Time when A's write reaches B", exact=True)
    drag(panel, handle, -240)
    panel.locator("text", has_text="A's write happened before B's").wait_for()
    assert float(handle.get_attribute("aria-valuenow")) < 6
    act_and_wait(panel, lambda: handle.press("End"))
    assert handle.get_attribute("aria-valuetext") == "8.5 s" and "are concurrent" in text_of(panel)
    assert not stage.complaints


def test_no_key_is_lost_while_python_answers(notebook_page):
    panel = opened(notebook_page, "resolution_panel", "reveal=True")
    handle = panel.locator(".fl-resolution-handle")
    before = float(handle.get_attribute("aria-valuenow"))
    press = "node.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowLeft' }));"
    act_and_wait(panel, lambda: handle.evaluate(f"(node) => {{ {press * 3} }}"))
    assert float(handle.get_attribute("aria-valuenow")) == before - 3 * 0.5
    assert not notebook_page.complaints


def test_a_lost_write_is_labeled(stage):
    panel = opened(stage, "resolution_panel", "reveal=True, heard=4")
    assert "is lost" not in text_of(panel)
    choose_scenario(panel, "heard_behind")
    assert text_of(panel).count("+5 is lost") == 1 and not stage.complaints


def test_the_opening_view_shows_the_strategy_in_question(stage):
    panel = opened(stage, "resolution_panel", "reveal=True, settle='larger'", simple=True)
    assert "+3 is lost" in text_of(panel) and "Last writer wins" not in text_of(panel) and not stage.complaints
