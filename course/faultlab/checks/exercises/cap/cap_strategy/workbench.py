"""Shows `CAP_STRATEGY` in the design workbench, with a scenario for each kind of data and an ordinary month."""

import math
from collections.abc import Iterator
from dataclasses import replace
from functools import lru_cache
from itertools import groupby
from typing import Any, Literal

from faultlab.checks.exercises.cap.cap_strategy import month_view, review
from faultlab.checks.exercises.cap.cap_strategy.checks import MORE_SEEDS, SEEDS
from faultlab.checks.exercises.cap.cap_strategy.requirements import SAFETY, SUCCESS_RATES, describe
from faultlab.checks.exercises.cap.cap_strategy.rules import SINGLE_ORIGIN, TOO_MANY_REPLICAS
from faultlab.checks.exercises.cap.plan_schema import CHOICES, FIELDS, OLD_KEYS, strategy_in
from faultlab.checks.judging.plans.design_parts import ORDINARY_MONTH
from faultlab.formatting import duration, latency, percent_down
from faultlab.i18n import N_, _, language, number
from faultlab.models import cap_strategy as model
from faultlab.models.cap_strategy import Finding, Kind, Operation, Result, Strategy
from faultlab.widgets.workbench import view as ui

SETTING_LABELS = {
    "read_quorum": N_("Read quorum (R)"),
    "write_quorum": N_("Write quorum (W)"),
    "merge": N_("Conflicting writes"),
    "partition_read": N_("Read without a quorum"),
    "partition_write": N_("Write without a quorum"),
    "cache_ttl_s": N_("Cache lifetime (TTL)"),
    "max_staleness_s": N_("Staleness limit"),
}
_QUORUMS = ("read_quorum", "write_quorum")
# The settings that get a control for each kind of data. Any others appear once the plan mentions them.
DEFAULT_CONTROLS = {
    "position": _QUORUMS,
    **dict.fromkeys(("score", "trade"), (*_QUORUMS, "merge")),
    **dict.fromkeys(("files", "pages"), ("partition_read", "cache_ttl_s")),
    **dict.fromkeys(("allergies", "results", "dispensing"), (*_QUORUMS, "merge", "partition_read", "partition_write")),
    "takedowns": (*_QUORUMS, "merge", "partition_read", "cache_ttl_s", "max_staleness_s"),
}
NOTES = {  # shown next to each option
    "reject": N_("The client gets an error"),
    "serve_stale": N_("Uses what's reachable, with no warning"),
    "mark_stale": N_("Uses what's reachable, with a warning"),
    "accept": N_("Provisional: stored, but not acknowledged"),
    "last_write_wins": N_("The later write replaces the whole value"),
    "counter": N_("Adds up every replica's increments"),
    "set": N_("Keeps every replica's entries"),
    "consensus": N_("Agrees on one order, in two rounds or more"),
}
REQUIREMENT_LABELS = {
    "read_s_max": N_("Read latency, p95"),
    "write_s_max": N_("Write latency, p95"),
    "stale_s_max": N_("Staleness, p95"),
    "asked_max": N_("Remote calls per 100 requests"),
    "reads_answered_in": N_("Reads, all partitions"),
    "writes_answered_in": N_("Writes, all partitions"),
    **dict.fromkeys(("reads_whole", "writes_whole"), N_("Quorum on the connected side")),
    "age_s_max": N_("Stalest read"),
    "fresh": N_("Unmarked stale reads"),
    "one_order": N_("Conflicting outcomes"),
    "settled_s": N_("Incomplete reads after recovery"),
    "none_lost": N_("Accepted writes lost"),
    "regions_min": N_("Replicas per acknowledged write"),
}
REQUEST_LABELS = {model.READ: N_("reads"), model.WRITE: N_("writes")}
DURATIONS_S = (5, 10, 20, 30, 45, 55, 90, 120, 600, 3_600, 86_400)  # the options for a TTL or a staleness limit
# The month comes after these kinds of data, and leaves out the ones that the learner designs without the panel.
IN_MONTH = ("position", "score", "trade", "files", "pages", "allergies")
TOPIC_LABELS = {"partition": N_("Failures, any region isolated"), "settings": N_("Unsound settings")}


def _view(plan: Any, name: str) -> ui.View:
    return _month(plan) if name == "month" else kind_view(plan, name)


