"""Check a Playwright page against WCAG 2.1 A and AA with axe-core, which is locked and installed along with oxlint.

axe-core sees only what's visible, so `audit` also opens everything that a reader can open.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from playwright.sync_api import Frame, Page

from tests.javascript.packages import install
from tests.waiting import until

LOOKS = [("light", 1100), ("dark", 360), ("dark", 1100), ("light", 360)]
OPTIONS = {
    "runOnly": ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"],
    # It's in WCAG 2.1 A, but axe-core leaves it off as experimental.
    "rules": {"label-content-name-mismatch": {"enabled": True}},
    "resultTypes": ["violations"],
    # A sandboxed frame can't answer axe-core's messages, so each frame gets a run of its own.
    "iframes": False,
}
RUN = """async ([scope, options]) => {
  const { violations } = await axe.run(scope ?? document, options);
  return violations.flatMap(({ id, nodes }) => nodes.map(({ target, html, failureSummary }) =>
    `${id}: ${target} ${html.slice(0, 200)} ${failureSummary.replace(/\\s+/g, " ")}`));
}"""
# Clicks the nth match in every panel that has one, and returns a selector for those panels.
CLICK = """async ([selector, n]) => {
  for (const panel of document.querySelectorAll(".fl-panel")) {
    const control = [...panel.querySelectorAll(selector)].filter((one) => one.checkVisibility())[n];
    panel.toggleAttribute("data-audit", Boolean(control));
    control?.click();
  }
  await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  return document.querySelector("[data-audit]") && "[data-audit]";
}"""
UNFOLD = "() => { for (const one of document.querySelectorAll('details')) one.open = true; }"
# axe-core skips text over a gradient, such as the shadows that mark a scrolling box.
NO_SHADOWS = """() => {
  for (const box of document.querySelectorAll("[tabindex]")) box.style.backgroundImage = "none";
}"""
DRAWN = """() => [...document.querySelectorAll(".fl-recording, #player")].every((host) =>
  host.querySelector(".fl-panel")?.dataset.seq)"""


@cache
def source() -> str:
    return (install() / "axe-core/axe.min.js").read_text("utf-8")


def violations(frame: Frame, scope: str | None = None) -> list[str]:
    """One line for each element that violates a rule, in the whole frame or within a selector."""
    if not frame.evaluate("'axe' in window"):
        frame.evaluate(source())
    return frame.evaluate(RUN, [scope, OPTIONS])


def panel_states(frame: Frame, views: bool) -> Iterator[tuple[str, str]]:
    """Take all panels through their states together. Yields each state's name and the panels that are in it."""

    def each(name: str, selector: str, first: int = 0, count: int = 99) -> Iterator[tuple[str, str]]:
        for n in range(first, first + count):
            if not (changed := frame.evaluate(CLICK, [selector, n])):
                return
            yield f"{name} {n + 1}", changed

    yield from each("prediction", "[data-option]", count=1)
    yield from each("result", ".fl-guide-steps button:last-child", count=1)
    yield from each("explore", '[data-action="explore"]', count=1)
    if not views:
        return
    frame.evaluate(CLICK, ['[data-action="more"]', 0])
    yield from each("view", '[role="tab"]', first=1)
    for state in each("sheet", '[data-action="signs"], [data-action="share"]'):
        yield state
        frame.evaluate(CLICK, ['[data-action="close"]', 0])


def audit(page: Page, views: bool = True) -> list[str]:
    """The violations on a page and in its frames, unfolded, before and after a prediction.

    With `views`, which takes several times as long, every view and sheet of its panels is checked too.
    """
    found: dict[str, str] = {}
    until(page, DRAWN)
    page.evaluate(UNFOLD)
    page.evaluate(NO_SHADOWS)
    frames = [page.main_frame]
    for element in page.locator("iframe").all():
        element.scroll_into_view_if_needed()  # frames load lazily
        element.content_frame.locator(".fl-panel[data-seq]").wait_for()
        frames.append(element.element_handle().content_frame())
    for frame in frames:
        if frame.parent_frame:
            frame.frame_element().scroll_into_view_if_needed()  # a frame out of view gets no animation frames
        for line in violations(frame):
            found.setdefault(line, "at first")
        for state, scope in panel_states(frame, views):
            for line in violations(frame, scope):
                found.setdefault(line, state)
    return [f"({state}) {line}" for line, state in found.items()]
