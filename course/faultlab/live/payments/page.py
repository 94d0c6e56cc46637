"""Lays out a drill's summary as HTML or plain text.

The HTML inherits its text color and has no background, so it works in any theme. Signs carry the meaning in print.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Sequence
from html import escape

from faultlab.console import escape_controls
from faultlab.i18n import _
from faultlab.live.payments.chart import timeline
from faultlab.live.payments.runs import Run
from faultlab.live.payments.summary import FAILED, LOSS, PASSED, Summary, Table, Value
from faultlab.markup import scrollable

COLORS = {PASSED: "#009E73", FAILED: "#D55E00", LOSS: "#B87F00"}
CELL = "padding:.25em .6em;border:0;border-bottom:1px solid #8884;background:none;max-width:none;white-space:normal"
ROW = '<tr style="background:none">'
TEXT_WIDTH = 100


def as_html(summary: Summary, runs: Sequence[Run]) -> str:
    parts = [f'<div style="font-weight:600;font-size:1.1em">{_value(summary.verdict)}</div>']
    if runs:
        audit, speed = (_table(table, summary.columns) for table in summary.tables)
        caption = _("Completed requests per second. Dashed lines mark the kills.")
        definitions = "".join(_paragraph(Value(text)) for text in summary.definitions)
        parts += [
            _paragraph(Value(summary.introduction)),
            audit,
            *map(_paragraph, summary.notes),
            f'<div style="break-inside:avoid;margin-top:1.2em">{_paragraph(Value(caption))}{timeline(runs)}</div>',
            speed,
            f'<div style="font-size:.85em;opacity:.85">{definitions}</div>',
        ]
    return (
        '<div class="fl-drill mathjax_ignore" style="padding:.4em .9em;margin:.4em 0;max-width:820px;line-height:1.4;'
        f'overflow-wrap:break-word;border-left:4px solid {COLORS[summary.verdict.sign]}">{"".join(parts)}</div>'
    )


def _value(value: Value) -> str:
    # JupyterLab reads the text between two dollar signs as math, unless they're in separate elements.
    text = escape(escape_controls(value.text)).replace("$", "<span>$</span>")
    text = re.sub("`([^`]+)`", r"<code>\1</code>", text)
    return f'<b style="color:{COLORS[value.sign]}">{value.sign}</b>&nbsp;{text}' if value.sign else text


def _paragraph(value: Value) -> str:
    return f'<div style="margin:.5em 0">{_value(value)}</div>'


def _table(table: Table, columns: Sequence[tuple[str, str]]) -> str:
    left, right = f'style="{CELL};text-align:left', f'style="{CELL};text-align:right'
    head = f'<th scope="col" {left};vertical-align:bottom">{escape(table.title)}</th>' + "".join(
        f'<th scope="col" {right};vertical-align:top;width:21%">{_value(Value(name))}'
        f'<div style="font-weight:400;font-size:.85em">{escape(setup)}</div></th>'
        for name, setup in columns
    )
    body = "".join(
        f'{ROW}<th scope="row" {left};font-weight:400">{escape(label)}</th>'
        + "".join(f'<td {right}">{"<br>".join(map(_value, cell))}</td>' for cell in cells)
        + "</tr>"
        for label, cells in table.rows
    )
    return scrollable(
        '<table style="border-collapse:collapse;table-layout:auto;'
        "width:100%;min-width:560px;margin:.6em 0;font-size:.95em;color:inherit;font-variant-numeric:tabular-nums"
        f'"><thead>{ROW}{head}</tr></thead><tbody>{body}</tbody></table>',
        "break-inside:avoid",
    )


def as_text(summary: Summary) -> str:
    blocks = [_plain(summary.verdict)]
    for table in summary.tables:
        rows = [[table.title, *(name for name, _setup in summary.columns)]]
        for part in range(2):
            rows.append(["", *(setup.partition(", ")[2 * part] for _name, setup in summary.columns)])
        rows += [[label, *(" ".join(map(_plain, cell)) for cell in cells)] for label, cells in table.rows]
        first, *widths = (max(map(len, column)) for column in zip(*rows, strict=True))
        lines = ("  ".join([label.ljust(first), *map(str.rjust, cells, widths)]) for label, *cells in rows)
        blocks.append("\n".join(line for line in lines if line.strip()))
    blocks += [textwrap.fill(text, TEXT_WIDTH) for text in (*map(_plain, summary.notes), *summary.definitions)]
    return escape_controls("\n\n".join(blocks))


def _plain(value: Value) -> str:
    return f"{value.sign} {value.text}".strip()
