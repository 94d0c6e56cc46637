"""Label a chart's lines directly, in the empty space beside them."""

from typing import Any

import numpy as np
from matplotlib.axes import Axes
from matplotlib.lines import Line2D
from matplotlib.text import Text

from faultlab.plots._shapes import text_size

SIDES = [(0, 1), (0, -1), (1, 0), (-1, 0), (-1, 1), (1, -1), (1, 1), (-1, -1)]
UNIT_SQUARE = np.array([(x / 10, y / 10) for x in range(11) for y in range(11)])


def label_lines(axes: Axes) -> list[Text]:
    """Add and return a label for every line, or none if any would be ambiguous. The layout must be final."""
    handles, labels = axes.get_legend_handles_labels()
    lines = [handle for handle in handles if isinstance(handle, Line2D)]
    drawn = {line: _points(line) for line in axes.lines}
    if lines != handles or axes.collections or axes.containers or not all(map(len, drawn.values())):
        return []
    # Keep clear of shaded intervals, or a label would seem to name one.
    taken = [patch.get_transform().transform(UNIT_SQUARE) for patch in axes.patches]
    centers = []
    for line, label in zip(lines, labels, strict=True):
        size = text_size(label.splitlines())
        half = np.array([size.real, size.imag]) / 2
        own = drawn[line]
        spots = np.concatenate([own[:: 1 + len(own) // 60] + (half + 6) * side for side in SIDES])
        inside = ((spots - half > axes.bbox.min + 2) & (spots + half < axes.bbox.max + np.array([0, 12]))).all(axis=1)
        others = [points for other, points in drawn.items() if other is not line] + taken
        room = _distance(spots, half, np.concatenate([np.empty((0, 2)), *others]))
        gap = _distance(spots, half, own)
        usable = inside & (gap > 2) & (room > gap + 5)
        if not usable.any():
            return []
        # Prefer a spot that's clear of the other lines, and then one toward the line's end.
        center = spots[np.where(usable, np.minimum(room, 40) + spots[:, 0] / 100, 0).argmax()]
        centers.append(axes.transAxes.inverted().transform(center))
        taken.append(center + half * (2 * UNIT_SQUARE - 1))
    return [
        axes.text(x, y, label, color=line.get_color(), ha="center", va="center", transform=axes.transAxes)
        for (x, y), line, label in zip(centers, lines, labels, strict=True)
    ]


def _points(line: Line2D) -> Any:
    """Points along the line, in pixels."""
    points = line.get_transform().transform(line.get_path().vertices)
    points = points[np.isfinite(points).all(axis=1)]
    if line.get_linestyle() == "None" or len(points) < 2:
        return points[:: 1 + len(points) // 1000]
    length = np.cumsum([0, *np.hypot(*np.diff(points, axis=0).T)])
    return np.column_stack([np.interp(np.linspace(0, length[-1], 240), length, values) for values in points.T])


def _distance(centers: Any, half: Any, points: Any) -> Any:
    """For a box at each center, the distance to the nearest point."""
    dx, dy = (np.maximum(abs(centers[:, [i]] - points[:, i]) - half[i], 0) for i in (0, 1))
    return np.hypot(dx, dy).min(axis=1, initial=np.inf)
