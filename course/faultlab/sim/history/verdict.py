"""What a checker answers: ok, violated or unknown, and why.

`violated` is certain: no execution that the model allows explains the history. `ok` is certain too, but modest: some
execution that the model allows explains this history; another run of the same system may still violate it. `unknown` is
an honest answer: the search was cut off at its budget, or the history does not hold what it takes to decide.
"""

from __future__ import annotations

from dataclasses import dataclass

from faultlab.sim.messages import joined, msg, nmsg
from faultlab.sim.truth import inconclusive

OK, VIOLATED, UNKNOWN = "ok", "violated", "unknown"
STATUSES = (OK, VIOLATED, UNKNOWN)

STEPS_MAX = 1_000_000  # a few seconds of a search that finds no end

# What an unknown verdict is due to, where it is not one of the bad patterns of `causality`.
BUDGET = "Budget"
REPEATED_VALUE = "RepeatedValue"
NOT_A_REGISTER = "NotARegister"
ONE_OF = "OneOf"
NOT_GIVEN = "NotGiven"


@dataclass(frozen=True)
class Verdict:
    """The answer of one checker.

    `because` is the reason, which `faultlab.said` translates. `pattern` names the finding for a panel that has its own
    words ("WriteCORead", "Budget", ...; "" where the model and the status say it all). `operations` are the indices of
    the operations that show it, the one to blame first where there is one. `order` is a witness: indices in an order
    that the model allows and that explains every answer, None if there is none or if the model needs more than one.
    `partial` is the longest such order that was found when there is no complete one. `tried` counts the steps of the
    search, or the operations judged where nothing is searched.

    As a condition, a verdict is true only if its status is ok (see `sim/truth.py`).
    """

    model: str
    status: str
    because: str
    operations: tuple[int, ...] = ()
    order: tuple[int, ...] | None = None
    tried: int = 0
    pattern: str = ""
    partial: tuple[int, ...] = ()

    @property
    def ok(self) -> bool:
        return inconclusive(self.because) if self.status == UNKNOWN else self.status == OK

    def __bool__(self) -> bool:
        return self.ok


def order_found(operations: int) -> str:
    """The reason for an ok verdict that comes with a witness."""
    return nmsg("found a valid order for {n} operation", "found a valid order for all {n} operations", operations)


def no_violation(operations: int) -> str:
    """The reason for an ok verdict that has no single order as a witness."""
    return nmsg(
        "checked {n} operation and found no violation", "checked {n} operations and found no violation", operations
    )


def out_of_steps(steps: int, ordered: int) -> str:
    """The reason for an unknown verdict from a search that hit its limit."""
    return nmsg(
        "the checker hit its limit after {n} step (number of operations ordered: {ordered})",
        "the checker hit its limit after {n} steps (number of operations ordered: {ordered})",
        steps,
        ordered=ordered,
    )


def overwritten(first: str, second: str, read: str) -> str:
    """One step of a cycle: a read that sees two writes decides their order."""
    return msg(
        "write {first} must precede write {second}, because read {read} saw both and returned the latter",
        first=first,
        second=second,
        read=read,
    )


def conflicting_order(steps: list[str]) -> str:
    """The reason for a violation whose ordering constraints form a cycle."""
    return msg("the writes can't be put in a consistent order: {constraints}", constraints=joined(steps, "; "))
