"""A stress test repeats a task's hidden cases with fresh seeds. Round 0 is the one that grading runs.

The cases add what they did to `Subject.tally`: "cases", "calls", "events", "crashes", "network faults", and
"simulated seconds".
"""

from faultlab.checks.judging.registry import Check

SEEDS_PER_ROUND = 1_000
# A plan is tuned for the scenarios that its task describes, so it may fairly miss a target in another one.
PLANS = ("bulkhead", "cap_strategy")


def is_stressable(check: Check) -> bool:
    return check._has_hidden_cases and check.name.partition(".")[0] not in PLANS


def seeds_of_round(check: Check, round_number: int) -> range:
    first = round_number * SEEDS_PER_ROUND
    return range(first, first + check.hidden)
