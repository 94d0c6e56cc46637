"""Staged runs of single-decree Paxos, for the tests of the model and of its panel."""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial

from faultlab.models.paxos import Proposer, clients, paxos
from faultlab.sim import Constant, Network, Scenario, Trace, crash, drop, restart, simulate
from faultlab.sim.node import Factory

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
