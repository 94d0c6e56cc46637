"""The course as a learner reads it: scrolling runs a chapter, except for its labs, and draws its figures and panels.

Each runs once, in one language and one theme; `make thorough` adds the other two. Code cells are written once for both
languages, so that the other one can differ in words only, and those are held together without a kernel
(`tests/notebooks`). Copies are opened, never the committed notebooks: running one saves outputs into it.

`make test-browser` runs chapter 3.2 and its exercise in `test_grading_pages.py` instead, by clicking.
"""

from __future__ import annotations

import re
from pathlib import Path

import nbformat
import pytest

from faultlab.authoring.chapter_cells import code_cells
from faultlab.checks.judging import RIGHT
from faultlab.i18n import LANGUAGES
from tests import reading
from tests.answers import code_of
from tests.figures import assert_notebook_figures_fit
from tests.outputs import PATIENCE_S, assert_chapter_ran, assert_first_draft_is_judged, cards, compared, word
from tests.panels import act_and_wait, explore

ROOT = Path(__file__).resolve().parents[2]
CHAPTERS = [p.stem for p in sorted((ROOT / "course" / "src").glob("*.md")) if "{code-cell}" in p.read_text("utf-8")]
EXERCISE = "3.2-resilience"


def in_turn(names: list[str]) -> list:
    """Each name with a language, which take turns, and a theme; `make thorough` has it with the others, too.

    The theme changes only once, halfway, because that takes JupyterLab a second or two.
    """
    cases = []
    for index, name in enumerate(names):
        here, there = LANGUAGES if index % 2 == 0 else LANGUAGES[::-1]
        dark = index >= len(names) // 2
        marks = [pytest.mark.thorough] if name == EXERCISE else []
        cases.append(pytest.param(name, here, dark, id=f"{name}-{here}", marks=marks))
        cases.append(pytest.param(name, there, not dark, id=f"{name}-{there}", marks=pytest.mark.thorough))
    return cases


# The panels of the laboratory's puzzles, by their place in the notebook.
LOSS, CUT, COUNT_TWICE, DELAY = 1, 2, 4, 5


def the_puzzles_of_the_laboratory_are_solved_by_hand(notebook, language: str) -> None:
    right = {"en": "Correct.", "ru": "Верно."}[language]
    for place, option in ((LOSS, "stuck"), (CUT, "both")):
        panel = player(notebook, place)
        panel.locator(f'[data-option="{option}"]').click()
        panel.get_by_text(right).first.wait_for()
        notebook.screenshot(f"laboratory-{language}-bet-{option}", panel)
    panel = player(notebook, COUNT_TWICE)
    choose(panel, "pong")
    act_and_wait(panel, panel.locator('[data-do="drop"]').click)
    panel.evaluate("({ faultlab: { ctx: { player } } }) => player.seekPos(player.lastPos())")
    panel.locator('[data-view="fields"]').click()
    rows = [panel.locator("tr", has_text=field).first.inner_text() for field in ("pongs", "pings")]
    pongs, pings = (int(re.search(r"\d+", row).group()) for row in rows)
    # One for the lost pong, and perhaps one for the ball that is in play.
    assert pings - pongs in (1, 2), rows
    panel = player(notebook, DELAY)
    choose(panel, "release")
    panel.locator('select[data-action="delay-by"]').select_option("0.2")
    act_and_wait(panel, panel.locator('[data-do="delay"]').click)
    panel.locator('[data-view="findings"]').click()
    violation = {"en": "A and B both hold the lock", "ru": "A и B владеют блокировкой одновременно"}[language]
    panel.get_by_text(violation).filter(visible=True).first.wait_for()
    notebook.screenshot(f"laboratory-{language}-delayed", panel)


def player(notebook, place: int):
    panel = notebook.page.locator(".fl-player").nth(place)
    panel.scroll_into_view_if_needed()
    return explore(panel)


