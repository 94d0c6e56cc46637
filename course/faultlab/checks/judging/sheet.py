"""A sheet of results: what was promised, what came of it, and how it adds up; as a table in a notebook, and as text."""

from __future__ import annotations

import html
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, TypeVar

from faultlab.checks.judging.schema import ValidationError
from faultlab.i18n import N_, _
from faultlab.markup import scrollable

Found = TypeVar("Found")

GREEN, VERMILLION = "#009E73", "#D55E00"


@dataclass(frozen=True)
class Row:
    """`cells` from left to right. `met` is None where nothing is promised; `why` is the arithmetic, in small
    letters."""

    cells: Sequence[str]
    met: bool | None = None
    why: str = ""

    def __bool__(self) -> bool:
        return self.met is None or bool(self.met)

    @property
    def sign(self) -> str:
        return "" if self.met is None else "✓" if self.met else "✗"


@dataclass(frozen=True)
class Sheet:
    """One table, with a title and a last line."""

    title: str
    columns: Sequence[str]
    rows: Sequence[Row] = ()
    last: str = ""

    def __bool__(self) -> bool:
        """False if a row isn't met, or if the title's sign reports a problem (✗) or a missing answer (○)."""
        return not self.title.startswith(("✗", "○")) and all(self.rows)

    def __str__(self) -> str:
        lines = [self.title, "  ".join(self.columns)] if self.rows else [self.title]
        lines += [
            f"{row.sign or ' '} {' · '.join(row.cells)}" + (f"  ({row.why})" if row.why else "") for row in self.rows
        ]
        return "\n".join([*lines, *([self.last] if self.last else [])])

    def to_html(self) -> str:
        """The table for a notebook; all of it is text, and two prices are no formula."""
        head = "".join(f'<th style="text-align:left">{html.escape(column)}</th>' for column in ("", *self.columns))
        body = "".join(map(_html, self.rows))
        table = scrollable(f"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>") if self.rows else ""
        last = f"<p>{html.escape(self.last)}</p>" if self.last else ""
        return f'<div class="mathjax_ignore"><p><b>{html.escape(self.title)}</b></p>{table}{last}</div>'


@dataclass(frozen=True)
class Report:
    """Several sheets under each other, shown by Jupyter as tables and by `print` as text."""

    sheets: Sequence[Sheet] = field(default_factory=list)

    def __bool__(self) -> bool:
        return all(self.sheets)

    def __str__(self) -> str:
        return "\n\n".join(map(str, self.sheets))

    def _repr_mimebundle_(self, **kwargs: Any) -> dict[str, str]:
        return {"text/plain": str(self), "text/html": "".join(sheet.to_html() for sheet in self.sheets)}


def report_of(
    data: Any,
    read_in: Callable[[Any], Found | None],
    sheets: Callable[[Found], Sequence[Sheet]],
    nothing: str = N_("no plan yet"),
) -> Report:
    """What `sheets` has to say of a learner's data; one line where they cannot be read or where nothing stands yet."""
    try:
        found = read_in(data)
    except ValidationError as wrong:
        return Report([Sheet(f"✗ {wrong}", ())])
    return Report([Sheet(f"○ {_(nothing)}", ())] if found is None else sheets(found))


def _html(row: Row) -> str:
    colour = "inherit" if row.met is None else GREEN if row.met else VERMILLION
    sign = f'<td style="color:{colour};font-weight:bold">{row.sign}</td>'
    cells = "".join(f'<td style="text-align:left">{html.escape(cell)}</td>' for cell in row.cells)
    why = f'<br><small style="opacity:.75">{html.escape(row.why)}</small>' if row.why else ""
    return f"<tr>{sign}{cells[: -len('</td>')]}{why}</td></tr>"
