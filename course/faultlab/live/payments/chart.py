"""A payment drill's throughput chart: one strip for each run, all on the same scales."""

import math
from collections.abc import Iterator, Sequence

from markupsafe import Markup

from faultlab import html_tags
from faultlab.console import escape_controls
from faultlab.formatting import seconds
from faultlab.html_tags import tag
from faultlab.i18n import N_, _, number
from faultlab.live.payments.runs import BUCKET_S, PRIMARY, PROCESSOR, SERVICE, STANDBY, Run
from faultlab.live.payments.summary import heading

WIDTH, LEFT, RIGHT = 780, 44, 12  # the chart's width and its side margins, in pixels
HEADER, PLOT, GAP, AXIS = 38, 64, 12, 12  # the heights of a strip's three parts, and of the time axis
CHAR_WIDTH = 7  # a rough average, in pixels
LABELS = {
    SERVICE: N_("service killed"),
    PROCESSOR: N_("processor killed"),
    STANDBY: N_("standby killed"),
    PRIMARY: N_("primary killed"),
}


def timeline(runs: Sequence[Run]) -> str:
    end_s = max(max(run.duration_s, len(run.timeline) * BUCKET_S) for run in runs)
    px_per_s = (WIDTH - LEFT - RIGHT) / end_s
    peak_rate = max(1, *(max(run.timeline, default=0) for run in runs)) / BUCKET_S
    rate_step = _round_step(peak_rate / 8)  # at most 8 steps, so the peak nearly fills the plot
    rate_max = math.ceil(peak_rate / rate_step) * rate_step

    shapes = []
    y = 0
    for run in runs:
        shapes.append(tag("g", _strip(run, px_per_s, rate_max), transform=f"translate({LEFT} {y + HEADER})"))
        y += HEADER + PLOT + GAP
    tick_s = _round_step(end_s / 12)  # at most 12 intervals on the time axis
    for at_s in range(0, int(end_s) + 1, tick_s):
        shapes.append(tag("text", seconds(at_s), x=LEFT + at_s * px_per_s, y=y + 4, text_anchor="middle"))
    label = _("Completed requests over time")
    style = "display:block;height:auto;overflow:visible"
    return str(html_tags.image(label, WIDTH, y + AXIS, shapes, xmlns=html_tags.SVG_NAMESPACE, style=style))


def _strip(run: Run, px_per_s: float, rate_max: float) -> Iterator[Markup]:
    """Draw one run. The origin is the top left corner of its plot area."""
    yield tag("text", escape_controls(": ".join(heading(run))), x=-LEFT, y=-24, font_weight=600, font_size=13)
    yield tag("text", number(rate_max), x=-6, y=9, text_anchor="end")
    yield tag("text", "0", x=-6, y=PLOT, text_anchor="end")
    outline = "".join(
        f"V{PLOT * (1 - count / BUCKET_S / rate_max):.1f}H{(bucket + 1) * BUCKET_S * px_per_s:.1f}"
        for bucket, count in enumerate(run.timeline)
    )
    yield tag("path", d=f"M0 {PLOT}{outline}V{PLOT}Z", fill=html_tags.BLUE, fill_opacity=0.8)
    yield tag("path", d=f"M0 0V{PLOT}H{WIDTH - LEFT - RIGHT}", fill="none", stroke="currentColor", stroke_opacity=0.5)
    last_label_right = 0.0
    for kill in run.kills:
        x = kill.at_s * px_per_s
        yield tag("path", d=f"M{x:.1f} -4V{PLOT}", stroke="currentColor", stroke_dasharray="3 3")
        label = _(LABELS[kill.victim])
        half_width = len(label) * CHAR_WIDTH / 2
        center = max(x, last_label_right + half_width)  # keeps the labels of close kills apart
        last_label_right = center + half_width
        yield tag("text", label, x=center, y=-7, text_anchor="middle")


def _round_step(minimum: float) -> int:
    """Return the first of 1, 2, 5, 10, 20, and so on that's at least `minimum`."""
    power = 10 ** max(0, math.floor(math.log10(minimum)))
    return next(factor * power for factor in (1, 2, 5, 10) if factor * power >= minimum)
