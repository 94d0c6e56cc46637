"""The panel of consistency models: the history is changed with mouse and keys, the map is read."""

from __future__ import annotations

import json

from tests.panels import act_and_wait, choose_scenario, opened, press, shared_scenario


def bar(panel, index: int):
    return panel.locator(".fl-history-bar").nth(index)


def end(panel):
    """The end of the chosen operation, which is dragged to make it longer."""
    return panel.get_by_role("slider", name="End of the selected operation")


def bars(panel) -> list[str]:
    read = "(all) => all.map((bar) => `${bar.getAttribute('aria-label')}, ${bar.getAttribute('aria-valuetext')}`)"
    return panel.locator(".fl-history-bar").evaluate_all(read)


def told(panel) -> str:
    return " ".join(panel.locator("svg.fl-picture [aria-live] text").all_text_contents())


def verdicts(panel) -> dict[str, str]:
    """What the map says of each model."""
    labels = [one.get_attribute("aria-label") for one in panel.locator(".fl-history-model").all()]
    return dict(label.split(": ") for label in labels)


def test_every_button_changes_the_chosen_operation(stage):
    panel = opened(stage, "history_panel", "reveal=True")
    bar(panel, 3).click()
    for button, expected in (
        ("Write", "A: x=2, from 11 to 13"),
        ("Read", "A: x→2, from 11 to 13"),
        ("Register y", "A: y→2, from 11 to 13"),
        ("Value ∅", "A: y→∅, from 11 to 13"),
        ("Write", "A: y=1, from 11 to 13"),
    ):
        act_and_wait(panel, press(panel, button).click)
        assert bars(panel)[3] == expected and press(panel, button).get_attribute("aria-pressed") == "true", button
    act_and_wait(panel, press(panel, "Remove").click)
    assert len(bars(panel)) == 3
    assert not panel.locator('[data-action="new-seed"]').is_visible(), "nothing here is left to chance"
    for _operation in range(2):
        act_and_wait(panel, press(panel, "Remove").click)
    assert len(bars(panel)) == 1 and press(panel, "Remove").is_disabled(), "one must stay"
    assert not stage.complaints


def test_operations_are_added_behind_those_of_a_client(stage):
    panel = opened(stage, "history_panel", "reveal=True")
    act_and_wait(panel, press(panel, "Add an operation for C").click)
    assert bars(panel)[-1] == "C: x→∅, from 0 to 2"
    act_and_wait(panel, lambda: press(panel, "Add an operation for C").press("Enter"))
    assert bars(panel)[-1] == "C: x→∅, from 3 to 5" and "fl-history-chosen" in bar(panel, 5).get_attribute("class")
    assert press(panel, "Add an operation for A").is_disabled(), "there is no room behind its last one"
    assert not stage.complaints


def test_a_bar_is_moved_and_resized_by_keys_and_does_not_pass_its_neighbours(notebook_page):
    panel = opened(notebook_page, "history_panel", "reveal=True")
    act_and_wait(panel, lambda: bar(panel, 0).press("ArrowRight"))
    assert bars(panel)[0] == "A: x=1, from 1 to 4"
    act_and_wait(panel, lambda: end(panel).press("ArrowRight"))
    assert bars(panel)[0] == "A: x=1, from 1 to 5"
    act_and_wait(panel, lambda: bar(panel, 1).press("End"))
    assert bars(panel)[1] == "B: x→1, from 6 to 8", "B has another one behind it"
    act_and_wait(panel, lambda: bar(panel, 1).press("Delete"))
    assert len(bars(panel)) == 3 and not notebook_page.complaints


