"""Draw the nodes and edges of a diagram as SVG.

Points and sizes are complex numbers, in pixels, with y pointing down. Multiplying by a unit vector rotates a point.
"""

import textwrap
from collections.abc import Callable
from itertools import groupby

from markupsafe import Markup

from faultlab.html_tags import join, tag
from faultlab.i18n import _

FONT_PX = 13
LINE_PX = 16
ICON_RADIUS = 24
CLEARANCE_PX = 4  # between an edge and the shape or label that it stops at
NARROW_CHAR_PX, WIDE_CHAR_PX = 4.5, 8.6
SHAPES = ("box", "client", "server", "database", "state")
ICONS = ("client", "server")
PADDING = {"box": 10 + 14j, "database": 22 + 36j, "state": 30 + 22j}  # added to the size of the text
PERSON = tag("circle", cy=-12, r=10) + tag("path", d="M-19 22v-3a19 17 0 0 1 38 0v3z")
RACK = tag("path", class_="fl-detail", d="M-10-9h20v7h-20zM-10 2h20v7h-20z")


def wrap(label: object, width: int) -> list[str]:
    wrapper = textwrap.TextWrapper(width, break_long_words=False, break_on_hyphens=False)
    return [line for part in str(label).splitlines() for line in wrapper.wrap(part)]


def text_size(lines: list[str]) -> complex:
    """Estimate the size of some text generously, because the reader's browser picks the font."""
    widths = [sum(NARROW_CHAR_PX if char in " .,:()fijlrt" else WIDE_CHAR_PX for char in line) for line in lines]
    return complex(max(widths, default=0), LINE_PX * len(lines))


def xy(point: complex) -> str:
    return f"{point.real:.1f} {point.imag:.1f}"


def polyline(points: list[complex]) -> str:
    return "M" + " ".join(map(xy, points))


def arrowhead(start: complex, tip: complex) -> list[complex]:
    direction = (tip - start) / abs(tip - start)
    return [tip + direction * corner for corner in (0, -8 + 3.5j, -8 - 3.5j)]


def text(lines: list[str], center: complex = 0) -> Markup:
    baseline = center.imag - LINE_PX * (len(lines) - 1) / 2 + 4.5  # SVG places text by its baseline, not its middle
    return join(tag("text", line, x=center.real, y=baseline + LINE_PX * row) for row, line in enumerate(lines))


def within(offset: complex, size: complex) -> bool:
    """Whether a point at `offset` from the center of a box is inside it, or nearly touches it."""
    return abs(offset.real) < size.real / 2 + CLEARANCE_PX and abs(offset.imag) < size.imag / 2 + CLEARANCE_PX


