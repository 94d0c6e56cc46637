"""Show a matplotlib chart in a notebook cell or on a site page.

    with chart("Backoff", xlabel="Attempt", ylabel="Delay (s)") as ax:
        ax.plot([1, 2, 3], [0.1, 0.2, 0.4], label="exponential")

`ax` is an ordinary matplotlib `Axes`. The output is inline SVG, so it follows the light or dark theme without a redraw.
"""

from __future__ import annotations

import hashlib
import html
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING

from faultlab.i18n import _
from faultlab.markup import scrollable
from faultlab.plots import svg
from faultlab.widgets.kit.theme import css_variables

if TYPE_CHECKING:
    from matplotlib.axes import Axes

WIDTH_PX = 720
COLORS = [svg.BLUE, svg.VERMILLION, svg.GREEN, svg.PURPLE, svg.ORANGE, svg.TEXT_2]
# Lines differ in dashes too, so that a chart doesn't depend on color.
DASHES = ["-", "--", "-.", ":", (0, (5, 1, 1, 1, 1, 1)), (0, (8, 2))]
CSS = """
.fl-chart {
  --fl-text: var(--jp-content-font-color1, #212121);
  --fl-text-2: var(--jp-content-font-color2, #5f5f5f);
  --fl-line: var(--jp-border-color1, #bdbdbd);
  --fl-line-soft: var(--jp-border-color2, #e0e0e0);
  --fl-ground: var(--jp-layout-color0, #fff);
  margin-top: 12px; max-width: 100%; height: auto; stroke-linejoin: round;
  font-family: var(--jp-ui-font-family, system-ui, sans-serif);
}
/* Any narrower, and the labels would be under 11 px. */
@media screen { .fl-chart { min-width: 660px; } }
"""


@dataclass(frozen=True, repr=False)
class _Rendered:
    title: str
    body: str
    height_px: float

    def __repr__(self) -> str:
        return self.title

    def _repr_html_(self) -> str:
        return f"<style>{css_variables('.fl-chart')}{CSS}</style>" + scrollable(
            f'<svg class="fl-chart mathjax_ignore" role="img" aria-label="{html.escape(self.title)}" '
            f'width="{WIDTH_PX}" height="{self.height_px:g}" '
            f'viewBox="0 0 {WIDTH_PX} {self.height_px:g}">{self.body}</svg>'
        )


@contextmanager
def chart(title: str, *, xlabel: str = "", ylabel: str = "", height_px: float = 300) -> Iterator[Axes]:
    """Yield axes to draw on, then display the chart. Anything drawn with a `label` gets a legend entry."""
    from IPython.display import display

    try:
        # The submodule needs dependencies that the package alone doesn't.
        import matplotlib.figure
    except ImportError:
        raise ImportError(_("Couldn't download matplotlib. Check your connection and run this cell again.")) from None
    style = {
        **svg.STYLE,
        "axes.prop_cycle": matplotlib.rcsetup.cycler(color=COLORS, linestyle=DASHES),
        "axes.titlesize": 13,
        "axes.titleweight": "bold",
        "axes.axisbelow": True,
        # A label with two prices would otherwise be read as a formula.
        "text.parse_math": False,
    }
    with matplotlib.rc_context(style):
        figure = svg.figure_px(WIDTH_PX, height_px)
        figure.set_layout_engine("constrained")
        axes = figure.add_subplot(xlabel=xlabel, ylabel=ylabel)
        axes.set_title(title)
        yield axes
        _finish(axes)
        # The salt makes the SVG's ids repeatable, and distinct from those of other charts on the page.
        with matplotlib.rc_context({"svg.hashsalt": hashlib.sha256(title.encode()).hexdigest()}):
            body = svg.inline_svg(figure)
    display(_Rendered(title, body, height_px))


def _finish(axes: Axes) -> None:
    """Add the legend, and label log axes with plain numbers instead of powers of ten."""
    from matplotlib.ticker import FuncFormatter, LogFormatter, NullFormatter

    if axes.get_legend() is None and axes.get_legend_handles_labels()[0]:
        axes.legend(loc="upper left", bbox_to_anchor=(1.01, 1))
    for axis in (axes.xaxis, axes.yaxis):
        if isinstance(axis.get_major_formatter(), LogFormatter):
            axis.set_major_formatter(FuncFormatter(lambda value, _position: f"{value:.12g}"))
            axis.set_minor_formatter(NullFormatter())
