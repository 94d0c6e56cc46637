"""Shows one simulated run of each strategy (exercise 3.1, task 1): every requirement next to its measured result.

The chart has up to two rows per region, reads and writes, and a column per interval of time. A bar's solid part is the
fraction of requests that reached a quorum, and its hollow part the fraction that was provisional or marked as stale. A
cross means that some failed. A gray band shows when the region is isolated.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from markupsafe import Markup

from faultlab import _html
from faultlab._html import tag
from faultlab.checks.exercises.cap import _strategy_review as review
from faultlab.checks.exercises.cap._strategy_rules import SINGLE_ORIGIN, TOO_MANY_REPLICAS
from faultlab.checks.exercises.cap.strategies import strategy_in
from faultlab.checks.exercises.cap.strategy_requirements import demanded, graded, measured
from faultlab.checks.judging.schema import ValidationError
from faultlab.checks.judging.scoring import Requirement
from faultlab.i18n import N_, _, number
from faultlab.models import cap_strategy as model
from faultlab.models.cap_strategy import EXAMPLE, KINDS, Finding, Kind, Operation, Result

ALL = {**KINDS, EXAMPLE.name: EXAMPLE}
COLUMNS = 60  # the number of time intervals in the chart
WIDTH_PX, NAME_PX, _MARGIN_PX = 760, 130, 10  # the chart's width, the labels on its left, and the margin on its right
ROW_PX, GAP_PX, AXIS_PX = 16, 8, 24  # the heights of a row, the gap between regions, and the time axis
SIZE = f"max-width:{WIDTH_PX}px;min-width:640px"  # any narrower, and the labels would be too small
_NOTICE = N_("This is a single run (seed {seed}). The checks use several seeds.")


@dataclass
class Entry:
    """The findings for one kind of data. `result` is None if its strategy is blank, or invalid (see `problem`)."""

    kind: Kind
    problem: str = ""
    result: Result | None = None
    found: list[Finding] = field(default_factory=list)
    _beyond_run: list[Requirement] = field(default_factory=list, repr=False)  # such as the ordinary month

    def __bool__(self) -> bool:
        return self.result is not None and all(self.found) and all(other.met for other in self._beyond_run)

    @property
    def _status(self) -> _html.Status:
        if self.result is None and not self.problem:
            return _html.BLANK
        return _html.status_of(bool(self))

    @property
    def sign(self) -> str:
        return self._status.sign

    @property
    def title(self) -> str:
        if self.result is None:
            return self.problem or _("{kind}: no strategy yet", kind=self.kind.name)
        are_met = [finding.met for finding in self.found] + [other.met for other in self._beyond_run]
        return _("{kind}: {n} of {all} requirements met", kind=self.kind.name, n=sum(are_met), all=len(are_met))


@dataclass
class Report:
    """An entry for each kind of data. As a condition, it's true only if every requirement is met."""

    seed: int
    entries: list[Entry]

    def __bool__(self) -> bool:
        return all(self.entries)

    def __str__(self) -> str:
        lines = [_(_NOTICE, seed=self.seed)]
        for entry in self.entries:
            lines.append(f"{entry.sign} {entry.title}")
            for finding in entry.found:
                sign = _html.status_of(finding.met).sign
                lines.append(f"    {sign} {demanded(entry.kind, finding)} [{measured(finding)}]")
            lines += [f"    {_html.status_of(other.met).sign} {other.text}" for other in entry._beyond_run]
        return "\n".join(lines)

    def to_html(self) -> str:
        """Return a card for each entry. A card starts out expanded if it failed or if it's the only one."""
        cards = [_card(entry, is_open=len(self.entries) == 1 or not entry) for entry in self.entries]
        return str(_html.without_math(tag("p", _(_NOTICE, seed=self.seed)), cards))

    def _repr_mimebundle_(self, **kwargs: Any) -> dict[str, str]:
        return {"text/plain": str(self), "text/html": self.to_html()}


def strategy_report(strategies: Any, *names: str, seed: int = 1) -> Report:
    """Simulate each strategy once, as in `strategy_report(CAP_STRATEGY, "trade", seed=7)`.

    `names` selects kinds of data, and defaults to all of them. An unknown name raises ValueError, but an invalid
    strategy appears in the report with its error."""
    unknown = [name for name in names if name not in ALL]
    if unknown:
        message = _("Unknown kind of data {name}. Choose from: {kinds}.", name=repr(unknown[0]), kinds=", ".join(ALL))
        raise ValueError(message)
    if not names:
        # With the worked example, show only the strategies that are filled in.
        filled = tuple(name for name in ALL if isinstance(strategies, dict) and strategies.get(name))
        names = filled if EXAMPLE.name in filled else tuple(KINDS)
    return Report(seed, [_simulate_entry(strategies, ALL[name], seed) for name in names])


def _simulate_entry(strategies: Any, kind: Kind, seed: int) -> Entry:
    if isinstance(strategies, dict):
        # Drop the other kinds of data, so that their errors appear only in their own entries.
        strategies = {name: entry for name, entry in strategies.items() if name not in ALL or name == kind.name}
    try:
        strategy = strategy_in(strategies, kind)
    except ValidationError as error:
        return Entry(kind, problem=str(error))
    if strategy is None:
        return Entry(kind)
    if kind is EXAMPLE:
        result = model.simulate(kind, strategy, seed)
        return Entry(kind, result=result, found=graded(result))
    if kind.name in SINGLE_ORIGIN and len(strategy.copies) > 1:
        return Entry(kind, problem=_(TOO_MANY_REPLICAS, kind=kind.name, n=len(strategy.copies)))
    kind = review.KINDS[kind.name]
    result = model.simulate(kind, strategy, seed)
    beyond_run = [item.requirement for item in review.beyond_run(kind, strategy)]
    return Entry(kind, result=result, found=review.findings(result), _beyond_run=beyond_run)


