"""Build the HTML and SVG of cards, charts, and reports.

    card(FAILED.color, tag("b", headline), paragraph(message))

1. A plain `str` is text, so it's always escaped. Only `Markup`, which the builders here return, is inserted as is.
2. Styles are inline and text inherits its color, so the output works on any page, in a light or a dark theme.
3. Other modules' public functions return `str(markup)`, because adding a caller's HTML to `Markup` would escape it.
"""

import re
from collections.abc import Iterable
from typing import NamedTuple, TypeAlias

from markupsafe import Markup, escape

# Text, markup, or any nesting of them. None stands for an optional part that's left out.
Content: TypeAlias = "str | Iterable[Content] | None"

# The panels' hues, which work on a light or a dark page. Green is for success, vermillion failure, and orange waiting.
GREEN, VERMILLION, ORANGE, SKY = "#009E73", "#F2452F", "#E69F00", "#56B4E9"
DARK_ORANGE, BLUE, GRAY = "#B87F00", "#3B8FC7", "#888"
_VARIABLES = {GREEN: "--faultlab-success", VERMILLION: "--faultlab-failure", ORANGE: "--faultlab-waiting"}


class Status(NamedTuple):
    """How a result is marked. `sign` is a symbol that conveys it without color, in plain text and in print."""

    sign: str
    color: str


PASSED = Status("✓", GREEN)
FAILED = Status("✗", VERMILLION)
PARTIAL = Status("◐", VERMILLION)
BLANK = Status("○", ORANGE)
SKIPPED = Status("–", GRAY)
UNKNOWN = Status("?", ORANGE)
WARNING = Status("⚠", VERMILLION)
INFO = Status("·", SKY)

SVG_NAMESPACE = "http://www.w3.org/2000/svg"
_VOID_ELEMENTS = ("br", "input")
_BACKTICKS = re.compile("`([^`]+)`")
_BACKGROUND = "var(--jp-layout-color0,var(--jp-layout-color1,Canvas))"
# Shade each edge that has more to see. The first two layers scroll with the content, and cover the shadow at its ends.
_SHADOWS = (
    f"background:linear-gradient(90deg,{_BACKGROUND} 50%,#0000) left/32px 100% no-repeat local,"
    f"linear-gradient(270deg,{_BACKGROUND} 50%,#0000) right/32px 100% no-repeat local,"
    "linear-gradient(90deg,#8888,#0000) left/12px 100% no-repeat,"
    f"linear-gradient(270deg,#8888,#0000) right/12px 100% no-repeat {_BACKGROUND}"
)


def join(*content: Content) -> Markup:
    return Markup().join(part if isinstance(part, str) else join(*part) for part in content if part is not None)


def tag(name: str, /, *content: Content, **attributes: object) -> Markup:
    """Return an HTML or SVG element.

    Write `class_` for `class`, and `aria_label` for `aria-label`. An attribute that's True has no value, and one that's
    False or None is omitted. Floats are rounded to two decimal places."""
    start_tag = name
    for keyword, value in attributes.items():
        attribute = keyword.rstrip("_").replace("_", "-")
        if isinstance(value, float):
            value = round(value, 2)
        if value is True:
            start_tag += f" {attribute}"
        elif value is not None and value is not False:
            # Even markup has to be escaped inside an attribute.
            start_tag += f' {attribute}="{escape(str(value))}"'
    if name in _VOID_ELEMENTS:
        return Markup(f"<{start_tag}>")
    return Markup(f"<{start_tag}>{join(content)}</{name}>")


def status_of(passed: bool) -> Status:
    return PASSED if passed else FAILED


def with_code(text: str, pattern: re.Pattern[str] = _BACKTICKS) -> Markup:
    """Format the parts of `text` that are in backticks as code. `pattern` must capture one group, the code."""
    return join(tag("code", part) if index % 2 else part for index, part in enumerate(pattern.split(text)))


def without_math(*content: Content, class_: str = "", style: str | None = None) -> Markup:
    """Return a block that MathJax skips. It would otherwise typeset the text between two prices as a formula."""
    return tag("div", content, class_=f"{class_} mathjax_ignore".lstrip(), style=style)


def themed(color: str, fallback: str) -> str:
    """Return the CSS for a hue's shade in the page's theme, or for `fallback` on a page without design.css."""
    return f"var({_VARIABLES[color]},{fallback})" if color in _VARIABLES else fallback


def card(color: str, *content: Content, class_: str = "fl-card", style: str = "") -> Markup:
    """Return the frame of a result: the course's card, with a colored border."""
    # An untrusted notebook drops every declaration that has a variable, which leaves the plain border.
    frame = (
        f"border:1px solid {color};border-color:{themed(color, color)};padding:.7em 1.1em;margin:.4em 0;"
        "border-radius:var(--faultlab-card-radius,16px);"
        # It's translucent because a panel in VS Code loads the light theme's variables, even on a dark page.
        "background:color-mix(in srgb,var(--faultlab-line,#999) 14%,transparent)"
    )
    return without_math(content, class_=class_, style=f"{frame};{style}")


def paragraph(*content: Content, style: str = "") -> Markup:
    return tag("p", content, style=f"margin:.4em 0;{style}")


def disclosure(summary: Content, *content: Content, is_open: bool = False, style: str | None = None) -> Markup:
    # Formgrader's Bootstrap sets `display: block`, which would hide the disclosure triangle.
    heading = tag("summary", summary, style="display:list-item;cursor:pointer")
    return tag("details", heading, content, style=style, open=is_open)


def scrollable(*content: Content, style: str = "", from_end: bool = False) -> Markup:
    """Return a box that scrolls if its content overflows. With `from_end`, it starts out scrolled to the bottom."""
    if from_end:
        style += ";display:flex;flex-direction:column-reverse"
    style = f"overflow:auto;{_SHADOWS};{style}"
    # Without the data attribute, JupyterLab takes the arrow keys to move between cells.
    return tag("div", content, tabindex=0, data_lm_suppress_shortcuts="true", style=style)


def preformatted(text: str, style: str = "", from_end: bool = False) -> Markup:
    wrapping = "white-space:pre-wrap;overflow-wrap:anywhere;word-break:normal"
    block = tag("pre", text, style=f"margin:.3em 0 .3em 1em;{wrapping};flex:none;{style}")
    return scrollable(block, style="max-height:22em", from_end=from_end)


def row(cells: Iterable[Content], cell_tag: str = "td", style: str = "") -> Markup:
    return tag("tr", (tag(cell_tag, cell, style=f"text-align:left;{style}") for cell in cells))


def table(rows: Iterable[Markup], header: Markup | None = None, **attributes: object) -> Markup:
    head = tag("thead", header) if header else None
    return scrollable(tag("table", head, tag("tbody", rows), **attributes))


def image(label: str, width: float, height: float, *shapes: Content, **attributes: object) -> Markup:
    """Return an SVG image that scales to its container. Screen readers announce `label`."""
    attributes = {"width": "100%", "fill": "currentColor", "font_size": 12, **attributes}
    return tag("svg", shapes, viewBox=f"0 0 {width:.0f} {height:.0f}", role="img", aria_label=label, **attributes)
