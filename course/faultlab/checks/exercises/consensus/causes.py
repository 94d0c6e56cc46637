"""Points a failed protocol check at the step where things first went wrong. Raft and Paxos share this."""

from typing import NoReturn

from faultlab.checks.judging import Trial
from faultlab.i18n import _
from faultlab.sim.cluster import DELIVER, FIRE, REQUEST, Cluster
from faultlab.sim.properties import ALWAYS, VIOLATED
from faultlab.sim.search import Action
from faultlab.sim.trace import Finding, Trace

SAMPLE_STEPS_MAX = 60
_PRIORITY = (DELIVER, REQUEST, FIRE)  # the kinds of action that aren't faults, from most to least preferred


def blame(t: Trial, trace: Trace, at: int, cause: str, symptom: str = "") -> NoReturn:
    """Fail with the rule violation at event `at`, followed by its symptom, and open the trace at the violation."""
    findings = [Finding(_("Rule violation"), ALWAYS, VIOLATED, cause, at)]
    if symptom:
        symptom_at = t.at if t.trace is trace and t.at is not None else len(trace) - 1
        findings.append(Finding(_("Outcome"), ALWAYS, VIOLATED, symptom, symptom_at))
        cause = _("{cause} Outcome: {symptom}", cause=cause, symptom=symptom)
    t.keep(trace.with_findings(*findings), at)
    t.fail(cause)


def sample_run(cluster: Cluster) -> Trace:
    """Return one fault-free continuation of the cluster's prefix. Timers fire only when nothing else can happen.

    A search that finds no progress has no counterexample, so this provides a trace to look for the cause in."""
    actions: list[Action] = []
    states = [cluster.begun]
    while len(actions) < SAMPLE_STEPS_MAX:
        # On a lasting network, a message stays deliverable forever. Deliver it once even if it changes nothing.
        successors = cluster.successors(states[-1])
        novel = [(action, state) for action, state in successors if action not in actions or state not in states]
        by_priority = [(action, state) for kind in _PRIORITY for action, state in novel if action[0] == kind]
        if not by_priority:
            break
        action, state = by_priority[0]
        actions.append(action)
        states.append(state)
    return cluster.trace(actions)
