"""What a chapter runs by itself in JupyterLab, and what it leaves to the reader. test_notebooks.py reads every one."""

import nbformat
import pytest

from faultlab.authoring.build import ROOT
from tests import axe, reading
from tests.journeys import LAPTOP, expect, replace_text
from tests.waiting import until

CHAPTER = "3.6-consistency"
# The first cell defines a function that the second calls. The third needs neither.
DEFINES, CALLS, UNRELATED = "seen_at_c(WallClock)", "seen_at_c(LamportClock)", "Replies are concurrent"


def copy_of_chapter(lab, language="en", change=None, path=None):
    notebook = nbformat.read(ROOT / "course" / language / f"{CHAPTER}.ipynb", 4)
    if change:
        change(notebook.cells)
    path = path or f"course/{language}/{CHAPTER}.ipynb"
    (lab.root / path).parent.mkdir(parents=True, exist_ok=True)
    nbformat.write(notebook, lab.root / path)
    return path


def status_of(page, text):
    return reading.states(page)[reading.index_of(page, text)]["status"]


def test_an_edit_never_runs_by_itself_and_an_error_stops_only_what_needs_it(lab, open_notebook):
    def break_a_cell(cells):
        cell = next(cell for cell in cells if cell.cell_type == "code" and DEFINES in cell.source)
        cell.source = f"1 / 0\n{cell.source}"
        cell.outputs = [nbformat.v4.new_output("stream", text="my own result")]
        cells.insert(2, nbformat.v4.new_code_cell("print('added')"))

    notebook = open_notebook(copy_of_chapter(lab, change=break_a_cell), **LAPTOP)
    page = notebook.page
    reading.reach(page, reading.index_of(page, UNRELATED))
    statuses = [status_of(page, text) for text in ("'added'", DEFINES, CALLS, UNRELATED)]
    assert statuses == ["manual", "manual", "blocked", "done"]
    edited, dependent = (reading.code_cell(page, reading.index_of(page, text)) for text in (DEFINES, CALLS))
    expect(edited.locator(".jp-OutputArea")).to_have_text("my own result")

    edited.get_by_role("button", name="Run").click()
    expect(edited).to_contain_text("ZeroDivisionError")
    expect(dependent).to_contain_text("needs a cell above")
    reading.reach(page, reading.index_of(page, "def can_apply"))
    assert [status_of(page, text) for text in (CALLS, "def can_apply")] == ["blocked", "done"]

    replace_text(edited.locator(".cm-content"), f"seen_at_c, LamportClock = print, 'mine'  # {DEFINES}")
    page.keyboard.press("Control+Enter")
    reading.reach(page, reading.index_of(page, CALLS))
    expect(dependent.locator(".jp-OutputArea")).to_contain_text("mine")
    assert page.evaluate("jupyterapp.shell.currentWidget.model.dirty")
    assert not notebook.complaints


@pytest.mark.parametrize(("language", "dark"), [("en", True), pytest.param("ru", False, marks=pytest.mark.thorough)])
def test_any_code_can_be_shown_and_the_plain_view_runs_nothing(lab, open_notebook, language, dark):
    notebook = open_notebook(copy_of_chapter(lab, language), dark=dark, **LAPTOP)
    page = notebook.page
    notebook.panel("cart")
    setup, first_panel = reading.code_cell(page, 0), reading.code_cell(page, 1)
    expect(setup).to_be_hidden()
    first_panel.locator("[data-key=code]").press("Enter")
    expect(first_panel.locator(".cm-content")).to_contain_text("cart_panel(")
    first_panel.locator("[data-key=code]").press("Enter")
    expect(first_panel.locator(".cm-content")).to_be_hidden()
    assert axe.violations(page.main_frame, ".fx-reading .jp-Cell") == []

    view_switch = page.locator(".jp-NotebookPanel [data-key=view]")
    view_switch.click()
    try:
        expect(setup).to_contain_text("use_language")
        unrelated = reading.code_cell(page, reading.index_of(page, UNRELATED))
        unrelated.scroll_into_view_if_needed()
        notebook.execute("import time; time.sleep(0.5)")
        assert status_of(page, UNRELATED) == "pending"
    finally:
        view_switch.click()
    reading.reach(page, reading.index_of(page, UNRELATED))
    assert status_of(page, UNRELATED) == "done"


def test_a_reopened_chapter_keeps_what_its_kernel_has_run(lab, open_notebook):
    path = copy_of_chapter(lab)
    page = open_notebook(path, **LAPTOP).page
    reading.reach(page, reading.index_of(page, CALLS))
    until(page, "() => !jupyterapp.shell.currentWidget.model.dirty")
    counts = f"{reading.CELLS}.map((cell) => cell.model.executionCount).filter(Boolean).slice(0, 5)"
    before = page.evaluate(counts)
    page.evaluate("async () => { const tab = jupyterapp.shell.currentWidget; await tab.context.save(); tab.dispose() }")

    notebook = open_notebook(path, **LAPTOP)
    reading.reach(page, reading.index_of(page, UNRELATED))
    assert page.evaluate(counts) == before == [1, 2, 3, 4, 5]

    page.evaluate("() => jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
    reading.reach(page, reading.index_of(page, UNRELATED))
    notebook.execute("assert callable(seen_at_c)")


def test_a_notebook_outside_the_course_is_left_alone(lab, open_notebook):
    notebook = open_notebook(copy_of_chapter(lab, path="mine/notes.ipynb"), **LAPTOP)
    expect(reading.code_cell(notebook.page, 0)).to_contain_text("use_language")
    notebook.execute("import time; time.sleep(0.5)")
    assert not any(state["hasRun"] or state["status"] for state in reading.states(notebook.page))
