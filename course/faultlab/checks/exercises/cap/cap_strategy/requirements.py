"""Turns what the simulator measured into scored requirements (exercise 3.1, task 1)."""

import math
from dataclasses import replace
from itertools import product

from faultlab.checks.judging.scoring import Requirement, at_least, at_most, safety, target
from faultlab.formatting import latency, percent_down
from faultlab.i18n import N_, _, ngettext, number
from faultlab.models import cap_strategy as model
from faultlab.models.cap_strategy import ANSWERED, READ, Finding, Kind, Result, findings, staleness_s

SAFETY = ("none_lost", "one_order", "fresh", "age_s_max")
SUCCESS_RATES = ("reads_answered_in", "writes_answered_in", "reads_whole", "writes_whole")
# A success rate earns nothing at this fraction of its minimum.
NO_CREDIT_BELOW = 0.8
_CLAUSES = {
    "read_s_max": N_("p95 read latency is at most {max}"),
    "write_s_max": N_("p95 write latency is at most {max}"),
    "stale_s_max": N_("p95 staleness is at most {max}"),
    "age_s_max": N_("no read is more than {max} out of date"),
    "settled_s": N_("within {max} after a partition heals, reads include all earlier writes"),
    "fresh": N_("an unmarked response includes every acknowledged entry"),
    "one_order": N_("no prescription is filled twice, and no unmarked response is stale"),
    "none_lost": N_("no accepted write is lost"),
}


def graded(result: Result) -> list[Finding]:
    """Return the findings that count. A read of `trade` may be stale, so only its sales need a total order."""
    all_findings = findings(result)
    if result.kind.name != "trade":
        return all_findings
    sales = replace(result, operations=[op for op in result.operations if op.kind != READ])
    sales_order = next(finding for finding in findings(sales) if finding.need == "one_order")
    return [sales_order if finding.need == "one_order" else finding for finding in all_findings]


def requirement(result: Result, finding: Finding) -> Requirement:
    """Score a finding. Safety and the number of replicas are all or nothing, and other near misses earn some credit."""
    text = describe(result.kind, finding)
    if finding.need in SAFETY:
        if not finding.met:
            text = f"{text} {_likely_cause(result, finding.need)}".rstrip()
        return safety(finding.met, text)
    if finding.met or finding.need == "regions_min":
        return target(finding.met, text)
    if finding.need in SUCCESS_RATES:
        return at_least(finding.got, finding.wanted, text, zero_at=NO_CREDIT_BELOW * finding.wanted)
    if finding.need == "settled_s":
        convergence_s = _convergence_s(result)
        overrun_text = _("Reads were still stale {time} after a partition healed.", time=latency(convergence_s))
        return at_most(convergence_s, finding.wanted, f"{text} {overrun_text}")
    return at_most(finding.got, finding.wanted, text)


def _likely_cause(result: Result, need: str) -> str:
    strategy = result.strategy
    if need != "age_s_max" and strategy.merge == model.LAST_WRITER:
        return _("With last_write_wins, two clients can read the same state and overwrite each other.")
    if result.kind.shape == model.CLAIM and strategy.partition_write == model.ACCEPT:
        return _("A provisional write skips the quorum, so both sides of a partition can hand out the same item.")
    if need in ("fresh", "one_order") and strategy.read + strategy.write <= len(strategy.copies):
        return _("R + W doesn't exceed the number of replicas, so a read can miss every replica that has a write.")
    return ""


def _convergence_s(result: Result) -> float:
    """Return the longest time after a partition healed at which a read still missed an earlier write."""
    system = result.kind.system
    reads = [op for op in result.operations if (op.kind, op.outcome) == (READ, ANSWERED)]
    delays_s = []
    for cut, read in product(system.cuts, reads):
        if read.start_s >= cut.to_s and not system.is_cut(read.start_s):
            earlier = [write for write in result.writes.get(read.key, ()) if write.end_s < cut.to_s]
            if staleness_s(result, read, earlier):
                delays_s.append(read.start_s - cut.to_s)
    return max(delays_s)


