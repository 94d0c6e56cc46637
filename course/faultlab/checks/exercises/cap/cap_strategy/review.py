"""Grades a strategy. The checks and the workbench both use this.

A check has two shares, partitions and normal operation. Each earns as much as its weakest requirement, because
even a single replica meets most of them.
"""

import math
from collections.abc import Iterator
from dataclasses import replace
from typing import Literal, NamedTuple

from faultlab.checks.exercises.cap.cap_strategy import rules
from faultlab.checks.exercises.cap.cap_strategy.requirements import SUCCESS_RATES, graded, requirement
from faultlab.checks.exercises.cap.cap_strategy.rules import HEADROOM_S, SINGLE_ORIGIN
from faultlab.checks.judging.scoring import Requirement, all_of, at_most, safety
from faultlab.formatting import duration, percent_up
from faultlab.i18n import N_, _
from faultlab.models import cap_month as month
from faultlab.models import cap_strategy as model
from faultlab.models.cap_strategy import Finding, Kind, Result, Strategy

DOWNTIME_S_MAX = 60.0
CLINIC_PARTITION_WEIGHT = 3  # a clinic that turns patients away is far worse than a slow one
BRIEF_PARTITION_S = 20.0  # every region must be able to read `takedowns` for this long

Topic = Literal["partition", "month", "latency and cost", "settings"]
CAUSES: dict[month.Cause, str] = {
    "deploy": N_("deploys"),
    "crash": N_("crashes"),
    "isolation": N_("link stalls"),
}


class Item(NamedTuple):
    """A requirement, with the short values that the workbench shows for it."""

    topic: Topic
    requirement: Requirement
    actual: str = ""
    limit: str = ""


def _with_needs(name: str, **needs: float | tuple[str, ...] | None) -> Kind:
    kind = model.KINDS[name]
    return replace(kind, needs=replace(kind.needs, **needs))  # type: ignore[arg-type]


KINDS = model.KINDS | {
    "pages": _with_needs("pages", writes_answered_in=("eu",)),
    # The brief partition is graded in closed form: in a run, the result depends on when the caches were last refreshed.
    "takedowns": _with_needs("takedowns", regions_min=2, reads_answered_in=model.PEERS, cut_s_max=None),
}


def findings(result: Result) -> list[Finding]:
    """Return the findings of a run, with its remote calls replaced by their average over a month."""
    found = []
    for finding in graded(result):
        if finding.need == "asked_max":
            calls = month.remote_calls_per_100(result.kind, result.strategy)
            found.append(replace(finding, got=calls, met=calls <= finding.wanted))
        else:
            found.append(finding)
    return found


def in_run(result: Result) -> Iterator[Item]:
    for finding in findings(result):
        scored = requirement(result, finding)
        if finding.need == "regions_min":
            scored = safety(finding.met, scored.text)
        elif finding.need == "asked_max" and not finding.met:
            scored = replace(scored, text=scored.text + " " + _("A longer cache_ttl_s saves remote calls."))
        elif finding.need in SUCCESS_RATES and not finding.met:
            scored = at_most(1 - finding.got, 1 - finding.wanted, scored.text)
        yield Item("partition" if finding.need in (*SUCCESS_RATES, "settled_s") else "latency and cost", scored)


def beyond_run(kind: Kind, strategy: Strategy) -> list[Item]:
    """Return the requirements that a run of a few minutes can't test."""
    items = [Item("settings", violation) for violation in rules.violations(kind, strategy)]
    items += [downtime(kind, strategy), _long_partition(kind, strategy)]
    if kind.name == "takedowns":
        items.append(_brief_partition(kind, strategy))
    return items


def shares(kind: Kind, items: list[Item]) -> list[Requirement]:
    """Return the safety requirements, followed by the two shares. A share's text includes its largest miss."""
    goals = [item for item in items if not item.requirement.is_safety]
    partitions = [item.requirement for item in goals if item.topic == "partition"]
    normal = [item.requirement for item in goals if item.topic != "partition"]
    return [
        *(item.requirement for item in items if item.requirement.is_safety),
        _share(_("Partitions."), partitions, CLINIC_PARTITION_WEIGHT if kind.system is model.CLINIC else 1),
        _share(_("Normal operation."), normal),
    ]


def _share(title: str, parts: list[Requirement], weight: float = 1) -> Requirement:
    weakest = min(parts, key=lambda part: part.credit)
    return all_of(parts, f"{title} {_('Every requirement is met.') if weakest.met else weakest.text}", weight)