def choose(panel, message: str) -> None:
    """Choose the first message of that name, as a click on its line does."""
    panel.evaluate(
        """(p, name) => {
          const {player} = p.faultlab.ctx, {trace} = player;
          player.select(trace.messages.find((m) => trace.texts[m.name] === name));
        }""",
        message,
    )
    assert panel.locator('[data-action="target"]').input_value().startswith("message ")


# What is asked of one notebook only.
MORE = {
    "laboratory": the_puzzles_of_the_laboratory_are_solved_by_hand,
}


@pytest.mark.parametrize(("name", "language", "dark"), in_turn(CHAPTERS))
def test_a_chapter_runs_from_top_to_bottom_and_draws_its_panels(lab, open_notebook, name, language, dark):
    for path in sorted((ROOT / "course" / language).glob("*.ipynb")):
        lab.copy(path, f"course/{language}/{path.name}")
    notebook = open_notebook(f"course/{language}/{name}.ipynb", dark=dark, height=900)
    page = notebook.page
    reading.assert_opens_ready_to_read(page)
    reading.scroll_to_the_end(page)
    cells = code_cells(nbformat.read(ROOT / "course" / language / f"{name}.ipynb", 4).cells)
    assert [state["hasRun"] for state in reading.states(page)] == [cell.lab is None for cell in cells]
    pictures = {index: cell for index, cell in enumerate(cells) if cell.shows in ("panel", "figure")}
    reading.assert_pictures_are_displayed(page, [index for index, cell in pictures.items() if not cell.lab])

    reading.click_every_waiting_cell(page)
    assert all(state["hasRun"] for state in reading.states(page))
    reading.assert_pictures_are_displayed(page, [index for index, cell in pictures.items() if cell.lab])
    assert_chapter_ran(notebook)
    assert_notebook_figures_fit(notebook, name, language)
    notebook.whole_page(f"{name}-{language}")
    if name in MORE:
        MORE[name](notebook, language)
    assert not notebook.complaints


def answer(notebook, grade_id: str, source: str) -> None:
    """Put an answer into the cell meant for it, as typing it there would."""
    notebook.page.evaluate(
        """([gradeId, source]) => {
          const cells = jupyterapp.shell.currentWidget.content.widgets;
          const cell = cells.find((c) => c.model.getMetadata('nbgrader')?.grade_id === gradeId);
          jupyterapp.shell.currentWidget.content.activeCellIndex = cells.indexOf(cell);
          cell.model.sharedModel.setSource(source);
        }""",
        [grade_id, source],
    )


@pytest.mark.parametrize(("name", "language", "dark"), in_turn([EXERCISE]))
def test_an_exercise_tells_what_is_missing_what_is_wrong_and_what_is_right(lab, open_notebook, name, language, dark):
    file = f"{name}.ipynb"
    path = lab.copy(ROOT / "exercises" / language / name / file, f"exercises/{language}/{file}")
    notebook = open_notebook(path, dark=dark)
    answer(notebook, "breaker", code_of(f"{name}/breaker", "first_draft"))
    notebook.run_all(PATIENCE_S, errors=True)
    assert_first_draft_is_judged(notebook, language)
    assert not notebook.complaints


@pytest.mark.thorough
def test_a_right_answer_is_right_in_every_card_and_in_the_panel(lab, open_notebook):
    name = f"{EXERCISE}.ipynb"
    notebook = open_notebook(lab.copy(ROOT / "exercises" / "en" / EXERCISE / name, f"exercises/{name}"))
    answer(notebook, "breaker", code_of(f"{EXERCISE}/breaker", "ring_of_timestamps"))
    notebook.run_all(PATIENCE_S, errors=True)
    found = {said for grade_id, said in cards(notebook).items() if grade_id.startswith("breaker-")}
    assert found == {word(RIGHT, "en")}
    assert all(reference == learners for reference, learners in compared(notebook))
