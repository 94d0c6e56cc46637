"""Draws an ordinary month for the workbench: when each event happens, and whose requests it fails."""

from collections.abc import Mapping

from faultlab.checks.exercises.resilience.bulkhead.month import DAYS, EVENTS, Event, Failure
from faultlab.checks.judging.plans.design_parts import limit
from faultlab.i18n import _, number
from faultlab.models.bulkhead import Design
from faultlab.widgets.workbench import view as ui

DAY_S = 86_400
END_S = DAYS * DAY_S

Failures = Mapping[str, list[Failure]]  # by workload


def _total(failures: list[Failure]) -> int:
    return sum(failure.failed for failure in failures)


def _lane(event: Event, is_harmful: bool) -> ui.Lane:
    spans = []
    for day in event.days:
        start_s = (day + 0.5) * DAY_S
        end_s = start_s + event.duration_s
        if is_harmful:
            spans.append(ui.Span(_("Requests failing"), start_s, end_s, "down"))
        else:
            spans.append(ui.Span(_("Healthy"), start_s, end_s, "up"))
    return ui.Lane(_(event.label), spans)


def _zones(design: Design, failures: Failures) -> list[ui.Zone]:
    clients, servers = [], []
    for workload, own in failures.items():
        clients.append(ui.Box(workload, _("failed: {n}", n=number(_total(own))), "degraded" if own else "up"))
    for pool in dict.fromkeys(map(design.pool_of, failures)):
        label = _("Pool {name}", name=pool.name)
        note = _("threads + queue: {n}", n=number(pool.threads + pool.queue))
        is_failing = any(own and design.pool_of(workload) == pool for workload, own in failures.items())
        servers.append(ui.Box(label, note, "degraded" if is_failing else "up", group=label))
    return [ui.Zone(_("Workloads"), clients, [ui.Link()]), ui.Zone(_("Pools"), servers)]


def view(design: Design, failures: Failures, groups: list[ui.Group], budget: ui.Requirement) -> ui.View:
    all_failures = [failure for own in failures.values() for failure in own]
    story = str(all_failures[0]) if all_failures else _("The design absorbs every routine event.")
    requirements = [limit(_("{workload}: failed requests", workload=name), _total(failures[name])) for name in failures]
    harmful = {failure.event.label for failure in all_failures}
    lanes = [_lane(event, event.label in harmful) for event in EVENTS]
    return ui.View(story, groups, _zones(design, failures), requirements, lanes, budget, END_S)
