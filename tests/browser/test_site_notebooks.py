"""The site's notebooks: a chapter runs, an exercise is solved, checked, kept and taken away, all in a browser."""

from __future__ import annotations

import nbformat
import pytest

from faultlab.authoring.build import ROOT

# As in JupyterLab (conftest.py), but there is no connection to wait for.
READY = """() => {
  const notebook = window.jupyterapp?.shell.currentWidget;
  return Boolean(notebook?.context?.isReady && notebook.sessionContext?.session?.kernel?.status === "idle");
}"""
# Runs the cells before and with the first whose source begins like this, and returns when it has its number.
RUN = """async (beginning) => {
  const { content, sessionContext } = jupyterapp.shell.currentWidget;
  const cells = content.widgets;
  const last = cells.findIndex((cell) => cell.model.sharedModel.source.startsWith(beginning));
  content.activeCellIndex = last;
  await jupyterapp.commands.execute("notebook:run-all-above");
  content.activeCellIndex = last;
  await jupyterapp.commands.execute("notebook:run-cell");
  const outputs = cells.slice(0, last + 1).flatMap((cell) => cell.model.outputs?.toJSON() ?? []);
  return outputs.filter((one) => one.output_type === "error" || one.name === "stderr");
}"""
RUN_LAST = """async () => {
  const { content } = jupyterapp.shell.currentWidget;
  content.activeCellIndex = content.widgets.length - 1;
  await jupyterapp.commands.execute("notebook:run-cell");
  return JSON.stringify(content.activeCell.model.outputs.toJSON());
}"""
SOURCE = "(number) => jupyterapp.shell.currentWidget.content.widgets[number].model.sharedModel.source"
WRITE = "([number, text]) => jupyterapp.shell.currentWidget.content.widgets[number].model.sharedModel.setSource(text)"
ANSWER = ROOT / "autograder/calibration/answers/3.2-resilience/breaker/event_log.py"
EXERCISE = "exercises/en/3.2-resilience/3.2-resilience.ipynb"


@pytest.fixture
def open_in_site(site, window):
    """open_in_site(path) -> Playwright's page with the notebook, ready to run; closed after the test."""
    pages = []

    def open_(path: str):
        page = window.new_page()
        pages.append(page)
        page.goto(f"{site}/notebooks/index.html?path={path}")
        page.wait_for_function(READY, timeout=120_000)
        return page

    yield open_
    for page in pages:
        page.close()


def test_a_chapter_runs_and_its_panel_answers_and_asks_for_a_rerun_after_a_reload(open_in_site):
    page = open_in_site("course/ru/start-here.ipynb")
    assert page.get_by_role("menuitem", name="Файл").count()
    assert page.evaluate(RUN, "from faultlab.widgets import breaker_panel") == []
    panel = page.locator(".fl-panel")
    panel.locator("svg").first.wait_for(timeout=60_000)
    before = panel.locator("svg").first.inner_html()
    panel.locator("input[type=range]").first.press("End")
    page.wait_for_function(
        "(before) => document.querySelector('.fl-panel svg').innerHTML !== before", arg=before, timeout=60_000
    )
    assert not panel.get_by_text("Error").count()

    page.evaluate("jupyterapp.commands.execute('docmanager:save')")
    page.reload()
    notice = page.locator(".fl-rerun").text_content(timeout=120_000)
    assert "интерактивная панель. Чтобы её увидеть, выполните" in notice


def test_an_exercise_is_checked_and_the_work_stays_and_can_be_taken_away(open_in_site, tmp_path):
    page = open_in_site(EXERCISE)
    task = next(
        number
        for number, cell in enumerate(nbformat.read(ROOT / EXERCISE, 4).cells)
        if cell.metadata.get("nbgrader", {}).get("grade_id") == "breaker"
    )
    answer = ANSWER.read_text("utf-8")
    page.evaluate(WRITE, [task, answer])
    assert page.evaluate(RUN, 'check("breaker.threshold"') == []
    assert page.locator(".fl-card").last.inner_text().startswith("✓")
    assert "2 of 20 (not run: 18)" in page.evaluate(RUN_LAST)
    page.evaluate("jupyterapp.commands.execute('docmanager:save')")

    page.reload()
    page.wait_for_function(READY, timeout=120_000)
    assert page.evaluate(SOURCE, task) == answer

    page.get_by_role("menuitem", name="File").click()
    with page.expect_download() as download:
        page.get_by_role("menuitem", name="Download").click()
    download.value.save_as(tmp_path / "taken.ipynb")
    taken = nbformat.read(tmp_path / "taken.ipynb", 4)
    nbformat.validate(taken)
    assert taken.cells[task].source == answer
    assert taken.cells[task].metadata["nbgrader"]["grade_id"] == "breaker"
