"""`RECOVERY` and `FAILBACK` in the design workbench."""

from dataclasses import replace
from itertools import accumulate, pairwise
from typing import Any

from faultlab.checks.exercises.bank.bank_plans import REDIRECTS, recovery_in
from faultlab.checks.exercises.bank.recovery import checks
from faultlab.checks.exercises.bank.rules import failover as rules
from faultlab.checks.exercises.bank.workbench.common import MONTH_S, design, event_on, harm_on, toggle, yes_or_no
from faultlab.checks.judging.plans.design_parts import ORDINARY_MONTH, durations, limit
from faultlab.formatting import duration
from faultlab.i18n import N_, _
from faultlab.models.bank import recovery as model
from faultlab.models.bank.demand import DATABASE, REGION, Fault
from faultlab.models.bank.failback import MINUTES, fail_back
from faultlab.models.bank.month import GLITCHES, PATCH_DAYS, PATCH_S, blocked_days, false_alarms
from faultlab.models.bank.play import RPO_S, RTO_S
from faultlab.quantities import MINUTE_S
from faultlab.widgets.workbench.view import Box, Choice, Group, Lane, Link, Option, Span, State, View, Zone

PHASES = {
    model.NOTICE: N_("Detection"),
    model.DECIDE: N_("Decision"),
    model.FENCE: N_("Fencing"),
    model.PROMOTE: N_("Promotion"),
    model.CLIENTS: N_("Redirection"),
}


def _controls(part: str) -> list[Group]:
    manual_s = model.PERSON_S if part == "server" else model.PERSON_REGION_S
    triggers = [
        Option("manual", _("An engineer"), duration(manual_s)),
        Option("automatic", _("A controller"), duration(0)),
    ]
    redirects = [Option(word, word, duration(model.CLIENTS_S[name])) for word, name in REDIRECTS.items()]
    intervals = durations("1 s", "2 s", "5 s", "10 s", "15 s", "20 s", "30 s", "60 s")
    thresholds = [Option(count, str(count)) for count in range(1, 11)]
    failover = [
        Choice((part, "check_interval"), _("Health check interval"), intervals, "slider"),
        Choice((part, "failure_threshold"), _("Failure threshold"), thresholds, "slider"),
        Choice((part, "trigger"), _("Who decides"), triggers),
        toggle((part, "fence"), _("Fence the old primary"), duration(model.FENCE_S)),
        Choice((part, "redirect"), _("Redirection"), redirects),
    ]
    if part == "region":
        failover.append(toggle((part, "witness"), _("Witness")))
    standbys = [
        Option("none", _("No standby")),
        Option("zone", "us-east-1"),
        Option("region", "us-west-2"),
        Option("either", _("Whichever responds first")),
    ]
    sync_standby = Choice(("sync_standby",), _("Commits wait for"), standbys)
    reconcile = toggle(("reconcile",), _("Reconcile after failover"))
    return [Group(_("Failover"), failover), Group(_("Replication"), [sync_standby, reconcile])]


def _zones(recovery: model.Recovery, roles: model.Roles, part: str) -> list[Zone]:
    split_brain: list[tuple[float, State]] = [(span.from_s, "degraded") for span in roles.astray]
    old_primary = Box(_("Old primary"), state="down", changes=split_brain, group=_("Failover"))
    standby = Box(_("Standby server"), state="standby", group=_("Replication"))
    promoted = replace(standby, changes=[(roles.down[0].to_s, "up")])
    if part == "server":
        zones = [Zone("us-east-1", [old_primary, promoted], [Link()]), Zone("us-west-2", [standby])]
    else:
        east = Zone("us-east-1", [old_primary, replace(standby, state="down")], [Link(is_cut=True)], is_down=True)
        zones = [east, Zone("us-west-2", [promoted])]
    if recovery.witness:
        zones.append(Zone(_("Third site"), [Box(_("Witness"), group=_("Failover"))]))
    return zones


