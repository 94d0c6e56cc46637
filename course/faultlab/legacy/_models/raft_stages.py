"""Released names of `faultlab.models.raft_stages`."""

from __future__ import annotations

from typing import Any

from faultlab.models.raft_stages import (
    FIGURE_8,
    HIGH_TERM,
    MINORITY_PARTITION,
    NEW_LEADER,
    OLD_TERM,
    ONE_CABLE,
    SPLIT_VOTE,
    STALE_LEADER,
    Nodes,
    Stage,
    asking,
    staged,
)


def deposed(nodes: Nodes, **more: Any) -> Stage:
    """Three nodes. A has led, and has been deposed by C's question for votes; B is down, and C lacks Ann's entry, which
    A and B have. Only A can be elected."""
    script = [
        ("timeout", "A"),
        ("talk", "A B C"),
        ("ask", "ann", "A"),
        ("talk", "A B"),
        ("crash", "B"),
        ("silence",),
        ("timeout", "C"),
        ("talk", "A C"),
        ("silence",),
    ]
    return staged(nodes, script, asking("ann"), **more)


PRESETS = (ONE_CABLE, NEW_LEADER, SPLIT_VOTE, STALE_LEADER, MINORITY_PARTITION, OLD_TERM, HIGH_TERM, FIGURE_8)
