"""What a chapter runs by itself in JupyterLab, and what it leaves to the reader. test_notebooks.py reads every one."""

import nbformat
import pytest

from faultlab.authoring.build import ROOT
from tests import axe, reading
from tests.browser.conftest import TOKEN
from tests.journeys import LAPTOP, expect, replace_text
from tests.waiting import until

CHAPTER = "3.6-consistency"
# The first cell defines a function that the second calls. The third needs neither.
DEFINES, CALLS, UNRELATED = "seen_at_c(WallClock)", "seen_at_c(LamportClock)", "Replies are concurrent"
TOP_CELL = f"""() => {{
  const {{ top }} = jupyterapp.shell.currentWidget.content.outerNode.getBoundingClientRect();
  return {reading.CELLS}.findIndex(({{ node }}) => node.getBoundingClientRect().bottom > top + 1);
}}"""
COUNTS = f"{reading.CELLS}.map((cell) => cell.model.executionCount).filter(Boolean)"


@pytest.fixture(autouse=True)
def _new_reader(desk):
    desk.evaluate("localStorage.clear()")


def copy_of_chapter(lab, language="en", change=None, path=None, name=CHAPTER):
    notebook = nbformat.read(ROOT / "course" / language / f"{name}.ipynb", 4)
    if change:
        change(notebook.cells)
    path = path or f"course/{language}/{name}.ipynb"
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

    edited.get_by_role("button", name="Revert changes").click()
    expect(edited).not_to_contain_text("Edited")
    reading.reach(page, reading.index_of(page, CALLS))
    expect(dependent.locator(".jp-OutputArea")).to_contain_text("Lunch?")
    edited.get_by_role("button", name="Bring back my changes").click()
    expect(edited.locator(".cm-content")).to_contain_text("'mine'")
    expect(edited).to_contain_text("Edited")
    expect(dependent).to_contain_text("This output is out of date.")
    assert not notebook.complaints


def test_edited_text_is_marked_and_can_be_reverted(lab, open_notebook, photograph):
    def type_over_the_title(cells):
        cells[0].source = "Oops"

    page = open_notebook(copy_of_chapter(lab, change=type_over_the_title), **LAPTOP).page
    title = page.locator(".jp-MarkdownCell:visible").first
    expect(title).to_contain_text("Edited")
    expect(page.locator(".fx-edit:visible")).to_have_count(1)
    photograph(page, "chapter-edited-text")
    title.get_by_role("button", name="Revert changes").click()
    expect(title.locator("h1")).to_contain_text("3.6")
    title.get_by_role("button", name="Bring back my changes").click()
    expect(title.locator(".jp-RenderedMarkdown")).to_have_text("Oops")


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


def close_without_outputs(lab, page, **which):
    """Leave the chapter as a reload may: its kernel still runs, but its file has neither outputs nor edits."""
    until(page, "!jupyterapp.shell.currentWidget.model.dirty")  # or the browser would keep the edits
    page.evaluate("jupyterapp.shell.currentWidget.dispose()")
    return copy_of_chapter(lab, **which)


