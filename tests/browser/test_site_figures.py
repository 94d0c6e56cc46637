"""The site shows figures without Python, and downloads matplotlib only for a reader who redraws one."""

from tests import cdn
from web.python import public_address

PAGE = "en/3.2-resilience.html"
TEXT_COLOR = "chart => getComputedStyle(chart.querySelector('text')).fill"


def test_figures_are_in_the_page_and_follow_its_theme(browser, site):
    with browser.new_context() as context:
        context.route("**/python/**", lambda route: route.abort())
        page = context.new_page()
        page.goto(f"{site}/{PAGE}")
        charts = page.locator("[data-figure] svg.fl-chart")
        assert charts.count() == page.locator("[data-figure]").count() > 1
        light = charts.first.evaluate(TEXT_COLOR)
        page.evaluate("document.documentElement.dataset.jpThemeLight = 'false'")
        assert light and charts.first.evaluate(TEXT_COLOR) != light


def test_matplotlib_is_requested_only_when_a_figure_is_run_and_a_failed_download_can_be_retried(browser, site):
    external = []

    def block(route):
        route.abort()

    def run(cell):
        cell.locator(".run").click()
        cell.and_(page.locator('[aria-busy="false"]')).wait_for()

    with browser.new_context() as context:
        context.set_default_timeout(120_000)
        context.route(lambda url: not url.startswith(site), block)
        cdn.serve(context, site)
        context.route("**/numpy-*.whl", block)
        context.on("request", lambda request: request.url.startswith(site) or external.append(request.url))
        page = context.new_page()
        page.goto(f"{site}/{PAGE}")
        figure = page.locator("[data-figure]:has(> .source)").first
        # Running a cell first runs the ones above it.
        below = figure.locator("xpath=following-sibling::section[@data-cell][not(@data-figure)][div[@class='source']]")
        run(below.first)
        assert external == [] and not page.locator(".shown .error").count()
        run(figure)
        assert any(url.startswith(f"{public_address()}matplotlib") for url in external)
        assert "Couldn't download matplotlib" in figure.locator(".error").inner_text()
        assert figure.locator("svg.fl-chart").is_visible()

        context.unroute("**/numpy-*.whl")
        editor = figure.locator(".source pre")
        editor.fill(editor.inner_text().replace("Circuit breaker states", "My own title"))
        run(figure)
        assert figure.locator(".error").all_inner_texts() == []
        assert figure.locator("svg.fl-chart text", has_text="My own title").is_visible()
