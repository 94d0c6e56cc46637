"""`CAP` in the design workbench."""

from typing import Any

from faultlab.checks.exercises.bank._design.common import design, switch, usd
from faultlab.checks.exercises.bank.bank_plans import choice_in
from faultlab.checks.exercises.bank.cap import OVERDRAWN_USD_MAX, SERVED, _worst_outcome
from faultlab.checks.judging._design_parts import limit, rate
from faultlab.i18n import N_, _
from faultlab.models.bank import cut
from faultlab.widgets._workbench.view import Box, Choice, Group, Link, Option, Requirement, State, View, Zone

KINDS = {"records": (cut.HISTORY, cut.PREFERENCES, cut.FRAUD, cut.AUDIT), "cash": (cut.BALANCES,)}
DAMAGE = {
    cut.HISTORY: N_("Transactions lost"),
    cut.PREFERENCES: N_("Wrong preferences"),
    cut.BALANCES: N_("Wrong balances"),
    cut.FRAUD: N_("Stolen cards missed"),
    cut.AUDIT: N_("Audit entries lost"),
}
# One customer's data for the diagram: its format, a write in the east, and a later one in the west.
EXAMPLES = {
    cut.HISTORY: ("${}", 900, 4),
    cut.PREFERENCES: ("ZIP {}", 10001, 97201),
    cut.BALANCES: ("${}", 500, 500),
    cut.FRAUD: ("+{}", 4, 4),
    cut.AUDIT: ("#{}", 17, 52),
}
MERGES = {
    cut.LAST: N_("Where both regions changed {kind}, the merge discarded one region's version."),
    cut.ADD: N_("Where both regions changed {kind}, the merge added their values into one."),
    cut.ALL: N_("Where both regions changed {kind}, the merge left two values instead of one."),
}


def _group(kind: str) -> Group:
    limits = [Option(f"${n}", usd(n)) for n in range(25, 501, 25) if kind == cut.BALANCES]
    writes = [Option("reject", _("Reject all")), *limits, Option("accept", _("Accept all"))]
    merges = [
        Option("last_write_wins", "last_write_wins", _("Keeps the newer version")),
        Option("sum", "sum", _("Adds up both regions' changes")),
        Option("union", "union", _("Keeps both regions' entries")),
    ]
    label = _("Offline limit per account") if limits else _("Writes in the west")
    choices = [
        Choice((kind, "writes"), label, writes, "slider" if limits else "select"),
        switch((kind, "stale_reads"), _("Serve stale reads")),
        Choice((kind, "merge"), _("Merge rule"), merges, default="last_write_wins"),
    ]
    return Group(kind, choices)


def _requirements(kind: str, result: cut.Outcome) -> list[Requirement]:
    writes = rate(_("{kind}: writes accepted", kind=kind), result.served, SERVED if kind == cut.BALANCES else 1)
    reads = rate(_("{kind}: reads served", kind=kind), result.answered)
    if kind == cut.AUDIT:
        reads = limit(_("Incomplete logs given to auditors"), result.incomplete)
    return [writes, reads, limit(_(DAMAGE[kind]), result.missing)]


def _example(kind: str, policy: cut.Choice, result: cut.Outcome) -> list[Box]:
    form, first, second = EXAMPLES[kind]
    second = int(min(second, policy.accept_usd)) if kind == cut.BALANCES else second
    east, west = [(0.0, float(first))], [(1.0, float(second))] * bool(result.served)
    versions = (east, west, cut.merge(east, west, policy.merge))
    notes = [", ".join(form.format(int(value)) for _at_s, value in version) for version in versions]
    is_damaged = result.missing or result.overdrawn_usd > OVERDRAWN_USD_MAX
    label = _("Taken from $500") if kind == cut.BALANCES else kind
    states: list[State] = ["up", "up" if west else "down", "degraded" if is_damaged else "up"]
    return [Box(label, note, state, group=kind) for note, state in zip(notes, states, strict=True)]


def _view(plan: Any, scenario: str) -> View:
    kinds, budget = KINDS[scenario], None
    causes, rows, requirements = [], [], []
    for kind in kinds:
        policy = choice_in(plan, kind) or cut.Choice()
        result = _worst_outcome(kind, policy)
        writes, reads, damage = _requirements(kind, result)
        requirements += [writes, reads, damage] if scenario == "cash" else [reads if writes.is_met else writes, damage]
        rows.append(_example(kind, policy, result))
        if result.missing:
            causes.append(_(MERGES[policy.merge], kind=kind))
        elif result.incomplete:
            causes.append(_("An auditor read the west's log, which lacked the east's latest entries."))
        elif not (writes.is_met and reads.is_met):
            causes.append(_("The west turned away too many requests for {kind}.", kind=kind))
        if kind == cut.BALANCES:
            budget = limit(_("Total overdrafts"), result.overdrawn_usd, OVERDRAWN_USD_MAX, usd)
            causes += [_("Customers withdrew the same money in both regions.")] * (not budget.is_met)
    east, west, merged = zip(*rows, strict=True)
    zones = [Zone("us-east-1", east, [Link(is_cut=True)]), Zone("us-west-2", west), Zone(_("After the merge"), merged)]
    story = " ".join(causes[:2]) or _("The west kept working through the partition, and the merge lost nothing.")
    return View(story, list(map(_group, kinds)), zones, requirements, budget=budget)


CAP = design("CAP", {"records": N_("Customer data"), "cash": N_("ATMs")}, _view)
