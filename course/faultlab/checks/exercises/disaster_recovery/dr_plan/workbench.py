"""`DR_PLAN` in the design workbench. Throughout, `typed` is part of the plan as the learner wrote it, unparsed."""

import math
from dataclasses import replace
from functools import partial
from typing import Any

from faultlab.checks.exercises.disaster_recovery.dr_plan.delays import at_night, delays_redirect
from faultlab.checks.exercises.disaster_recovery.dr_plan.explanations import (
    BUDGET_USD_MONTH,
    MISTAKE_MIN,
    RUNBOOK_MIN,
    minutes,
)
from faultlab.checks.exercises.disaster_recovery.dr_plan.month_rules import bill
from faultlab.checks.exercises.disaster_recovery.dr_plan.month_view import month_view
from faultlab.checks.exercises.disaster_recovery.dr_plan.owners import ROSTER, owner_problems, staffed
from faultlab.checks.exercises.disaster_recovery.dr_plan.recovery_rules import (
    RTO_USED_MAX,
    Disaster,
    deletion,
    outage,
    slow_link,
    sound_objectives,
)
from faultlab.checks.exercises.disaster_recovery.dr_plan.runbook_rules import order_flaws, runbook_rules
from faultlab.checks.exercises.disaster_recovery.dr_plan.upkeep import upkeep_usd_month
from faultlab.checks.exercises.disaster_recovery.plan_schema import Read, plan_in
from faultlab.checks.judging.plans.design_parts import ORDINARY_MONTH, as_typed, durations, limit
from faultlab.checks.judging.plans.recovery_targets import Recovery
from faultlab.formatting import duration, price
from faultlab.i18n import N_, _, percent
from faultlab.models import dr_plan as model
from faultlab.models.dr_plan import PLATFORM, STEP_NAMES, STRATEGY_NAMES, Plan
from faultlab.models.failover import critical_path
from faultlab.models.region_loss import ACTIVE, BACKUP, PILOT, WARM
from faultlab.quantities import DAY_S, MINUTE_S, duration_s
from faultlab.widgets.workbench import view as ui

SCENARIOS = {
    "drill": N_("Drill"),
    "deletion": N_("Deletion"),
    "outage": N_("Region outage"),
    "month": ORDINARY_MONTH,
    "review": N_("Sign-off"),
}
LABELS = {BACKUP: N_("Backup only"), PILOT: N_("Pilot light"), WARM: N_("Warm standby"), ACTIVE: N_("Active-active")}
STANDBY_STATES: dict[str, ui.State] = {BACKUP: "absent", PILOT: "standby", WARM: "standby", ACTIVE: "up"}
OLD_KEYS = {"way": "strategy", "copies": "backups", "ready": "capacity", "practice": "testing", "failover": "drills",
            "restore": "restore_tests", "who": "owner"}  # fmt: skip
TESTS = ("1 year", "180 days", "92 days", "30 days", "7 days")  # intervals between drills or restore tests
TTLS = ("1 h", "15 min", "5 min", "1 min", "5 s")
BACKUP_INTERVALS = ("1 day", "12 h", "4 h", "1 h", "30 min", "15 min", "5 min")
OBJECTIVES = ("1 min", "15 min", "30 min", "1 h", "4 h", "1 day")
_time = partial(duration, if_infinite="∞")


def _with_only(plan: Plan, name: str, **changes: Any) -> Plan:
    """Return the plan with only one component, after applying `changes` to that component's `Choice`."""
    blank = model.Choice(BACKUP, copies_min=math.inf, rto_min=math.inf, rpo_min=math.inf)
    return replace(plan, choices={name: replace(plan.choices.get(name, blank), **changes)})


def _priced(field: str, unit_s: float, values: tuple[str, ...]) -> list[ui.Option]:
    """Return the options for a duration field of `Plan`, each with its own monthly cost."""

    def note(value: str) -> str:
        fields: dict[str, Any] = {"ttl_min": math.inf, field: duration_s(value) / unit_s}
        return _("{usd} a month", usd=price(upkeep_usd_month(Plan({}, **fields))))

    return [replace(option, note=note(option.value)) for option in durations(*values)]


