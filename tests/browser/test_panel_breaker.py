"""The circuit-breaker panel in real JupyterLab, and with it the shell of every panel: time, scenarios, mistakes."""

from __future__ import annotations

import json

import pytest

from tests.panels import act_and_wait, drag, opened, output_of, picture_of, shared_scenario
from tests.waiting import until

BROKEN_CLASS = """
class Mine:
    def __init__(self, clock, failure_threshold, window_s, recovery_time_s, probes_max):
        self.state, self.failures, self.threshold = "CLOSED", 0, failure_threshold
    def call(self, request):
        try:
            return request()
        except Exception:
            self.failures += 1
            if self.failures == self.threshold:
                self.state = opened
            raise
"""


def numbers_of(panel) -> list[str]:
    return panel.locator(".fl-numbers-table tbody td").all_text_contents()


def test_time_plays_steps_and_scrubs_without_asking_python(notebook_page):
    panel = opened(notebook_page, "breaker_panel", "reveal=True")
    notebook_page.execute("panel.compute = None")  # any question to Python would now show an error
    clock = panel.locator(".fl-clock")
    panel.locator('[data-action="time"]').fill("10")
    assert clock.inner_text().startswith("10.0")
    assert panel.locator(".fl-node[data-lead]").first.get_attribute("data-spot") == "CLOSED"
    panel.locator('[data-action="time"]').press("ArrowRight")
    assert 10 < float(clock.inner_text().split()[0]) < 11, "the next call"
    panel.locator('[data-action="forward"]').click()
    after_step = clock.inner_text()
    panel.locator('[data-action="back"]').click()
    assert clock.inner_text() != after_step
    panel.locator('[data-action="speed"]').select_option(label="30×")
    panel.locator('[data-action="play"]').click()
    until(notebook_page.page, "() => parseFloat(document.querySelector('.fl-clock').textContent) > 25")
    panel.locator('[data-action="play"]').click()
    stopped = clock.inner_text()
    panel.locator('[data-action="time"]').fill("25")  # on a slow machine, playback stops much later
    assert panel.locator(".fl-node[data-lead]").first.get_attribute("data-spot") == "OPEN"
    panel.locator('[data-action="time"]').fill("0")
    assert clock.inner_text().startswith("0.0") and clock.inner_text() != stopped
    # Whoever presses the ground of the picture moves the cursor there: half way, above the middle of the bar.
    bar, picture = (panel.locator(one).bounding_box() for one in ('[data-action="time"]', "svg.fl-picture >> nth=0"))
    notebook_page.page.mouse.click(bar["x"] + bar["width"] / 2, picture["y"] + 215)
    assert 43 < float(clock.inner_text().split()[0]) < 47
    assert panel.locator(".fl-status").inner_text() == ""
    assert not notebook_page.complaints


@pytest.mark.essential
def test_the_outage_is_dragged_with_the_mouse_and_moved_with_the_keys(notebook_page):
    panel = opened(notebook_page, "breaker_panel", "reveal=True")
    start, end = (panel.get_by_role("slider", name=name) for name in ("Outage start", "Outage end"))
    drag(panel, start, 150)
    moved = int(start.get_attribute("aria-valuenow"))
    assert moved > 20
    act_and_wait(panel, lambda: start.press("ArrowLeft"))
    assert start.get_attribute("aria-valuenow") == str(moved - 1)
    act_and_wait(panel, lambda: end.press("ArrowRight"))
    assert end.get_attribute("aria-valuenow") == str(moved - 1 + 21)


def test_a_scenario_is_copied_pasted_and_refused_in_one_line(notebook_page):
    panel = opened(notebook_page, "breaker_panel", "reveal=True")
    scenario = shared_scenario(panel)
    area, message = panel.locator("textarea"), panel.locator(".fl-message")
    assert scenario["panel"] == "breaker" and scenario["params"]["threshold"] == 5
    before = numbers_of(panel)
    bad = {
        "not JSON": "{",
        "an unknown control": '{"params": {"treshold": 3}}',
        "out of range": '{"params": {"threshold": 99}}',
        "another panel": '{"panel": "backoff", "params": {}}',
        "not an object": "[]",
    }
    for what, text in bad.items():
        area.fill(text)
        panel.locator('[data-action="apply"]').click()
        assert "fl-bad" in message.get_attribute("class") and "\n" not in message.inner_text(), what
        assert numbers_of(panel) == before and area.input_value() == text, what
    scenario["params"]["threshold"] = 2
    area.fill(json.dumps(scenario))
    act_and_wait(panel, lambda: panel.locator('[data-action="apply"]').click())
    assert output_of(panel, "threshold") == "2"
    assert numbers_of(panel) != before
    panel.locator('[data-action="copy"]').click()
    message.filter(has_text="op").wait_for()
    notebook_page.execute("assert panel.params['threshold'] == 2")


@pytest.mark.essential
def test_a_mistake_in_the_learners_class_is_a_line_and_the_panel_goes_on(notebook_page):
    panel = opened(notebook_page, "breaker_panel", "Mine, reveal=True", before=BROKEN_CLASS)
    status = panel.locator(".fl-status")
    assert "NameError: name 'opened' is not defined" in status.inner_text()
    assert "self.state = opened" in status.inner_text()
    notebook_page.screenshot("breaker-light-en-mistake", panel)
    notebook_page.execute("opened = 'OPEN'")
    act_and_wait(panel, lambda: panel.locator('[data-control="recovery_s"] input').press("ArrowRight"))
    assert status.inner_text() == ""
    notebook_page.execute("def broken(params): raise RuntimeError('no more')\npanel.compute = broken")
    picture = picture_of(panel)
    panel.locator('[data-control="recovery_s"] input').press("ArrowRight")
    status.filter(has_text="RuntimeError: no more").wait_for()
    assert "fl-stale" in panel.get_attribute("class") and picture_of(panel) == picture
    assert not notebook_page.complaints


def test_with_reduced_motion_time_goes_from_event_to_event(notebook_page):
    notebook_page.page.emulate_media(reduced_motion="reduce")
    try:
        panel = opened(notebook_page, "breaker_panel", "reveal=True")
        panel.locator('[data-action="time"]').fill("0")
        panel.locator('[data-action="play"]').click()
        first = until(
            notebook_page.page,
            "() => { const t = parseFloat(document.querySelector('.fl-clock').textContent); return t > 0 && t }",
        )
        assert first.json_value() < 3, "one event at a time, not a glide of ten seconds per second"
    finally:
        notebook_page.page.emulate_media(reduced_motion="no-preference")
