"""What every browser test of a panel does: open it, act, wait for Python's answer, read what is shown."""

from __future__ import annotations

import json
import re
from base64 import b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any

from faultlab import widgets

# How often a panel is asked whether Python has answered. Playwright would ask at each frame, and have them all drawn.
LOOK_MS = 10
ANSWERED = f"""async (panel, after) => {{
  const late = performance.now() + 120000;
  const isOld = () => panel.dataset.seq === after && !panel.matches(".fl-stale");
  while (panel.faultlab.link.busy || isOld()) {{
    if (performance.now() > late) throw new Error("Python didn't answer, or wasn't asked.");
    await new Promise((resolve) => setTimeout(resolve, {LOOK_MS}));
  }}
  return panel.dataset.seq ?? null;
}}"""
SCRIPT = Path(__file__).with_suffix(".js")
# Every panel that a notebook can open: one that is exported is tested from that day on.
PANELS = [name for name in widgets.__all__ if name.endswith("_panel")]
# How high one may be, by its width: what a notebook gives it, and half a screen.
HEIGHTS_MAX = {848: 720, 640: 900}
# On a phone, the picture shares one screen with its question and its Play button.
PHONE_HEIGHT = 740
WIDTHS = [*HEIGHTS_MAX, 360]
# What is asked for, and the lines before it, where the defaults are not enough or take long.
RAFT = """from faultlab.models.raft import Raft
from faultlab.sim import always, crash, partition, simulate, sometimes
nodes = dict.fromkeys('ABC', Raft)"""
SUBJECTS = {
    "elections_panel": ("runs=20, slice_s=0.5", ""),  # it goes on by itself until all is run
    "trace_panel": ("simulate(nodes, 1, faults=[crash('A', 0.5)])", RAFT),
    "world_panel": ("nodes, 1", RAFT),
    "etcd_panel": ("Recording.load()", "from faultlab.live.etcd_run import Recording"),
}


def call_of(name: str, arguments: str = "") -> tuple[str, str]:
    """The call that opens this panel, and the lines before it. Its arguments can name what its module exports."""
    subject, lines = SUBJECTS.get(name, ("", ""))
    call = f"{name}({', '.join(filter(None, (subject, arguments)))})"
    return call, f"from {getattr(widgets, name).__module__} import *\n{lines}"


def opened(notebook, name: str, arguments: str = "", *, language: str = "en", before: str = "", simple: bool = False):
    """The panel of this function, in the notebook's only cell; its code can call it `panel`.

    Explore is open unless `simple` is set.
    """
    call, lines = call_of(name, arguments)
    spoken = f"from faultlab.i18n import use_language\nuse_language('{language}')"
    panel = notebook.show("\n".join((spoken, lines, before, f"panel = {call}\npanel")), "panel")
    return panel if simple else explore(panel)


def explore(panel):
    """Open Explore, which has the controls and the other views."""
    panel.evaluate("(p) => p.querySelector('[data-action=explore][aria-pressed=false]')?.click()")
    return panel


def choose_scenario(panel, name: str) -> None:
    act_and_wait(panel, lambda: panel.locator('[data-action="preset"]').select_option(name))


@cache
def loaded(script: Path) -> str:
    """The address under which the page has a module of these tests; it reads it once."""
    return "data:text/javascript;base64," + b64encode(script.read_bytes()).decode()


def evaluate(locator, function: str, argument: Any = None) -> Any:
    """Like `locator.evaluate` for an element that's already there, at a third of the cost: it makes no handle."""
    script = f"""(found, argument) => {{
      if (found.length !== 1) throw new Error(`Expected one element, but found ${{found.length}}.`);
      return ({function})(found[0], argument);
    }}"""
    return locator.evaluate_all(script, argument)


def in_page(locator, function: str, options: Any = None, script: Path = SCRIPT) -> Any:
    """What a function of a module, here `panels.js`, answers about a panel or another part of the page."""
    # As JSON, because Playwright's own serialization is slow for large values.
    call = f"""async (node, options) => {{
      const module = await import({loaded(script)!r});
      return JSON.stringify(await module.{function}(node, options) ?? null);
    }}"""
    return json.loads(evaluate(locator, call, options))


def wait_for_answers(panel, after: str | None = None) -> str:
    """Wait until Python has answered all that was asked, and return the number of the view that's drawn.

    With `after`, also wait for a view other than that one, or for an error.
    """
    return evaluate(panel, ANSWERED, after)


