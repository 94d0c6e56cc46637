"""Released helpers of the failover checks."""

from __future__ import annotations

from collections.abc import Sequence

from faultlab.checks.exercises.disaster_recovery.failover import LATEST_S, UNTIL_S
from faultlab.checks.judging import Trial
from faultlab.checks.judging.runs import hold, run, wrong
from faultlab.i18n import N_, _, number
from faultlab.models.fencing import CONTROLLER, EAST, POWER, ROUTER, WEST, around, safety
from faultlab.sim.faults import Fault
from faultlab.sim.latency import Constant, Uniform
from faultlab.sim.scenario import Network, Scenario
from faultlab.sim.trace import Trace

WORDS = {
    "one primary": N_(
        "Both servers take writes: the standby was promoted before the power of the old primary was off."
    ),
    "clients find a primary": N_("The clients are sent to west, which takes no writes yet."),
    "the standby takes over": N_("The standby never takes over, whatever happens."),
}


def played(t: Trial, faults: Sequence[Fault], seed: int = 1, until_s: float = UNTIL_S) -> Trace:
    """A run of the learner's controller; never two primaries in it."""
    network = Network(Uniform(0.005, 0.05) if seed > 1 else Constant(0.01))
    scenario = Scenario(until_s, seed=seed, network=network, faults=list(faults), events_max=4_000)
    trace = run(t, {**around(), CONTROLLER: t.objects[0]}, scenario)
    rules = [rule for rule in safety() if rule.kind == "always"]
    return hold(t, trace, rules, {name: _(told) for name, told in WORDS.items()})


def moment_of(trace: Trace, node: str, message: tuple[str, ...]) -> float | None:
    """When `node` first sent this message."""
    return next((e.at_s for e in trace if e.kind == "send" and e.node == node and e.detail == message), None)


def _sent(trace: Trace, *targets: str) -> list[float]:
    """When the controller sent something to one of these."""
    return [e.at_s for e in trace if e.kind == "send" and e.node == CONTROLLER and e.other in targets]


def _moments(moments_s: Sequence[float]) -> str:
    return "; ".join(number(at_s, 2) for at_s in moments_s[:8]) + ("; …" if moments_s[8:] else "") or "-"


def _steps_told(trace: Trace) -> str:
    power, west, router = (_moments(_sent(trace, node)) for node in (POWER, WEST, ROUTER))
    return _(
        "Your steps, in seconds: cut ({cut}), promote ({promote}), use ({use}).", cut=power, promote=west, use=router
    )


def taken_over(t: Trial, trace: Trace, dead_s: float, late_s: float = 0.0) -> None:
    """Fail unless the clients were sent to the standby in time after the death of the primary."""
    off_s, done_s = moment_of(trace, POWER, ("off", EAST)), moment_of(trace, ROUTER, ("using", WEST))
    if off_s is not None and off_s < dead_s:
        wrong(t, trace, _("east answers, and a failover begins at {s} s.", s=number(off_s, 1)), trace.index_at(off_s))
    end_s = dead_s + LATEST_S + late_s
    if done_s is None or done_s > end_s:
        late = _("east is dead since {dead} s, and by {end} s the clients are not sent to west.",
                 dead=number(dead_s, 1), end=number(end_s, 1))  # fmt: skip
        wrong(t, trace, f"{late} {_steps_told(trace)}", trace.index_at(min(end_s, trace.end_s)))
