"""Label a chart's lines directly, in the empty space beside them."""

import numpy as np
from matplotlib.axes import Axes
from matplotlib.lines import Line2D
from matplotlib.text import Text
from numpy.typing import NDArray

from faultlab.plots.shapes import text_size

# The directions in which a label can sit, relative to a point on its line.
SIDES = [(0, 1), (0, -1), (1, 0), (-1, 0), (-1, 1), (1, -1), (1, 1), (-1, -1)]
UNIT_SQUARE = np.array([(x / 10, y / 10) for x in range(11) for y in range(11)])  # 11 x 11 sample points
OFFSET_PX = 6  # between a label and the point it's anchored to
GAP_PX_MIN = 2  # between a label and its line, anywhere
MARGIN_PX_MIN = 5  # how much nearer a label must be to its line than to anything else
AMPLE_CLEARANCE_PX = 40  # any more room than this doesn't improve a position


def label_lines(axes: Axes) -> list[Text]:
    """Add and return a label for every line, or none if any would be ambiguous. The layout must be final."""
    handles, labels = axes.get_legend_handles_labels()
    lines = [handle for handle in handles if isinstance(handle, Line2D)]
    points = {line: _sample_pixels(line) for line in axes.lines}
    has_only_lines = lines == handles and not axes.collections and not axes.containers
    if not has_only_lines or not all(map(len, points.values())):
        return []
    # Keep clear of shaded intervals, or a label would seem to name one.
    obstacles = [patch.get_transform().transform(UNIT_SQUARE) for patch in axes.patches]
    centers = []
    for line, label in zip(lines, labels, strict=True):
        size = text_size(label.splitlines())
        half_size = np.array([size.real, size.imag]) / 2
        other_lines = [points[other] for other in points if other is not line]
        center = _best_position(axes, half_size, points[line], other_lines + obstacles)
        if center is None:
            return []
        centers.append(axes.transAxes.inverted().transform(center))
        obstacles.append(center + half_size * (2 * UNIT_SQUARE - 1))
    return [
        axes.text(x, y, label, color=line.get_color(), ha="center", va="center", transform=axes.transAxes)
        for (x, y), line, label in zip(centers, lines, labels, strict=True)
    ]


def _best_position(axes: Axes, half_size: NDArray, line: NDArray, obstacles: list[NDArray]) -> NDArray | None:
    """Return the center of a label that's clearly closer to `line` than to any obstacle. Units are pixels."""
    anchors = line[:: 1 + len(line) // 60]  # at most 60, evenly spaced
    centers = np.concatenate([anchors + (half_size + OFFSET_PX) * side for side in SIDES])
    lower, upper = axes.bbox.min + 2, axes.bbox.max + np.array([0, 12])  # a label may stick out at the top
    inside = ((centers - half_size > lower) & (centers + half_size < upper)).all(axis=1)
    clearance = _distance(centers, half_size, np.concatenate([np.empty((0, 2)), *obstacles]))
    gap = _distance(centers, half_size, line)
    usable = inside & (gap > GAP_PX_MIN) & (clearance > gap + MARGIN_PX_MIN)
    if not usable.any():
        return None
    # Prefer a position that's clear of the obstacles, and then one toward the line's right end.
    scores = np.minimum(clearance, AMPLE_CLEARANCE_PX) + centers[:, 0] / 100
    return centers[np.where(usable, scores, 0).argmax()]


def _sample_pixels(line: Line2D) -> NDArray:
    """Return sample points of a line, in pixels: 240 evenly spaced along it, or up to 1,000 of its markers."""
    points = line.get_transform().transform(line.get_path().vertices)
    points = points[np.isfinite(points).all(axis=1)]
    if line.get_linestyle() == "None" or len(points) < 2:
        return points[:: 1 + len(points) // 1000]
    arc_length = np.cumsum([0, *np.hypot(*np.diff(points, axis=0).T)])
    evenly_spaced = np.linspace(0, arc_length[-1], num=240)
    return np.column_stack([np.interp(evenly_spaced, arc_length, values) for values in points.T])


def _distance(centers: NDArray, half_size: NDArray, points: NDArray) -> NDArray:
    """Return the distance from a box at each center to the nearest point."""
    dx, dy = (np.maximum(abs(centers[:, [i]] - points[:, i]) - half_size[i], 0) for i in (0, 1))
    return np.hypot(dx, dy).min(axis=1, initial=np.inf)
