"""Released names of `faultlab.widgets.kit.theme`."""

from __future__ import annotations

from faultlab.widgets.kit.theme import DARK, LIGHT, OKABE_ITO, mark_colour

STATE_SHAPES = {"CLOSED": "circle", "OPEN": "square", "HALF_OPEN": "diamond"}
CALL_SHAPES = {"ok": "dot", "failed": "cross", "rejected": "box"}


def matplotlib_style(dark: bool = False) -> dict[str, object]:
    """matplotlib rcParams that make a figure match the panels: thin axes, no frame, and the same palette."""
    from matplotlib.rcsetup import cycler

    colors = DARK if dark else LIGHT
    return {
        "figure.facecolor": "none",
        "axes.facecolor": "none",
        "savefig.facecolor": "none",
        "axes.edgecolor": colors["line"],
        "axes.labelcolor": colors["text_2"],
        "axes.titlecolor": colors["text"],
        "axes.linewidth": 0.8,
        "axes.spines.top": False,
        "axes.spines.right": False,
        "axes.prop_cycle": cycler(color=[mark_colour(n, dark) for n in OKABE_ITO if n != "yellow"]),
        "axes.titlesize": 11,
        "axes.labelsize": 10,
        "xtick.color": colors["text_2"],
        "ytick.color": colors["text_2"],
        "text.color": colors["text"],
        "grid.color": colors["line"],
        "grid.linewidth": 0.4,
        "legend.frameon": False,
        "lines.linewidth": 1.8,
        "font.size": 10,
        "svg.fonttype": "none",
    }