def describe(kind: Kind, finding: Finding) -> str:
    return _("Required: {required}. Measured: {actual}.", required=demanded(kind, finding), actual=measured(finding))


def demanded(kind: Kind, finding: Finding) -> str:
    """Describe the requirement, as a clause."""
    if finding.need in SUCCESS_RATES:
        return _availability_clause(kind, finding)
    if finding.need == "asked_max":
        return _("remote calls per 100 requests don't exceed {max}", max=number(finding.wanted, 1))
    if finding.need == "one_order" and kind.name == "trade":
        return _("no item is sold twice")
    if finding.need == "regions_min":
        return ngettext(
            "an acknowledged write is stored in at least {n} region",
            "an acknowledged write is stored in at least {n} regions",
            finding.wanted,
        )
    return _(_CLAUSES[finding.need], max=latency(finding.wanted))


def _availability_clause(kind: Kind, finding: Finding) -> str:
    rate, needs = percent_down(finding.wanted), kind.needs
    if finding.need == "reads_whole":
        return _("during a partition, at least {min} of reads in each connected region reach a quorum", min=rate)
    if finding.need == "writes_whole":
        return _("during a partition, at least {min} of writes in each connected region are acknowledged", min=rate)
    regions = getattr(needs, finding.need)
    where = _("in every region") if regions == kind.system.regions else _("in {regions}", regions=", ".join(regions))
    if finding.need == "writes_answered_in":
        return _("during a partition, at least {min} of writes succeed {where}", min=rate, where=where)
    if needs.cut_s_max is None:
        return _("during a partition, at least {min} of reads succeed {where}", min=rate, where=where)
    length_s = max(cut.to_s - cut.from_s for cut in kind.system.cuts if cut.to_s - cut.from_s <= needs.cut_s_max)
    text = N_("during the {length} partition, at least {min} of reads succeed {where}")
    return _(text, length=latency(length_s), min=rate, where=where)


def measured(finding: Finding) -> str:
    """Describe the measurement, as a phrase."""
    if finding.by_region:
        return _describe_regions(finding) + _first_violation(finding)
    if finding.need == "asked_max":
        return number(finding.got, 1)
    if finding.need == "age_s_max" and finding.met:
        return _("up to {time}", time=latency(finding.got))
    if finding.met:
        return _("no violations")
    count = finding.faults
    match finding.need:
        case "age_s_max" | "fresh":
            lag = latency(finding.got)
            text = ngettext(
                "{n} stale read, up to {time} out of date", "{n} stale reads, up to {time} out of date", count, time=lag
            )
        case "settled_s":
            text = ngettext("{n} stale read", "{n} stale reads", count)
        case "none_lost":
            text = ngettext("{n} lost write", "{n} lost writes", count)
        case "regions_min":
            text = ngettext("{n} write stored in too few regions", "{n} writes stored in too few regions", count)
        case _:
            text = ngettext("{n} violation", "{n} violations", count)
    return text + _first_violation(finding)


def _describe_regions(finding: Finding) -> str:
    """List the regions that miss the target, or else the one that comes closest to missing it."""
    is_rate = finding.need in SUCCESS_RATES
    if is_rate:
        missed = [region for region, rate in finding.by_region.items() if rate < finding.wanted]
    else:
        missed = [region for region, time_s in finding.by_region.items() if time_s > finding.wanted]
    format_value = percent_down if is_rate else _format_p95
    values = ((region, format_value(finding.by_region[region])) for region in missed or [finding.region])
    return ", ".join(_("{value} in {region}", value=value, region=region) for region, value in values)


def _format_p95(value_s: float) -> str:
    # The simulator counts a failed request as infinitely slow.
    return _("over 5% of requests fail") if math.isinf(value_s) else latency(value_s)


def _first_violation(finding: Finding) -> str:
    if finding.first is None:
        return ""
    values = {"at": number(finding.first.start_s, 2), "region": finding.first.region}
    if finding.first.kind == READ:
        return " " + _("(first: a read in {region} at {at} s)", **values)
    return " " + _("(first: a write in {region} at {at} s)", **values)