def test_a_bar_is_dragged_by_its_body_and_by_its_end(stage):
    panel = opened(stage, "history_panel", "reveal=True")
    mouse = panel.page.mouse
    unit = bar(panel, 0).locator(".fl-history-body").bounding_box()["width"] / 3

    def drag(part, by: float, expected: str) -> None:
        box = part.bounding_box()
        x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
        mouse.move(x, y)
        mouse.down()
        mouse.move(x + 2, y)
        mouse.move(x + by * unit, y, steps=4)
        mouse.up()
        # Python has been asked more than once: the last answer counts.
        bar(panel, 0).and_(panel.locator(f'[aria-valuetext="{expected}"]')).wait_for()

    drag(bar(panel, 0).locator(".fl-history-body"), 3, "from 3 to 6")
    drag(end(panel), 2, "from 3 to 8")
    assert not stage.complaints


def test_moving_a_read_before_the_end_of_the_write_makes_it_linearizable(stage):
    panel = opened(stage, "history_panel", "reveal=True")
    choose_scenario(panel, "stale")
    assert verdicts(panel)["Linearizability"] == "violated" and verdicts(panel)["Sequential consistency"] == "satisfied"
    for _step in range(3):
        act_and_wait(panel, lambda: bar(panel, 1).press("ArrowLeft"))
    assert verdicts(panel)["Linearizability"] == "satisfied" and not stage.complaints


def test_a_model_is_looked_at_by_mouse_and_by_key_without_asking_python(stage):
    panel = opened(stage, "history_panel", "reveal=True")
    choose_scenario(panel, "answer")
    stage.execute("panel.compute = None")
    press(panel, "Causal consistency: violated").click()
    assert "The read C x→∅ found no value, even though the write A x=1 is in its causal past" in told(panel)
    assert panel.locator(".fl-history-blamed").count() == 2
    press(panel, "PRAM: satisfied").press("Enter")
    assert "found no violation" in told(panel)
    assert panel.locator(".fl-history-blamed").count() == 0
    assert panel.locator(".fl-status").inner_text() == "" and not stage.complaints


def test_each_verdict_has_a_sign_of_its_own(stage):
    listed = [("A", "write", 1), ("A", "write", 2), ("B", "read", 2), ("B", "read", 1)]
    operations = [
        {"client": client, "kind": kind, "key": "x", "value": value, "from": 2 * i, "to": 2 * i + 1}
        for i, (client, kind, value) in enumerate(listed)
    ]
    panel = opened(stage, "history_panel", f"operations={operations!r}, reveal=True")
    assert {text[0] for text in panel.locator(".fl-history-model").all_text_contents()} == {"✓", "✗", "?"}


def test_an_operation_that_cannot_be_is_refused_in_one_line(stage):
    panel = opened(stage, "history_panel", "reveal=True")
    scenario = shared_scenario(panel)
    scenario["params"]["operations"] = [{"client": "Z"}]
    panel.locator('[data-action="scenario"]').fill(json.dumps(scenario))
    panel.locator('[data-action="apply"]').click()
    panel.locator(".fl-status.fl-bad", has_text="Invalid operation").wait_for()


def test_the_session_guarantees_are_judged_in_the_picture_and_only_a_violation_is_red(stage):
    panel = opened(stage, "history_panel", 'part="sessions"', simple=True)
    picture = panel.locator("svg.fl-picture:visible")
    marked = picture.locator(".fl-history-is-ok, .fl-history-is-violated, .fl-good, .fl-wrong, .fl-loss")
    assert {"Phone call", "Monotonic reads", "?"} <= set(picture.locator("text").all_text_contents())
    assert marked.count() == 0

    def show_result():
        panel.get_by_role("button", name="None of these").press("Enter")
        panel.get_by_role("button", name="Result").press("Enter")

    show_result()
    assert picture.locator(".fl-good").all_text_contents() == [*"✓✓✓✓", "All four guarantees hold"]
    assert picture.locator(".fl-history-is-violated, .fl-wrong, .fl-loss").count() == 0
    choose_scenario(panel, "gone")
    assert marked.count() == 0
    show_result()
    violated = picture.locator(".fl-history-is-violated").all_text_contents()
    assert [text[:9] for text in violated] == ["can't see", "Monotonic"] and "reads" in violated[1]