def _failover_view(plan: Any, part: str) -> View:
    is_lossless = part == "server"
    recovery = recovery_in(plan, part) or model.Recovery()
    if part == "server":
        roles = model.roles(recovery, [Fault(DATABASE, 0)])
        verdicts = checks.server_requirements(recovery)
        heading = N_("Crash: {metric}")
        extra_labels = [_("Stall: no failover")]
    else:
        roles = model.roles(recovery, [Fault(REGION, 0)])
        verdicts = checks.region_requirements(recovery)
        heading = N_("Outage: {metric}")
        extra_labels = [_("Partition: one primary"), _("Partition: payments work")]
    _downtime, fenced, _loss, ledger, *extras = verdicts
    lost_s = sum(span.to_s - span.from_s for span in roles.forgotten + roles.astray)  # unreplicated or split-brain
    rpo_s = 0 if is_lossless else RPO_S
    rows = [
        limit(_("Downtime"), roles.down[0].to_s, rules.DOWNTIME_MAX_S, duration),
        limit(_("Data loss"), lost_s, rpo_s, duration),
        yes_or_no(_("Old primary can't write"), fenced.met),
        yes_or_no(_("Ledger matches the processor"), ledger.met),
    ]
    requirements = [replace(row, label=_(heading, metric=row.label.lower())) for row in rows]
    requirements += [yes_or_no(label, extra.met) for label, extra in zip(extra_labels, extras, strict=True)]

    phases = [Span(_(PHASES[name]), start_s, end_s) for name, start_s, end_s in roles.phases]
    unreplicated_s = sum(-span.from_s for span in roles.forgotten)  # the fault strikes at time 0
    lanes = [Lane(_("Failover"), phases, target_s=rules.DOWNTIME_MAX_S, lost_s=unreplicated_s, lost_target_s=rpo_s)]
    lanes += [Lane(_("Old primary"), [Span(_("Split-brain"), span.from_s, span.to_s, "down")]) for span in roles.astray]
    if is_lossless:
        verdicts.append(rules.lossless_crash(recovery))
    misses = [verdict.text for verdict in verdicts if not verdict.met]
    summary = " ".join(misses[:2]) or _("The standby takes over safely and in time.")
    return View(summary, _controls(part), _zones(recovery, roles, part), requirements, lanes=lanes)


def _alarm_lane(takeover: model.Takeover, part: str) -> Lane:
    phases_s = takeover.phases_s(model.PERSON_S if part == "server" else model.PERSON_REGION_S)
    if takeover.decides == model.PERSON:
        label, length_s = _("Needless page"), phases_s[model.DECIDE]
    else:
        label, length_s = _("False failover"), sum(phases_s.values()) - takeover.notice_s
    events = [event_on(glitch.day, _("Lost checks") if glitch.lost_checks else _("Stall")) for glitch in GLITCHES[part]]
    alarms = [harm_on(glitch.day, label, length_s) for glitch in false_alarms(takeover, part)]
    return Lane(part, [*events, *alarms])


def _patch_lane(recovery: model.Recovery) -> Lane:
    patches = [event_on(day, _("Patch")) for day in PATCH_DAYS.values()]
    stalls = [harm_on(day, _("Commits blocked"), PATCH_S) for day in blocked_days(recovery)]
    return Lane(_("Standby server"), [*patches, *stalls])


