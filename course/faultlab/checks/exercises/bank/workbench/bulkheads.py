"""`BULKHEADS` in the design workbench."""

from dataclasses import replace
from itertools import groupby
from typing import Any, Literal

from faultlab.checks.exercises.bank.bank_plans import bulkheads_in, pool_key
from faultlab.checks.exercises.bank.resilience import checks as resilience
from faultlab.checks.exercises.bank.rules import bulkheads as rules
from faultlab.checks.exercises.bank.workbench.common import MONTH_S, design, event_on, harm_on, toggle, yes_or_no
from faultlab.checks.judging.plans.design_parts import ORDINARY_MONTH, limit, rate
from faultlab.formatting import duration, latency, percent_up
from faultlab.i18n import N_, _, number
from faultlab.models.bank.demand import CHANNELS, CONNECTIONS, LINES, SERVICES
from faultlab.models.bank.flow import OPEN_S, Bulkheads
from faultlab.models.bank.month import PAYDAYS, SPIKES_S, timeout_days, usual_connections
from faultlab.models.bank.play import NAIVE, Run
from faultlab.quantities import duration_s
from faultlab.widgets.workbench import view as ui

TIMEOUTS = ("20 ms", "50 ms", "100 ms", "250 ms", "500 ms", "1 s", "1.5 s", "2 s", "5 s", "30 s")


def _service_controls(name: str) -> ui.Group:
    fallbacks = [
        ui.Option("reject", "reject", _("Fails the request")),
        ui.Option("skip", "skip", _("Lets it through unchecked")),
        ui.Option("defer", "defer", _("Accepts it, and checks before paying")),
    ]
    timeouts = [ui.Option(text, latency(duration_s(text))) for text in TIMEOUTS]
    choices = [
        ui.Choice(("services", name, "timeout"), _("Timeout"), timeouts, "slider"),
        toggle(("services", name, "breaker"), _("Circuit breaker")),
        ui.Choice(("services", name, "fallback"), _("Fallback"), fallbacks),
    ]
    return ui.Group(name, choices)


def _pool_controls() -> ui.Group:
    sizes = [ui.Option(size, str(size)) for size in range(5, 201, 5)]
    return ui.Group(_("Pool sizes"), [ui.Choice(("pools", key), key, sizes, "slider") for key in map(pool_key, LINES)])


def _box_and_lane(run: Run, name: str, utilization: float) -> tuple[ui.Box, ui.Lane]:
    """Draw the workload `name`. Both its box and its lane show when its requests succeed."""
    spans, changes = [], []
    end_s = 0
    for is_up, seconds in groupby(second.served[name] >= resilience.GOOD for second in run.seconds):
        state: Literal["up", "down"] = "up" if is_up else "down"
        label = _("Requests succeed") if is_up else _("Requests fail")
        start_s = end_s
        end_s += len(list(seconds))
        spans.append(ui.Span(label, start_s, end_s, state))
        changes.append((start_s, state))
    note = _("normally {share} busy", share=percent_up(utilization))
    box = ui.Box(pool_key(name), note, state=changes[0][1], changes=changes, group=_("Pool sizes"))
    return box, ui.Lane(pool_key(name), spans)


def _incident_view(plan: Any, scenario: str) -> ui.View:
    bulkheads = bulkheads_in(plan) or NAIVE.bulkheads
    is_surge = scenario == "surge"
    faults = resilience.MOBILE_SURGE if is_surge else resilience.CASCADE
    run = resilience.run_bulkheads(bulkheads, faults)
    calm_second = run.seconds[resilience.CALM_S]
    utilization = {name: calm_second.used[name] / size for name, size in run.design.bulkheads.pools.items()}

    def success_rate(name: str) -> ui.Requirement:
        return rate(_("{name}: success rate", name=pool_key(name)), resilience.served(run, name), resilience.GOOD)

    pools = _pool_controls()
    if is_surge:
        groups = [pools]
        summary = _("The surge can fill only the mobile pool.")
        requirements = [success_rate(name) for name in LINES if name != "mobile"]
    else:
        groups = [*map(_service_controls, SERVICES), pools]
        summary = _("Both services slow down, and a request holds its connection while it waits for one.")
        if on_hold := max(second.later for second in run.seconds):
            summary += " " + _("Payments on hold for a fraud verdict: up to {n}.", n=number(on_hold))
        callers = {service.line for service in SERVICES.values()}  # on a tie, these are the ones to watch
        worst_first = sorted(LINES, key=lambda name: (resilience.served(run, name), name not in callers))
        requirements = [
            *map(success_rate, worst_first[:3]),
            limit(_("Unchecked requests"), sum(second.unchecked for second in run.seconds)),
            limit(_("Work queued at a service"), rules.longest_queue(run)[0], rules.QUEUE_MAX_S, duration),
            yes_or_no(_("Timeouts allow for normal latency"), not any(calm_second.unheard.values())),
        ]
    if full_pools := [pool_key(name) for name in LINES if utilization[name] >= 1]:
        summary = _("These pools are full before the incident even starts: {names}.", names=", ".join(full_pools))

    boxes, lanes = zip(*(_box_and_lane(run, name, utilization[name]) for name in LINES), strict=True)
    service_state: ui.State = "up" if is_surge else "degraded"
    zones = [
        ui.Zone(_("Channel pools"), boxes[: len(CHANNELS)]),
        ui.Zone(_("Other pools"), boxes[len(CHANNELS) :], [ui.Link()]),
        ui.Zone(_("Services"), [ui.Box(name, state=service_state, group=name) for name in SERVICES]),
    ]
    budget = limit(_("Connections"), sum(bulkheads.pools.values()), CONNECTIONS)
    return ui.View(summary, groups, zones, requirements, lanes=lanes, budget=budget)


