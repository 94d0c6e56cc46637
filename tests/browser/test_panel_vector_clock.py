"""The panel of logical clocks: pictures are drawn with mouse and keys, and events are compared."""

from __future__ import annotations

from tests.panels import act_and_wait, choose_scenario, opened, press

FORGETFUL = """
class Forgetful:
    def __init__(self, process): self.process, self.entries = process, {}
    def tick(self):
        self.entries[self.process] = self.entries.get(self.process, 0) + 1
        return dict(self.entries)
    send = tick
    def receive(self, vector): return self.tick()
    compare = staticmethod(lambda a, b: "before")
"""


def cell(panel, place: str):
    """A place of the picture: "B3" is the third one of B, whether an event stands there or not."""
    column = "ABCDE".index(place[0])
    count = panel.locator(".fl-clocks-cell").count()
    lanes = panel.locator("svg.fl-picture .fl-clocks-life").count()
    return panel.locator(".fl-clocks-cell").nth(column * (count // lanes) + int(place[1:]) - 1)


def labels(panel) -> list[str]:
    return [text.strip() for text in panel.locator(".fl-clocks-cell").all_text_contents() if text.strip()]


def told(panel) -> str:
    return " ".join(panel.locator("svg.fl-picture [aria-live] text").all_text_contents())


def test_an_event_is_added_by_a_click_and_by_a_key_and_removed_again(stage):
    panel = opened(stage, "vector_clock_panel", "reveal=True")
    act_and_wait(panel, lambda: cell(panel, "A2").click())
    assert "A2, local event, [2,0,0]" in cell(panel, "A2").get_attribute("aria-label")
    cell(panel, "A2").press("ArrowDown")
    act_and_wait(panel, lambda: cell(panel, "B2").press("Enter"))
    assert "B2, local event, [0,2,0]" in cell(panel, "B2").get_attribute("aria-label")
    act_and_wait(panel, lambda: cell(panel, "B2").press("Delete"))
    assert "empty position" in cell(panel, "B2").get_attribute("aria-label")
    press(panel, "Remove").click()
    act_and_wait(panel, lambda: cell(panel, "A2").click())
    assert "empty position" in cell(panel, "A2").get_attribute("aria-label")
    # Whoever sends goes, and what arrived there is a step of its own.
    act_and_wait(panel, lambda: cell(panel, "A3").click())
    assert "local event, [0,2,0]" in cell(panel, "B4").get_attribute("aria-label")
    assert not stage.complaints


def test_a_message_is_sent_by_two_clicks_by_keys_and_by_dragging(notebook_page):
    panel = opened(notebook_page, "vector_clock_panel", "reveal=True")
    arrows = panel.locator(".fl-clocks-message")
    before = arrows.count()
    press(panel, "Draw a message").click()
    cell(panel, "A2").click()
    assert "Sending from A, empty position 2" in told(panel)
    act_and_wait(panel, lambda: cell(panel, "C4").click())
    assert "receive event, [2,0,3]" in cell(panel, "C4").get_attribute("aria-label") and arrows.count() == before + 1
    cell(panel, "C2").press("Enter")
    cell(panel, "C2").press("ArrowRight")
    act_and_wait(panel, lambda: cell(panel, "B3").press(" "))
    assert "B2, receive event" in cell(panel, "B3").get_attribute("aria-label") and arrows.count() == before + 2
    press(panel, "Select an event").click()
    start, end = cell(panel, "A8").bounding_box(), cell(panel, "B9").bounding_box()
    mouse = panel.page.mouse
    mouse.move(start["x"] + start["width"] / 2, start["y"] + start["height"] / 2)
    mouse.down()
    mouse.move(start["x"] + 20, start["y"] + 90)
    assert panel.locator(".fl-clocks-drawn").get_attribute("d")
    mouse.move(end["x"] + end["width"] / 2, end["y"] + end["height"] / 2)
    mouse.up()
    assert "already sends or receives" in told(panel)
    assert not panel.locator(".fl-clocks-drawn").get_attribute("d") and not notebook_page.complaints


def test_a_message_is_dragged_to_a_free_place(stage):
    panel = opened(stage, "vector_clock_panel", "reveal=True")
    before = panel.locator(".fl-clocks-message").count()
    act_and_wait(panel, lambda: cell(panel, "A8").drag_to(cell(panel, "C9")))
    assert panel.locator(".fl-clocks-message").count() == before + 1
    assert "receive event" in cell(panel, "C9").get_attribute("aria-label") and not stage.complaints


def test_a_message_that_cannot_be_is_refused_with_a_reason(stage):
    panel = opened(stage, "vector_clock_panel", "reveal=True")
    press(panel, "Draw a message").click()
    for first, second, reason in (
        ("A5", "B2", "can't arrive before it's sent"),
        ("A5", "A8", "Choose another process"),
        ("A2", "B6", "already sends or receives"),
    ):
        cell(panel, first).click()
        cell(panel, second).click()
        assert reason in told(panel), (first, second)
    cell(panel, "B4").click()
    assert "A receive event can't also send" in told(panel)
    cell(panel, "A5").click()
    cell(panel, "A5").click()
    assert "Click where the message is sent" in told(panel)
    stage.execute("assert len(panel.params['events']) == 12")
    assert not stage.complaints


def test_two_events_are_chosen_and_each_pair_is_asked_before_it_is_told(stage):
    panel = opened(stage, "vector_clock_panel")
    assert panel.locator(".fl-clocks-past").locator("visible=true").count() == 0
    panel.locator('[data-option="before"]').click()
    assert panel.locator(".fl-finding[data-verdict]").get_attribute("data-verdict") == "wrong"
    assert panel.locator(".fl-clocks-past").count() > 0
    act_and_wait(panel, lambda: cell(panel, "B9").click())
    assert panel.locator(".fl-finding[data-verdict]").inner_text() == ""
    assert panel.locator(".fl-clocks-past").count() == 0, "covered again"
    panel.locator('[data-option="before"]').click()
    assert panel.locator(".fl-finding[data-verdict]").get_attribute("data-verdict") == "right"
    assert "C3 → C4 → B4" in panel.locator(".fl-finding[data-verdict]").inner_text()
    # A click on one of the two swaps them.
    act_and_wait(panel, lambda: cell(panel, "B9").press("Enter"))
    panel.locator('[data-option="after"]').click()
    assert panel.locator(".fl-finding[data-verdict]").get_attribute("data-verdict") == "right"
    assert not stage.complaints


def test_each_marked_event_shows_its_causal_past(stage):
    panel = opened(stage, "vector_clock_panel", "reveal=True")
    assert [panel.locator(f".fl-hue-{hue} .fl-clocks-past").count() for hue in (1, 2, 3)] == [3, 2, 2]
    for place, relation in (("A1", "Before"), ("B9", "After"), ("A9", "Concurrent")):
        assert cell(panel, place).locator("title").text_content().startswith(relation)


def test_wrong_labels_are_marked_then_counted_then_set_right(stage):
    panel = opened(stage, "vector_clock_panel")
    choose_scenario(panel, "wrong")
    assert panel.locator(".fl-clocks-wrong").count() == 0
    for place in ("B4", "A7", "A1"):
        cell(panel, place).click()
    cell(panel, "A2").click()
    assert "Flagged: 3 of 12" in told(panel), "a free place has no label"
    panel.locator('[data-option="7"]').click()
    assert panel.locator(".fl-finding[data-verdict]").get_attribute("data-verdict") == "right"
    assert "Errors found: 2 of 7. Flagged by mistake: 1." in told(panel)
    assert panel.locator(".fl-clocks-wrong").count() == 7
    assert "✓ [2,2,0]" in cell(panel, "B4").text_content() and "[2,3,0]" in cell(panel, "B6").text_content()
    act_and_wait(panel, lambda: press(panel, "Show correct vectors").click())
    assert panel.locator(".fl-clocks-wrong").count() == 0 and not press(panel, "Flag wrong vectors").is_visible()
    assert not stage.complaints


def test_the_learners_class_is_judged_event_by_event(stage):
    panel = opened(stage, "vector_clock_panel", "Forgetful, reveal=True", before=FORGETFUL)
    assert "Your class returned {'B': 2} for event B2" in panel.locator(".fl-status").inner_text()
    assert "✗ Result of your compare(): before." in panel.locator(".fl-view svg").text_content()
    assert sum("✗" in text for text in labels(panel)) == 7
    act_and_wait(panel, lambda: panel.locator('[data-control="whose"] select').select_option("model"))
    assert not any("✗" in text for text in labels(panel)) and panel.locator(".fl-status").inner_text() == ""
    assert not stage.complaints


def test_arrow_keys_walk_over_the_places_and_one_of_them_is_a_tab_stop(notebook_page):
    panel = opened(notebook_page, "vector_clock_panel", "reveal=True")
    assert panel.locator('.fl-clocks-cell[tabindex="0"]').count() == 1
    cell(panel, "A1").focus()
    for key, place in (
        ("ArrowRight", "A2"),
        ("ArrowDown", "B2"),
        ("End", "B9"),
        ("ArrowUp", "A9"),
        ("Home", "A1"),
        ("ArrowLeft", "A1"),
    ):
        panel.page.keyboard.press(key)
        assert cell(panel, place).evaluate("(g) => g === document.activeElement"), place
    assert panel.locator('.fl-clocks-cell[tabindex="0"]').count() == 1 and not notebook_page.complaints


def test_two_events_always_stay(stage):
    panel = opened(stage, "vector_clock_panel", "events=[{'p': 'A', 'at': 1}, {'p': 'B', 'at': 2}], reveal=True")
    cell(panel, "A2").press("Delete")
    assert "needs at least two" in told(panel) and len(labels(panel)) == 2


def test_the_story_ends_with_both_clocks_on_their_events(stage):
    panel = opened(stage, "vector_clock_panel", "reveal=True", simple=True)
    panel.evaluate("(p) => p.faultlab.guide.show()")
    assert cell(panel, "A9").locator(".fl-clocks-counter text").all_text_contents() == ["4", "3", "0"]
    assert cell(panel, "C7").locator(".fl-clocks-counter text").all_text_contents() == ["2", "3", "3"]
    assert panel.locator(".fl-clocks-counter[data-lead] text").all_text_contents() == ["4", "3"]
    label, event = panel.get_by_text("Only Y knows").bounding_box(), cell(panel, "C7").bounding_box()
    assert label["x"] < event["x"] + event["width"] / 2 < label["x"] + label["width"]
    assert not stage.complaints