def _strategies(plan: Plan) -> ui.Group:
    def option(name: str, strategy: str) -> ui.Option:
        changed = _with_only(plan, name, way=strategy)
        usd = price(model.cost_usd_month(changed)[name])
        down_s = model.lose_region(changed)[name].down_min * MINUTE_S
        note = _("{usd} a month, down for {time}", usd=usd, time=_time(down_s))
        if math.isinf(down_s):
            note = _("{usd} a month, never recovers", usd=usd)
        return ui.Option(STRATEGY_NAMES[strategy], _(LABELS[strategy]), note)

    choices = []
    for name in PLATFORM:
        options = [option(name, strategy) for strategy in LABELS]
        choices.append(ui.Choice(("components", name, "strategy"), name, options))
    return ui.Group(_("DR strategies"), choices)


def _backups(plan: Plan) -> ui.Group:
    def note(name: str, interval: str) -> str:
        changed = _with_only(plan, name, copies_min=duration_s(interval) / MINUTE_S)
        return _("{usd} a month in total", usd=price(model.cost_usd_month(changed)[name]))

    choices = [ui.Choice(("testing", "restore_tests"), _("Restore test interval"), _priced("restore_d", DAY_S, TESTS))]
    for name in model.mistake(plan):
        options = [replace(option, note=note(name, option.value)) for option in durations(*BACKUP_INTERVALS)]
        choices.append(ui.Choice(("components", name, "backups"), name, options))
    return ui.Group(_("Backup intervals"), choices)


def _readiness(plan: Plan, scenario: str) -> ui.Group:
    ttl = ui.Choice(("region", "ttl"), _("DNS TTL"), _priced("ttl_min", MINUTE_S, TTLS), default="1 h")
    drills = ui.Choice(("testing", "drills"), _("Drill interval"), _priced("drill_d", DAY_S, TESTS))
    if scenario == "drill":
        return ui.Group(_("DNS and drills"), [ttl, drills])
    sizes = [ui.Option(f"{size}%", percent(size / 100)) for size in (0, 10, 25, 50, 55, 60, 75, 100)]
    capacity = ui.Choice(("region", "capacity"), _("Capacity in west"), sizes, "slider", default="0%")
    if scenario == "month":
        return ui.Group(_("Capacity, DNS, and drills"), [capacity, ttl, drills])
    return ui.Group(_("Capacity and DNS"), [capacity, ttl], f"{percent(plan.ready)}, TTL {minutes(plan.ttl_min)}")


def _runbook(plan: Plan, typed: Any) -> list[ui.Group]:
    team = [ui.Option(person.name, person.name, _(person.role)) for person in ROSTER]
    graph = {step.name: step.after for step in plan.runbook}  # each step's prerequisites

    def depends_on(step: str, ancestor: str) -> bool:
        return step == ancestor or any(depends_on(before, ancestor) for before in graph[step])

    owners = [entry.get("owner", entry.get("who")) for entry in typed]
    listed = [option.value for option in team]
    others = [name for name in dict.fromkeys(owners) if name and name.strip() and name not in listed]
    people = [*team, *(ui.Option(name, name) for name in others)]
    groups = []
    for index, step in enumerate(plan.runbook):
        if step.name in model.ALONE:
            continue
        # A step that already waits for this one isn't offered, because it would close a cycle.
        options = [ui.Option(STEP_NAMES[name], STEP_NAMES[name]) for name in graph if not depends_on(name, step.name)]
        choices = [
            ui.Choice(("runbook", index, "owner"), _("Step owner"), people),
            ui.Choice(("runbook", index, "after"), _("Waits for"), options, "many", default=[]),
        ]
        note = owners[index]
        if step.after:
            note = _("{owner}, after {steps}", owner=note, steps=", ".join(STEP_NAMES[name] for name in step.after))
        groups.append(ui.Group(STEP_NAMES[step.name], choices, note))
    missing = [name for step, name in STEP_NAMES.items() if step not in graph]
    actions = [ui.Action(("runbook",), f"+ {name}", [*typed, {"step": name, "owner": listed[0]}]) for name in missing]
    if actions:
        groups.append(ui.Group(_("Missing steps"), [], actions=actions))
    return groups


