"""Released names of `faultlab.models.paxos`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from faultlab.models.paxos import Proposer, chosen, clients, paxos, remembered
from faultlab.sim.faults import crash, drop, restart
from faultlab.sim.latency import Constant
from faultlab.sim.node import Factory
from faultlab.sim.properties import (
    VIOLATED,
    Property,
    eventually,
)
from faultlab.sim.scenario import Network, Scenario
from faultlab.sim.trace import Finding, Trace
from faultlab.sim.world import simulate


def termination(acceptors: Sequence[str]) -> Property:
    """With one proposer, no faults and no second ballot, every run ends with a chosen value that the client knows."""
    return eventually("a value is chosen and told", lambda s: bool(chosen(s, acceptors)) and bool(s.replies))


def broken(trace: Trace, properties: Iterable[Property]) -> list[Finding]:
    """Which `always` properties a trace breaks, judged by all that happened in it."""
    looks = [(p, p.look(remembered(trace))) for p in properties]
    return [Finding(p.name, p.kind, VIOLATED, because) for p, (holds, because) in looks if holds is False]


LATENCY_S = 0.01
STEADY = Network(Constant(LATENCY_S))


@dataclass(frozen=True)
class Preset:
    """A run with a story: `nodes` and `scenario` for a `World`."""

    title: str
    nodes: Mapping[str, Factory]
    scenario: Scenario

    def run(self, seed: int = 1) -> Trace:
        """Run it. The seed only matters where there is chance."""
        s = self.scenario
        return simulate(
            self.nodes, s.until_s, seed=seed, network=s.network, faults=s.faults, clients=s.clients, title=self.title
        )


# A ballot takes four latencies. These proposers give up after three, and each is in time to stop the other's phase 2.
IMPATIENT_S = 3 * LATENCY_S
_APART_S = 1.5 * LATENCY_S
DUEL = Preset(
    "two proposers stop each other for ever",
    paxos(2, proposer=partial(Proposer, retry_s=IMPATIENT_S, backoff_s=0.0)),
    Scenario(3.0, network=STEADY, clients=clients("x", "y", apart_s=_APART_S)),
)
DUEL_MENDED = Preset(
    "the same two, with chance in the waiting",
    paxos(2, proposer=partial(Proposer, retry_s=IMPATIENT_S, backoff_s=LATENCY_S)),
    DUEL.scenario,
)
ALONE = Preset("one proposer", paxos(1), Scenario(1.0, network=STEADY, clients=clients("x")))
ADOPTED = Preset(
    "a value that must be adopted",
    paxos(2),
    # The accept to a3 and all news of p1's success are lost with p1: x is chosen, and nobody knows it.
    Scenario(
        1.0,
        network=STEADY,
        clients=clients("x", "y", apart_s=0.1),
        faults=[drop("p1", "a3", 2), crash("p1", 3.5 * LATENCY_S)],
    ),
)
LOST_PROMISE = Preset(
    "a lost promise",
    paxos(1),
    Scenario(1.0, network=STEADY, clients=clients("x"), faults=[drop("a1", "p1", 1)]),
)
RESTARTED = Preset(
    "an acceptor restarts between promise and accept",
    paxos(1),
    Scenario(
        1.0,
        network=STEADY,
        clients=clients("x"),
        faults=[drop("p1", "a3", 1), crash("a1", 1.5 * LATENCY_S), restart("a1", 2.5 * LATENCY_S)],
    ),
)
PRESETS = {p.title: p for p in (ALONE, LOST_PROMISE, ADOPTED, RESTARTED, DUEL, DUEL_MENDED)}