def kind_view(plan: Any, name: str, seed: int | None = None) -> ui.View:
    """Show one kind of data. Without a `seed`, the requests come from the check's examples."""
    kind = review.KINDS[name]
    strategy = strategy_in(plan, kind)
    group = _group(kind, strategy, plan.get(name, {}))
    if strategy is None:
        summary = _("{kind}: no strategy yet", kind=name)
        zones = [ui.Zone(region, [ui.Box(_("Replica"), state="absent")]) for region in kind.system.regions]
        missing = ui.Requirement(_("Replicas"), "0", "≥ 1", is_met=False)
        return ui.View(summary, [group], zones, [missing])
    view = replace(_simulate(kind, strategy, seed, language()), groups=[group])
    return _beyond_run(view, kind, strategy)


def _month(plan: Any) -> ui.View:
    strategies, groups = {}, []
    for name in IN_MONTH:
        kind = review.KINDS[name]
        strategy = strategy_in(plan, kind)
        if strategy is None:
            return kind_view(plan, name)  # which asks for a replica
        strategies[kind] = strategy
        groups.append(replace(_group(kind, strategy, plan[name]), note=""))
    return month_view.view(strategies, groups)


def _beyond_run(view: ui.View, kind: Kind, strategy: Strategy) -> ui.View:
    """Add the month's downtime. Once the run has no misses to explain, show the first one that's left."""
    downtime = review.downtime(kind, strategy)
    row = ui.Requirement(_("Downtime per month"), downtime.actual, f"≤ {downtime.limit}", downtime.requirement.met)
    rows = [*view.requirements, row]
    misses = [item for item in review.beyond_run(kind, strategy) if not item.requirement.met]
    if not misses or not all(row.is_met for row in view.requirements):
        return replace(view, requirements=rows)
    miss = misses[0]
    if miss.topic == "month":
        zones = [replace(zone, boxes=[replace(box, changes=()) for box in zone.boxes]) for zone in view.zones]
        view = replace(view, zones=zones, lanes=month_view.lanes({kind: strategy}), end_s=month_view.MONTH_S)
    elif miss.topic == "settings":
        count = sum(item.topic == "settings" for item in misses)
        rows.append(ui.Requirement(_(TOPIC_LABELS[miss.topic]), number(count), "0", is_met=False))
    else:
        rows.append(ui.Requirement(_(TOPIC_LABELS[miss.topic]), miss.actual, f"≤ {miss.limit}", is_met=False))
    return replace(view, story=miss.requirement.text, requirements=rows)


def _group(kind: Kind, strategy: Strategy | None, entry: dict[str, Any]) -> ui.Group:
    name = kind.name
    if strategy is None:
        return ui.Group(name, [], actions=list(_replica_buttons(kind, entry, ())))
    replicas = strategy.copies
    if name in SINGLE_ORIGIN and len(replicas) > 1:
        raise ValueError(_(TOO_MANY_REPLICAS, kind=name, n=len(replicas)))
    actions = [] if name in SINGLE_ORIGIN else list(_replica_buttons(kind, entry, replicas))
    keys = [key for key in SETTING_LABELS if key in DEFAULT_CONTROLS[name] or key in entry or FIELDS[key] in entry]
    choices = [_choice(kind, strategy, entry, key) for key in keys]
    return ui.Group(name, choices, note=", ".join(replicas), actions=actions)


@lru_cache(maxsize=32)
def _simulate(kind: Kind, strategy: Strategy, only_seed: int | None, _language: str) -> ui.View:
    """Show the first run that misses a requirement, or else the last. `_language` is only part of the cache key."""
    # A redraw has time for one run. Runs with a cache are cheaper and vary more, so they get every visible seed.
    seeds = SEEDS + MORE_SEEDS.get(kind.name, []) if strategy.cache_s else SEEDS[:1]
    for seed in seeds if only_seed is None else [only_seed]:
        result = model.simulate(kind, strategy, seed)
        findings = review.findings(result)
        if not all(findings):
            break
    rows: dict[str, Finding] = {}
    for finding in findings:
        label = REQUIREMENT_LABELS[finding.need]
        if label not in rows or finding.got <= rows[label].got:  # two success rates share a row, which shows the lower
            rows[label] = finding
    regions = [_region(result, region) for region in kind.system.regions]
    zones = [zone for zone, _lanes in regions]
    lanes = [lane for _zone, region_lanes in regions for lane in region_lanes]
    requirements = [_requirement(finding) for finding in rows.values()]
    return ui.View(_summary(result, findings), [], zones, requirements, lanes=lanes, end_s=kind.system.duration_s)


