"""A stress test repeats a task's hidden cases with fresh seeds. Round 0 is the one that grading runs.

The cases add what they did to `Subject.tally`: "cases", "calls", "events", "crashes", "network faults", and
"simulated seconds".
"""

import random
from collections.abc import Mapping

from faultlab._format import duration
from faultlab.checks.judging.registry import Check
from faultlab.i18n import _, ngettext, number

SEEDS_PER_ROUND = 1_000
ROUNDS = 1_000_000
# A plan is tuned for the scenarios that its task describes, so it may fairly miss a target in another one.
PLANS = ("bulkhead", "cap_strategy")


def is_stressable(check: Check) -> bool:
    return check._has_hidden_cases and check.name.partition(".")[0] not in PLANS


def seeds_of_round(check: Check, round_number: int) -> range:
    first = round_number * SEEDS_PER_ROUND
    return range(first, first + check.hidden)


def fresh_round() -> int:
    return random.SystemRandom().randrange(1, ROUNDS)  # the learner's code may have seeded `random`


def describe_tally(tally: Mapping[str, int]) -> str:
    """Return a list such as "1,200 test cases, 310 crashes, 95 h of simulated time"."""
    cases = tally.get("cases", 0)
    parts = [ngettext("{total} test case", "{total} test cases", cases, total=number(cases))]
    if calls := tally.get("calls"):
        parts.append(ngettext("{total} operation", "{total} operations", calls, total=number(calls)))
    if crashes := tally.get("crashes"):
        parts.append(ngettext("{total} crash", "{total} crashes", crashes, total=number(crashes)))
    if faults := tally.get("network faults"):
        parts.append(ngettext("{total} network fault", "{total} network faults", faults, total=number(faults)))
    if simulated_s := tally.get("simulated seconds"):
        parts.append(_("{duration} of simulated time", duration=duration(simulated_s)))
    return ", ".join(parts)
