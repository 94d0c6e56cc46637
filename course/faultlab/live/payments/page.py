"""Lay out a payment drill's summary as HTML or plain text."""

import textwrap
from collections.abc import Sequence

from markupsafe import Markup

from faultlab import html_tags
from faultlab.console import escape_controls
from faultlab.html_tags import tag
from faultlab.i18n import _
from faultlab.live.payments.chart import timeline
from faultlab.live.payments.runs import Run
from faultlab.live.payments.summary import FAILED, LOSS, PASSED, Summary, Table, Value

COLORS = {PASSED: html_tags.GREEN, FAILED: html_tags.VERMILLION, LOSS: html_tags.DARK_ORANGE}
CELL = "padding:.25em .6em;border:0;border-bottom:1px solid #8884;background:none;max-width:none;white-space:normal"
TEXT_WIDTH = 100


def as_html(summary: Summary, runs: Sequence[Run]) -> str:
    parts = [tag("div", _value_html(summary.verdict), style="font-weight:600;font-size:1.1em")]
    if runs:
        audit, performance = summary.tables
        caption = _paragraph(Value(_("Completed requests per second. Dashed lines mark the kills.")))
        definitions = [_paragraph(Value(text)) for text in summary.definitions]
        parts += [
            _paragraph(Value(summary.introduction)),
            _table_html(audit, summary.columns),
            *map(_paragraph, summary.notes),
            tag("div", caption, Markup(timeline(runs)), style="break-inside:avoid;margin-top:1.2em"),
            _table_html(performance, summary.columns),
            tag("div", definitions, style="font-size:.85em;opacity:.85"),
        ]
    style = "max-width:820px;line-height:1.4;overflow-wrap:break-word"
    return str(html_tags.card(COLORS[summary.verdict.sign], parts, class_="fl-drill", style=style))


def _value_html(value: Value) -> Markup:
    # JupyterLab reads the text between two dollar signs as math, unless they're in separate elements.
    text = html_tags.with_code(escape_controls(value.text)).replace("$", tag("span", "$"))
    if not value.sign:
        return text
    return html_tags.join(tag("b", value.sign, style=f"color:{COLORS[value.sign]}"), "\N{NO-BREAK SPACE}", text)


def _paragraph(value: Value) -> Markup:
    return tag("div", _value_html(value), style="margin:.5em 0")


def _table_html(table: Table, columns: Sequence[tuple[str, str]]) -> Markup:
    left, right = f"{CELL};text-align:left", f"{CELL};text-align:right"
    header = [tag("th", table.title, scope="col", style=f"{left};vertical-align:bottom")]
    for name, setup in columns:
        heading = _value_html(Value(name)) + tag("div", setup, style="font-weight:400;font-size:.85em")
        header.append(tag("th", heading, scope="col", style=f"{right};vertical-align:top;width:21%"))
    rows = []
    for label, cells in table.rows:
        heading = tag("th", label, scope="row", style=f"{left};font-weight:400")
        values = [tag("td", tag("br").join(map(_value_html, cell)), style=right) for cell in cells]
        rows.append(tag("tr", heading, values, style="background:none"))
    style = (
        "border-collapse:collapse;table-layout:auto;width:100%;min-width:560px;margin:.6em 0;font-size:.95em;"
        "color:inherit;font-variant-numeric:tabular-nums;break-inside:avoid"
    )
    return html_tags.table(rows, tag("tr", header, style="background:none"), style=style)


def as_text(summary: Summary) -> str:
    blocks = [_value_text(summary.verdict)]
    blocks += [_table_text(table, summary.columns) for table in summary.tables]
    blocks += [textwrap.fill(_value_text(note), TEXT_WIDTH) for note in summary.notes]
    blocks += [textwrap.fill(definition, TEXT_WIDTH) for definition in summary.definitions]
    return escape_controls("\n\n".join(blocks))


def _table_text(table: Table, columns: Sequence[tuple[str, str]]) -> str:
    # To keep the columns narrow, a setup such as "async replication, lagging standby" takes two lines.
    setups = [setup.partition(", ") for _name, setup in columns]
    rows = [
        [table.title, *(name for name, _setup in columns)],
        ["", *(replication for replication, _comma, _detail in setups)],
        ["", *(detail for _replication, _comma, detail in setups)],
    ]
    for label, cells in table.rows:
        rows.append([label, *(" ".join(map(_value_text, cell)) for cell in cells)])
    label_width, *widths = (max(map(len, column)) for column in zip(*rows, strict=True))
    lines = ["  ".join([label.ljust(label_width), *map(str.rjust, cells, widths)]) for label, *cells in rows]
    return "\n".join(line for line in lines if line.strip())


def _value_text(value: Value) -> str:
    return f"{value.sign} {value.text}".strip()
