"""A learner's path through a chapter and an exercise, on the site and in JupyterLab, using only what's on the screen.

The default is chapter 3.2: here as a page, and in JupyterLab as the start of the story in `test_grading_pages.py`.
Its exercise is in that story too, and in `test_site_notebooks.py`. `make thorough` adds every other chapter.
"""

import re
import shutil
import sys

import pytest

from faultlab.authoring.build import ROOT
from tests.journeys import (
    EDIT,
    ChapterPage,
    NotebookPage,
    open_chapter,
    solve_half_of_the_exercise,
    walk_through_chapter,
    words,
)
from web import outline
from web.chapters import read
from web.python import cdn_address

NAME = "3.2-resilience"
CHAPTERS = [
    name for name in outline.names() if name != "index" and any(c.kind == "code" for c in read(name, "en").cells)
]


@pytest.fixture
def jupyterlab(learner, tmp_path_factory, running_lab, token):
    """The page that `make lab` opens, in a copy of the course."""
    root = tmp_path_factory.mktemp("clone")
    for folder in ("course/src", "course/en", "course/ru", "exercises", "solutions"):
        shutil.copytree(ROOT / folder, root / folder)
    shutil.copy(ROOT / "course/glossary.yml", root / "course")
    with running_lab([sys.executable, "-m", "autograder.cli", "lab"], root, tmp_path_factory.mktemp("home")) as lab:
        with learner.new_page() as page:
            page.goto(f"{lab.url}/?token={token}")
            yield page


def without_timings(text):
    """Chapter 3.7 has a table of measured times."""
    return re.sub(r"\b[\d.]+ [\d.]+ (?=completed|worker crashed)", "", text)


def read_chapter(page, site, name):
    page.goto(f"{site}/en/{name}.html")
    chapter = ChapterPage(page)
    chapter.read_until_idle()
    return chapter


def run_every_cell(chapter):
    differences = []
    for cell in chapter.cells:
        chapter.unfold(cell)
        published = words(cell.locator(".shown").inner_text())
        old = cell.locator(".shown > *").element_handles()
        chapter.run(cell)
        chapter.unfold(cell)  # The new output may have folded parts, as the published one did.
        shown = words(cell.locator(".shown").inner_text())
        assert cell.locator(".error").all_inner_texts() == []
        assert not any(node.is_visible() for node in old)
        if cell.locator(".fl-recording").count():
            cell.locator(".fl-panel svg").first.wait_for(state="attached")
        elif cell.get_attribute("data-figure") is not None:
            assert cell.locator(".fl-chart path").count() and cell.locator(".fl-chart text").count()
        elif without_timings(shown) != without_timings(published):
            differences.append((published, shown))
    assert differences == []
    assert chapter.run(chapter.cells[-1], EDIT) == "edited 42"


def fail_to_download_matplotlib(chapter, figure, external):
    """Nothing `external` is requested until a figure is run. The next attempt will succeed."""
    page = chapter.page
    page.context.route("**/numpy-*.whl", lambda route: route.abort())
    # Running a cell first runs the ones above it.
    below = figure.locator("xpath=following-sibling::section[@data-cell][not(@data-figure)][div[@class='source']]")
    chapter.run(below.first)
    assert external == [] and not page.locator(".shown .error").count()
    chapter.run(figure)
    assert any(url.startswith(f"{cdn_address()}matplotlib") for url in external)
    assert "Couldn't download matplotlib" in figure.locator(".error").inner_text()
    assert figure.locator(".fl-chart").is_visible()
    page.context.unroute("**/numpy-*.whl")


def test_every_cell_on_a_page_runs_and_a_figure_is_redrawn_after_a_failed_download(visitor, site):
    external = []
    visitor.context.on("request", lambda request: request.url.startswith(site) or external.append(request.url))
    chapter = read_chapter(visitor, site, NAME)
    figure = visitor.locator("[data-figure]:has(> .source)", has_text="with chart(").first
    fail_to_download_matplotlib(chapter, figure, external)
    run_every_cell(chapter)
    chapter.run(figure, figure.locator(".source pre").inner_text().replace("Latency by percentile", "My own title"))
    assert figure.locator(".error").all_inner_texts() == []
    assert figure.locator(".fl-chart", has_text="My own title").is_visible()


# The drills' page shows no code, and test_oncall.py plays it.
@pytest.mark.thorough
@pytest.mark.parametrize("name", [name for name in CHAPTERS if name not in (NAME, "on-call")])
def test_every_cell_on_a_page_runs_and_shows_what_was_published(visitor, site, name):
    run_every_cell(read_chapter(visitor, site, name))


@pytest.mark.thorough
@pytest.mark.parametrize("name", [name for name in CHAPTERS if name != NAME])
def test_every_cell_of_a_chapter_runs_in_jupyterlab(jupyterlab, name):
    walk_through_chapter(open_chapter(jupyterlab, name))


@pytest.mark.thorough
@pytest.mark.parametrize("name", CHAPTERS)
def test_every_cell_of_a_chapter_runs_in_the_sites_notebook(visitor, site, name):
    visitor.goto(f"{site}/en/{name}.html")
    visitor.get_by_role("link", name="Notebook", exact=True).click()
    walk_through_chapter(NotebookPage(visitor))


@pytest.mark.thorough
def test_a_chapter_runs_in_jupyterlab_and_run_all_checks_its_half_right_exercise(jupyterlab):
    page = jupyterlab
    walk_through_chapter(open_chapter(page, NAME))

    page.locator(f'.jp-RenderedMarkdown a[href*="work/{NAME}"]').first.click()
    page.locator(".fx-results").wait_for()
    solve_half_of_the_exercise(NotebookPage(page))
