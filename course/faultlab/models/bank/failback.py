"""The day after: us-west-2 leads, us-east-1 is back, and the roles change again.

The steps are given, their order is the plan's. `FOLLOW` takes forty minutes, because the east has to catch up; the
others are short.

1. What only the old primary has is saved first. To follow means to throw it away.
2. Customers wait from `STOP` until they are sent to the new primary. So everything that takes long comes before.
3. A payment that is confirmed while the east catches up is there only when both have been compared after the stop.
4. A primary is promoted before customers are sent to it, and after the other one takes nothing any more.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

SAVE, FOLLOW, STOP, COMPARE, PROMOTE, SEND = STEPS = ("save", "follow", "stop", "compare", "promote", "send")
MINUTES = {SAVE: 5, FOLLOW: 40, STOP: 0, COMPARE: 1, PROMOTE: 2, SEND: 1}


@dataclass(frozen=True)
class Failback:
    """What an order of the steps comes to. `down_min` is how long customers wait. The others name what goes wrong."""

    down_min: int
    unsaved: bool
    behind: bool
    two_primaries: bool
    nobody: bool

    @property
    def safe(self) -> bool:
        return not (self.unsaved or self.behind or self.two_primaries or self.nobody)

    def __bool__(self) -> bool:
        return self.safe


def fail_back(order: Sequence[str]) -> Failback:
    """Carry out the steps in this order; each of them once. ValueError if one is missing."""
    if sorted(order) != sorted(STEPS):
        raise ValueError(f"invalid failback order; list each of these steps exactly once: {', '.join(STEPS)}")
    at = {step: order.index(step) for step in STEPS}
    waits = order[at[STOP] : at[SEND] + 1]
    return Failback(
        down_min=sum(MINUTES[step] for step in waits),
        unsaved=at[FOLLOW] < at[SAVE],
        behind=not at[FOLLOW] < at[COMPARE] < at[PROMOTE] or at[COMPARE] < at[STOP],
        two_primaries=at[PROMOTE] < at[STOP],
        nobody=at[SEND] < at[PROMOTE],
    )
