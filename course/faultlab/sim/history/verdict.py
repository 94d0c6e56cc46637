"""A checker's result: ok, violated, or unknown, with the reason.

`violated` means that no execution the model allows can explain the history. `ok` means that one can, although another
run of the same system may still violate the model. `unknown` means that the search ran out of steps, or that the
checker can't decide this history. `Verdict.pattern` says why.
"""

from dataclasses import dataclass

from faultlab.sim.messages import joined, msg, nmsg
from faultlab.sim.truth import inconclusive

OK, VIOLATED, UNKNOWN = "ok", "violated", "unknown"

STEPS_MAX = 1_000_000  # a few seconds of searching

# The values of `Verdict.pattern` that explain an unknown verdict.
BUDGET = "Budget"
REPEATED_VALUE = "RepeatedValue"
NOT_A_REGISTER = "NotARegister"
ONE_OF = "OneOf"
NOT_GIVEN = "NotGiven"


@dataclass(frozen=True)
class Verdict:
    """The result of checking one history against one model. It's true only if its status is ok (see `sim/truth.py`).

    because     the reason, as a translatable message
    operations  the indices of the operations that are evidence for the verdict, with the culprit (if any) first
    order       a witness: the indices in a valid order, or None if there's none or the model needs several orders
    tried       the number of search steps, or of operations checked if the checker doesn't search
    pattern     a machine-readable reason, such as "WriteCORead" or "Budget", or "" if the status is enough
    partial     the longest valid order that was found, if there's no complete one"""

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
    return nmsg("found a valid order for {n} operation", "found a valid order for all {n} operations", operations)


def no_violation(operations: int) -> str:
    return nmsg(
        "checked {n} operation and found no violation", "checked {n} operations and found no violation", operations
    )


def out_of_steps(steps: int, ordered: int) -> str:
    return nmsg(
        "the checker hit its limit after {n} step (number of operations ordered: {ordered})",
        "the checker hit its limit after {n} steps (number of operations ordered: {ordered})",
        steps,
        ordered=ordered,
    )


def overwritten(first: str, second: str, read: str) -> str:
    """Describe one edge of a cycle: a read that sees two writes determines their order."""
    return msg(
        "write {first} must precede write {second}, because read {read} saw both and returned the latter",
        first=first,
        second=second,
        read=read,
    )


def conflicting_order(steps: list[str]) -> str:
    return msg("the writes can't be put in a consistent order: {constraints}", constraints=joined(steps, "; "))
