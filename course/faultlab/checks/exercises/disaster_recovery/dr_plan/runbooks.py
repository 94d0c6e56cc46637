"""Finds the contradictions in a written disaster recovery plan.

A plan has an inventory (each system's RTO and RPO), a contact matrix (the people for each role), and a runbook (steps
with owners and durations). Each can look fine by itself, so we check them against each other:

1. The runbook's critical path, including detection and the decision to fail over, must fit within the system's RTO.
2. Before a standby is promoted, the runbook must fence the old primary and check the replication lag.
3. Every step's owner must be in the contact matrix, with an alternate.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from faultlab.i18n import N_, _, number
from faultlab.models.failover import Step, critical_path, schedule, total

NOTICE, DECIDE, FENCE, COMPARE, PROMOTE = "notice", "decide", "fence", "compare positions", "promote"
STANDARD_NAMES = {NOTICE: "detect", COMPARE: "check lag"}  # a runbook may use either name for these steps


@dataclass(frozen=True)
class System:
    """An entry in the inventory: a system with its RTO and RPO."""

    name: str
    rto_min: float
    rpo_min: float


# The steps that must finish before promotion, and the message if one doesn't.
MISSING = {
    NOTICE: N_("No step detects the outage, so detection time isn't counted."),
    DECIDE: N_("No step says who decides to fail over."),
    FENCE: N_("The old primary isn't fenced before promotion, which risks split-brain."),
    COMPARE: N_("No step checks replication lag before promotion, although the RPO is {rpo} min."),
}


def contradictions(system: System, contacts: Mapping[str, Sequence[str]], runbook: Sequence[Step]) -> list[str]:
    """Return a sentence for each contradiction."""
    timed = schedule(runbook)
    problems = []
    if total(timed) > system.rto_min:
        text = N_("The runbook takes {all} min, but the RTO for {name} is {rto} min. Critical path: {path}.")
        duration, rto = number(total(timed), 1), number(system.rto_min, 1)
        problems.append(_(text, all=duration, name=system.name, rto=rto, path=", ".join(critical_path(timed))))
    for name, text in MISSING.items():
        step = timed.get(STANDARD_NAMES.get(name, name)) or timed.get(name)
        if PROMOTE in timed and (step is None or step.end > timed[PROMOTE].begin):
            problems.append(_(text, rpo=number(system.rpo_min, 1)))
    for owner in dict.fromkeys(step.owner for step in runbook if step.owner):
        people = contacts.get(owner, ())
        if not people:
            problems.append(_("The {owner} role owns steps but isn't in the contact matrix.", owner=owner))
        elif len(people) == 1:
            text = N_("The {owner} role has no alternate if {name} is unreachable.")
            problems.append(_(text, owner=owner, name=people[0]))
    return problems
