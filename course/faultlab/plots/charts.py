"""Show a matplotlib chart in a notebook cell or on a site page.

    with chart("Backoff", xlabel="Attempt", ylabel="Delay (s)") as ax:
        ax.plot([1, 2, 3], [0.1, 0.2, 0.4], label="exponential")

`ax` is an ordinary matplotlib `Axes`. The output is inline SVG, so it follows the light or dark theme without a redraw.
Every figure is drawn at two widths, and CSS shows the one that fits.
"""

from __future__ import annotations

import hashlib
import math
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING

from markupsafe import Markup

from faultlab import html_tags
from faultlab.html_tags import tag
from faultlab.i18n import _
from faultlab.plots import svg
from faultlab.plots.shapes import FONT_PX, text_size
from faultlab.widgets.kit.theme import css_variables

if TYPE_CHECKING:
    from matplotlib.artist import Artist
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

WIDTH_PX = 720  # `CSS` repeats this and `FONT_PX`
_NARROW_PX = 380
_LEGEND_ROW_PX, _LEGEND_KEY_PX = 20, 56  # an entry's height, and its width apart from the text
# Green and vermillion come last, because they mean success and failure.
COLORS = [svg.BLUE, svg.ORANGE, svg.PURPLE, svg.TEXT_2, svg.GREEN, svg.VERMILLION]
# Lines differ in dashes too, so that a chart doesn't depend on color.
DASHES = ["-", "--", "-.", ":", (0, (5, 1, 1, 1, 1, 1)), (0, (8, 2))]
CSS = """
.fl-chart {
  --fl-text: var(--jp-content-font-color1, #212121);
  --fl-text-2: var(--jp-content-font-color2, #5f5f5f);
  --fl-line: var(--jp-border-color1, #bdbdbd);
  --fl-line-soft: var(--jp-border-color2, #e0e0e0);
  --fl-ground: var(--jp-layout-color0, #fff);
  container-type: inline-size; width: 720px; max-width: 100%; margin-top: 16px; break-inside: avoid;
  font: 13px var(--jp-ui-font-family, system-ui, sans-serif); color: var(--fl-text); stroke-linejoin: round;
}
.fl-chart > b { display: block; margin-bottom: 8px; font-size: 15px; line-height: 1.3; }
.fl-chart > svg { display: block; max-width: 100%; height: auto; margin: 0 auto; }
.fl-chart > svg + svg { display: none; }
/* Any narrower, and the wide drawing's labels would be under 11 px. */
@container (max-width: 610px) { .fl-chart > svg { display: none; } .fl-chart > svg + svg { display: block; } }
"""
# Matches `<text style="fill: var(--fl-blue)`, so that the variable can become `--fl-blue-text`.
_COLORED_TEXT = re.compile(r"(<text [^>]*--fl-(?:blue|orange|green|vermillion|purple|sky))\)")


@dataclass(frozen=True, repr=False)
class _Rendered:
    title: str
    drawings: list[tuple[Markup, float]]  # the markup and height of the wide drawing, then of the narrow one
    css: str = ""

    def __repr__(self) -> str:
        return self.title

    def _repr_html_(self) -> str:
        parts = [tag("b", self.title, aria_hidden="true")]
        for width, (body, height) in zip((WIDTH_PX, _NARROW_PX), self.drawings, strict=True):
            size = {"width": width, "height": height, "viewBox": f"0 0 {width} {height:g}"}
            parts.append(tag("svg", body, role="img", aria_label=self.title, **size))
        style = tag("style", Markup(css_variables(".fl-chart") + CSS + self.css))
        return str(style + html_tags.without_math(parts, class_="fl-chart"))


@contextmanager
def chart(title: str, *, xlabel: str = "", ylabel: str = "", height_px: float = 300) -> Iterator[Axes]:
    """Yield axes to draw on, then display the chart. A `label` goes beside its line, or else in a legend below."""
    from IPython.display import display

    try:
        # The submodule needs dependencies that the package alone doesn't.
        import matplotlib.figure
    except ImportError:
        raise ImportError(_("Couldn't download matplotlib. Check your connection and run this cell again.")) from None
    style = {
        **svg.STYLE,
        "axes.prop_cycle": matplotlib.rcsetup.cycler(color=COLORS, linestyle=DASHES),
        "font.size": FONT_PX,
        "axes.labelsize": FONT_PX,
        "axes.axisbelow": True,
        # A label with two prices would otherwise be read as a formula.
        "text.parse_math": False,
    }
    with matplotlib.rc_context(style):
        figure = svg.figure_px(WIDTH_PX, height_px)
        figure.set_dpi(svg.UNITS_PER_INCH)
        axes = figure.add_subplot(xlabel=xlabel, ylabel=ylabel)
        axes.tick_params(labelsize=FONT_PX)
        yield axes
        _tidy_labels(axes)
        drawings = []
        for width_px in (WIDTH_PX, _NARROW_PX):
            # The salt makes the SVG's ids repeatable, and distinct from those of other drawings on the page.
            matplotlib.rcParams["svg.hashsalt"] = hashlib.sha256(f"{title}{width_px}".encode()).hexdigest()
            drawings.append(_draw(figure, axes, width_px, height_px))
    display(_Rendered(title, drawings))


def _draw(figure: Figure, axes: Axes, width_px: float, height_px: float) -> tuple[Markup, float]:
    """Render the figure at one width. Return its markup and its height, which grows if it needs a legend."""
    from matplotlib.layout_engine import ConstrainedLayoutEngine

    from faultlab.plots.labels import label_lines

    def lay_out(height: float) -> None:
        figure.set_size_inches(width_px / figure.dpi, height / figure.dpi)
        ConstrainedLayoutEngine(w_pad=0.08, rect=(0, 0, 1, 1 - 10 / height)).execute(figure)

    lay_out(height_px)
    added: list[Artist] = []  # removed afterward, because the other width needs its own labels
    handles, labels = axes.get_legend_handles_labels()
    if labels and axes.get_legend() is None:
        if len(figure.axes) == 1:
            added += label_lines(axes)
        if not added:
            columns = max(1, int(width_px // (text_size(labels).real + _LEGEND_KEY_PX)))
            added.append(figure.legend(handles, labels, loc="outside lower center", ncols=columns, columnspacing=1.2))
            height_px += 10 + _LEGEND_ROW_PX * math.ceil(len(labels) / columns)
            lay_out(height_px)
    # Text needs more contrast than a line of the same hue.
    body = _COLORED_TEXT.sub(r"\1-text)", svg.inline_svg(figure))
    for artist in added:
        artist.remove()
    return Markup(body), height_px


def _tidy_labels(axes: Axes) -> None:
    """Label shaded intervals at the top, and log axes with plain numbers instead of powers of ten."""
    from matplotlib.ticker import FuncFormatter, LogFormatter, NullFormatter

    for patch in axes.patches:
        label = str(patch.get_label() or "_")  # in matplotlib, a leading underscore means no label
        if patch.get_data_transform() is axes.get_xaxis_transform() and not label.startswith("_"):
            axes.annotate(label, (0.5, 1.02), xycoords=patch, ha="center", color=svg.TEXT_2)
            patch.set_label("")
    for axis in (axes.xaxis, axes.yaxis):
        if isinstance(axis.get_major_formatter(), LogFormatter):
            axis.set_major_formatter(FuncFormatter(lambda value, _position: f"{value:.12g}"))
            axis.set_minor_formatter(NullFormatter())
