"""Read a chapter in JupyterLab by scrolling, and measure what's on the screen."""

from tests.journeys import IN_FRONT
from tests.waiting import until

PATIENCE_MS = 240_000
LINE_CHARS_MAX = 90
TEXT_PX = 18
CELLS = "jupyterapp.shell.currentWidget.content.widgets"
STATES = f"""() => {CELLS}.filter((cell) => cell.model.type === "code").map(({{ model, node }}) => ({{
  source: model.sharedModel.source, hasRun: model.executionCount !== null, status: node.dataset.fxStatus,
}}))"""
# Scrolls to a cell, and says whether every cell down to it has either finished or is waiting for a click.
REACH = f"""(index) => {{
  const cells = {CELLS}.filter((cell) => cell.model.type === "code");
  dispatchEvent(new Event("wheel"));  // or the chapter would hold on to the place that it reopened at
  cells[index].node.scrollIntoView({{ block: "center" }});
  const isSettled = ({{ node }}) => node.matches(".fx-setup") || !/pending|running/.test(node.dataset.fxStatus);
  return !{IN_FRONT}.matches(".fx-opening, .fx-running") && cells.slice(0, index + 1).every(isSettled);
}}"""
SCROLL_TO_OUTPUT = f"""async (index) => {{
  const {{ node }} = {CELLS}.filter((cell) => cell.model.type === "code")[index];
  node.scrollIntoView({{ block: "center" }});
  await new Promise(requestAnimationFrame);
  node.querySelector(".fx-cover")?.click();
  const picture = node.querySelector(".fl-panel, .fl-chart");
  return Boolean(picture?.checkVisibility()) && picture.offsetHeight > 50;
}}"""
# The font size of each paragraph, and the number of characters in its first line.
PARAGRAPHS = f"""() => [...{IN_FRONT}.querySelectorAll(".jp-RenderedMarkdown > p")].map((paragraph) => {{
  const range = document.createRange(), walker = document.createTreeWalker(paragraph, NodeFilter.SHOW_TEXT);
  const style = getComputedStyle(paragraph);
  const lineBottom = paragraph.getBoundingClientRect().top + parseFloat(style.lineHeight);
  let chars = 0;
  for (let text = walker.nextNode(); text && paragraph.offsetHeight; text = walker.nextNode()) {{
    for (let at = 0; at < text.length; at++, chars++) {{
      range.setStart(text, at);
      range.setEnd(text, at + 1);
      if (range.getBoundingClientRect().top >= lineBottom - 4) return [parseFloat(style.fontSize), chars];
    }}
  }}
  return [parseFloat(style.fontSize), chars];
}})"""


def states(page):
    return page.evaluate(STATES)


def index_of(page, text):
    """The position, among the code cells, of the first one with this text."""
    return next(index for index, state in enumerate(states(page)) if text in state["source"])


def reach(page, index):
    until(page, REACH, arg=index, timeout=PATIENCE_MS)


def code_cell(page, index):
    return page.locator(".jp-NotebookPanel:not(.lm-mod-hidden) .jp-CodeCell").nth(index)


def assert_opens_ready_to_read(page):
    page.locator(".fx-reading:not(.lm-mod-hidden, .fx-opening) .jp-RenderedMarkdown p").first.wait_for()
    sizes, line_lengths = zip(*page.evaluate(PARAGRAPHS), strict=True)
    assert set(sizes) == {TEXT_PX}
    assert 40 < max(line_lengths) <= LINE_CHARS_MAX
    assert "use_language" not in page.evaluate(f"{IN_FRONT}.innerText")


def scroll_to_the_end(page):
    """Open the optional sections and visit each code cell."""
    page.evaluate("jupyterapp.commands.execute('notebook:expand-all-headings')")
    for index in range(len(states(page))):
        reach(page, index)


def click_every_waiting_cell(page):
    for index in range(len(states(page))):
        reach(page, index)
        if not states(page)[index]["hasRun"] and (run := code_cell(page, index).locator("[data-key=run]")).count():
            run.click()
            run.wait_for(state="detached")
            reach(page, index)


def assert_pictures_are_displayed(page, indexes):
    for index in indexes:
        until(page, SCROLL_TO_OUTPUT, arg=index, timeout=PATIENCE_MS)