def _service_lane(bulkheads: Bulkheads, name: str) -> ui.Lane:
    guard = bulkheads.guards[name]
    spikes = [event_on(day, _("Latency spike")) for day in SPIKES_S[name]]
    label, length_s = (_("Needless trip"), OPEN_S) if guard.breaker else (_("Timeouts"), guard.timeout_s)
    return ui.Lane(name, [*spikes, *(harm_on(day, label, length_s) for day in timeout_days(name, guard.timeout_s))])


def _month_view(plan: Any) -> ui.View:
    bulkheads = bulkheads_in(plan) or NAIVE.bulkheads
    fitted = bulkheads.fitted()
    rejected = {name: rules.rejected_share(fitted, name) for name in LINES}
    requirements = []
    for name in SERVICES:
        allowed = "–".join(map(latency, rules.timeout_range_s(name)))
        timeout, is_met = latency(fitted.guards[name].timeout_s), rules.sensible_timeout(fitted, name).met
        requirements.append(ui.Requirement(_("{name}: timeout", name=name), timeout, allowed, is_met))
    tightest = rules.tightest_pool(fitted)
    size, needed = fitted.pools[tightest], rules.size_needed(tightest)
    label = _("{name}: size for payday", name=pool_key(tightest))
    requirements.append(ui.Requirement(label, str(size), f"≥ {needed}", is_met=size >= needed))
    idle, workload = rules.most_idle(fitted)
    requirements.append(limit(_("{name}: idle connections", name=pool_key(workload)), idle, rules.IDLE_MAX))

    boxes = []
    for name in LINES:
        note = _("{share} rejected", share=percent_up(rejected[name])) if rejected[name] else ""
        boxes.append(ui.Box(pool_key(name), note, "degraded" if rejected[name] else "up", group=_("Pool sizes")))
    zones = [
        ui.Zone(_("Channel pools"), boxes[: len(CHANNELS)]),
        ui.Zone(_("Other pools"), boxes[len(CHANNELS) :], [ui.Link()]),
        ui.Zone(_("Services"), [ui.Box(name, group=name) for name in SERVICES]),
    ]
    pool_spans = [event_on(day, _("Payday")) for day in PAYDAYS]
    if any(usual_connections(name) > fitted.pools[name] for name in LINES):
        pool_spans = [ui.Span(_("Rejected requests"), 0, MONTH_S, "down")]
    elif any(rejected.values()):
        pool_spans = [replace(payday, label=_("Rejected requests"), kind="down") for payday in pool_spans]
    lanes = [ui.Lane(_("Pools"), pool_spans), *(_service_lane(fitted, name) for name in SERVICES)]
    misses = [verdict.text for verdict in rules.month_requirements(bulkheads) if not verdict.met]
    summary = misses[0] if misses else _("The pools and timeouts suit an ordinary month.")
    groups = [_pool_controls(), *map(_service_controls, SERVICES)]
    budget = limit(_("Connections"), sum(bulkheads.pools.values()), CONNECTIONS)
    return ui.View(summary, groups, zones, requirements, lanes=lanes, budget=budget, end_s=MONTH_S)


def _view(plan: Any, scenario: str) -> ui.View:
    return _month_view(plan) if scenario == "month" else _incident_view(plan, scenario)


# The month comes first, so that a panel on any scenario offers it.
SCENARIOS = {"month": ORDINARY_MONTH, "surge": N_("Mobile traffic surge"), "slow": N_("Slow dependencies")}
BULKHEADS = design("BULKHEADS", SCENARIOS, _view)