def act_and_wait(panel, act) -> None:
    """Do something that asks Python, and wait until its answer is drawn."""
    before = wait_for_answers(panel)
    act()
    assert wait_for_answers(panel, after=before) != before, panel.locator(".fl-status").inner_text()


def drag(panel, handle, right_px: float, down_px: float = 0) -> None:
    """Take a handle of the picture and let it go elsewhere; the last place is the one that counts."""
    handle.scroll_into_view_if_needed()
    box = handle.bounding_box()
    x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
    mouse = panel.page.mouse
    mouse.move(x, y)
    mouse.down()
    mouse.move(x + right_px, y + down_px, steps=6)
    mouse.up()
    wait_for_answers(panel)


def output_of(panel, control: str) -> str:
    return panel.locator(f'[data-control="{control}"] output').inner_text()


def picture_of(panel) -> str:
    return panel.locator(".fl-view:not([hidden]) svg.fl-picture").first.inner_html()


def shared_scenario(panel) -> dict:
    """Open the scenario as text, and read it."""
    panel.locator('[data-action="share"]').click()
    return json.loads(panel.locator('[data-action="scenario"]').input_value())


def show_view(panel, name: str) -> None:
    """Open a tab: `numbers`, `words`, or a view of the picture. Before the bet there is only the first."""
    panel.locator(f'[data-view="{name}"]').click()


def press(panel, name: str):
    """A part of the picture by what it is called for a screen reader. Its visible text may follow the name."""
    return panel.get_by_role("button", name=re.compile(f"^{re.escape(name)}( — .*)?$"))


@contextmanager
def seen(notebook, *, dark: bool = False, width: int = 1280, height: int = 1700) -> Iterator[None]:
    """The page in this theme and of this size; afterwards it is as it was before."""
    before = notebook.page.viewport_size
    notebook.page.set_viewport_size({"width": width, "height": height})
    notebook.use_theme(dark)
    try:
        yield
    finally:
        notebook.page.set_viewport_size(before)
        notebook.use_theme(False)


def operate(panel, control: dict) -> None:
    """Give a control another value, by keyboard or with the pointer, and wait until Python's answer is drawn."""
    found = panel.locator(f'[data-control="{control["name"]}"]')
    box = found.locator("input, select").first
    if control["kind"] == "slider":
        ended = evaluate(box, "(input) => Number(input.value) >= Number(input.max)")
        act_and_wait(panel, lambda: box.press("PageDown" if ended else "PageUp"))
    elif evaluate(box, "(box) => box.matches('select')"):
        last = evaluate(box, "(select) => select.selectedIndex === select.options.length - 1")
        act_and_wait(panel, lambda: box.select_option(index=0 if last else len(control["options"]) - 1))
    elif control["kind"] == "choice":
        act_and_wait(panel, lambda: found.locator("input:checked").press("ArrowRight"))
    else:
        act_and_wait(panel, lambda: box.press(" "))


def flaws(panel) -> list[str]:
    """What should not be seen in a panel: a text that sticks out of its picture or its box, two that overlap, one that
    is too small, a control that is cut off."""
    return in_page(panel, "flaws")


def misfits(looks: list[dict]) -> Iterator[tuple[str, str]]:
    """Where and what is wrong in a scenario: flaws, and a wide panel that's too tall or changes its height."""
    for look in looks:
        where = f"{look['width']} px wide, {look['when']}"
        yield from ((where, flaw) for flaw in look["flaws"])
        if look["height"] > HEIGHTS_MAX.get(look["width"], look["height"]):
            yield where, f"{look['height']} px high"
        if look["simple"] and look["span"] > PHONE_HEIGHT:
            yield where, f"the picture, its question, and its Play button take {look['span']} px"
    looks = [look for look in looks if not look["simple"]]
    for width in HEIGHTS_MAX.keys() & {look["width"] for look in looks}:
        here = sorted((look for look in looks if look["width"] == width), key=lambda look: look["height"])
        low, high = here[0], here[-1]
        where = f"{width} px wide, {high['when']}"
        # At 640 px, the result may take one line more than the question did.
        if high["height"] > low["height"] + (1 if width > 800 else 21):
            yield where, f"{high['height']} px high, but {low['height']} px in “{low['when']}”"
