"""Check that figures are wholly visible and legible, on a phone and on a desktop."""

from web.chapters import read

OUTPUTS = """() => jupyterapp.shell.currentWidget.content.model.toJSON().cells
  .flatMap((cell) => cell.outputs ?? [])
  .map((output) => [output.data?.["text/html"]].flat().join(""))
  .filter((html) => html.includes("fl-chart")).join("")"""
PROBLEMS = """figures => figures.flatMap((figure) => {
  const drawings = [...figure.querySelectorAll("svg")].filter((one) => one.checkVisibility());
  if (drawings.length !== 1) return [`${drawings.length} drawings are visible`];
  const problems = [];
  const frame = drawings[0].getBoundingClientRect();
  if (frame.left < 0 || frame.right > innerWidth) problems.push("wider than the screen");
  for (const text of drawings[0].querySelectorAll("text")) {
    const { a, b } = text.getScreenCTM();
    const size = parseFloat(getComputedStyle(text).fontSize) * Math.hypot(a, b);
    if (size < 11) problems.push(`${text.textContent} is ${size} px`);
  }
  const parts = [...drawings[0].querySelectorAll("text, [data-shape]")];
  parts.forEach((part, index) => {
    const box = part.getBoundingClientRect();
    const out = [frame.left - box.left, box.right - frame.right, frame.top - box.top, box.bottom - frame.bottom];
    if (Math.max(...out) > 1) problems.push(`${part.textContent} is clipped`);
    for (const other of parts.slice(index + 1).filter((one) => !part.contains(one))) {
      const { left, right, top, bottom } = other.getBoundingClientRect();
      const overlap = Math.min(right - box.left, box.right - left, bottom - box.top, box.bottom - top);
      if (overlap > 3) problems.push(`${part.textContent} overlaps ${other.textContent}`);
    }
  });
  return problems.map((problem) => `${drawings[0].ariaLabel}, at ${innerWidth} px: ${problem}`);
})"""


def assert_figures_fit(page, name, language):
    figures = page.locator(".fl-chart")
    assert figures.count() == sum(cell.figure for cell in read(name, language).cells)
    problems = []
    # At 644 px, the wide drawing is at its smallest.
    for width in (390, 644):
        page.set_viewport_size({"width": width, "height": 844})
        problems += figures.evaluate_all(PROBLEMS)
    assert not problems, "\n".join(problems)


def assert_notebook_figures_fit(notebook, name, language):
    """JupyterLab doesn't lay out cells that are out of view, so measure on a page with the site's margins."""
    with notebook.page.context.browser.new_page() as page:
        page.set_content(f'<!doctype html><body style="margin: 16px">{notebook.page.evaluate(OUTPUTS)}')
        assert_figures_fit(page, name, language)
