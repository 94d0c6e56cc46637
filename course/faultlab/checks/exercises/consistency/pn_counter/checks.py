"""Checks for the PN-Counter (exercise 3.6, task 3). A replica's value is the sum of its known updates."""

from typing import Any, ClassVar

from faultlab.checks.exercises.consistency.long_runs import Histories
from faultlab.checks.judging import Result, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import Isolation
from faultlab.checks.judging.specs.replicas import READ, Merge, Update, when
from faultlab.checks.judging.specs.spec import equal
from faultlab.checks.runtime.sharing import FORBID_SHARING
from faultlab.i18n import N_

AMOUNTS = [[], [1], [1], [2], [2], [2], [3], [8], [1000], [0], [-1], [-5]]  # argument lists, so [] uses the default


@register_spec
class PNCounter(Histories):
    topic = "pn_counter"
    objects = ("PNCounter",)
    query = "value"
    rules: ClassVar = {
        "local": N_("Rule 1: Increments and decrements change the value"),
        "refuses": N_("Rule 2: A negative amount raises ValueError, but zero is allowed"),
        "merge": N_("Rule 3: A merge includes every update that either replica has seen"),
        "repeated": N_("Rule 4: Each update counts once, even if states arrive late or twice"),
        "restart": N_("Rule 5: A restarted replica resumes from its last state"),
        "size": N_("Rule 6: The state doesn't grow with the number of updates"),
    }
    _isolation = Isolation("repeated", FORBID_SHARING, per_batch=4)
    cases_per_seed = 5  # enough to test rule 2 on a single replica, even if merging is broken
    opening = "a.increment(1); a -> b"
    workloads = ("200 times a.increment(1) & b.decrement(1)", "50 times b.increment(1) & restart b & b -> a")
    scenarios: ClassVar = {
        "local": ["a.increment(2); a.increment(); a.decrement(); a.decrement(5); west.increment(3)"],
        "refuses": [
            "a.increment(1); a.increment(-1); a.decrement(-2); b.decrement(-1); a.increment(0); a.decrement(0)"
        ],
        "merge": [
            "a.increment(2); b.increment(2); b.decrement(1); a -> b; b -> c",
            "a.increment(2); a -> b; a.decrement(2); a -> b; c.decrement(1); c -> b; west.decrement(0); west -> b",
            "a.decrement(1); b.decrement(3); a -> b; a.increment(0); a -> c",
            "a.increment(1); b.increment(2); c.increment(3); a -> c; b -> c; c -> a",
        ],
        "repeated": [
            "a.increment(2); a -> b; a -> b; a.decrement(1); a -> b; a.increment(8); a -> b",
            "a.increment(2); a -> s1; a.increment(1); a -> b; s1 -> b; s1 -> a",
            "a.decrement(2); a -> b; a -> s1; a.decrement(1); a -> b; s1 -> b; s1 -> a",
            f"{FORBID_SHARING}; a.increment(2); a.decrement(1); a -> b; b.increment(1); a -> b",
        ],
        "restart": [f"{opening}; a.decrement(1); restart a; a.increment(2); a.decrement(1); a -> b; restart c"],
        "size": [f"a.increment(1); a -> b; {workload}; a.state(); b.state()" for workload in workloads],
    }

    @operation("{replica}.increment(*{by})", then=READ, can_raise=True, weight=1.5, by=AMOUNTS)
    def increment(self, result: Result, replica: str, by: list[int], sign: int = 1) -> None:
        amount = by[0] if by else 1
        if amount < 0:
            self.reject(result, replica)
        else:
            rule = "local" if amount else "refuses"  # rule 2 is the one that allows zero
            self.update(result, Update(replica, "count", amount=sign * amount), [rule])

    @operation("{replica}.decrement(*{by})", then=READ, can_raise=True, by=AMOUNTS)
    def decrement(self, result: Result, replica: str, by: list[int]) -> None:
        self.increment(result, replica, by, sign=-1)

    def _put(self, replica: str, item: str, amount: int) -> list[str]:
        if replica == "a":  # an increment and a decrement could hide each other's mistakes
            return [f"a.increment({amount})"]
        return [f"{replica}.increment(1)", f"{replica}.decrement({amount})"]

    def _cancel(self, replica: str, item: str) -> list[str]:
        return [f"{replica}.decrement(10)"]

    def expected(self, live: list[Update]) -> int:
        return sum(update.amount for update in live)

    def differences(self, actual: Any, expected: int) -> set[Any]:
        return set() if equal(actual, expected) else {None}

    def suspects(self, replica: str, item: None, merge: Merge) -> list[str]:
        rules = ["repeated"] if merge.is_stale and merge.overlaps else ["merge", *when(merge.overlaps, "repeated")]
        return [*rules, *when(self.expected(self.live(replica)) < 0, "local")]

    def size_max(self, replica: str) -> int:
        return 10 + 6 * len(self.created)  # rule 6
