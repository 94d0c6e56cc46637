"""Draws the learner's `ARCHITECTURE` as an SVG diagram.

Each component is a card that lists its callees and the data it sends them, with a wire from each entry to the callee.
Regions are frames, and security boundaries are dashed frames inside them. `architecture_rows.py` arranges the cards,
`wiring.py` routes the wires, and this module turns both into pixels.

The SVG is self-contained and inherits the text color, so it works in light and dark themes, in reports, and in print.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Any

from markupsafe import Markup

from faultlab import html_tags
from faultlab.checks.exercises.bank.diagram.architecture_rows import COLUMNS, Row, place
from faultlab.checks.exercises.bank.diagram.lettering import FONT, clipped, line_svg, width_px, wrap
from faultlab.checks.exercises.bank.diagram.wiring import Place, Run, Street, Wire, Wiring
from faultlab.checks.exercises.bank.documents import rules
from faultlab.checks.exercises.bank.documents.rules import CHANNEL, OUTSIDE, REGIONS, SERVICE, STORE, Part
from faultlab.checks.judging.plans.sheet import Report, Sheet
from faultlab.checks.judging.schema import ValidationError
from faultlab.html_tags import tag
from faultlab.i18n import _

# All sizes are in pixels.
WIDTH = 848
LEAST = 680  # in a narrower window, the diagram scrolls instead of shrinking
COLUMN_MIN = 90.0  # if the wires leave less than this for a column, the diagram gets wider
NAME, TEXT = 13.5, 12.0  # font sizes
LINE, PAD = 15.0, 9.0  # a card's line height and padding
LANE = 7.0  # between parallel wires
FRAME, LABEL = 7.0, 20.0  # a frame's padding, and the height of its label
ARROW = 9.0
_ICON, _LOCK_INDENT, _CALL_INDENT = 13, 15, 14  # an icon's width, and the indents after a lock and a color swatch

# Each has a contrast of at least 3:1 against both white and JupyterLab's dark background.
COLOURS = ("#0072B2", "#D55E00", "#009E73", "#B5619A", "#A87900", "#808080")
ICONS = {
    CHANNEL: '<rect x="2.5" y=".5" width="8" height="12" rx="1.5"/><path d="M5.5 10.5h2"/>',
    SERVICE: '<path d="M6.5 .5 12 3.6v5.8L6.5 12.5 1 9.4V3.6z"/>',
    STORE: '<ellipse cx="6.5" cy="2.8" rx="5" ry="2.2"/><path d="M1.5 2.8v7.4c0 1.2 2.2 2.2 5 2.2s5-1 5-2.2V2.8"/>',
    OUTSIDE: '<circle cx="6.5" cy="6.5" r="6"/><ellipse cx="6.5" cy="6.5" rx="2.7" ry="6"/><path d="M.5 6.5h12"/>',
}
FRAMES = {
    True: 'stroke-opacity=".7" stroke-width="1.5"',  # a region
    False: 'stroke-opacity=".55" stroke-dasharray="6 4"',  # a security boundary
}
LOCK = '<path d="M3 5.5V3.8a2.5 2.5 0 0 1 5 0v1.7M1.8 5.5h7.4v5.7H1.8z"/>'


@dataclass(frozen=True)
class Card:
    lines: Sequence[str]  # SVG elements, relative to the card's top left corner
    height: float
    ports: Mapping[str, float]  # the height at which each callee's wire starts


def write(part: Part, width: float, colours: Mapping[str, str]) -> Card:
    """Lay out a card's text. `colours` has the color of the wires to each callee."""
    text_width = width - 2 * PAD
    lines = []
    y = PAD + 11  # the baseline of the next line
    for line in wrap(part.name, NAME, text_width - _ICON - 5, bold=True):
        lines.append(line_svg(line, PAD, y, NAME, bold=True))
        y += LINE + 2
    lines.append(_icon(ICONS[part.kind], width - PAD - _ICON, PAD - 1))
    for line in wrap(part.what, TEXT, text_width):
        lines.append(line_svg(line, PAD, y, TEXT))
        y += LINE
    if part.encryption:
        lines.append(_icon(LOCK, PAD, y - 10))
        for line in wrap(part.encryption, TEXT, text_width - _LOCK_INDENT):
            lines.append(line_svg(line, PAD + _LOCK_INDENT, y, TEXT, soft=True))
            y += LINE
    ports = {}
    for callee, flow in part.calls.items():
        if callee not in colours:
            continue
        ports[callee] = y
        y += 4
        lines.append(f'<rect x="{PAD}" y="{y - 8:.1f}" width="8" height="8" rx="1.5" fill="{colours[callee]}"/>')
        name = f"{callee}: " if flow else callee
        bold_extra = 0.07 * width_px(name, TEXT)  # the name is bold, but `wrap` measures it as regular text
        for index, line in enumerate(wrap(f"{name}{flow}", TEXT, text_width - _CALL_INDENT - bold_extra)):
            x = PAD + _CALL_INDENT
            if index == 0 and line.startswith(name.strip()):
                lines.append(line_svg(name.strip(), x, y, TEXT, bold=True))
                x += width_px(name, TEXT, bold=True)
                line = line[len(name) :]
            if line:
                lines.append(line_svg(line, x, y, TEXT))
            y += LINE
    return Card(lines, y - LINE + PAD, ports)


