"""The panel of the Byzantine generals: everything that can be clicked is, with mouse and keys."""

from __future__ import annotations

from tests.panels import act_and_wait, choose_scenario, opened, output_of, picture_of, press, show_view


def traitors(panel) -> list[str]:
    return [name.strip() for name in panel.locator(".fl-node.fl-hue-failed").all_text_contents()]


def heard_by(panel) -> list[str]:
    return [t for t in panel.locator(".fl-generals-heard").all_text_contents() if t]


def test_generals_become_traitors_and_loyal_again_by_mouse_and_by_key(stage):
    panel = opened(stage, "generals_panel", "reveal=True")
    act_and_wait(panel, lambda: press(panel, "L3 is a traitor. Make him loyal").click())
    assert traitors(panel) == []
    node = press(panel, "C is loyal. Make him a traitor")
    act_and_wait(panel, lambda: node.press("Enter"))
    assert traitors(panel) == ["C"]
    again = press(panel, "C is a traitor. Make him loyal")
    act_and_wait(panel, lambda: again.press(" "))
    assert traitors(panel) == []
    stage.execute("assert panel.params['traitors'] == []")
    assert not stage.complaints


def test_each_lie_is_changed_by_a_click_in_the_tree(stage):
    panel = opened(stage, "generals_panel", "reveal=True")
    name = "C → L3 → L1: retreat, this is a lie, click to change"
    show_view(panel, "heard")
    act_and_wait(panel, lambda: press(panel, name).first.click())
    silent = press(panel, "C → L3 → L1: no message, this is a lie, click to change").last
    act_and_wait(panel, lambda: silent.press("Enter"))
    truth = press(panel, "C → L3 → L1: attack, click to change")
    assert truth.count() == 1 and panel.locator(".fl-generals-heard.fl-generals-lie").count() == 0
    stage.execute("assert {'path': ['C', 'L3'], 'to': 'L1', 'says': ['attack']} in panel.params['lies']")
    # The word of a loyal general is no button.
    assert panel.get_by_role("button", name="C → L2 → L1: attack").count() == 0
    assert not stage.complaints


def test_the_worst_lies_are_shown_and_break_it(stage):
    panel = opened(stage, "generals_panel")
    choose_scenario(panel, "six")
    assert press(panel, "Show worst case").is_disabled(), "it would tell the answer"
    panel.locator('[data-option="yes"]').click()
    assert panel.locator(".fl-finding[data-verdict=right]").count() == 1
    assert "✗" not in picture_of(panel)
    press(panel, "Show worst case").click()
    panel.locator('svg.fl-picture text:has-text("disobeyed")').wait_for()
    act_and_wait(panel, lambda: press(panel, "Never lie").click())
    assert "✗" not in picture_of(panel)
    act_and_wait(panel, lambda: press(panel, "Always lie").click())
    assert "told 0 lies" not in panel.locator(".fl-summary").inner_text()
    assert not stage.complaints


def test_other_traitors_are_shown_where_these_are_harmless(stage):
    panel = opened(stage, "generals_panel", "3, 1, ['C'], {}, reveal=True")
    press(panel, "Find a violation").click()
    panel.locator('svg.fl-picture text:has-text("disobeyed")').wait_for()
    assert traitors(panel) != ["C"]


def test_a_cell_of_the_table_sets_both_numbers(stage):
    panel = opened(stage, "generals_panel", "reveal=True")
    show_view(panel, "lies")
    press(panel, "n = 7, m = 2: consensus is guaranteed").click()
    panel.locator('[aria-label^="n = 7, m = 2"][aria-pressed="true"]').wait_for()
    assert output_of(panel, "n") == "7" and panel.locator('[data-control="m"] input[value="2"]').is_checked()
    assert press(panel, "n = 6, m = 2: traitors can break consensus").count() == 1
    show_view(panel, "heard")
    assert panel.locator(".fl-generals-heard").count() == 26
    assert not stage.complaints


def test_rounds_are_stepped_through_without_asking_python(stage):
    panel = opened(stage, "generals_panel", "reveal=True")
    show_view(panel, "heard")
    stage.execute("panel.compute = None")  # any question to Python would now show an error
    decided = panel.locator(".fl-generals-heard", has_text="→")
    assert decided.first.is_visible()
    press(panel, "Round 1").click()
    assert panel.locator(".fl-generals-heard:visible").count() == 1
    press(panel, "Round 2").press("Enter")
    assert press(panel, "Round 2").get_attribute("aria-pressed") == "true"
    assert panel.locator(".fl-generals-heard:visible").count() == 3
    assert not panel.locator('svg.fl-picture text:text-is("→")').first.is_visible()
    press(panel, "Decision").click()
    assert decided.first.is_visible()
    assert panel.locator(".fl-status").inner_text() == "" and not stage.complaints


def test_each_lieutenant_has_his_own_tree(stage):
    panel = opened(stage, "generals_panel", "reveal=True")
    show_view(panel, "heard")
    stage.execute("panel.compute = None")
    first = heard_by(panel)
    press(panel, "Recipient L2").click()
    assert heard_by(panel) != first
    assert press(panel, "Recipient L2").get_attribute("aria-pressed") == "true"
    press(panel, "Recipient L1").press("Enter")
    assert heard_by(panel) == first
    assert panel.locator(".fl-status").inner_text() == "" and not stage.complaints


def test_signed_orders_are_shown_and_held_back_by_a_click(stage):
    panel = opened(stage, "generals_panel", "reveal=True")
    choose_scenario(panel, "signed")
    show_view(panel, "heard")
    assert "Orders seen: attack + retreat" in picture_of(panel)
    row = press(panel, "C → L1: attack, click to change").last
    act_and_wait(panel, lambda: row.click())
    assert press(panel, "C → L1: retreat, this is a lie, click to change").count() >= 1
    assert "Orders seen: retreat" in picture_of(panel)
    assert not stage.complaints