def _replica_buttons(kind: Kind, entry: dict[str, Any], current: tuple[str, ...]) -> Iterator[ui.Action]:
    """Yield a button that toggles each region's replica. Unlike a checkbox, it can shrink the quorums too."""
    entry = {OLD_KEYS.get(key, key): value for key, value in entry.items()}
    for region in kind.system.regions:
        toggled = set(current) ^ {region}
        if toggled:  # the last replica can't be removed
            replicas = sorted(toggled, key=kind.system.regions.index)
            quorums = {key: min(value, len(replicas)) for key, value in entry.items() if key in _QUORUMS}
            label = N_("− {region} replica") if region in current else N_("+ {region} replica")
            yield ui.Action((kind.name,), _(label, region=region), {**entry, "replicas": replicas, **quorums})


def _choice(kind: Kind, strategy: Strategy, entry: dict[str, Any], key: str) -> ui.Choice:
    plan_key = FIELDS[key] if FIELDS[key] in entry else key  # an older plan keeps its own spelling
    path, label = (kind.name, plan_key), _(SETTING_LABELS[key])
    if key in CHOICES:
        names = [name for name, value in CHOICES[key].items() if key != "merge" or value in model.MERGES[kind.shape]]
        return ui.Choice(path, label, [ui.Option(name, name, _(NOTES[name])) for name in names], default=names[0])
    if key in _QUORUMS:
        system = kind.system
        nearest_first = [sorted(system.delay_s(client, to) for to in strategy.copies) for client in system.regions]
        options = []
        for size in range(1, len(strategy.copies) + 1):
            # A client waits for its `size` nearest replicas. Show the region where that takes longest.
            one_way_s = max(delays_s[size - 1] for delays_s in nearest_first)
            options.append(ui.Option(size, str(size), _("Each round: up to {time}", time=latency(2 * one_way_s))))
        return ui.Choice(path, label, options, default=1)
    options = [ui.Option(s, latency(s) if s < 3_600 else duration(s)) for s in DURATIONS_S]
    return ui.Choice(path, label, [ui.Option(None, _("Not set")), *options])


def _is_isolated(op: Operation, system: model.System) -> bool:
    return any(op.region in cut.away and cut.from_s <= op.start_s < cut.to_s for cut in system.cuts)


def _missed_writes(result: Result, read: Operation) -> Iterator[Operation]:
    """Yield the acknowledged writes that a response lacks, unless it's marked as stale."""
    if read.kind == model.READ and read.outcome == model.ANSWERED and not read.marked:
        _stamp, included_writes = read.held
        for write in result.writes.get(read.key, ()):
            if write.end_s < read.start_s and not write.provisional and write.number not in included_writes:
                yield write


def _outcome(result: Result, op: Operation) -> tuple[str, Literal["work", "up", "degraded", "down"]]:
    """Return a request's untranslated label and its status on the timeline."""
    if op.outcome != model.ANSWERED:
        return N_("Request failed"), "down"
    needs = result.kind.needs
    if needs.fresh and any(_missed_writes(result, op)):
        return N_("Stale, with no warning"), "degraded"
    if needs.none_lost and op.kind == model.WRITE and op.won and result.lacks(result.final[op.key], op):
        return N_("Accepted, then lost"), "degraded"
    if not op.is_whole:
        return N_("Served without a quorum"), "degraded"
    if _is_isolated(op, result.kind.system):  # otherwise, a partition that fails no requests would be invisible
        return N_("Served while isolated"), "work"
    return N_("Request served"), "up"


def _region(result: Result, region: str) -> tuple[ui.Zone, list[ui.Lane]]:
    system = result.kind.system
    outages: list[tuple[float, ui.State]] = []
    for cut in system.cuts:
        if region in cut.away:
            outages += [(cut.from_s, "down"), (cut.to_s, "up")]
    replica_state: ui.State = "up" if region in result.strategy.copies else "absent"
    boxes = [ui.Box(_("Network"), changes=outages), ui.Box(_("Replica"), state=replica_state)]
    lanes = []
    for method, label in REQUEST_LABELS.items():
        ops = [op for op in result.operations if op.region == region and op.kind == method]
        if not ops:
            continue
        # Consecutive requests with the same outcome form one span.
        changes = [(next(run).start_s, *outcome) for outcome, run in groupby(ops, lambda op: _outcome(result, op))]
        edges = [0.0, *(at_s for at_s, _text, _status in changes[1:]), system.duration_s]
        spans = [ui.Span(_(text), edges[i], edges[i + 1], status) for i, (_at_s, text, status) in enumerate(changes)]
        lanes.append(ui.Lane(f"{region}: {_(label)}", spans))
        p95_s = model.percentile((op.latency_s for op in ops if system.is_ordinary(op.start_s)), 95)
        limit_s = getattr(result.kind.needs, f"{method}_s_max") or math.inf
        usual: ui.State = "degraded" if p95_s > limit_s else "up"
        states = [(at_s, usual if status in ("up", "work") else status) for at_s, _text, status in changes]
        boxes.append(ui.Box(_(label).capitalize(), note=latency(p95_s), state=usual, changes=states))
    return ui.Zone(region, boxes), lanes


