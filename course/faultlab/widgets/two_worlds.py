"""Why a register on two sides of a cut cannot be both consistent and available: the proof as two runs.

The network is cut, and Bob reads on the side that is cut off. In the first world nobody has written anything. In the
second one Ann has written 1 on the other side, and was told that it is done.

1. No message crosses the cut, so Bob's node sees the same events in both worlds, down to the last one.
2. A node that sees the same does the same. So Bob hears the same in both worlds.
3. "Nothing" is right in the first world only, and 1 in the second one only. What is right in both is no answer.

`two_worlds(MyRegister)` plays both with a class of yours. It may wait, ask, or look at its clock: rule 1 does not
depend on the program.

Source: S. Gilbert and N. Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant
Web Services", 2002, Theorem 1.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from faultlab.i18n import _
from faultlab.sim import Client, partition, simulate
from faultlab.sim.history import linearizable
from faultlab.sim.node import Factory
from faultlab.sim.trace import Trace

CUT_OFF, ENDS_S = "C", 10.0
WRITE, READ = ("write", "x", 1), ("read", "x")
RIGHT, WRONG, REFUSED, SILENT = "right", "wrong", "a refusal", "no answer"


@dataclass(frozen=True, repr=False)
class TwoWorlds:
    """What Bob hears in each world, whether it is right, and whether his node could tell the worlds apart."""

    quiet: tuple[str, str]
    written: tuple[str, str]
    node_sees_the_same: bool

    def __repr__(self) -> str:
        if self.node_sees_the_same:
            compared = _("Node C sees exactly the same events in both worlds.")
        else:
            compared = _("Node C sees different events in the two worlds.")
        lines = [
            _("World 1 (the register is empty): {outcome}", outcome=_outcome(*self.quiet)),
            _("World 2 (Ann wrote 1): {outcome}", outcome=_outcome(*self.written)),
            compared,
        ]
        return "\n".join(lines)


def _outcome(answer: str, verdict: str) -> str:
    if verdict == RIGHT:
        return _("Bob reads {value}, which is correct.", value=answer)
    if verdict == WRONG:
        return _("Bob reads {value}, which is wrong.", value=answer)
    return _("Bob gets an error.") if answer == REFUSED else _("Bob never gets a response.")


def two_worlds(register: Factory) -> TwoWorlds:
    """Play both worlds with three nodes of this register, A B | C. Ann is at A, Bob at C."""
    bob = Client("bob", [READ], CUT_OFF, start_s=3.0, timeout_s=ENDS_S)
    ann = Client("ann", [WRITE], "A", start_s=2.0, timeout_s=ENDS_S)
    cut = partition(f"A B | {CUT_OFF}", 1.0)
    quiet, written = (
        simulate(dict.fromkeys("ABC", register), ENDS_S, clients=clients, faults=cut) for clients in ([bob], [ann, bob])
    )
    return TwoWorlds(_bob_hears(quiet), _bob_hears(written), _seen(quiet) == _seen(written))


def _seen(trace: Trace) -> list[Any]:
    """All that happens at the node that is cut off. Of a message that dies on its way to it, it hears nothing."""
    return [(e.at_s, e.kind, e.other, e.detail) for e in trace if e.node == CUT_OFF and e.kind != "lose"]


def _bob_hears(trace: Trace) -> tuple[str, str]:
    """Bob's answer, and whether it is right; the second is empty if there is none."""
    for event in trace.of("reply", "refuse"):
        if event.other == "bob":
            if event.kind == "refuse":
                return REFUSED, ""
            value = event.detail[-1]
            right = linearizable(trace.history()).status == "ok"
            return str(value), RIGHT if right else WRONG
    return SILENT, ""