def _commitments(key: str, results_min: dict[str, float], typed: Any, used_max: float = 1.0) -> ui.Group:
    """Return the controls for each component's "rto" or "rpo", and a button that fills them in from the results."""
    choices = []
    filled = dict(typed)
    for name, result_min in results_min.items():
        maximum = minutes(getattr(PLATFORM[name], f"{key}_min_max"))
        note = _("gets {result}; the business allows {most}", result=_time(result_min * MINUTE_S), most=maximum)
        choices.append(ui.Choice(("components", name, key), name, durations(*OBJECTIVES), note=note))
        achievable = [value for value in OBJECTIVES if used_max * duration_s(value) >= result_min * MINUTE_S]
        if achievable:
            filled[name] = {**typed[name], key: achievable[0]}
    action = ui.Action(("components",), _("Use the results, rounded up"), filled)
    return ui.Group(_("Committed {objective}", objective=key.upper()), choices, actions=[action])


def _objectives(plan: Plan, typed: Any) -> list[ui.Group]:
    downtimes_min, losses_min = {}, {}
    for name in plan.choices:
        recovery, _why = slow_link(plan, name)
        downtimes_min[name] = recovery.downtime_s / MINUTE_S
        if PLATFORM[name].rpo_min_max < math.inf:
            losses_min[name] = recovery.loss_s / MINUTE_S
    return [_commitments("rto", downtimes_min, typed, RTO_USED_MAX), _commitments("rpo", losses_min, typed)]


def _transition(box: ui.Box, before: ui.State, after: ui.State, at_s: float) -> ui.Box:
    changes = [(at_s, after)] if at_s < math.inf else []
    return replace(box, state=before, changes=changes)


def _regions(plan: Plan, scenario: str, disaster: Disaster) -> list[ui.Zone]:
    is_outage = scenario != "deletion"
    outcomes = model.lose_region(plan) if is_outage else model.mistake(plan)
    group = _("DR strategies") if is_outage else _("Backup intervals")
    east, west = [], []
    for name, outcome in outcomes.items():
        strategy = plan.choices[name].way
        primary = ui.Box(name, state="down", group=group)
        standby = ui.Box(name, _(LABELS[strategy]), STANDBY_STATES[strategy], group=group)
        if is_outage:
            recovery, _why = disaster(plan, name)
            final: ui.State = "up" if recovery.met else "degraded"
            standby = _transition(standby, standby.state, final, at_s=recovery.downtime_s)
        else:
            # A deletion is replicated, so both regions are down until the restore finishes.
            restored_s = outcome.down_min * MINUTE_S
            primary = _transition(primary, "down", "up", at_s=restored_s)
            if strategy != BACKUP:
                standby = _transition(standby, "down", standby.state, at_s=restored_s)
        east.append(primary)
        west.append(standby)

    data_strategies = {choice.way for name, choice in plan.choices.items() if PLATFORM[name].data_gb}
    links = []
    if ACTIVE in data_strategies:
        links.append(ui.Link(_("replication"), direction="both", is_cut=is_outage))
    elif data_strategies - {BACKUP}:
        links.append(ui.Link(_("replication"), is_cut=is_outage))
    if BACKUP in data_strategies:
        links.append(ui.Link(_("backups"), is_cut=is_outage))
    clients = _("Clients (DNS TTL {ttl})", ttl=minutes(plan.ttl_min))
    has_active = any(choice.way == ACTIVE for choice in plan.choices.values())
    east_traffic = "" if is_outage else clients
    west_traffic = clients if is_outage or has_active else ""
    return [
        ui.Zone("east", east, links, traffic=east_traffic, is_down=is_outage),
        ui.Zone(f"west, {percent(plan.ready)}", west, traffic=west_traffic),
    ]


def _consecutive_spans(start_min: float, ends_min: dict[str, float]) -> list[ui.Span]:
    """Return a span for each label in `ends_min`, from the previous one's end to its own. Skip empty spans."""
    periods = zip(ends_min, [start_min, *ends_min.values()], ends_min.values(), strict=False)
    return [ui.Span(label, start * MINUTE_S, end * MINUTE_S) for label, start, end in periods if end > start + 1e-9]