def _card(entry: Entry, is_open: bool) -> Markup:
    content = _html.join(tag("b", entry.sign), " ", entry.title)
    if entry.result is not None:
        content = _html.disclosure(content, _table(entry), _chart(entry.result), is_open=is_open)
    return _html.card(entry._status.color, content)


def _table(entry: Entry) -> Markup:
    style = "padding:.2em .8em .2em 0;white-space:normal"
    rows = []
    for finding in entry.found:
        cells = [_html.status_of(finding.met).sign, demanded(entry.kind, finding), measured(finding)]
        rows.append(_html.row(cells, style=style if finding.met else f"{style};font-weight:600"))
    for other in entry._beyond_run:
        cells = [_html.status_of(other.met).sign, other.text, ""]
        rows.append(_html.row(cells, style=style if other.met else f"{style};font-weight:600"))
    header = _html.row(["", _("requirement"), _("measured")], "th", style)
    return _html.table(rows, header, style="margin:.4em 0;font-size:13px")


def _chart(result: Result) -> Markup:
    rows = list(_rows(result))
    height = rows[-1].y + ROW_PX + AXIS_PX
    labels = {model.READ: _("reads"), model.WRITE: _("writes")}
    shapes = list(_partition_bands(result, rows))
    for row in rows:
        shapes.append(tag("text", row.region, ", ", labels[row.kind], x=4, y=row.y + ROW_PX - 4))
        shapes += _bars(result, row)
    shapes += _time_axis(result, y=height - AXIS_PX + 16)
    label = _("Request outcomes by region over time")
    chart = _html.image(label, WIDTH_PX, height, shapes, font_family="sans-serif", style=SIZE)
    legend = _("Solid bar: quorum reached. Hollow bar: served without a quorum. Cross: failed. Gray: region isolated.")
    return _html.scrollable(chart) + _html.paragraph(legend, style="font-size:12px")


class _Row(NamedTuple):
    """One region's reads or writes in the chart. `y` is the row's top edge."""

    region: str
    kind: str  # `READ` or `WRITE`
    operations: list[Operation]
    y: int


def _rows(result: Result) -> Iterator[_Row]:
    y = 2
    for region in result.kind.system.regions:
        for kind in (model.READ, model.WRITE):
            operations = [op for op in result.operations if op.region == region and op.kind == kind]
            if operations:
                yield _Row(region, kind, operations, y)
                y += ROW_PX
        y += GAP_PX


def _time_to_x(result: Result, at_s: float) -> float:
    return NAME_PX + (WIDTH_PX - NAME_PX - _MARGIN_PX) * at_s / result.kind.system.duration_s


def _partition_bands(result: Result, rows: list[_Row]) -> Iterator[Markup]:
    for partition in result.kind.system.cuts:
        left, right = _time_to_x(result, partition.from_s), _time_to_x(result, partition.to_s)
        for row in rows:
            if row.region in partition.away:
                yield tag("rect", x=left, y=row.y, width=right - left, height=ROW_PX, fill_opacity=0.16)


def _bars(result: Result, row: _Row) -> Iterator[Markup]:
    """Draw a stacked bar for each time interval, with a cross above it if any request failed."""
    interval_s = result.kind.system.duration_s / COLUMNS
    columns: dict[int, list[Operation]] = {}
    for op in row.operations:
        columns.setdefault(min(COLUMNS - 1, int(op.start_s / interval_s)), []).append(op)
    width = _time_to_x(result, interval_s) - _time_to_x(result, 0) - 2
    full_height = ROW_PX - 3
    bottom = row.y + ROW_PX - 1
    for column, ops in sorted(columns.items()):
        x = _time_to_x(result, column * interval_s) + 1
        solid_px = sum(op.is_whole for op in ops) / len(ops) * full_height
        hollow_px = sum(op.outcome == model.ANSWERED and not op.is_whole for op in ops) / len(ops) * full_height
        top = bottom - solid_px - hollow_px
        if solid_px:
            yield tag("rect", x=x, y=bottom - solid_px, width=width, height=solid_px, fill_opacity=0.7)
        if hollow_px:
            # Inset by half of the outline's width.
            inset = {"x": x + 0.5, "y": top + 0.5, "width": width - 1, "height": max(0.5, hollow_px - 1)}
            yield tag("rect", **inset, fill="none", stroke="currentColor")
        if any(op.outcome != model.ANSWERED for op in ops):
            center_x, center_y = x + width / 2, (row.y + 2 + top) / 2
            cross = f"M{center_x - 3:.1f} {center_y - 3:.1f}l6 6m0 -6l-6 6"  # two diagonals of a 6 px square
            yield tag("path", d=cross, stroke=_html.FAILED.color, stroke_width=1.5, fill="none")


def _time_axis(result: Result, y: float) -> Iterator[Markup]:
    """Label the start and end of the run and of each partition."""
    system = result.kind.system
    edges_s = [at_s for partition in system.cuts for at_s in (partition.from_s, partition.to_s)]
    for at_s in sorted({0.0, system.duration_s, *edges_s}):
        anchor = "end" if at_s == system.duration_s else "middle"
        yield tag("text", number(at_s), x=_time_to_x(result, at_s), y=y, text_anchor=anchor)
    yield tag("text", _("time, s"), x=4, y=y)
