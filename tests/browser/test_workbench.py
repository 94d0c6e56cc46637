"""The design workbench on its own. `test_first_grade.py` and `test_site_notebooks.py` use it in a notebook."""

import re
from itertools import product

import pytest

import faultlab
from faultlab.backups import Dataset, review_backups
from faultlab.backups.picture import viewer
from faultlab.checks.designs import MODULES, design_of
from tests import axe
from tests.journeys import expect
from tests.sampling import sampled
from tests.workbench import WorkbenchPage, starter_of

STARTER = starter_of("BULKHEAD")
OVERFLOWING = """(panel) => [panel, ...panel.querySelectorAll(".wb-stage, .wb-groups, .wb-requirement")]
  .filter((node) => node.scrollWidth > node.clientWidth + 1).map((node) => node.className)"""
SMALLEST_TEXT_PX = """(panel) => Math.min(...[...panel.querySelectorAll("*")]
  .filter((node) => [...node.childNodes].some((child) => child.data?.trim()))
  .map((node) => parseFloat(getComputedStyle(node).fontSize)))"""
# A bar's tooltip is its label, with or without a duration. Some bar with that label must show it, or have a callout.
LABEL_PROBLEMS = """(panel) => {
  const all = (selector) => [...panel.querySelectorAll(selector)];
  const box = (node) => node.getBoundingClientRect();
  const labels = all(".wb-track > i > span, .wb-callout");
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const withoutDuration = (text) => text.replace(/\\s[\\d.,]+\\s.*/, "");
  const named = new Set(labels.map((label) => withoutDuration(label.textContent)));
  return [
    ...all(".wb-track > i").filter(({ title }) => !named.has(withoutDuration(title))).map(({ title }) => title),
    ...labels.filter((label) => box(label).right > box(label.parentNode).right + 1
      || labels.some((other) => other !== label && overlap(box(label), box(other)))).map((label) => label.outerHTML),
  ];
}"""
AFTER_RESIZE = "async () => { for (let n = 0; n < 3; n++) await new Promise(requestAnimationFrame); }"
DARK = """() => {
  document.body.dataset.jpThemeLight = "false";
  document.body.style.setProperty("--jp-layout-color1", "#212121");
}"""
# Russian has the longest text, so it covers every plan.
LOOKS = sampled(
    product(MODULES, ("en", "ru"), ("light", "dark")),
    keep=lambda variable, *look: look == ("ru", "light") or (variable, *look) == ("BULKHEAD", "en", "dark"),
    ids=lambda *case: "-".join(case),
)


@pytest.fixture
def bench(browser):
    failures = []
    with browser.new_context(viewport={"width": 760, "height": 900}) as context:
        context.on("weberror", lambda failure: failures.append(str(failure.error)))
        yield WorkbenchPage(context.new_page())
    faultlab.use_language("en")
    assert failures == []


@pytest.mark.parametrize(("variable", "language", "theme"), LOOKS)
def test_every_scenario_leads_with_a_failure_labels_its_bars_and_fits(bench, variable, language, theme):
    faultlab.use_language(language)
    if theme == "dark":
        bench.page.evaluate(DARK)
    for scenario in design_of(variable).scenarios:
        panel = bench.show(variable, scenario)
        panel.locator(".wb-body").wait_for()
        headline = panel.get_by_role("status")
        assert headline.get_attribute("data-met") == "false", scenario
        assert panel.inner_text().startswith(headline.inner_text()), scenario
        for width in (360, 760):
            bench.page.set_viewport_size({"width": width, "height": 900})
            bench.page.evaluate(AFTER_RESIZE)
            assert panel.evaluate(OVERFLOWING) == [], (scenario, width)
            assert panel.evaluate(LABEL_PROBLEMS) == [], (scenario, width)
            assert panel.evaluate(SMALLEST_TEXT_PX) >= 13, (scenario, width)
        assert panel.bounding_box()["height"] <= 720, scenario
    assert axe.violations(bench.page.main_frame, ".fl-workbench") == []