def test_a_reopened_chapter_keeps_its_runs_the_readers_place_and_their_predictions(lab, open_notebook):
    resilience = {"name": "3.2-resilience"}
    notebook = open_notebook(copy_of_chapter(lab, **resilience), **LAPTOP)
    page = notebook.page
    notebook.panel("stack").locator("[data-option]").first.click()
    index = reading.index_of(page, "timeout_s = 0.1")
    timeout = reading.code_cell(page, index)
    reading.reach(page, index)
    timeout.locator(".fx-cover").click()
    replace_text(timeout.locator(".cm-content"), reading.states(page)[index]["source"].replace("= 0.1", "= 0.5"))
    page.keyboard.press("Control+Enter")
    expect(timeout).to_contain_text("0.3%")
    reading.reach(page, index + 1)
    page.evaluate("async () => { for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame) }")
    place = page.evaluate(TOP_CELL)
    assert place > 5

    close_without_outputs(lab, page, **resilience)
    for language, verdict in (("ru", "Ваш прогноз"), ("en", "You predicted")):
        notebook = open_notebook(copy_of_chapter(lab, language, **resilience), **LAPTOP)
        expect(reading.code_cell(page, 1).locator(".fl-finding")).to_contain_text(verdict)
        # The file has lost the edit, so the kernel's 0.3% is out of date.
        expect(timeout.locator(".jp-OutputArea")).to_contain_text("9.6%")
        expect(timeout.locator(".jp-OutputArea")).to_be_visible()
        until(page, f"(place) => ({TOP_CELL})() === place", arg=place)
    assert page.evaluate(COUNTS)[:2] == [1, 2]

    page.evaluate("() => jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
    reading.reach(page, index + 1)
    notebook.execute("assert timeout_s == 0.1")

    # A link wins over the saved place, and opens a collapsed section.
    close_without_outputs(lab, page, **resilience)
    link = {"path": "course/en/3.2-resilience.ipynb", "id": "#Kinds-of-jitter"}
    page.evaluate("(link) => jupyterapp.commands.execute('rendermime:handle-local-link', link)", link)
    expect(page.get_by_role("heading", name="Kinds of jitter")).to_be_in_viewport()
    # The browser percent-encodes a Russian fragment.
    open_notebook("course/ru/3.2-resilience.ipynb", **LAPTOP)
    page.get_by_role("link", name="в лабораторной").last.click()
    expect(page.get_by_role("heading", name="Лабораторная: проверяем клиент")).to_be_in_viewport()


def test_a_browser_that_is_never_idle_still_returns_to_the_readers_place(lab, open_notebook):
    page = open_notebook(copy_of_chapter(lab), **LAPTOP).page
    reading.reach(page, 11)
    page.evaluate("async () => { for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame) }")
    place = page.evaluate(TOP_CELL)
    assert place > 20, "JupyterLab renders the first cells right away"
    path = close_without_outputs(lab, page)

    page.evaluate("() => { window.whenIdle = requestIdleCallback; window.requestIdleCallback = () => 0 }")
    try:
        open_notebook(path, **LAPTOP)
        until(page, f"(place) => ({TOP_CELL})() === place", arg=place)
    finally:
        page.evaluate("() => { window.requestIdleCallback = whenIdle }")


def test_an_idle_second_tab_does_not_undo_an_edit_in_the_kernel(lab, open_notebook):
    path = copy_of_chapter(lab)
    notebook = open_notebook(path, **LAPTOP)
    page = notebook.page
    index = reading.index_of(page, DEFINES)
    reading.reach(page, index)
    with page.context.new_page() as idle:
        idle.goto(f"{lab.url}/lab/workspaces/idle/tree/{path}?token={TOKEN}")
        idle.locator(".fx-reading:not(.fx-opening)").wait_for()
        reading.reach(idle, index)
        # The run reaches this tab before the edit does.
        idle.route("**/faultlab/documents/**", lambda route: route.abort())

        page.bring_to_front()
        edited = reading.code_cell(page, index)
        replace_text(edited.locator(".cm-content"), "seen_at_c = 'mine'; seen_at_c")
        page.keyboard.press("Control+Enter")
        expect(reading.code_cell(idle, index).locator(".jp-OutputArea")).to_contain_text("mine")
        idle.wait_for_timeout(1000)
        notebook.execute("assert seen_at_c == 'mine'")


@pytest.mark.server
def test_a_lab_survives_a_reload_and_can_start_over(lab, open_notebook):
    backups = {"name": "3.3-backup"}
    page = open_notebook(copy_of_chapter(lab, **backups), **LAPTOP).page
    start, backup, drop = (reading.index_of(page, text) for text in ("postgres_lab()", "db.backup(", "DROP TABLE"))
    reading.code_cell(page, start).get_by_role("button", name="Start the lab").click()
    expect(reading.code_cell(page, start).get_by_role("button", name="Start over")).to_be_visible()
    reading.reach(page, drop)
    counts = page.evaluate(COUNTS)[: drop + 1]

    notebook = open_notebook(close_without_outputs(lab, page, **backups), **LAPTOP)
    step = reading.code_cell(page, backup)
    expect(step).to_contain_text("Saved the backup")
    reading.reach(page, drop + 1)
    assert page.evaluate(COUNTS)[: drop + 1] == counts
    assert {state["status"] for state in reading.states(page)[: drop + 2]} == {"done"}

    step.locator(".cm-content").press("Control+Enter")
    expect(step).to_contain_text("already in use")
    notebook.execute("old_servers = list(db._servers.values())")
    step.get_by_role("button", name="Start over").click()
    expect(step).to_contain_text("Saved the backup")
    notebook.execute("assert len(old_servers) > 1 and not any(server.running for server in old_servers)")
    assert not notebook.complaints


def test_a_notebook_outside_the_course_is_left_alone(lab, open_notebook):
    notebook = open_notebook(copy_of_chapter(lab, path="mine/notes.ipynb"), **LAPTOP)
    expect(reading.code_cell(notebook.page, 0)).to_contain_text("use_language")
    notebook.execute("import time; time.sleep(0.5)")
    assert not any(state["hasRun"] or state["status"] for state in reading.states(notebook.page))