def _lane(plan: Plan, name: str, recovery: Recovery, scenario: str) -> ui.Lane:
    strategy = plan.choices[name].way
    down_min = recovery.downtime_s / MINUTE_S
    if down_min == math.inf:
        spans = [ui.Span(_("Never recovers"), 0, math.inf, "down")]
    elif scenario == "deletion":
        spans = _consecutive_spans(0, {_("Restore and verify"): down_min})
    else:
        switch_label = _("Detection") if strategy == ACTIVE else _("Runbook")
        switch_min = model.ACTIVE_MIN if strategy == ACTIVE else model.run_book(plan).switched_min
        startup_label = _("Build and restore") if strategy == BACKUP else _("Server startup")
        ends_min = {switch_label: switch_min, _("DNS TTL"): switch_min + plan.ttl_min}
        ends_min |= {startup_label: model.lose_region(plan)[name].down_min, _("Waiting for database"): down_min}
        spans = _consecutive_spans(0, ends_min)
    rpo_s = recovery.rpo_s if recovery.rpo_s < math.inf else None
    return ui.Lane(name, spans, target_s=recovery.rto_s, lost_s=recovery.loss_s, lost_target_s=rpo_s)


def _drill_lanes(plan: Plan, run: model.Failover, path: list[str]) -> list[ui.Lane]:
    lanes = []
    for name, timed in run.timed.items():
        is_critical = name in path or delays_redirect(plan, name)
        ends_min = {_("Critical path") if is_critical else _("Other steps"): timed.end}
        target_s = None
        if name == model.REDIRECT:
            ends_min |= {_("Ordering penalties"): run.switched_min, _("DNS TTL"): run.switched_min + plan.ttl_min}
            target_s = RUNBOOK_MIN * MINUTE_S
        spans = _consecutive_spans(timed.begin, ends_min)
        if is_critical:
            spans = [replace(span, kind="waiting") for span in spans]
        lanes.append(ui.Lane(STEP_NAMES[name], spans, target_s))
    return lanes


def _drill_zones(run: model.Failover) -> list[ui.Zone]:
    def box(label: str, step: str, before: ui.State, after: ui.State) -> ui.Box:
        at_s = run.timed[step].end * MINUTE_S if step in run.timed else math.inf
        note = f"{STEP_NAMES[step]}: {_time(at_s)}"
        return _transition(ui.Box(label, note, group=STEP_NAMES[step]), before, after, at_s)

    east = [box("app", model.REDIRECT, "up", "standby"), box("database", model.FENCE, "up", "down")]
    west = [box("app", model.START, "standby", "up"), box("database", model.PROMOTE, "standby", "up")]
    return [ui.Zone("east", east, [ui.Link(_("replication"), is_cut=True)]), ui.Zone("west", west)]


def _drill_view(plan: Plan, typed: Any) -> ui.View:
    run, rules = model.run_book(plan), runbook_rules(plan)
    path = critical_path(run.timed, model.REDIRECT) if model.REDIRECT in run.timed else []
    total_min = run.switched_min + plan.ttl_min
    total, total_limit = _time(total_min * MINUTE_S), f"≤ {minutes(RUNBOOK_MIN)}"
    drill_limit = f"≤ {_time(model.DRILL_D_MAX * DAY_S)}"
    is_independent = rules.independence.met
    requirements = [
        ui.Requirement(_("Primaries at once"), "1" if rules.fencing.met else "2", "1", rules.fencing.met),
        ui.Requirement(_("Other steps out of order"), str(len(order_flaws(plan))), "0", rules.order.met),
        ui.Requirement(_("Failover time"), total, total_limit, rules.speed.met, ratio=total_min / RUNBOOK_MIN),
        ui.Requirement(_("Steps start on time"), _("Yes") if is_independent else _("No"), "", is_independent),
        limit(_("Problems with owners"), len(owner_problems(plan))),
        ui.Requirement(_("Drill interval"), _time(plan.drill_d * DAY_S), drill_limit, rules.drills.met),
    ]
    if misses := [rule.text for rule in (rules.fencing, rules.order, rules.owners, rules.independence) if not rule.met]:
        summary = misses[0]
    elif not rules.drills.met:
        summary = _("The team drills too rarely, so manual steps take three times as long.")
    else:
        text = N_("Clients reach west in {time}. The critical path is {path}, and the DNS TTL adds {ttl}.")
        summary = _(text, time=total, path=" → ".join(STEP_NAMES[name] for name in path), ttl=minutes(plan.ttl_min))
    groups = [_readiness(plan, "drill"), *_runbook(plan, typed)]
    return ui.View(summary, groups, _drill_zones(run), requirements, lanes=_drill_lanes(plan, run, path))