def downtime(kind: Kind, strategy: Strategy) -> Item:
    worst = month.worst_downtime(kind, strategy, kind.name in SINGLE_ORIGIN)
    actual, limit = duration(worst.total_s), duration(DOWNTIME_S_MAX)
    text = _(
        "In an ordinary month, {region} has {actual} of downtime, and the limit is {max}.",
        region=worst.region,
        actual=actual,
        max=limit,
    )
    if worst.total_s > DOWNTIME_S_MAX:
        causes = [f"{_(CAUSES[cause])} {duration(time_s)}" for cause, time_s in worst.by_cause.items() if time_s]
        text += " " + _("Causes: {causes}.", causes=", ".join(causes)) + " " + _downtime_advice(strategy)
    return Item("month", at_most(worst.total_s, DOWNTIME_S_MAX, text), actual, limit)


def _downtime_advice(strategy: Strategy) -> str:
    replicas = len(strategy.copies)
    if replicas > 1 and replicas in (strategy.read, strategy.write):
        return _("A quorum needs every replica, so restarting any one of them breaks it.")
    if replicas == 1 and (strategy.partition_read == model.REFUSE or strategy.stale_s is None):
        return _("While the only replica restarts, writes fail, and reads depend on the cache and partition_read.")
    return _("max_staleness_s rejects reads whenever a replica is slow or silent for longer than that.")


class Failure(NamedTuple):
    """The fraction of a region's requests that fail while `isolated` is cut off, and the reason, untranslated."""

    rate: float
    region: str
    isolated: str
    reason: str


def _long_partition(kind: Kind, strategy: Strategy) -> Item:
    needs, regions = kind.needs, kind.system.regions
    duration_s = _outlasting_s(strategy)
    failures = []
    for isolated in regions:
        if kind.system is model.CLINIC and isolated not in strategy.copies:
            reason = N_("It has no replica, and its cache lacks any record that it hasn't opened before.")
            failures.append(Failure(1.0, isolated, isolated, reason))
        event = month.Event("isolation", isolated, duration_s)
        for region in regions:
            reads = month.read_impact(kind, strategy, event, region)
            writes = month.write_impact(kind, strategy, event, region)
            costs_s = []
            for impact, required_in, needs_quorum, reason in (
                (reads, needs.reads_answered_in, needs.reads_whole, _why_reads_fail(strategy)),
                (writes, needs.writes_answered_in, needs.writes_whole, _why_writes_fail(strategy)),
            ):
                # A goal that leaves out the region that's isolated in a run is about the connected regions.
                if required_in == regions or (required_in and region != isolated):
                    costs_s.append((impact.failed_s, reason))
                if needs_quorum and region != isolated:
                    costs_s.append((month.downtime_s(impact), N_("Too few replicas are left for a quorum.")))
            failures += [Failure(cost_s / duration_s, region, isolated, reason) for cost_s, reason in costs_s]
    text = N_("If {isolated} stays isolated, up to {actual} of requests in {region} fail, and the limit is {max}.")
    return _availability(kind, failures, text)


def _outlasting_s(strategy: Strategy) -> float:
    """Return a duration that dwarfs every timer in the strategy, so that it stands for a partition of any length."""
    timers_s = [timer_s for timer_s in (strategy.cache_s, month.staleness_limit_s(strategy)) if math.isfinite(timer_s)]
    return 10_000 * max([month.DAY_S, *timers_s])


def _brief_partition(kind: Kind, strategy: Strategy) -> Item:
    duration_s = BRIEF_PARTITION_S + HEADROOM_S
    failures = []
    for region in kind.system.regions:
        reads = month.read_impact(kind, strategy, month.Event("isolation", region, duration_s), region)
        failures.append(Failure(reads.failed_s / duration_s, region, region, _why_reads_fail(strategy)))
    text = N_("If {isolated} is isolated for {time}, {actual} of requests in {region} fail, and the limit is {max}.")
    return _availability(kind, failures, text, time=duration(duration_s))


def _why_reads_fail(strategy: Strategy) -> str:
    if strategy.partition_read == model.REFUSE and (strategy.stale_s is None or month.quorums_overlap(strategy)):
        return N_("It can't reach a read quorum, and partition_read rejects the read.")
    return N_("Its data gets older than max_staleness_s.")


def _why_writes_fail(strategy: Strategy) -> str:
    if strategy.partition_write == model.REFUSE:
        return N_("It can't reach a write quorum, and partition_write rejects the write.")
    return N_("It can't reach any replica to store a write on.")


def _availability(kind: Kind, failures: list[Failure], message: str, **values: str) -> Item:
    worst = max(failures, key=lambda failure: failure.rate)
    rate_max = 1 - kind.needs.share_min
    actual, limit = percent_up(min(worst.rate, 1.0)), percent_up(rate_max)
    text = _(message, isolated=worst.isolated, actual=actual, region=worst.region, max=limit, **values)
    if worst.rate > rate_max:
        text += " " + _(worst.reason)
    return Item("partition", at_most(worst.rate, rate_max, text), actual, limit)
