"""What the shell adds to every panel: feedback on a prediction, plural forms, and menus.

What JupyterLab could interfere with, such as keys and full screen, is tested there.
"""

from functools import partial

import pytest

from faultlab.i18n import plural_forms, speaking
from tests.journeys import expect
from tests.panels import act_and_wait, evaluate, explore, opened, show_view
from tests.waiting import until
from tests.workbench import starter_of


def pills(panel):
    return panel.locator(".fl-pill").evaluate_all("(all) => all.map((pill) => [pill.classList[1], pill.textContent])")


@pytest.mark.parametrize("choice", ["most", "none", None])
def test_the_feedback_tells_the_prediction_from_the_result(stage, choice):
    panel = opened(stage, "regions_panel")
    most, none = (panel.locator(f'[data-option="{value}"]').inner_text() for value in ("most", "none"))
    panel.locator(f'[data-option="{choice}"]' if choice else '[data-action="show"]').click()
    expected = {
        "most": [["fl-pill-right", f"✓ You predicted: {most}"]],
        "none": [["fl-pill-wrong", f"✗ You predicted: {none}"], ["fl-pill-answer", f"Answer: {most}"]],
        None: [["fl-pill-plain", f"Result: {most}"]],
    }
    assert pills(panel) == expected[choice]
    assert ("✓" in panel.locator(".fl-head").inner_text()) == (choice == "most")
    act_and_wait(panel, panel.locator('[data-control="sheds"] input').click)
    assert pills(panel) == [["fl-pill-plain", f"With these settings: {none}"]]


@pytest.mark.parametrize("commit", ["Enter", "Space"])
def test_arrow_keys_move_through_the_options_and_only_enter_or_space_predicts(notebook_page, commit):
    panel = opened(notebook_page, "regions_panel")
    question = panel.get_by_role("group", name=panel.locator(".fl-question .fl-question-text").inner_text())
    *options, _skip = question.get_by_role("button").all()
    options[0].focus()
    moves = {"ArrowLeft": -1, "ArrowRight": 0, "End": -1, "ArrowUp": -2, "Home": 0, "ArrowDown": 1}
    for key, expected in moves.items():
        panel.page.keyboard.press(key)
        assert options[expected].evaluate("(option) => option === document.activeElement"), key
    assert pills(panel) == []
    chosen = options[1].inner_text()
    panel.page.keyboard.press(commit)
    assert pills(panel)[0][1].endswith(f"You predicted: {chosen}")
    assert panel.locator(".fl-finding:focus").count() == 1


def test_arrow_keys_open_a_menu_of_commands_instead_of_running_the_first(notebook_page):
    panel = opened(notebook_page, "bank_panel", "faults=[], reveal=True")
    menu, faults = panel.locator('[data-action="add"]'), "(p) => p.faultlab.params.faults.map((one) => one.kind)"
    menu.press("ArrowDown")
    assert evaluate(panel, faults) == []
    for _step in range(2):
        panel.page.keyboard.press("ArrowDown")
    act_and_wait(panel, lambda: panel.page.keyboard.press("Enter"))
    assert evaluate(panel, faults) == [menu.locator("option").nth(2).get_attribute("value")]


@pytest.mark.parametrize(
    ("language", "expected"),
    [
        ("en", ["1 year", "1.5 years", "3 years", "11 years", "21 years"]),
        ("ru", ["1 год", "1,5 года", "3 года", "11 лет", "21 год"]),
    ],
)
def test_a_picture_picks_the_plural_form_for_its_count(stage, language, expected):
    panel = opened(stage, "regions_panel", language=language)
    with speaking(language):
        forms = plural_forms("{n} year", "{n} years")
    say = "(p, forms) => [1, 1.5, 3, 11, 21].map((n) => p.faultlab.ctx.say(forms, { n }))"
    assert evaluate(panel, say, forms) == expected


def test_a_menu_wraps_a_long_option_instead_of_clipping_it(stage):
    panel = opened(stage, "stack_panel", language="ru")
    face = panel.locator('[data-control="order_a"] .fl-menu-face')
    heights = []
    for option in ("retry", "all"):
        act_and_wait(panel, lambda option=option: face.locator("select").select_option(option))
        assert face.get_attribute("data-label") == face.locator("option:checked").text_content()
        heights.append(face.evaluate("(face) => parseFloat(getComputedStyle(face, '::after').height)"))
    assert heights[0] < heights[1] <= face.locator("select").bounding_box()["height"]


