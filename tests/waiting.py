"""Wait for a page without making it draw. There's no GPU in the tests, so every frame costs CPU."""

from __future__ import annotations

from typing import Any

LOOK_MS = 50
# A spinner or a blinking cursor would have 60 frames a second drawn for as long as Python works.
NO_ENDLESS_ANIMATIONS = """{
  const sheet = new CSSStyleSheet();
  sheet.replaceSync("*, ::before, ::after { animation-iteration-count: 1 !important; }");
  document.adoptedStyleSheets.push(sheet);
}"""


def until(page, expression: str, **options: Any) -> Any:
    """Like `page.wait_for_function`, which by default asks at every frame and so has them all drawn."""
    return page.wait_for_function(expression, polling=LOOK_MS, **options)


def calmed(context):
    """The browser context, in whose pages every animation now ends."""
    context.add_init_script(NO_ENDLESS_ANIMATIONS)
    return context