def _requirement(finding: Finding) -> ui.Requirement:
    label, actual, limit = _(REQUIREMENT_LABELS[finding.need]), finding.got, finding.wanted
    if finding.need in SUCCESS_RATES:
        if actual < 1:
            label += f" ({finding.region})"
        return ui.Requirement(label, percent_down(actual), f"≥ {percent_down(limit)}", finding.met)
    if finding.need == "regions_min":
        return ui.Requirement(label, number(actual), f"≥ {number(limit)}", finding.met)
    if finding.need == "asked_max":
        return ui.Requirement(label, number(actual, 1), f"≤ {number(limit)}", finding.met, ratio=actual / limit)
    if finding.need.endswith("_s_max"):
        ratio = actual / limit if math.isfinite(actual) else None
        return ui.Requirement(label, latency(actual), f"≤ {latency(limit)}", finding.met, ratio)
    return ui.Requirement(label, number(finding.faults), "0", finding.met)


def _describe_client(result: Result, op: Operation, text: str, **values: int) -> str:
    """Describe one client's part in an anomaly, with the replicas that it contacted."""
    read_from = "+".join(op._reachable[: result.strategy.read]) or _("its cache")
    written_to = "+".join(op._reachable[: result.strategy.write]) or _("its cache")
    start, end = number(op.start_s, 2), number(op.end_s, 2)
    at = start if start == end else f"{start}–{end}"
    return _(text, at=at, region=op.region, read=read_from, wrote=written_to, **values) + " "


def _summary(result: Result, findings: list[Finding]) -> str:
    """Explain one missed requirement, preferring a safety violation."""
    misses = [finding for finding in findings if not finding]
    if not misses:
        return _("Every requirement holds. The timeline shows what clients in each region saw.")
    miss = next((finding for finding in misses if finding.need in SAFETY), misses[0])
    rival_claims = next((ops for ops in result.writes.values() if len(ops) > 1), None)
    if result.kind.shape == model.CLAIM and rival_claims:
        text = N_("{at} s: {region} reads “unclaimed” from {read} and writes “mine” to {wrote}.")
        both = "".join(_describe_client(result, op, text) for op in rival_claims[:2])
        return both + _("Both clients get the same item.")
    if miss.need == "none_lost" and miss.first and result.strategy.merge == model.LAST_WRITER:
        text = N_("{at} s: {region} reads a count of {old} from {read} and writes {new} to {wrote}.")
        racing = [op for op in result.writes[miss.first.key] if op._count == miss.first._count]
        if len(racing) >= 2:
            both = "".join(_describe_client(result, op, text, old=op._count, new=op._count + 1) for op in racing[:2])
            return both + _("One addition overwrites the other.")
    if miss.need == "fresh":
        stale = (op for op in result.operations if any(_missed_writes(result, op)))  # prefer a late, isolated one
        read = max(stale, key=lambda op: (_is_isolated(op, result.kind.system), op.start_s))
        missed = list(_missed_writes(result, read))
        text = N_("{at} s: {region} reads the list from {read}, with no warning. Entries missing: {n}.")
        added = _describe_client(result, missed[-1], N_("{at} s: {region} adds an allergy, acknowledged by {wrote}."))
        return added + _describe_client(result, read, text, n=len(missed))
    if miss.need in ("read_s_max", "write_s_max") and math.isfinite(miss.got):
        text = N_("Even on a healthy network, clients in {region} wait {time} for remote replicas.")
        return _(text, time=latency(miss.got), region=miss.region)
    if miss.need == "stale_s_max":
        return _("Clients in {region} keep getting a cached response after the data has changed.", region=miss.region)
    return describe(result.kind, miss)


CAP_STRATEGY = ui.Design(
    {**{name: name for name in IN_MONTH}, "month": ORDINARY_MONTH, **{name: name for name in DEFAULT_CONTROLS}}, _view
)
