"""A page with recorded panels, opened from a file: no kernel, no network."""

from __future__ import annotations

import shutil
from dataclasses import replace

import pytest

from autograder.reports.pdf import NAMES, printed
from faultlab.widgets import balancing_panel, regions_panel
from faultlab.widgets.kit.page import page, record
from tests.panels import explore
from tests.waiting import until

HOSTILE = "</script><img src=x onerror=\"document.title='taken'\"><script>document.title='taken'</script>"


@pytest.fixture
def opened(browser, tmp_path):
    """Open a page from its file; afterwards it has asked for nothing else, and no error was shown."""
    context = browser.new_context(viewport={"width": 900, "height": 1400}, color_scheme="dark")
    shown = context.new_page()
    asked, complaints = [], []
    shown.on("requestfinished", lambda request: asked.append(request.url))
    shown.on("pageerror", lambda error: complaints.append(str(error)))

    def open_(text: str):
        path = tmp_path / "page.html"
        path.write_text(text, encoding="utf-8")
        shown.goto(path.as_uri())
        shown.locator(".fl-panel svg.fl-picture > *").first.wait_for(state="attached")
        return shown

    yield open_
    assert asked == [shown.url] and complaints == []
    context.close()


def test_scenarios_are_chosen_and_time_is_played_without_python(opened):
    shown = opened(page("Two", [record(regions_panel(reveal=True)), record(balancing_panel(reveal=True))]))
    panel, other = shown.locator(".fl-panel").all()
    before = panel.locator(".fl-finding").inner_text()
    panel.locator('[data-action="preset"]').select_option("cached")
    until(shown, "(before) => document.querySelector('.fl-finding').innerText !== before", arg=before)
    assert regions_panel(ready_percent=100, ttl_min=10).view["answers"]["short"]["because"] in panel.inner_text()
    explore(panel)
    panel.locator('[data-action="time"]').fill("1")
    panel.locator('[data-action="play"]').click()
    until(shown, "() => document.querySelector('.fl-panel').faultlab.time > 1.2")
    panel.locator('[data-view="numbers"]').click()
    assert panel.locator(".fl-numbers-table").is_visible()
    assert not panel.locator("aside :is(input, select), [role=slider]").count()
    assert (
        other.locator(".fl-finding").inner_text()
        and shown.locator("html").get_attribute("data-jp-theme-light") == "false"
    )


def test_a_hostile_text_is_shown_as_text(opened):
    told = record(regions_panel())
    shown = opened(
        page("Safe", [replace(told, spec={**told.spec, "title": HOSTILE})], lambda panels: panels[0] + HOSTILE)
    )
    assert shown.locator(".fl-title").inner_text() == HOSTILE
    # Even what was put into the page unescaped does not run.
    assert shown.title() == "Safe"


def test_on_paper_a_panel_fits_between_the_margins_and_has_no_buttons(opened):
    shown = opened(page("Paper", [record(regions_panel(reveal=True))]))
    shown.emulate_media(media="print")
    shown.evaluate("() => dispatchEvent(new Event('beforeprint'))")
    panel = shown.locator(".fl-panel")
    assert panel.bounding_box()["width"] <= 186 / 25.4 * 96 + 1  # between the margins
    assert not [button for button in panel.locator("button").all() if button.is_visible()]
    assert shown.locator("html").get_attribute("data-jp-theme-light") == "true"


def test_a_browser_that_is_there_prints_the_page(browser, tmp_path, monkeypatch):
    # The tests prefer Chromium's headless shell, but a learner has a whole browser.
    if any(map(shutil.which, NAMES)):
        monkeypatch.delenv("FAULTLAB_CHROMIUM", raising=False)
    path = tmp_path / "page.html"
    path.write_text(page("Paper", [record(regions_panel(reveal=True))]), encoding="utf-8")
    data = printed(path)
    assert data is not None and data.startswith(b"%PDF") and b"/Count 1" in data
    assert list(tmp_path.iterdir()) == [path]
