"""Figures fit the site's pages. `test_notebooks.py` covers the chapters that only a thorough run builds pages for."""

import pytest

from tests.figures import assert_figures_fit
from tests.sampling import sampled
from web import outline
from web.chapters import read

CHAPTERS = [name for name in outline.names() if any(cell.figure for cell in read(name, "en").cells)]
CASES = [(name, language) for name in CHAPTERS for language in ("en", "ru")]


@pytest.mark.parametrize(("name", "language"), sampled(CASES, lambda name, _: name == "3.2-resilience", "{}-{}".format))
def test_every_figure_fits_and_is_legible(browser, site, name, language):
    with browser.new_page(java_script_enabled=False) as page:
        page.goto(f"{site}/{language}/{name}.html")
        page.locator("details:has(.fl-chart)").evaluate_all("all => all.forEach((one) => { one.open = true })")
        assert_figures_fit(page, name, language)