def test_the_headline_names_the_worst_miss_and_the_longest_phase_stands_out(bench):
    panel = bench.show("BACKUP_PLAN", "deletion")
    panel.locator(".wb-body").wait_for()
    expect(panel.get_by_role("status")).to_contain_text("0 of 2 Deletion: prior writes lost → 1 d 1 h (target: ≤")
    longest = panel.locator(".wb-track > [data-kind=waiting]")
    expect(longest).to_have_attribute("title", "futile failover 1 h")
    panel.get_by_role("combobox", name="Deletion").select_option(label="Restore a backup")
    expect(panel.get_by_role("status")).to_contain_text("1 of 2 Deletion: prior writes lost")
    expect(longest).to_have_attribute("title", "loading the backup 33 min 20 s")


def test_a_review_of_backups_opens_on_a_miss_and_keeps_names_as_text(bench):
    faultlab.use_language("ru")
    nightly = {"kind": "full", "location": "other_region", "interval": "1 d", "retention": "30 d"}
    name = "<img src=x> " + "long" * 50
    safe = Dataset("safe", size_gb=1, rto="1 d", rpo="3 d", copies=[nightly | {"immutable": True}])
    exposed = Dataset(name, size_gb=1200, rto="1 d", rpo="3 d", copies=[nightly])
    review = review_backups([safe, exposed], backup_mb_s=150, restore_mb_s=90, overhead="45 min")
    panel = bench.show_viewer(viewer(review._findings, review.advice))
    expect(panel.locator("[aria-pressed=true]")).to_have_text([f"✗{name}", "✗Шифровальщик (ransomware)"])
    panel.get_by_role("button", name="Отказ региона").click()
    expect(panel.locator(".wb-zone[data-down]")).to_have_count(2)
    expect(panel.locator(".wb-track > [data-kind=waiting]")).to_have_attribute("title", re.compile("3.ч 42.мин"))
    for width in (360, 760):
        bench.page.set_viewport_size({"width": width, "height": 900})
        bench.page.evaluate(AFTER_RESIZE)
        assert panel.evaluate(OVERFLOWING) == panel.evaluate(LABEL_PROBLEMS) == [], width
    assert axe.violations(bench.page.main_frame, ".fl-workbench") == []
    panel.get_by_role("button", name="safe").click()
    panel.get_by_role("button", name="Битая копия").click()
    assert "в 11 из 12" in str(review)
    expect(panel.get_by_role("status")).to_have_text("✗Пройдено сценариев: 11 из 12")
    expect(panel.locator(".wb-box[data-state=down]")).to_contain_text("Рабочие данные")
    expect(panel.locator(".wb-box[data-state=degraded]")).to_contain_text("раз в сутки")


def test_a_long_axis_is_in_years_and_a_dataset_goes_by_its_label(bench):
    expect(bench.show("BACKUP_PLAN", "retention").locator(".wb-axis small")).to_have_text(["0", "3.5 years", "7 years"])
    expect(bench.show("BACKUP_PLAN", "month").locator(".wb-story")).to_contain_text(re.compile("^Audit log, "))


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


@pytest.mark.parametrize("language", ["en", "ru"])
def test_a_backup_plan_that_fails_every_audit_fits(bench, language):
    faultlab.use_language(language)
    chain = {"kind": "incremental", "location": "other_zone", "interval": "30 days", "retention": "7 years"}
    recent = {"kind": "incremental", "location": "other_region", "interval": "1 day", "retention": "7 days"}
    backups = {name: [chain, recent, recent] for name in ("transactions", "profiles", "documents", "audit_log")}
    panel = bench.show("BACKUP_PLAN", "retention", f"BACKUP_PLAN = {{'backups': {backups}}}")
    panel.locator(".wb-results").wait_for()
    assert panel.locator(".wb-results > *").count() == 13
    assert panel.bounding_box()["height"] <= 720
