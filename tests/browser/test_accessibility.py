"""No page of the site violates WCAG 2.1 A or AA, as far as axe-core can tell.

The feedback page is checked where it's generated, in `tests/grading/test_exercise_graded.py`.
"""

from __future__ import annotations

from itertools import product

import pytest

from faultlab.i18n import LANGUAGES
from tests import axe
from tests.sampling import THOROUGH, sampled
from tests.site import shared_site

QUICK = [("en", "light", 1100), ("ru", "dark", 360)]
CASES = sampled(
    ((language, *look) for language, look in product(LANGUAGES, axe.LOOKS)),
    keep=lambda *case: case in QUICK,
    ids=lambda *case: "-".join(map(str, case)),
)


@pytest.fixture
def visit(browser, site):
    """Open a page in a theme and at a width. Python can't load, so the panels play their recordings."""
    context = browser.new_context(reduced_motion="reduce")
    context.set_default_timeout(120_000)
    context.route(f"{site}/python-*/**", lambda route: route.abort())
    page = context.new_page()

    def open_(address: str, theme: str, width: int):
        page.emulate_media(color_scheme=theme)
        page.set_viewport_size({"width": width, "height": 900})
        page.goto(f"{site}/{address}")
        return page

    yield open_
    context.close()


@pytest.mark.parametrize(("language", "theme", "width"), CASES)
def test_every_page_passes_before_and_after_a_prediction(visit, tmp_path_factory, language, theme, width):
    addresses = [f"{language}/{path.name}" for path in sorted(shared_site(tmp_path_factory).glob(f"{language}/*.html"))]
    assert f"{language}/accessibility.html" in addresses
    found = []
    for address in addresses:
        views = THOROUGH or address.endswith("start-here.html")
        found += [f"{address} {line}" for line in axe.audit(visit(address, theme, width), views)]
    assert found == []


@pytest.mark.parametrize(("language", "theme", "width"), CASES)
def test_a_definition_and_search_results_pass(visit, language, theme, width):
    page = visit(f"{language}/start-here.html", theme, width)
    term = page.locator(".term[role] >> visible=true").first
    term.click()
    assert axe.violations(page.main_frame, f"[id='{term.get_attribute('aria-describedby')}']") == []
    page.locator(".open-search").click()
    page.locator(".search input").fill("CAP")
    page.locator(".search li").first.wait_for()
    assert axe.violations(page.main_frame, ".search") == []


def test_the_audit_finds_a_violation_that_appears_only_after_a_prediction(visit):
    page = visit("en/start-here.html", "light", 1100)
    page.add_style_tag(content=".fl-pill { color: #ccc !important; }")
    found = {line.partition(":")[0] for line in axe.audit(page, views=False)}
    assert found == {"(result 1) color-contrast", "(explore 1) color-contrast"}
