"""Draws a recovery: its objectives, its timeline, and what happens to each copy. A review of backups uses it too."""

import math
from collections.abc import Collection, Iterable, Iterator, Sequence

from faultlab.checks.exercises.backup import plan_report as report
from faultlab.checks.exercises.backup.backup_plan.labels import PLACES
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.formatting import duration
from faultlab.i18n import _
from faultlab.models import backup_plan as model
from faultlab.quantities import HOUR_S
from faultlab.widgets.workbench.view import Box, Lane, Link, Requirement, Span, State, Zone


def _ratio(actual_s: float, target_s: float) -> float:
    if target_s:
        return actual_s / target_s
    return math.inf if actual_s else 0.0


def objectives(subject: str, case: Case, *, is_brief: bool = False) -> Iterator[Requirement]:
    recovery = case.recovery
    downtime_s, loss_s = recovery.downtime_s, recovery.loss_s
    label = f"{subject}: {'RTO' if is_brief else _('downtime')}"
    downtime, rto, loss, rpo = recovery.texts()
    yield Requirement(label, downtime, f"≤ {rto}", is_met=recovery.meets_rto, ratio=_ratio(downtime_s, recovery.rto_s))

    metric = _("prior writes lost") if case.disaster.since_h else _("loss")
    if is_brief:
        metric = "RPO"
    yield Requirement(
        f"{subject}: {metric}", loss, f"≤ {rpo}", is_met=recovery.meets_rpo, ratio=_ratio(loss_s, recovery.rpo_s)
    )


def lane(subject: str, case: Case, *, shows_target: bool) -> Lane:
    outcome, recovery = case.outcome, case.recovery
    spans = []
    end_h = 0.0
    for step, hours in outcome.steps:
        end_h += hours
        spans.append(Span(_(report.STEPS[step]), (end_h - hours) * HOUR_S, end_h * HOUR_S))
    if outcome.reason and not spans:
        spans.append(Span(_("no recovery"), 0, math.inf, "down"))
    target = f"≤ {duration(recovery.rto_s)}".replace(" ", "\u00a0")
    label = f"{subject} {target}" if shows_target else subject
    return Lane(label, spans, target_s=recovery.rto_s, lost_s=recovery.loss_s, lost_target_s=recovery.rpo_s)


def _is_destroyed(copy: model.Copy, case: Case) -> bool:
    disaster = case.disaster
    has_bad_data = copy == case.outcome.corrupt or (copy.kind == model.STANDBY and disaster.since_h > 0)
    return has_bad_data or disaster.destroys(copy)


def fate(copies: Sequence[model.Copy], case: Case) -> list[tuple[float, State]]:
    """Return the changes of state for a box that holds `copies`."""
    if case.outcome.copy in copies and case.outcome.corrupt in copies:
        return [(0, "degraded")]  # one backup is corrupt, and another is restored
    if case.outcome.copy in copies or case.outcome.log in copies:
        return [(case.recovery.downtime_s, "up")]
    if case.outcome.reason or all(_is_destroyed(copy, case) for copy in copies):
        return [(0, "down")]
    return []


def zone(place: str, cases: Sequence[Case], backups: Iterable[Box], places_used: Collection[str]) -> Zone:
    """Draw one location. `cases` has one entry per dataset, all for the same disaster."""
    disaster = cases[0].disaster
    boxes = list(backups)
    if place == model.HERE:
        # The live data is never repaired: the service comes back on the copy that `fate` marks as up.
        boxes.insert(0, Box(_("Live data"), changes=[(0, "down")], group=_("Runbook")))
    is_down = place in disaster.lost
    farther = model.PLACES[model.PLACES.index(place) + 1 :]
    links = [Link(is_cut=is_down)] if any(other in places_used for other in farther) else []
    return Zone(_(PLACES[place]), boxes, links, is_down=is_down)