def _icon(path: str, x: float, y: float) -> str:
    return f'<g transform="translate({x:.1f} {y:.1f})" fill="none" stroke="currentColor" stroke-width="1.1">{path}</g>'


class Drawing:
    """Lays out these components and renders them. The result is in `svg`."""

    def __init__(self, parts: Sequence[Part]) -> None:
        self.plan = place(parts)
        self.places = self.plan.places
        calls = [(part.name, callee) for part in parts for callee in part.calls]
        wires = [(caller, callee) for caller, callee in calls if callee in self.places and callee != caller]
        self.wiring = Wiring(self.places, wires, COLUMNS)
        self.colours = self._pick_colors()
        self._lay_out_columns()
        self.cards: dict[str, Card] = {}
        for row in self.plan.rows:
            for part, where in row.cards:
                self.cards[part.name] = write(part, self._right(where) - self._left(where), self.colours)
        self._lay_out_rows()
        self.svg = self._svg(parts)

    def _pick_colors(self) -> dict[str, str]:
        """Pick a color for the wires to each callee: the one that's least used in the cards and streets they touch."""
        touched: dict[str, set[Street | str]] = {}
        for (caller, callee), runs in self.wiring.runs.items():
            touched.setdefault(callee, set()).update([caller, *(run.street for run in runs)])
        colors: dict[str, str] = {}
        for name in sorted(touched, key=lambda name: -len(touched[name])):
            nearby = [color for other, color in colors.items() for _shared in touched[name] & touched[other]]
            colors[name] = min(COLOURS, key=lambda color: (nearby.count(color), list(colors.values()).count(color)))
        return colors

    def _lay_out_columns(self) -> None:
        """Compute the `column` width, and the left edge of each vertical street (`streets`) and column (`starts`)."""
        margins = [2 * FRAME + 8.0, *[8.0] * (COLUMNS - 1), 2 * FRAME + 6.0]
        if self.plan.west < COLUMNS:
            margins[self.plan.west] += 4 * FRAME + 8  # two frames end in this street, and two begin
        lanes = [LANE * self.wiring.lane_count(Street(upright=True, number=n)) for n in range(COLUMNS + 1)]
        widths = [margin + lanes_px + 4 for margin, lanes_px in zip(margins, lanes, strict=True)]
        self.width = max(WIDTH, sum(widths) + COLUMNS * COLUMN_MIN)
        self.column = (self.width - sum(widths)) / COLUMNS
        self.streets = [sum(widths[:n]) + n * self.column for n in range(COLUMNS + 1)]
        self.starts = [street + width for street, width in zip(self.streets, widths, strict=True)]

    def _left(self, where: Place) -> float:
        return self.starts[where.first]

    def _right(self, where: Place) -> float:
        return self.starts[where.last] + self.column

    def _is_west(self, where: Place) -> bool:
        return where.first >= self.plan.west

    def _lay_out_rows(self) -> None:
        """Compute the top of each row's street (`lanes_y`) and cards (`tops`), and the frames around the rows."""
        self.lanes_y: list[float] = []
        self.tops: list[float] = []
        self.frames: list[tuple[str | None, float, float]] = []  # (a boundary's name or None for a region, top, bottom)
        y = 0.0
        for is_ours, section in groupby(self.plan.rows, key=lambda row: row.ours):
            region_top = y + FRAME
            if is_ours:
                y = region_top + LABEL + 2
            elif self.frames:  # leave a gap below the regions
                y += FRAME
            for band, rows in groupby(section, key=lambda row: row.band):
                band_top = y
                y += LABEL
                for row in rows:
                    y = self._add_row(row, y)
                if is_ours:
                    self.frames.append((band, band_top, y + FRAME))
                    y += 2 * FRAME
            if is_ours:
                self.frames.append((None, region_top, y))
        self.height = y + 2

    def _add_row(self, row: Row, y: float) -> float:
        """Place a row's street and cards below `y`, and return the row's bottom edge."""
        lanes = self.wiring.lane_count(Street(upright=False, number=len(self.tops)))
        street_height = LANE * lanes + ARROW + 3 if lanes else 6
        self.lanes_y.append(y + 4)
        self.tops.append(self.lanes_y[-1] + street_height)
        height = max(self.cards[part.name].height for part, _place in row.cards)
        if row.twins:
            height = max(height, self._twins_offset(row) + self._twins_height(row))
        return self.tops[-1] + height

    def _twins_offset(self, row: Row) -> float:
        """Return how far below the top of the row its twins' box starts. It goes under the second region's cards."""
        west = [self.cards[part.name].height for part, where in row.cards if self._is_west(where)]
        return max(west) + 8 if west else 0

    def _twins_height(self, row: Row) -> float:
        return 2 * PAD + LINE * len(self._twins_lines(row)) - 3

    def _twins_lines(self, row: Row) -> list[str]:
        text_width = self.starts[COLUMNS - 1] + self.column - self.starts[self.plan.west] - 2 * PAD
        return wrap(_("Also in this region: {names}", names=", ".join(row.twins)), TEXT, text_width)

    def _svg(self, parts: Sequence[Part]) -> str:
        label = _("Architecture: {names}", names=", ".join(part.name for part in parts))
        shapes = [
            *self._frames(),
            *self._wires(),
            *(self._card(part, where, row) for row in self.plan.rows for part, where in row.cards),
            *(self._twins_box(index, row) for index, row in enumerate(self.plan.rows) if row.twins),
        ]
        attributes = {"xmlns": html_tags.SVG_NAMESPACE, "font_family": FONT, "style": "max-width:1000px;display:block"}
        return str(html_tags.image(label, self.width, self.height, map(Markup, shapes), **attributes))

    def _frames(self) -> Iterator[str]:
        """Draw the frames of the regions and security boundaries, and the headings of the rows outside them."""
        sides = [(1.0, self.width - 1)]
        if self.plan.west < COLUMNS:
            edge = self.starts[self.plan.west] - 2 * FRAME - 4
            sides = [(1.0, edge - 8), (edge, self.width - 1)]
        for boundary, top, bottom in self.frames:
            is_region = boundary is None
            inset = 0 if is_region else FRAME - 1
            size = NAME if is_region else TEXT
            for region, column, (left, right) in zip(REGIONS, (0, self.plan.west), sides, strict=False):
                yield (
                    f'<rect x="{left + inset:.1f}" y="{top:.1f}" width="{right - left - 2 * inset:.1f}" '
                    f'height="{bottom - top:.1f}" rx="9" fill="none" stroke="currentColor" {FRAMES[is_region]}/>'
                )
                name = region if boundary is None else boundary
                label = clipped(name, size, self.column)
                yield line_svg(label, self.starts[column], top + 16, size, bold=is_region, soft=not is_region)
        for index, row in enumerate(self.plan.rows):
            if not row.ours and (index == 0 or self.plan.rows[index - 1].band != row.band):
                heading = _("Channels") if row.band == CHANNEL else _("External services")
                yield line_svg(heading, self.starts[0], self.lanes_y[index] - 9, TEXT, bold=True)

    def _wires(self) -> Iterator[str]:
        for (caller, callee), runs in self.wiring.runs.items():
            path = _rounded_path(self._points((caller, callee), runs))
            yield f'<path d="{path}" fill="none" stroke="{self.colours[callee]}" stroke-width="1.7"/>'
        for name, color in self.colours.items():
            x, y = self._entry_x(name), self.tops[self.places[name].row]
            yield f'<path d="M{x:.1f} {y:.1f}l-5 -{ARROW}h10z" fill="{color}"/>'

    def _points(self, wire: Wire, runs: Sequence[Run]) -> list[tuple[float, float]]:
        caller, callee = wire
        source = self.places[caller]
        y = self.tops[source.row] + self.cards[caller].ports[callee]
        # The offsets keep wires that enter a street from opposite sides from looking like one.
        if runs[0].street.number == source.first:
            x, y = self._left(source), y + 1.5
        else:
            x, y = self._right(source), y - 1.5
        points = [(x, y)]
        for run in runs:
            lane = self.wiring.lane(wire, run)
            if run.street.upright:
                x = self._lane_x(run.street.number, lane)
            else:
                y = self.lanes_y[run.street.number] + LANE * (lane + 0.5)
            points.append((x, y))
        x = self._entry_x(callee)
        return [*points, (x, y), (x, self.tops[self.places[callee].row] - ARROW + 1)]

    def _lane_x(self, street: int, lane: int) -> float:
        frame_padding = 2 * FRAME if street == 0 else 0
        return self.streets[street] + frame_padding + 8 + LANE * lane

    def _entry_x(self, name: str) -> float:
        """Return the x at which wires enter a card: its middle, or a vertical lane close to it, which avoids a jog."""
        where = self.places[name]
        middle = (self._left(where) + self._right(where)) / 2
        for (caller, callee), runs in self.wiring.runs.items():
            if callee == name and len(runs) > 1:
                last_vertical = runs[-2]
                x = self._lane_x(last_vertical.street.number, self.wiring.lane((caller, callee), last_vertical))
                if abs(x - middle) < LANE:
                    return x
        return middle

    def _card(self, part: Part, where: Place, row: Row) -> str:
        left, top = self._left(where), self.tops[where.row]
        dashes = ' stroke-dasharray="4 3"' if part.kind == OUTSIDE else ""
        fill = ".09" if part.kind == STORE else ".035"
        # The cards of one row and region all get the same height.
        peers = [peer for peer, cell in row.cards if not row.ours or self._is_west(cell) == self._is_west(where)]
        height = max(self.cards[peer.name].height for peer in peers)
        return (
            f'<g transform="translate({left:.1f} {top:.1f})"><rect width="{self._right(where) - left:.1f}" '
            f'height="{height:.1f}" rx="6" fill-opacity="{fill}" stroke="currentColor" stroke-opacity=".6"{dashes}/>'
            f"{''.join(self.cards[part.name].lines)}</g>"
        )

    def _twins_box(self, index: int, row: Row) -> str:
        """Draw the box in the second region that names the row's components that run in both regions."""
        left, top = self.starts[self.plan.west], self.tops[index] + self._twins_offset(row)
        width = self.starts[COLUMNS - 1] + self.column - left
        lines = self._twins_lines(row)
        names = [line_svg(line, PAD, PAD + 10 + LINE * n, TEXT, soft=True) for n, line in enumerate(lines)]
        return (
            f'<g transform="translate({left:.1f} {top:.1f})"><rect width="{width:.1f}" '
            f'height="{self._twins_height(row):.1f}" rx="6" fill="none" stroke="currentColor" stroke-opacity=".4"/>'
            f"{''.join(names)}</g>"
        )