class Node:
    """A shape centered on `center`, with `lines` of text inside it. An icon also has a `caption` below it."""

    def __init__(self, shape: str, lines: list[str], status: str) -> None:
        if shape not in SHAPES:
            known = ", ".join(SHAPES)
            raise ValueError(_("unknown shape {shape}; choose from {known}", shape=repr(shape), known=known))
        self.shape = shape
        self.status = status
        self.center = 0j
        if shape in ICONS:
            # A short name, such as "A", fits inside a server's circle.
            lines_inside = 1 if shape == "server" and text_size(lines[:1]).real < 30 else 0
            self.lines, self.caption = lines[:lines_inside], lines[lines_inside:]
            self.size = complex(2 * ICON_RADIUS, 2 * ICON_RADIUS)
        else:
            self.lines, self.caption = lines, []
            self.size = text_size(lines) + PADDING[shape]
        self.caption_size = text_size(self.caption)
        self.caption_offset = 1j * (ICON_RADIUS + 3 + self.caption_size.imag / 2)
        self.half_width = max(self.size.real, self.caption_size.real) / 2
        self.above = self.size.imag / 2  # how far the node extends above its center, and below it
        self.below = self.above + self.caption_size.imag

    def covers(self, point: complex) -> bool:
        offset = point - self.center
        if self.shape in ICONS:
            return abs(offset) < ICON_RADIUS + CLEARANCE_PX or within(offset - self.caption_offset, self.caption_size)
        return within(offset, self.size)

    def port(self, other: "Node") -> complex:
        """Return where an edge to `other` starts. In a box, it's shifted toward `other` to clear the neighbors."""
        if self.shape != "box":
            return self.center
        offset = (other.center - self.center) / 2
        limit = self.size * 0.4
        x = min(max(offset.real, -limit.real), limit.real)
        y = min(max(offset.imag, -limit.imag), limit.imag)
        return self.center + complex(x, y)

    def draw(self) -> Markup:
        # A database's text sits lower, to clear the rim of its cylinder.
        parts = [self._outline(), text(self.lines, center=6j if self.shape == "database" else 0)]
        if self.status == "down":
            top_right = complex(self.size.real / 2 - 5, 5 - self.size.imag / 2)
            parts.append(tag("path", class_="fl-break", d=f"M{xy(top_right)}m-7-7l14 14m0-14l-14 14"))
        body = tag("g", parts, data_shape=self.shape, data_status=self.status)
        return tag("g", body, text(self.caption, self.caption_offset), transform=f"translate({xy(self.center)})")

    def _outline(self) -> Markup:
        x, y = round(self.size.real / 2), round(self.size.imag / 2)  # the bottom right corner, from the center
        if self.shape == "client":
            return PERSON
        if self.shape == "server":
            circle = tag("circle", r=ICON_RADIUS)
            return circle if self.lines else circle + RACK
        if self.shape == "database":
            rim = f"M{-x} {7 - y}A{x} 7 0 0 0 {x} {7 - y}"
            body = f"M{-x} {7 - y}A{x} 7 0 0 1 {x} {7 - y}V{y - 7}A{x} 7 0 0 1 {-x} {y - 7}z"
            return tag("path", d=body) + tag("path", class_="fl-detail", d=rim)
        radius = y if self.shape == "state" else 5
        return tag("rect", x=-x, y=-y, width=2 * x, height=2 * y, rx=radius)


def edge(source: Node, target: Node, label: list[str], *, bend: float, arrow: bool, dashed: bool, cut: bool) -> Markup:
    """Draw an edge as a quadratic curve that stops short of both nodes. `cut` marks a partition with a zigzag."""
    start = source.port(target)
    span = target.port(source) - start
    # Each point is a fraction t along the span. The imaginary term pushes it sideways, most of all in the middle.
    curve = [start + span * (t + 2j * bend * t * (1 - t)) for t in (step / 200 for step in range(201))]
    visible = _visible_runs(curve, lambda point: source.covers(point) or target.covers(point))
    points = max(visible, key=len, default=[])
    if len(points) < 2:  # a self-loop, or nodes that overlap
        return text(label, source.center + 1j * (source.below + LINE_PX))

    middle = label_center = points[len(points) // 2]
    direction = span / abs(span)
    size = text_size(label)
    marks = []
    if bend:
        # Move the label to the outside of the curve.
        extent_across_edge = abs(direction.imag) * size.real + abs(direction.real) * size.imag
        label_center += 1j * direction * (extent_across_edge + 8) / 2
    if cut:
        zigzag = [middle + direction * complex(5 * (-1) ** step, 8 * step) for step in range(-3, 4)]
        marks.append(tag("path", class_="fl-break", d=polyline(zigzag)))
        label_center = middle + 1j * (12 + 20 * abs(direction.real) + size.imag / 2)
    if arrow:
        marks.append(tag("path", fill="currentColor", d=polyline(arrowhead(points[-2], points[-1])) + "z"))
    segments = [points]
    if label and not bend:
        # The line breaks around its label, which then needs no background color.
        segments = _visible_runs(points, lambda point: within(point - label_center, size))
    dashes = "5 5" if dashed or cut else "none"
    line = tag("path", fill="none", stroke_dasharray=dashes, d="".join(map(_bezier, segments)))
    return join(line, marks, text(label, label_center))


def _visible_runs(points: list[complex], is_hidden: Callable[[complex], bool]) -> list[list[complex]]:
    return [list(run) for hidden, run in groupby(points, is_hidden) if not hidden]


def _bezier(points: list[complex]) -> str:
    """Return the path of the quadratic Bézier curve through the first, middle, and last points."""
    middle = (points[len(points) // 2] + points[(len(points) - 1) // 2]) / 2
    control = 2 * middle - (points[0] + points[-1]) / 2
    return f"M{xy(points[0])}Q{xy(control)} {xy(points[-1])}"
