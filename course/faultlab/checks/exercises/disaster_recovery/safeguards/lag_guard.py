"""The specification of `LagGuard` (exercise 3.4, task 2, step 5)."""

import random
from collections.abc import Iterator, Sequence
from typing import ClassVar

from faultlab.checks.exercises.disaster_recovery.safeguards.practice import decision, ungraded
from faultlab.checks.judging import Result, Spec, operation
from faultlab.formatting import seconds
from faultlab.i18n import N_, _

RULE = "rpo"
RPO_S = 60
NEW = "guard = LagGuard()"
MAY_COMMIT = "guard.may_commit(clock())"


def commit(count: int) -> str:
    return f"commit_orders(guard, {count})"


def ack(number: int) -> str:
    return f"guard.on_ack({number}, clock())"


def after(duration_s: float) -> str:
    """Return the lines that let time pass and then ask the guard."""
    return f"clock.advance({duration_s})\n{MAY_COMMIT}"


def example(*lines: str) -> str:
    return "\n".join([NEW, *lines])


@ungraded
class LagGuardSpec(Spec):
    topic = "lag_guard"
    objects = ("LagGuard",)
    rules: ClassVar = {RULE: N_("Orders are rejected exactly while the replication lag is 60 s or more")}
    examples: ClassVar = {
        RULE: [
            example(commit(1), ack(1), MAY_COMMIT, after(120)),
            example(after(120), commit(1), after(59.5), after(0.5), after(100_000)),
            example(commit(1), after(30), commit(1), after(30), ack(1), MAY_COMMIT, after(30)),
            example(commit(3), after(90), ack(3), MAY_COMMIT),
            example(commit(2), after(50), ack(1), after(10)),
            example(commit(1), after(10), commit(1), ack(1), ack(1), after(59), after(1)),
            example(commit(3), ack(3), ack(1), after(60)),
            example(commit(1), after(30), commit(5_000), after(30), ack(5_000), after(29), after(1)),
            example(commit(1), after(60), NEW, MAY_COMMIT),
        ]
    }
    # Numbering the orders here keeps a test case valid when shrinking removes some of them.
    prelude = """
numbered_for, last_number = None, 0
def commit_orders(guard, count):
    global numbered_for, last_number
    if guard is not numbered_for:
        numbered_for, last_number = guard, 0
    for last_number in range(last_number + 1, last_number + count + 1):
        guard.on_order(last_number, clock())
    return last_number
"""
    waits = (0.25, 1, 7, 20, 45, 300)
    length = 30
    dry_run = True

    def __init__(self) -> None:
        super().__init__()
        self.guards = 0
        self.committed_at: list[float] = []
        self.acknowledged = 0
        self.last_ack = 0

    @property
    def lag_s(self) -> float:
        is_behind = self.acknowledged < len(self.committed_at)
        return self.now - self.committed_at[self.acknowledged] if is_behind else 0

    @operation(NEW)
    def new(self, result: Result) -> None:
        self.guards += 1
        self.committed_at, self.acknowledged, self.last_ack = [], 0, 0

    @operation("commit_orders(guard, {count})")
    def commit_orders(self, result: Result, count: int) -> None:
        self.assume(self.lag_s < RPO_S)
        self.committed_at += [self.now] * count

    @operation("guard.on_ack({number}, clock())")
    def on_ack(self, result: Result, number: int) -> None:
        self.assume(1 <= number <= len(self.committed_at))
        self.acknowledged, self.last_ack = max(self.acknowledged, number), number

    @operation(MAY_COMMIT)
    def may_commit(self, result: Result) -> None:
        if self.step < 0:  # a dry run has no answer to judge
            return
        is_accepted = decision(self, RULE, "may_commit", result)
        if is_accepted == (self.lag_s < RPO_S):
            return
        if is_accepted:
            symptom = _("The guard accepts an order at a lag of {lag}, which breaks the RPO.", lag=seconds(self.lag_s))
        else:
            symptom = _("The guard rejects an order at a lag of only {lag}.", lag=seconds(self.lag_s))
        self.require(RULE, False, " ".join([symptom, *self._evidence()]))

    def _evidence(self) -> Iterator[str]:
        if self.acknowledged < len(self.committed_at):
            yield _(
                "The oldest unacknowledged order is number {number}, committed at {at}.",
                number=self.acknowledged + 1,
                at=seconds(self.committed_at[self.acknowledged]),
            )
        elif self.committed_at:
            yield _("Acknowledgment {number} covers every order so far.", number=self.acknowledged)
        else:
            yield _("There are no orders yet, so there's nothing to acknowledge.")
        if self.last_ack < self.acknowledged:
            yield _("Acknowledgment {number} arrived out of order, and must change nothing.", number=self.last_ack)
        if self.guards > 1:
            yield _("This is a new guard, so keep all state in `self`.")

    def describe(self, result: Result) -> str:
        if result.error is None and result.line.startswith("commit_orders"):
            return _("calls on_order, up to order {number}", number=result.value)
        return super().describe(result)

    def boundaries(self) -> Sequence[float]:
        return [at + RPO_S for at in self.committed_at[self.acknowledged : self.acknowledged + 1]]

    def generate(self, rng: random.Random) -> Iterator[str]:
        yield NEW
        yield self.line("advance", rng, seconds=rng.choice([0.5, 100, 1_000_000]))
        weights = [3, rng.choice([0.5, 2, 4]), 3]
        for action in rng.choices(["commit", "ack", "wait"], weights, k=self.length):
            if action == "commit" and self.lag_s < RPO_S:
                yield commit(rng.choice([1, 1, 2, 5, 70]))
            elif action == "ack" and self.committed_at:
                total = len(self.committed_at)
                yield ack(rng.choice([min(self.acknowledged + 1, total), total, rng.randint(1, total)]))
            else:
                yield self.line("advance", rng)
            yield MAY_COMMIT
