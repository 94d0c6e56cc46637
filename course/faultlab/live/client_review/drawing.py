"""Draws a review in a notebook: a timeline for every scenario, on one time axis, and then the findings."""

import math
from collections.abc import Iterator

from markupsafe import Markup

from faultlab import html_tags
from faultlab.formatting import seconds
from faultlab.html_tags import BLUE, GRAY, Content, paragraph, tag, themed
from faultlab.i18n import _
from faultlab.live.client_review import timelines
from faultlab.live.client_review.advice import ADVICE, citation, link_from_notebook
from faultlab.live.client_review.observations import Call
from faultlab.live.client_review.report import Report, labeled
from faultlab.live.client_review.scenarios import SCENARIOS

LANE_PX, HERD_LANE_PX = 18, 7
MARKS_MAX = 100  # per call
MARGIN = 2  # percent of the width, so that the first mark isn't clipped
ROW = "display:flex;flex-wrap:wrap;align-items:center;gap:0 1em;"
LABEL, LANE = "flex:1 1 21em;min-width:0;line-height:1.3;padding:.25em 0", "flex:1 1 16em;min-width:0"


def draw(report: Report) -> Markup:
    axis = _Axis(report.seen.deadline_s, max(call.duration_s for call in report.seen.calls))
    return html_tags.card(
        html_tags.status_of(bool(report)).color,
        tag("b", f"{html_tags.status_of(bool(report)).sign} {report.headline()}"),
        paragraph(report.introduction(), style="white-space:pre-line"),
        paragraph(_("Each dot is an attempt, and a bar lasts until the call returns.")),
        _row(None, axis.labels()),
        (_scenario(report, name, axis) for name in SCENARIOS),
        _findings(report),
        _doubts(report),
        style="overflow-wrap:anywhere",
    )


class _Axis:
    def __init__(self, deadline_s: float, longest_s: float) -> None:
        self._deadline_s = deadline_s
        self._end_s = max(1.1 * deadline_s, longest_s)

    def x(self, time_s: float) -> str:
        return f"{MARGIN + (100 - 2 * MARGIN) * time_s / self._end_s:.2f}%"

    def labels(self) -> Markup:
        deadline = _("deadline, {time}", time=seconds(self._deadline_s))
        is_on_right = self._deadline_s > self._end_s / 2
        anchor = "end" if is_on_right else "start"
        start = tag("text", "0", x=self.x(0), y=13, text_anchor="middle")
        return self._svg(18, start, tag("text", deadline, x=self.x(self._deadline_s), y=13, text_anchor=anchor))

    def lanes(self, calls: list[Call], color: str, method: str) -> Markup:
        lane_px = LANE_PX if len(calls) < 2 else HERD_LANE_PX
        height_px = max(len(calls), 1) * lane_px + 12
        x = self.x(self._deadline_s)
        shapes = [tag("line", x1=x, x2=x, y1=0, y2=height_px, stroke=GRAY, stroke_dasharray="3 3")]
        for lane, call in enumerate(calls):
            y = 6 + (lane + 0.5) * lane_px
            ends = {"x1": self.x(0), "x2": self.x(call.duration_s), "y1": y, "y2": y}
            shapes.append(tag("line", **ends, stroke_width=lane_px / 3, opacity=0.75, style=f"stroke:{color}"))
            if not call.has_returned:
                shapes.append(tag("text", "›", x=self.x(call.duration_s), y=y + 4))
            previous_s, is_raised = -math.inf, False
            for attempt in call.attempts[:MARKS_MAX]:
                # An immediate retry would hide the attempt before it.
                is_raised = attempt.at_s - previous_s < self._end_s / 50 and not is_raised
                previous_s = attempt.at_s
                center = {"cx": self.x(attempt.at_s), "cy": y - is_raised * lane_px / 2}
                title = tag("title", f"{timelines.moment(attempt.at_s)}: {timelines.describe(attempt, method)}")
                shapes.append(tag("circle", title, **center, r=1.5 + lane_px / 7, fill=BLUE))
        return self._svg(height_px, shapes)

    def _svg(self, height_px: float, *shapes: Content) -> Markup:
        # The row's label says the same in words. The style overrides JupyterLab's `height: auto`.
        style = f"display:block;height:{height_px}px"
        return tag("svg", shapes, width="100%", fill="currentColor", font_size=13, aria_hidden="true", style=style)


def _row(label: Content, lane: Content, style: str = "") -> Markup:
    return tag("div", tag("div", label, style=LABEL), tag("div", lane, style=LANE), style=ROW + style)


def _scenario(report: Report, name: str, axis: _Axis) -> Markup:
    calls, status = report.seen.of(name), report.status(name)
    color = themed(status.color, status.color)
    title = tag("span", status.sign, style=f"color:{color}"), " ", tag("b", _(SCENARIOS[name].title))
    label = title, tag("br"), tag("span", timelines.summary(calls), style="font-size:.9em")
    return _row(label, axis.lanes(calls, color, report.seen.method), "border-top:1px solid #8884")


def _findings(report: Report) -> Iterator[Markup]:
    for kind, findings in report.by_kind().items():
        advice = ADVICE[kind]
        yield paragraph(tag("b", f"{html_tags.FAILED.sign} {_(advice.title)}"), style="margin-top:1em")
        for finding in findings:
            lines = "\n".join(f"{time:>7}  {event}" for time, event in finding.timeline)
            summary = labeled(finding)
            yield html_tags.disclosure(summary, html_tags.preformatted(lines))
        link = tag(
            "a", citation(advice.section), href=link_from_notebook(advice.section), style="text-decoration:underline"
        )
        yield paragraph(_("In production: {impact}", impact=findings[0].impact))
        yield paragraph(_("Fix: {fix}", fix=findings[0].fix), " ", link)


def _doubts(report: Report) -> Iterator[Markup]:
    if report.cant_tell:
        yield paragraph(tag("b", html_tags.UNKNOWN.sign, " ", _("Can't tell")), style="margin-top:1em")
    for doubt in report.cant_tell:
        yield paragraph(labeled(doubt))
