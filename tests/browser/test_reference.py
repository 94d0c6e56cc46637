"""The API reference in a browser: it's accessible in both themes, fits a phone, searches, and stays on its own host."""

from __future__ import annotations

import pytest

from tests import api_reference, axe
from tests.sampling import THOROUGH
from tests.site import served

# Together, these have every kind of content: Markdown, signatures, code, tables, and command options.
SAMPLE = ("index.html", "traces.html", "commands.html")


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return api_reference.built(tmp_path_factory)


@pytest.mark.parametrize(("theme", "width"), axe.LOOKS if THOROUGH else axe.LOOKS[:2])
def test_a_reader_can_search_and_read_the_reference(browser, folder, theme, width):
    viewport = {"width": width, "height": 900}
    with served(folder.parent) as site, browser.new_context(color_scheme=theme, viewport=viewport) as context:
        context.set_default_timeout(120_000)
        page = context.new_page()
        requests, problems = [], []
        page.on("request", lambda request: requests.append(request.url))
        page.on("pageerror", lambda error: problems.append(str(error)))
        page.on("response", lambda response: response.ok or problems.append(f"{response.status} {response.url}"))

        def inspect(name):
            problems.extend(f"{name}: {line}" for line in axe.violations(page.main_frame))
            if page.evaluate("document.documentElement.scrollWidth > innerWidth"):
                problems.append(f"{name} scrolls sideways")

        for name in sorted(path.name for path in folder.glob("*.html")) if THOROUGH else SAMPLE:
            page.goto(f"{site}/reference/{name}")
            inspect(name)
        assert page.locator(".course-link").evaluate("link => link.href") == f"{site}/index.html"
        is_light = page.evaluate("getComputedStyle(document.body).backgroundColor") == "rgb(255, 255, 255)"
        assert is_light == (theme == "light")

        page.goto(f"{site}/reference/search.html?q=crashable")
        result = page.locator("ul.search li a", has_text="Model checking")
        result.wait_for()
        inspect("search results")
        result.click()
        page.locator(".field-list strong", has_text="crashable").wait_for()

        assert problems == []
        assert [url for url in requests if not url.startswith(site)] == []
