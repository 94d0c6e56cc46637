"""Shows overlapping requests side by side, one column each, followed by a table of expected and actual values."""

from __future__ import annotations

import html
import itertools
import textwrap
from collections.abc import Iterator, Sequence
from typing import TypedDict

from faultlab.i18n import ngettext
from faultlab.markup import scrollable

ROWS_MAX, CELL_CHARS_MAX = 80, 400
TEXT_WIDTH = 100
# Translucent, so that the page's own text color stays readable in light and dark themes.
BORDER, SHADE, RED, AMBER = "#8885", "#8882", "#D55E0033", "#E69F0033"
BACKGROUNDS = {"call": SHADE, "return": SHADE, "wait": AMBER, "fault": RED}
CELL = (
    "text-align:left;vertical-align:top;padding:.15em .6em;white-space:pre-wrap;overflow-wrap:anywhere;max-width:none"
)
TABLE = "border-collapse:collapse;margin:.4em 0;font-size:inherit;color:inherit;line-height:1.35"
MONOSPACE = "font-family:var(--jp-code-font-family,monospace);font-size:.9em"


class Row(TypedDict):
    """One event. `column` is None if it spans all columns. `kind` is call, step, return, wait, fault, or note."""

    column: int | None
    kind: str
    text: str
    outcome: str


class SideBySide(TypedDict):
    """`setup` summarizes the starting state. `table` starts with its header. `wrong` lists rows to highlight."""

    setup: str
    columns: list[str]
    rows: list[Row]
    table: list[list[str]]
    wrong: list[int]


def bounded(view: SideBySide) -> SideBySide:
    """The view cut to a size that can be saved and shown. A long run keeps its start and its end."""
    rows, half = view["rows"], ROWS_MAX // 2
    if len(rows) > ROWS_MAX + 1:
        text = ngettext("{n} step omitted", "{n} steps omitted", len(rows) - ROWS_MAX)
        rows = [*rows[:half], Row(column=None, kind="note", text=text, outcome=""), *rows[-half:]]
    return {
        **view,
        "setup": printable(view["setup"]),
        "rows": [{**row, "text": _cut(row["text"]), "outcome": _cut(row["outcome"])} for row in rows],
        "table": [[_cut(cell) for cell in row] for row in view["table"]],
    }


def _cut(text: str) -> str:
    line = " ".join(text[: 20 * CELL_CHARS_MAX].split())
    return printable(line if len(line) <= CELL_CHARS_MAX else f"{line[:CELL_CHARS_MAX]}…")


def printable(text: str) -> str:
    """The text without control characters, which a terminal would interpret."""
    return "".join(char if char.isprintable() or char == "\xa0" else "\ufffd" for char in text)


def side_by_side_text(view: SideBySide) -> str:
    count = max(1, len(view["columns"]))
    width = (TEXT_WIDTH - 3 * (count - 1)) // count
    lines = [*textwrap.wrap(view["setup"], TEXT_WIDTH), ""] if view["setup"] else []
    for row, starts_columns in _with_headers(view):
        if starts_columns:
            lines.append(" | ".join(title.ljust(width) for title in view["columns"]))
            lines.append("-+-".join(["-" * width] * count))
        if row["column"] is None:
            lines += _wrapped(row, TEXT_WIDTH)
        else:
            for line in _wrapped(row, width):
                lines.append(" | ".join((line if i == row["column"] else "").ljust(width) for i in range(count)))
    if view["table"]:
        first, *widths = (max(map(len, column)) for column in zip(*view["table"], strict=True))
        lines.append("")
        for index, (name, *values) in enumerate(view["table"]):
            cells = [name.ljust(first), *map(str.rjust, values, widths), "✗" if index in view["wrong"] else ""]
            lines.append("  ".join(cells))
    return "\n".join(line.rstrip() for line in lines)


def _wrapped(row: Row, width: int) -> list[str]:
    indent = "" if row["kind"] in ("call", "return", "note") else "  "
    text = ("!! " if row["kind"] == "fault" else "") + row["text"]
    outcome = f"→ {row['outcome']}" if row["outcome"] else ""
    parts = [f"{text} {outcome}"] if len(indent + text + outcome) < width else [text, outcome]
    return [
        line
        for index, part in enumerate(parts)
        for line in textwrap.wrap(
            part, width, initial_indent=indent + "  " * index, subsequent_indent=indent + "  ", break_on_hyphens=False
        )
    ]


def _with_headers(view: SideBySide) -> Iterator[tuple[Row, bool]]:
    """Each row, and whether the column headers go above it."""
    for is_wide, rows in itertools.groupby(view["rows"], lambda row: row["column"] is None):
        for index, row in enumerate(rows):
            yield row, index == 0 and not is_wide


def side_by_side_html(view: SideBySide) -> str:
    count, body = max(1, len(view["columns"])), []
    for row, starts_columns in _with_headers(view):
        if starts_columns:
            style = f"{CELL};border-bottom:1px solid {BORDER}"
            body.append("".join(f'<th style="{style}">{html.escape(title)}</th>' for title in view["columns"]))
        if row["column"] is None:
            body.append(_cell(row, count))
        else:
            empty = f'<td style="border-left:1px solid {BORDER}"></td>'
            body.append("".join(_cell(row, 1) if i == row["column"] else empty for i in range(count)))
    setup = f'<p style="margin:.4em 0">{html.escape(view["setup"])}</p>' if view["setup"] else ""
    values = [_values(cells, index == 0, index in view["wrong"]) for index, cells in enumerate(view["table"])]
    steps = _table(body, f"width:100%;min-width:{13 * count}em;max-width:76em;table-layout:fixed")
    return setup + steps + _table(values, "table-layout:auto;font-size:.9em")


def _table(rows: Sequence[str], style: str) -> str:
    body = "".join(f'<tr style="background:none">{row}</tr>' for row in rows)
    table = f'<table class="fl-side-by-side" style="{TABLE};{style}"><tbody>{body}</tbody></table>'
    return body and scrollable(table)


def _cell(row: Row, span: int) -> str:
    text, kind = html.escape(row["text"]), row["kind"]
    text = f"<b>{text}</b>" if kind in ("call", "fault") else f"<i>{text}</i>" if kind == "note" else text
    if row["outcome"]:
        text += f' <span style="display:inline-block;opacity:.8">→ {html.escape(row["outcome"])}</span>'
    style = f"{CELL};border-left:1px solid {BORDER};background:{BACKGROUNDS.get(kind, 'none')}"
    return f'<td colspan="{span}" style="{style};{"" if kind == "note" else MONOSPACE}">{text}</td>'


def _values(cells: Sequence[str], is_header: bool, is_wrong: bool) -> str:
    # JupyterLab lets cells wrap, whatever their table says, which would part a minus sign from its amount.
    tag, text = ("th", "font-weight:400;overflow-wrap:normal") if is_header else ("td", "white-space:nowrap")
    style = f"{text};padding:.15em .35em;border-bottom:1px solid {BORDER};background:{RED if is_wrong else 'none'}"
    return "".join(
        f'<{tag} style="{style};text-align:{"right" if index else "left"}">{html.escape(cell)}</{tag}>'
        for index, cell in enumerate([*cells, "✗" if is_wrong else ""])
    )
