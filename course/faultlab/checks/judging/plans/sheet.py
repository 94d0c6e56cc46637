"""Reports on a learner's plan: tables of requirements and results, as HTML in a notebook and as text elsewhere."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, TypeVar

from markupsafe import Markup

from faultlab import html_tags
from faultlab.checks.judging.schema import ValidationError
from faultlab.html_tags import tag
from faultlab.i18n import N_, _

Found = TypeVar("Found")  # a parsed plan


@dataclass(frozen=True)
class Row:
    cells: Sequence[str]
    met: bool | None = None  # None if the row isn't a requirement
    why: str = ""  # explains the result in small print

    def __bool__(self) -> bool:
        return self.met is None or bool(self.met)

    @property
    def sign(self) -> str:
        return "" if self.met is None else html_tags.status_of(self.met).sign


@dataclass(frozen=True)
class Sheet:
    """A titled table with an optional `last` line, or just a title that reports a problem or a missing answer.

    A sheet is true if it reports neither, and every requirement in it is met."""

    title: str
    columns: Sequence[str]
    rows: Sequence[Row] = ()
    last: str = ""
    _status: html_tags.Status | None = field(default=None, repr=False, kw_only=True)

    @classmethod
    def _problem(cls, text: str) -> "Sheet":
        return cls(f"{html_tags.FAILED.sign} {text}", (), _status=html_tags.FAILED)

    @classmethod
    def _blank(cls, text: str) -> "Sheet":
        return cls(f"{html_tags.BLANK.sign} {text}", (), _status=html_tags.BLANK)

    def __bool__(self) -> bool:
        return self._status not in (html_tags.FAILED, html_tags.BLANK) and all(self.rows)

    def __str__(self) -> str:
        lines = [self.title]
        if self.rows:
            lines.append("  ".join(self.columns))
        for row in self.rows:
            line = f"{row.sign or ' '} {' · '.join(row.cells)}"
            lines.append(f"{line}  ({row.why})" if row.why else line)
        if self.last:
            lines.append(self.last)
        return "\n".join(lines)

    def to_html(self) -> str:
        parts = [tag("p", tag("b", self.title))]
        if self.rows:
            parts.append(html_tags.table(map(_row_html, self.rows), header=html_tags.row(["", *self.columns], "th")))
        if self.last:
            parts.append(tag("p", self.last))
        return str(html_tags.without_math(parts))


@dataclass(frozen=True)
class Report:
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
    """Report on `data` with `sheets`. If `read_in` rejects it, show why; if it returns None, show `nothing`."""
    try:
        parsed = read_in(data)
    except ValidationError as error:
        return Report([Sheet._problem(str(error))])
    if parsed is None:
        return Report([Sheet._blank(_(nothing))])
    return Report(sheets(parsed))


def _row_html(row: Row) -> Markup:
    cells = ["", *row.cells]
    if row.met is not None:
        cells[0] = tag("b", row.sign, style=f"color:{html_tags.status_of(row.met).color}")
    if row.why:
        cells[-1] = html_tags.join(cells[-1], tag("br"), tag("small", row.why, style="opacity:.75"))
    return html_tags.row(cells)
