"""Released names of `faultlab.models.two_generals`."""

from __future__ import annotations

import math
from collections import Counter
from typing import Any

from faultlab.models.two_generals import ALONE, BOTH, NOBODY, A, B, Rules, all_heard, attackers, two_generals
from faultlab.sim.latency import Constant
from faultlab.sim.messages import msg
from faultlab.sim.properties import Property, Snapshot, always, sometimes
from faultlab.sim.scenario import Network
from faultlab.sim.world import simulate


def together(last: int, rules: Rules) -> list[Property]:
    """What is wanted, for the model checker; it is asked of states in which no message is on its way."""

    def coordinated(s: Snapshot) -> Any:
        who = attackers(rules, (s[A].heard, s[B].heard))
        return bool(s.flying) or len(who) != 1 or msg("general {name} attacks alone", name=who[0])

    def told(s: Snapshot) -> Any:
        return bool(s.flying) or B not in attackers(rules, (s[A].heard, s[B].heard)) or s[B].heard > 0

    return [
        always("nobody attacks alone", coordinated),
        always("B attacks only if he was told to", told),
        sometimes("both attack", lambda s: not s.flying and len(attackers(rules, (s[A].heard, s[B].heard))) == 2),
    ]


def chances(last: int, messengers: int, loss: float) -> dict[str, float]:
    """How likely each end is under the rule `all_heard`, if each messenger is lost with probability `loss`."""
    arrives = 1 - loss**messengers
    both, alone = arrives**last, arrives ** (last - 1) * loss**messengers
    return {BOTH: both, ALONE: alone, NOBODY: 1 - both - alone}


def measured(last: int, messengers: int, loss: float, runs: int, seed: int = 1) -> dict[str, float]:
    """The same as shares of `runs` simulated runs."""
    nodes, rules = two_generals(last, messengers), all_heard(last)
    counted: Counter[str] = Counter()
    for number in range(runs):
        network = Network(Constant(0.1), loss=loss)
        final = simulate(nodes, last + 1.0, seed=seed * 1_000_003 + number, network=network)
        states = final.state(len(final) - 1)
        who = attackers(rules, (states[A]["heard"], states[B]["heard"]))
        counted[(NOBODY, ALONE, BOTH)[len(who)]] += 1
    return {what: counted[what] / runs for what in (BOTH, ALONE, NOBODY)}


def messengers_needed(loss: float, alone_max: float) -> int:
    """How many messengers make it at most `alone_max` likely that A attacks alone (one message). ValueError for 0,
    which no number of them reaches, and for a loss that is not between 0 and 1."""
    if not (0 < loss < 1 and 0 < alone_max < 1):
        raise ValueError("both are probabilities above 0 and below 1: no number of messengers makes it certain")
    # A hair less, so that loss ** 2 asks for two in spite of rounding.
    return max(1, math.ceil(math.log(alone_max) / math.log(loss) - 1e-9))