def _rounded_path(points: Sequence[tuple[float, float]]) -> str:
    """Return an SVG path through the points, with rounded corners. Every segment must be horizontal or vertical."""
    points = [point for point, _duplicates in groupby(points)]
    path = f"M{points[0][0]:.1f} {points[0][1]:.1f}"
    for (x0, y0), (x, y), (x1, y1) in zip(points, points[1:], points[2:], strict=False):
        before = abs(x - x0) + abs(y - y0)
        after = abs(x1 - x) + abs(y1 - y)
        r = min(5.0, before / 2, after / 2)
        path += (
            f"L{x - r * (x - x0) / before:.1f} {y - r * (y - y0) / before:.1f}"
            f"Q{x:.1f} {y:.1f} {x + r * (x1 - x) / after:.1f} {y + r * (y1 - y) / after:.1f}"
        )
    return f"{path}L{points[-1][0]:.1f} {points[-1][1]:.1f}"


@dataclass(frozen=True)
class Picture(Report):
    """The diagram, followed by the architecture's gaps. `svg` can be saved as a standalone file."""

    svg: str = ""
    parts: Sequence[Part] = ()

    def __str__(self) -> str:
        lines = []
        for part in self.parts:
            lines += [f"{part.name}: {part.what}", *(f"  → {callee}: {flow}" for callee, flow in part.calls.items())]
        return "\n".join([*lines, *map(str, self.sheets)])

    def _repr_mimebundle_(self, **kwargs: Any) -> dict[str, str]:
        bundle = super()._repr_mimebundle_(**kwargs)
        diagram = html_tags.scrollable(tag("div", Markup(self.svg), style=f"min-width:{LEAST}px"))
        return bundle | {"text/html": str(html_tags.without_math(diagram)) + bundle["text/html"]}


def draw_architecture(data: Any) -> Picture:
    """Draw `ARCHITECTURE`, and list its gaps below the diagram."""
    try:
        document = rules.architecture_in(data)
    except ValidationError as error:
        return Picture([Sheet._problem(str(error))])
    if document is None:
        return Picture([Sheet._blank(_("nothing written yet"))])
    gaps = [Sheet._problem(gap) for gap in document.gaps]
    return Picture(gaps, svg=Drawing(document.parts).svg, parts=document.parts)
