"""Draws an ordinary month of `CAP_STRATEGY` in the design workbench."""

from collections.abc import Mapping

from faultlab.checks.exercises.cap.cap_strategy import review
from faultlab.checks.exercises.cap.cap_strategy.rules import SINGLE_ORIGIN
from faultlab.i18n import N_, _
from faultlab.models import cap_month as month
from faultlab.models.cap_strategy import Kind, Strategy
from faultlab.widgets.workbench import view as ui

MONTH_S = month.MONTH_DAYS * month.DAY_S
SHOWN_S_MIN = 1.0  # a long TTL leaves a few misses in every event, which would hide the real costs
CUSTOMERS = {"game": N_("Game"), "cdn": N_("Video"), "clinic": N_("Clinics")}
EVENT_LABELS: dict[month.Cause, str] = {
    "deploy": N_("Rolling deploy"),
    "crash": N_("Replica crash"),
    "isolation": N_("Link stall"),
}


def view(strategies: Mapping[Kind, Strategy], groups: list[ui.Group]) -> ui.View:
    rows, misses = [], []
    boxes: dict[str, list[ui.Box]] = {}
    for kind, strategy in strategies.items():
        item = review.downtime(kind, strategy)
        label = _("Downtime: {kind}", kind=kind.name)
        rows.append(ui.Requirement(label, item.actual, f"≤ {item.limit}", item.requirement.met))
        if not item.requirement.met:
            misses.append(f"{kind.name}. {item.requirement.text}")
        note = _("downtime: {time}", time=item.actual)
        box = ui.Box(kind.name, note, "up" if item.requirement.met else "degraded", group=kind.name)
        boxes.setdefault(kind.system.name, []).append(box)
    zones = [ui.Zone(_(CUSTOMERS[system]), kinds) for system, kinds in boxes.items()]
    story = misses[0] if misses else _("Each strategy gets through deploys, crashes, and stalls within its limit.")
    return ui.View(story, groups, zones, rows, lanes=lanes(strategies), end_s=MONTH_S)


def lanes(strategies: Mapping[Kind, Strategy]) -> list[ui.Lane]:
    """Return a lane of the month's events, and one of the downtime for each kind of data in its worst region."""
    regions = next(iter(strategies)).system.regions  # every system has its events at the same times
    events = []
    for event in month.events(regions):
        events.append(ui.Span(_(EVENT_LABELS[event.cause]), event.start_s, event.start_s + event.duration_s))
    drawn = [ui.Lane(_("Events"), events)]
    for kind, strategy in strategies.items():
        effects = []
        for event, by_region in month.impacts(kind, strategy, kind.name in SINGLE_ORIGIN).items():
            down_s = max(map(month.downtime_s, by_region.values()))
            if down_s >= SHOWN_S_MIN:
                effects.append(ui.Span(_("Downtime"), event.start_s, event.start_s + down_s, "down"))
        drawn.append(ui.Lane(kind.name, effects))
    return drawn
