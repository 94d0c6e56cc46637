"""Shows concurrent requests side by side, one column each, followed by a table of expected and actual values."""

import itertools
import textwrap
from collections.abc import Iterator
from functools import partial
from typing import TypedDict

from markupsafe import Markup

from faultlab import html_tags
from faultlab.formatting import shorten
from faultlab.html_tags import tag
from faultlab.i18n import ngettext

ROWS_MAX, CELL_CHARS_MAX = 80, 400
TEXT_WIDTH = 100  # of the plain-text version, in characters
# Translucent, so that the page's own text color stays readable in light and dark themes.
BORDER, SHADE, RED, AMBER = "#8885", "#8882", f"{html_tags.VERMILLION}33", f"{html_tags.ORANGE}33"
BACKGROUNDS = {"call": SHADE, "return": SHADE, "wait": AMBER, "fault": RED}
CELL = (
    "text-align:left;vertical-align:top;padding:.15em .6em;white-space:pre-wrap;overflow-wrap:anywhere;max-width:none"
)
TABLE = "border-collapse:collapse;margin:.4em 0;font-size:inherit;color:inherit;line-height:1.35"
_EMPHASIS_TAGS = {"call": "b", "fault": "b", "note": "i"}
MONOSPACE = "font-family:var(--jp-code-font-family,monospace);font-size:.9em"


class Row(TypedDict):
    column: int | None  # None if the event spans all columns
    kind: str  # "call", "step", "return", "wait", "fault", or "note"
    text: str
    outcome: str


class SideBySide(TypedDict):
    setup: str  # a summary of the starting state
    columns: list[str]
    rows: list[Row]
    table: list[list[str]]  # its first row is the header
    wrong: list[int]  # the rows of `table` to highlight


def bounded(view: SideBySide) -> SideBySide:
    """Truncate a view to a size that can be saved and shown. A long run keeps its first and last rows."""
    rows = view["rows"]
    if len(rows) > ROWS_MAX + 1:  # the note takes a row too
        text = ngettext("{n} step omitted", "{n} steps omitted", len(rows) - ROWS_MAX)
        half = ROWS_MAX // 2
        rows = [*rows[:half], Row(column=None, kind="note", text=text, outcome=""), *rows[-half:]]
    return {
        **view,
        "setup": printable(view["setup"]),
        "rows": [{**row, "text": _truncate(row["text"]), "outcome": _truncate(row["outcome"])} for row in rows],
        "table": [[_truncate(cell) for cell in row] for row in view["table"]],
    }


def _truncate(text: str) -> str:
    # Slice first, so that collapsing the whitespace of a huge string stays cheap.
    line = " ".join(text[: 20 * CELL_CHARS_MAX].split())
    return printable(shorten(line, CELL_CHARS_MAX))


def printable(text: str) -> str:
    """Replace control characters, which a terminal would interpret, with U+FFFD."""
    return "".join(char if char.isprintable() or char == "\xa0" else "\ufffd" for char in text)


def side_by_side_text(view: SideBySide) -> str:
    column_count = max(1, len(view["columns"]))
    width = (TEXT_WIDTH - len(" | ") * (column_count - 1)) // column_count
    lines = [*textwrap.wrap(view["setup"], TEXT_WIDTH), ""] if view["setup"] else []
    for row, needs_header in _with_headers(view):
        if needs_header:
            lines.append(" | ".join(title.ljust(width) for title in view["columns"]))
            lines.append("-+-".join(["-" * width] * column_count))
        if row["column"] is None:
            lines += _wrap_row(row, TEXT_WIDTH)
        else:
            for line in _wrap_row(row, width):
                cells = [line if column == row["column"] else "" for column in range(column_count)]
                lines.append(" | ".join(cell.ljust(width) for cell in cells))
    if view["table"]:
        name_width, *widths = (max(map(len, column)) for column in zip(*view["table"], strict=True))
        lines.append("")
        for index, (name, *values) in enumerate(view["table"]):
            mark = html_tags.FAILED.sign if index in view["wrong"] else ""
            lines.append("  ".join([name.ljust(name_width), *map(str.rjust, values, widths), mark]))
    return "\n".join(line.rstrip() for line in lines)


def _wrap_row(row: Row, width: int) -> list[str]:
    indent = "" if row["kind"] in ("call", "return", "note") else "  "
    text = f"!! {row['text']}" if row["kind"] == "fault" else row["text"]
    outcome = f"→ {row['outcome']}" if row["outcome"] else ""
    wrap = partial(textwrap.wrap, width=width, subsequent_indent=indent + "  ", break_on_hyphens=False)
    if len(indent + text + outcome) < width:
        return wrap(f"{text} {outcome}", initial_indent=indent)
    return wrap(text, initial_indent=indent) + wrap(outcome, initial_indent=indent + "  ")


def _with_headers(view: SideBySide) -> Iterator[tuple[Row, bool]]:
    """Yield each row, and whether the column headers go above it."""
    for spans_all, rows in itertools.groupby(view["rows"], lambda row: row["column"] is None):
        for index, row in enumerate(rows):
            yield row, index == 0 and not spans_all


def side_by_side_html(view: SideBySide) -> str:
    count = max(1, len(view["columns"]))
    header = [tag("th", title, style=f"{CELL};border-bottom:1px solid {BORDER}") for title in view["columns"]]
    empty = tag("td", style=f"border-left:1px solid {BORDER}")
    steps = []
    for row, needs_header in _with_headers(view):
        if needs_header:
            steps.append(header)
        if row["column"] is None:
            steps.append([_event_cell(row, span=count)])
        else:
            steps.append([_event_cell(row, span=1) if column == row["column"] else empty for column in range(count)])

    parts = [html_tags.paragraph(view["setup"])] if view["setup"] else []
    if steps:
        parts.append(_table(steps, f"width:100%;min-width:{13 * count}em;max-width:76em;table-layout:fixed"))
    if view["table"]:
        values = [_value_cells(view, index) for index in range(len(view["table"]))]
        parts.append(_table(values, "table-layout:auto;font-size:.9em"))
    return str(html_tags.join(parts))


def _table(rows: list[list[Markup]], style: str) -> Markup:
    body = [tag("tr", cells, style="background:none") for cells in rows]
    return html_tags.table(body, class_="fl-side-by-side", style=f"{TABLE};{style}")


def _event_cell(row: Row, span: int) -> Markup:
    kind = row["kind"]
    content = [tag(_EMPHASIS_TAGS[kind], row["text"]) if kind in _EMPHASIS_TAGS else row["text"]]
    if row["outcome"]:
        content += [" ", tag("span", "→ ", row["outcome"], style="display:inline-block;opacity:.8")]
    font = "" if kind == "note" else MONOSPACE
    style = f"{CELL};border-left:1px solid {BORDER};background:{BACKGROUNDS.get(kind, 'none')};{font}"
    return tag("td", content, colspan=span, style=style)


def _value_cells(view: SideBySide, index: int) -> list[Markup]:
    if index == 0:
        cell_tag, style = "th", "font-weight:400;overflow-wrap:normal"
    else:
        # JupyterLab lets cells wrap, which could separate a minus sign from its amount.
        cell_tag, style = "td", "white-space:nowrap"
    background, mark = (RED, html_tags.FAILED.sign) if index in view["wrong"] else ("none", "")
    style += f";padding:.15em .35em;border-bottom:1px solid {BORDER};background:{background}"
    name, *values = [*view["table"][index], mark]
    cells = [tag(cell_tag, value, style=f"{style};text-align:right") for value in values]
    return [tag(cell_tag, name, style=f"{style};text-align:left"), *cells]