def _month_view(plan: Any) -> View:
    recovery = recovery_in(plan) or model.Recovery()
    server = rules.server_takeover(plan)
    groups, boxes, requirements, lanes = [], [], [], []
    for part, takeover in (("server", recovery.server), ("region", recovery.region)):
        failover, replication = _controls(part)
        groups.append(Group(part, failover.choices[:3]))  # the health check, and who decides
        alarms = len(false_alarms(takeover, part))
        boxes.append(Box(part, state="degraded" if alarms else "up", group=part))
        detection = limit(_("{part}: time to detect", part=part), takeover.notice_s, rules.DETECTION_MAX_S, duration)
        if takeover.misses > rules.THRESHOLD_MAX:
            detection = limit(_("{part}: failure threshold", part=part), takeover.misses, rules.THRESHOLD_MAX)
        requirements += [limit(_("{part}: false alarms", part=part), alarms), detection]
        lanes.append(_alarm_lane(takeover, part))
    margins = [rules.glitch_margin(recovery.server, "server"), rules.glitch_margin(recovery.region, "region")]
    requirements.append(yes_or_no(_("Margin for longer glitches"), all(margin.met for margin in margins)))
    is_in_order = server is None or rules.server_first(server, recovery.region).met
    requirements.append(yes_or_no(_("Server fails over first"), is_in_order))
    verdicts = [*rules.alerting(recovery.server, "server"), *rules.alerting(recovery.region, "region", server)]
    verdicts.append(rules.patching(recovery))
    requirements.append(limit(_("Commits blocked"), PATCH_S * len(blocked_days(recovery)), show=duration))
    groups.append(replace(replication, choices=replication.choices[:1]))
    lanes.append(_patch_lane(recovery))
    misses = [verdict.text for verdict in verdicts if not verdict.met]
    summary = misses[0] if misses else _("Lost checks and stalls came and went without a failover or a page.")
    return View(summary, groups, [Zone(_("Health checks"), boxes)], requirements, lanes=lanes, end_s=MONTH_S)


def _recovery_view(plan: Any, scenario: str) -> View:
    return _month_view(plan) if scenario == "month" else _failover_view(plan, scenario)


def _failback_view(plan: Any, scenario: str) -> View:
    order = checks.order_in(plan) or []
    result = fail_back(order)
    names = {step: name for name, step in checks.FAILBACK_STEPS.items()}
    step_s = {step: MINUTE_S * minutes for step, minutes in MINUTES.items()}
    periods = pairwise(accumulate((step_s[step] for step in order), initial=0.0))
    spans = {names[step]: Span(names[step], *period) for step, period in zip(order, periods, strict=True)}
    start_s, end_s = checks._cutover_s(order)
    downtime = Span(_("Downtime"), start_s, end_s, "down")
    outage = Lane(_("Downtime"), [downtime], target_s=start_s + RTO_S, target_from_s=start_s)
    options = [Option(typed, names[step], duration(step_s[step])) for typed, step in zip(plan, order, strict=True)]
    requirements = [
        yes_or_no(_("The east's last payments are saved"), not result.unsaved),
        yes_or_no(_("One primary at a time"), not result.two_primaries),
        yes_or_no(_("The west's last payment is verified"), not result.behind),
        yes_or_no(_("Customers reach a ready region"), not result.nobody),
        limit(_("Downtime"), end_s - start_s, RTO_S, duration),
    ]
    east = Box(_("Database"), state="standby", changes=[(spans["promote"].end_s, "up")])
    west = Box(_("Database"), state="up", changes=[(spans["stop_writes"].end_s, "standby")])
    misses = [verdict.text for verdict in checks._failback_requirements(order) if not verdict.met]
    summary = misses[0] if misses else _("The east is the primary again, with no payments lost.")
    return View(
        story=summary,
        groups=[Group(_("Failback"), [Choice((), _("Order of steps"), options, "order")])],
        zones=[Zone("us-east-1", [east], [Link(direction="left")]), Zone("us-west-2", [west])],
        requirements=requirements,
        lanes=[Lane(_("Failback"), list(spans.values())), outage],
    )


# The month comes first, so that a panel on any scenario offers it.
SCENARIOS = {"month": ORDINARY_MONTH, "server": N_("Server failure"), "region": N_("Regional outage and partition")}
RECOVERY = design("RECOVERY", SCENARIOS, _recovery_view)
FAILBACK = design("FAILBACK", {"failback": N_("Failback")}, _failback_view)
