"""The design workbench on its own. `test_first_grade.py` and `test_site_notebooks.py` use it in a notebook."""

import re

import pytest

import faultlab
from faultlab.checks._designs import MODULES, design_of
from tests import axe
from tests.journeys import expect
from tests.workbench import WorkbenchPage, starter_of

STARTER = starter_of("BULKHEAD")
OVERFLOWING = """(panel) => [panel, ...panel.querySelectorAll(".wb-stage, .wb-groups, .wb-requirement")]
  .filter((node) => node.scrollWidth > node.clientWidth + 1).map((node) => node.className)"""


@pytest.fixture
def bench(browser):
    failures = []
    with browser.new_context(viewport={"width": 760, "height": 900}) as context:
        context.on("weberror", lambda failure: failures.append(str(failure.error)))
        yield WorkbenchPage(context.new_page())
    faultlab.use_language("en")
    assert failures == []


@pytest.mark.parametrize("variable", MODULES)
def test_every_scenario_opens_on_a_failure_and_fits_in_russian(bench, variable):
    faultlab.use_language("ru")
    for scenario in design_of(variable).scenarios:
        panel = bench.show(variable, scenario)
        panel.locator(".wb-body").wait_for()
        assert panel.get_by_role("status").get_attribute("data-met") == "false", scenario
        for width in (360, 760):
            bench.page.set_viewport_size({"width": width, "height": 900})
            assert panel.evaluate(OVERFLOWING) == [], (scenario, width)
        assert panel.bounding_box()["height"] <= 720, scenario
    assert axe.violations(bench.page.main_frame, ".fl-workbench") == []


def test_typing_during_a_change_is_kept_and_undo_never_discards_it(bench):
    panel = bench.show("BULKHEAD", "day")
    threads, undo = panel.get_by_role("slider", name="Threads"), panel.get_by_role("button", name="Undo")
    threads.evaluate("(input) => { input.stepUp(); input.dispatchEvent(new Event('input')); answer += '  # mine'; }")
    expect(undo).to_be_enabled()
    assert bench.answer == STARTER.replace('"threads": 8', '"threads": 9') + "  # mine"
    undo.click()
    assert bench.answer == STARTER + "  # mine"
    threads.press("ArrowRight")
    expect(undo).to_be_enabled()
    bench.page.evaluate("answer += ' too'")
    expect(undo).to_be_disabled()


def test_a_lost_reply_is_requested_again(bench):
    bench.page.evaluate("window.repliesToLose = 1")
    expect(bench.show("BULKHEAD", "day").get_by_role("slider", name="Threads")).to_be_visible()


@pytest.mark.parametrize("action", ["slider", "typing", "nothing"])
def test_the_workbench_recovers_after_a_long_outage(bench, action):
    bench.page.clock.install()
    panel = bench.show("BULKHEAD", "day")
    threads = panel.get_by_role("slider", name="Threads")
    threads.wait_for()
    bench.page.evaluate("window.isOffline = true")
    threads.press("ArrowRight")
    bench.page.clock.run_for(13_000)
    expect(panel.get_by_role("alert")).to_contain_text("Python isn't responding")
    bench.page.evaluate("window.isOffline = false")
    # A new request mustn't have to wait for the next retry.
    bench.page.clock.pause_at(bench.page.evaluate("Date.now()") / 1000 + 5)
    if action == "slider":
        threads.press("ArrowRight")
    elif action == "typing":
        bench.page.evaluate("answer += '  # mine'")
    bench.page.clock.run_for(30_000 if action == "nothing" else 1000)
    expect(panel.locator(".wb-problem")).to_be_empty()
    assert re.search(r'"threads": (9|10),', bench.answer)


def test_a_typo_is_one_line_of_text_until_it_is_fixed(bench):
    panel = bench.show("BULKHEAD", "day", STARTER.replace('"queue"', '"<b>queue"'))
    expect(panel.get_by_role("alert")).to_contain_text('unknown key "<b>queue"')
    bench.page.evaluate("(text) => { answer = text; }", STARTER)
    expect(panel.locator(".wb-problem")).to_be_empty()
    expect(panel.get_by_role("slider", name="Threads")).to_be_visible()


@pytest.mark.parametrize("text", ["", "BULKHEAD = build()"])
def test_without_a_literal_to_edit_the_panel_offers_code_to_copy(bench, text):
    panel = bench.show("BULKHEAD", "day", text)
    panel.get_by_role("slider", name="Threads").press("ArrowRight")
    expect(panel.get_by_role("textbox")).to_have_value(re.compile('"threads": 9'))
    assert bench.answer == text


def test_the_diagram_follows_the_timeline_and_earlier_disasters_are_rechecked(bench):
    panel = bench.show("DR_PLAN", "outage")
    running = panel.locator(".wb-box[data-state=up]")
    expect(running.first).to_be_visible()
    panel.get_by_role("slider", name="Time", exact=True).press("Home")
    expect(running).to_have_count(0)
    expect(panel.get_by_role("group", name="Scenario").locator("[data-met=false]")).to_have_count(3)