def _requirement(name: str, recovery: Recovery) -> ui.Requirement:
    if recovery.meets_rto and not recovery.meets_rpo:
        actual = _("loses {time}", time=_time(recovery.loss_s))
        return ui.Requirement(name, actual, f"RPO {_time(recovery.rpo_s)}", is_met=False)
    actual = _("down {time}", time=_time(recovery.downtime_s))
    return ui.Requirement(name, actual, f"RTO {_time(recovery.rto_s)}", is_met=recovery.met)


def _disaster_view(parsed: Read, scenario: str, disaster: Disaster) -> ui.View:
    plan = parsed.plan
    is_deletion = scenario == "deletion"
    components = MISTAKE_MIN if is_deletion else PLATFORM
    requirements, lanes, misses = [], [], []
    for name in components:
        if name in parsed.blank:
            requirements.append(ui.Requirement(name, _("not set"), "", is_met=False))
            misses.append(parsed.problems[name])
            continue
        recovery, why = disaster(plan, name)
        requirements.append(_requirement(name, recovery))
        lanes.append(_lane(plan, name, recovery, scenario))
        if not recovery.meets_rto:
            misses.append(_("The plan doesn't bring {name} back in time.", name=name) + f" {why}")
        elif not recovery.meets_rpo:
            misses.append(_("Too much data is lost from {name}.", name=name) + f" {why}")
    groups = [] if is_deletion else [_strategies(plan), _readiness(plan, scenario)]
    groups.append(_backups(plan))
    summary = misses[0] if misses else _("Every component recovers within its limits.")
    # Analytics can take hours, which would squeeze the minutes that matter into a few pixels.
    return ui.View(summary, groups, _regions(plan, scenario, disaster), requirements, lanes=lanes, end_s=80 * MINUTE_S)


def _review_view(parsed: Read, typed: Any) -> ui.View:
    plan = at_night(parsed.plan)
    night = _disaster_view(replace(parsed, plan=plan), "review", slow_link)
    declared = [sound_objectives(plan, name) for name in plan.choices]
    count = sum(requirement.met for requirement in declared)
    committed = ui.Requirement(
        _("Acceptable objectives"), str(count), str(len(PLATFORM)), is_met=count == len(PLATFORM)
    )
    runbook = _runbook(plan, typed.get("runbook") or [])
    commitments = _objectives(plan, typed.get("components") or {})
    groups = [_readiness(plan, "drill"), *runbook, *commitments]
    summary = _("At night, decide takes twice as long.") + " " + night.story
    if all(requirement.is_met for requirement in night.requirements):
        summary = next((requirement.text for requirement in declared if not requirement.met), summary)
    return replace(night, story=summary, groups=groups, requirements=[committed, *night.requirements])


def _parse(data: Any) -> Read:
    blank = {name: _("{name} has no recovery strategy yet.", name=name) for name in PLATFORM}
    parsed = plan_in(data) or Read(Plan({}), problems=blank, blank=tuple(PLATFORM))
    for name, problem in parsed.problems.items():
        if name not in parsed.blank:
            raise ValueError(problem)
    return parsed


def _view(data: Any, scenario: str) -> ui.View:
    parsed = staffed(_parse(data))
    plan, runbook = parsed.plan, data.get("runbook") or []
    if scenario == "drill":
        view = _drill_view(plan, runbook)
    elif scenario == "month":
        groups = [_strategies(plan), _readiness(plan, scenario), _backups(plan), *_runbook(plan, runbook)]
        view = month_view(parsed, groups)
    elif scenario == "review":
        view = _review_view(parsed, data)
    else:
        view = _disaster_view(parsed, scenario, deletion if scenario == "deletion" else outage)
    budget = limit(_("Monthly cost with downtime"), sum(bill(parsed).values()), BUDGET_USD_MONTH, price)
    return replace(as_typed(view, data, OLD_KEYS), budget=budget, defers_budget=scenario not in ("month", "review"))


DR_PLAN = ui.Design(SCENARIOS, _view)
