"""A learner's path through a chapter and an exercise, on the site and in JupyterLab, using only what's on the screen.

`make test` follows chapter 3.2 and its exercise. `make thorough` adds every other chapter.
"""

import re
import shutil
import sys

import pytest
from playwright.sync_api import expect

from faultlab.authoring.build import ROOT
from tests import cdn
from tests.answers import code_of
from tests.journeys import PATIENCE_MS, ChapterPage, NotebookPage, words
from tests.sampling import sampled
from web import outline
from web.chapters import read

NAME = "3.2-resilience"
CHAPTERS = [
    name for name in outline.names() if name != "index" and any(c.kind == "code" for c in read(name, "en").cells)
]
EDIT = "print('edited', 6 * 7)"
CHART = "from faultlab.plots import chart\nwith chart('From $5 to $9') as ax: ax.plot([5, 9])"
# What the summary says about a breaker that opens one failure late, with the other tasks untouched.
HALF_RIGHT = "19 of 56"


@pytest.fixture
def learner(browser):
    """A browser with no saved work, in which no script may fail."""
    failures = []
    with browser.new_context(viewport={"width": 1280, "height": 900}) as context:
        context.set_default_timeout(PATIENCE_MS)
        context.on("weberror", lambda failure: failures.append(str(failure.error)))
        yield context
    assert failures == []


@pytest.fixture
def visitor(learner, site):
    learner.route(lambda url: not url.startswith(site), lambda route: route.abort())
    cdn.serve(learner, site)
    return learner.new_page()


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


def follow_link(page, link, name):
    link.click()
    page.locator(".lm-TabBar-tab.jp-mod-current", has_text=name).wait_for()
    return NotebookPage(page)


def open_chapter(page, name):
    return follow_link(page, page.locator(f'.jp-RenderedMarkdown a[href*="{name}.ipynb"]').first, name)


def without_timings(text):
    """Chapter 3.7 has a table of measured times."""
    return re.sub(r"\b[\d.]+ [\d.]+ (?=completed|worker crashed)", "", text)


def walk_through_chapter(notebook):
    notebook.run_each_cell()
    assert notebook.errors.all_text_contents() == []
    # A dollar amount that MathJax took for a formula. The course has no real ones.
    assert notebook.panel.locator("mjx-container").count() == 0
    cell = notebook.cell("use_language")
    notebook.write(cell, EDIT)
    notebook.click_run()
    assert notebook.output(cell) == "edited 42"


def solve_half_of_the_exercise(notebook):
    notebook.write(notebook.cell("class CircuitBreaker"), code_of(f"{NAME}/breaker", "one_too_late"))
    notebook.run_all()
    assert HALF_RIGHT in notebook.summary()
    failed = notebook.panel.locator(".fl-card", has_text="✗")
    assert failed.count() == 1 and "threshold" in failed.text_content()


@pytest.mark.parametrize("name", sampled([[name] for name in CHAPTERS], lambda name: name == NAME))
def test_every_cell_on_a_page_runs_and_shows_what_was_published(visitor, site, name):
    visitor.goto(f"{site}/en/{name}.html")
    chapter = ChapterPage(visitor)
    chapter.read_until_idle()
    differences = []
    for cell in chapter.cells:
        chapter.unfold(cell)
        published = words(cell.locator(".shown").inner_text())
        old = cell.locator(".shown > *").element_handles()
        shown = chapter.run(cell)
        assert cell.locator(".error").all_inner_texts() == []
        assert not any(node.is_visible() for node in old)
        if cell.locator(".fl-recording").count():
            cell.locator(".fl-panel svg").first.wait_for(state="attached")
        elif cell.get_attribute("data-figure") is not None:
            assert cell.locator("svg.fl-chart path").count() and cell.locator("svg.fl-chart text").count()
        elif without_timings(shown) != without_timings(published):
            differences.append((published, shown))
    assert differences == []
    assert chapter.run(chapter.cells[-1], EDIT) == "edited 42"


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


def test_run_all_checks_a_half_right_exercise_on_the_site_and_the_learner_can_start_over(visitor, site):
    visitor.goto(f"{site}/en/{NAME}.html")
    visitor.locator(f'a[href*="exercises/en/{NAME}"]').first.click()
    notebook = NotebookPage(visitor)
    solve_half_of_the_exercise(notebook)

    scratch = notebook.cell("import threading")
    notebook.write(scratch, CHART)
    notebook.click_run()
    assert scratch.locator("svg.fl-chart text", has_text="From $5 to $9").count() == 1, notebook.output(scratch)

    # As in JupyterLab, an error outside a check or an answer does stop Run All.
    notebook.write(scratch, "import time; time.sleep(1); 1 / 0")
    notebook.run_all()
    assert notebook.panel.locator(".fl-card, .fl-summary").count() == 0

    visitor.get_by_role("button", name="Start over").click()
    visitor.locator(".jp-Dialog").get_by_role("button", name="Start over").click()
    expect(notebook.panel.locator(".cm-content", has_text="1 / 0")).to_have_count(0, timeout=PATIENCE_MS)
    assert "import threading" in notebook.cell("import threading").text_content()

    visitor.get_by_role("link", name="Your work").first.click()
    expect(visitor.locator("#files a")).to_have_text([re.compile(rf"{NAME} \(1\).ipynb"), re.compile(f"{NAME}.ipynb")])
    visitor.get_by_role("link", name=f"{NAME} (1).ipynb").click()
    assert "ZeroDivisionError" in NotebookPage(visitor).errors.first.text_content()


def test_a_chapter_runs_in_jupyterlab_and_run_all_checks_its_half_right_exercise(jupyterlab):
    page = jupyterlab
    walk_through_chapter(open_chapter(page, NAME))

    page.get_by_role("menuitem", name="Nbgrader").click()
    page.get_by_role("menuitem", name="Assignment List").click()
    page.locator("#released_assignments_list .list_item", has_text=NAME).get_by_text("Fetch").click()
    fetched = page.locator("#fetched_assignments_list")
    fetched.locator(".assignment-notebooks-link").click()
    solve_half_of_the_exercise(follow_link(page, fetched.locator(".nested_list_item a"), NAME))
