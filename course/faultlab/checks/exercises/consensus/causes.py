"""Points a failed protocol check at the step where things first went wrong. Raft and Paxos share this."""

from __future__ import annotations

from typing import NoReturn

from faultlab.checks.judging import Trial
from faultlab.i18n import _
from faultlab.sim.cluster import DELIVER, FIRE, REQUEST, Cluster
from faultlab.sim.properties import ALWAYS, VIOLATED
from faultlab.sim.search import Action
from faultlab.sim.trace import Finding, Trace

SAMPLE_STEPS_MAX = 60


def blame(t: Trial, trace: Trace, at: int, cause: str, symptom: str = "") -> NoReturn:
    """Fail with the rule violation at event `at`, followed by its symptom, and open the trace at the violation."""
    findings = [Finding(_("Rule violation"), ALWAYS, VIOLATED, cause, at)]
    if symptom:
        seen_at = t.at if t.trace is trace and t.at is not None else len(trace) - 1
        findings.append(Finding(_("Outcome"), ALWAYS, VIOLATED, symptom, seen_at))
        cause = _("{cause} The trace opens at this step. Outcome: {symptom}", cause=cause, symptom=symptom)
    t.keep(trace.with_findings(*findings), at)
    t.fail(cause)


def sample_run(cluster: Cluster) -> Trace:
    """One fault-free continuation of the cluster's prefix. Timers fire only when nothing else can happen.

    A search that finds no progress has no counterexample, so this provides a trace to look for the cause in.
    """
    actions: list[Action] = []
    states = [cluster.begun]
    while len(actions) < SAMPLE_STEPS_MAX:
        # On a lasting network, a message stays deliverable forever. Deliver it once even if it changes nothing.
        steps = [step for step in cluster.successors(states[-1]) if step[0] not in actions or step[1] not in states]
        chosen = next((step for kind in (DELIVER, REQUEST, FIRE) for step in steps if step[0][0] == kind), None)
        if chosen is None:
            break
        actions.append(chosen[0])
        states.append(chosen[1])
    return cluster.trace(actions)
