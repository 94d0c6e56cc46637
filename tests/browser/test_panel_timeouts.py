"""The timeouts panel: marks that are dragged, and a lower part that needs no kernel."""

from __future__ import annotations

from tests.panels import act_and_wait, drag, opened, picture_of, show_view


def test_a_timeout_is_dragged_on_its_span_and_moved_with_the_keys(stage):
    panel = opened(stage, "timeouts_panel", "reveal=True")
    assert "exceeds the caller's timeout" in picture_of(panel)
    socket = panel.get_by_role("slider", name="Timeout: DB driver")
    drag(panel, socket, 150)
    moved = int(socket.get_attribute("aria-valuenow"))
    assert moved > 15
    act_and_wait(panel, lambda: socket.press("ArrowLeft"))
    assert socket.get_attribute("aria-valuenow") == str(moved - 1)
    assert panel.locator(".fl-timeouts-never").count() == 0
    show_view(panel, "tree")
    act_and_wait(panel, lambda: socket.press("Home"))
    stage.execute("assert panel.params['socket_s'] == 1")
    assert not stage.complaints


def test_the_timeout_of_one_answer_is_dragged_without_a_kernel(stage):
    panel = opened(stage, "timeouts_panel", "reveal=True")
    stage.execute("compute = panel.compute\npanel.compute = None")  # a question to Python would show an error
    timeout = panel.get_by_role("slider", name="Call timeout")
    assert "1.2%" in picture_of(panel)
    drag(panel, timeout, -100)
    moved = timeout.get_attribute("aria-valuetext")
    assert "1.2%" not in moved and "1.2%" not in picture_of(panel)
    # At rest Python is told, and here it cannot answer: one line, and the picture goes on.
    panel.locator(".fl-status").filter(has_text="TypeError").wait_for()
    timeout.press("ArrowRight")
    assert timeout.get_attribute("aria-valuetext") != moved
    stage.execute("panel.compute = compute")
    timeout.press("Home")
    panel.locator(".fl-summary").filter(has_text="A 0.02 s timeout").wait_for(state="attached")  # the words catch up
    assert not stage.complaints


def test_a_learners_chain_is_shown_and_operated(stage):
    levels = "levels=[('client', 3), ('orders', 2, 3, 0.1), ('prices', 0.8)]"
    panel = opened(stage, "timeouts_panel", f"{levels}, reveal=True")
    assert "orders" in picture_of(panel)
    prices = panel.get_by_role("slider", name="Timeout: prices")
    act_and_wait(panel, lambda: prices.press("End"))
    assert "exceeds the caller's timeout" in picture_of(panel)
    assert not stage.complaints
