"""Checks of what the notebook in front has put out in JupyterLab. Each takes a `Notebook` whose cells have run."""

from __future__ import annotations

import re
from collections import Counter

from faultlab.checks.judging import NOT_ATTEMPTED, RIGHT, STATUS_NAMES, WRONG
from faultlab.i18n import catalogue
from tests.panels import choose_scenario

# Panels by the names of the functions that open them, where that is not the panel's topic.
TOPICS = {"trace": "player", "world": "player", "history": "consistency"}
# A quiet machine needs a tenth of it.
PATIENCE_S = 240

# What every code cell has put out: its errors, what is on stderr, and, if it is one of the checks, the card's verdict;
# `drawn` says that the page shows that card, which takes a moment longer.
PUT_OUT = """() => jupyterapp.shell.currentWidget.content.widgets.filter((c) => c.model.type === 'code').map((c) => {
  const outputs = c.model.sharedModel.toJSON().outputs, about = c.model.getMetadata('nbgrader') ?? {};
  const html = outputs.map((o) => [o.data?.['text/html'] ?? ''].flat().join('')).join('');
  const verdict = (root) => root.querySelector('.fl-card b')?.textContent ?? '';
  const card = verdict(new DOMParser().parseFromString(html, 'text/html'));
  return {
    gradeId: about.grade_id ?? '',
    isTest: Boolean(about.grade),
    mayFail: (c.model.getMetadata('tags') ?? []).includes('raises-exception'),
    errors: outputs.filter((o) => o.output_type === 'error').map((o) => o.ename),
    noise: outputs.filter((o) => o.name === 'stderr').map((o) => [o.text].flat().join('')),
    card,
    drawn: !about.grade || (card !== '' && verdict(c.node) === card),
  };
})"""
OPACITY = "element => getComputedStyle(element).opacity"
# A second element with an id that an earlier one has: an arrow head or a label would then belong to the wrong panel.
SHARED_IDS = """() => {
  const ids = [...document.querySelectorAll('.fl-panel [id], .fl-card [id]')].map((e) => e.id);
  return ids.filter((id, i) => ids.indexOf(id) !== i);
}"""


def word(status: str, language: str) -> str:
    """What a card calls a verdict."""
    return catalogue(language)[STATUS_NAMES[status]] if language != "en" else STATUS_NAMES[status]


def assert_panels_are_drawn(notebook) -> None:
    """Every panel that the cells of the notebook in front ask for shows a picture."""
    sources = notebook.page.evaluate(
        """() => jupyterapp.shell.currentWidget.content.widgets
             .filter((c) => c.model.type === 'code').map((c) => c.model.sharedModel.source)"""
    )
    asked = [name for source in sources for name in re.findall(r"^(\w+)_panel\(", source, re.MULTILINE)]
    # A workbench draws nothing while its step is hidden.
    for index in range(asked.count("design")):
        notebook.page.locator(".fl-workbench").nth(index).wait_for(state="attached", timeout=PATIENCE_S * 1000)
    for topic, count in Counter(TOPICS.get(name, name) for name in asked if name != "design").items():
        for index in range(count):
            panel = notebook.page.locator(f".fl-panel.fl-{topic}").nth(index)
            panel.locator("svg.fl-picture > *").first.wait_for(state="attached", timeout=PATIENCE_S * 1000)


def assert_chapter_ran(notebook) -> None:
    """No cell failed or warned, and every panel is drawn."""
    for cell in notebook.page.evaluate(PUT_OUT):
        assert not cell["noise"], cell
        assert cell["mayFail"] or not cell["errors"], cell
    assert_panels_are_drawn(notebook)
    assert notebook.page.evaluate(SHARED_IDS) == []


def cards(notebook) -> dict[str, str]:
    """The verdict's words by test cell; fails for a mistake where none is expected."""
    found = {}
    all_drawn = f"() => ({PUT_OUT})().every((cell) => cell.drawn)"
    notebook.page.wait_for_function(all_drawn, timeout=PATIENCE_S * 1000, polling=500)
    for cell in notebook.page.evaluate(PUT_OUT):
        assert not cell["noise"], cell
        assert cell["mayFail"] or not cell["errors"], cell
        if cell["isTest"]:
            found[cell["gradeId"]] = cell["card"].partition(" ")[2]
        else:
            assert set(cell["errors"]) <= {"NotImplementedError"}, cell
    return found


def compared(notebook) -> list[tuple[str, str]]:
    """The numbers of the breaker panel when every second call fails: the reference's, and the learner's."""
    panel = notebook.panel("breaker")
    panel.scroll_into_view_if_needed()
    choose_scenario(panel, "flapping")
    rows = panel.locator(".fl-numbers-table tbody tr").all()
    # A cell that has scrolled out of view has no `inner_text`.
    assert rows and "CircuitBreaker" in panel.text_content()
    return [tuple(row.locator("td").all_text_contents()[-2:]) for row in rows]


def assert_first_draft_is_judged(notebook, language: str) -> None:
    """Exercise 3.2, with the breaker's `first_draft` as its only answer, shows what's missing, wrong, and right."""
    found = cards(notebook)
    breaker = {grade_id: said for grade_id, said in found.items() if grade_id.startswith("breaker-")}
    assert len(found) > 50 and len(breaker) > 15
    assert {said for grade_id, said in found.items() if grade_id not in breaker} == {word(NOT_ATTEMPTED, language)}
    assert breaker["breaker-reopens"] == word(WRONG, language)
    assert breaker["breaker-threshold"] == word(RIGHT, language)
    assert_panels_are_drawn(notebook)
    # The plain view shows every step.
    view_switches = notebook.page.locator(".fx-exercise:visible [data-key=view]").all()
    for switch in view_switches:
        switch.dispatch_event("click")
    for toggle in notebook.page.locator(".fx-toggle[aria-expanded=true]:visible").all():
        toggle.click()
    notebook.whole_page(f"exercise-{language}")
    assert any(reference != learners for reference, learners in compared(notebook))
    a_story_is_scrubbed_alone(notebook, language)
    for switch in view_switches:
        switch.dispatch_event("click")


def a_story_is_scrubbed_alone(notebook, language: str) -> None:
    """The slider of a card's story dims the steps that are still to come, in its own card only."""
    stories = notebook.page.locator(".fl-story:has([data-step])")
    # This answer has only one timeline, so a copy plays the part of another card's.
    stories.first.evaluate("story => story.after(story.cloneNode(true))")
    story, other = stories.first, stories.nth(1)
    steps, slider = story.locator("[data-step]"), story.locator("input[type=range]")
    slider.focus()
    slider.press("Home")
    assert float(steps.last.evaluate(OPACITY)) < 0.5
    assert float(other.locator("[data-step]").last.evaluate(OPACITY)) == 1
    notebook.screenshot(f"exercise-{language}-first-step", story)
    slider.press("End")
    assert float(steps.last.evaluate(OPACITY)) == 1