def test_full_screen_scales_the_panel_to_fit_and_it_keeps_working(notebook_page):
    panel = opened(notebook_page, "regions_panel")
    page, toggle = panel.page, panel.locator('[data-action="full-screen"]')
    window, before = page.viewport_size, panel.bounding_box()
    page.set_viewport_size({"width": 1920, "height": 1080})
    try:
        toggle.click()
        until(page, "document.querySelector('.fl-projected > .fl-panel')?.style.scale > 1.4")
        act_and_wait(panel, panel.locator('[data-control="sheds"] input').click)
        box = panel.bounding_box()
        assert min(box["x"], box["y"]) == pytest.approx(0, abs=2)
        assert (box["width"] + 2 * box["x"], box["height"] + 2 * box["y"]) == pytest.approx((1920, 1080), abs=2)
        assert toggle.get_attribute("aria-label") == "Exit full screen"
        toggle.click()
        until(page, "!document.querySelector('.fl-projected')")
    finally:
        page.evaluate("document.fullscreenElement && document.exitFullscreen()")
        page.set_viewport_size(window)
    until(
        page, "([p, width]) => p.getBoundingClientRect().width === width", arg=[panel.element_handle(), before["width"]]
    )


def test_panels_share_one_copy_of_the_common_style_rules(notebook_page):
    """Each extra copy slows every frame of every panel, until the page is reloaded."""
    for name in ("breaker_panel", "takeover_panel", "breaker_panel"):
        panel = opened(notebook_page, name)
    sheets = panel.page.locator("head > style").all_text_contents()
    rules = [".fl-panel .fl-button {", ".fl-node-lid {", ".fl-takeover-seal {"]
    positions = [[i for i, css in enumerate(sheets) if rule in css] for rule in rules]
    [common], [cluster], [own] = positions
    assert common < cluster < own
    assert panel.evaluate("(panel) => getComputedStyle(panel).borderRadius") == "16px"


# anywidget stops waiting for a widget's script after 2 s.
SLOW_WIDGETS = f"""
from faultlab.checks.designs import design_of
from faultlab.widgets.workbench import panel as workbench, source
from faultlab.widgets.regions import RegionsPanel

def slow(widget_class):
    script = "await new Promise((resolve) => setTimeout(resolve, 2100));" + widget_class._esm
    return type("Slow", (widget_class,), {{"_esm": script}})

plan = source.read({starter_of("BULKHEAD")!r}, "BULKHEAD")
panel = slow(RegionsPanel)(reveal=True)
display(panel, slow(workbench.Workbench)(design_of("BULKHEAD"), "BULKHEAD", plan, "day"))
panel.params = panel.params | {{"sheds": False}}
"""


def test_a_panel_and_a_workbench_that_load_slowly_still_hear_from_python(notebook_page):
    panel = explore(notebook_page.show(SLOW_WIDGETS, "regions"))
    sheds = panel.locator('[data-control="sheds"] input')
    expect(sheds).not_to_be_checked()
    act_and_wait(panel, sheds.click)
    expect(notebook_page.panel("workbench").get_by_role("slider", name="Threads")).to_be_visible()


def test_home_and_end_reach_the_ends_of_a_logarithmic_slider(stage):
    panel = opened(stage, "backoff_panel", "clients=2, reveal=True")
    for name, key, expected in [("cap_ms", "End", 10_000), ("base_ms", "End", 200), ("cap_ms", "Home", 50)]:
        slider = panel.locator(f'[data-control="{name}"] input')
        act_and_wait(panel, partial(slider.press, key))
        assert evaluate(panel, "(p) => p.faultlab.params")[name] == expected
    assert panel.locator(".fl-status").inner_text() == ""


def test_an_error_hides_the_result_of_the_previous_settings(stage):
    panel = opened(stage, "regions_panel", "reveal=True")
    show_view(panel, "numbers")
    results = panel.locator(".fl-finding, .fl-numbers-table").filter(visible=True)
    sheds = panel.locator('[data-control="sheds"] input')
    assert results.count() == 2
    stage.execute("panel.compute = lambda params: 1 / 0")
    sheds.click()
    expect(panel.locator(".fl-status")).to_contain_text("division by zero")
    assert results.count() == 0
    stage.execute("del panel.compute")
    sheds.click()
    expect(results).to_have_count(2)
