"""The story of any trace, for protocols that have no narrator of their own."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._story import faults, guide, violations


def narrate(trace: Trace, fields: Sequence[str] = ()) -> dict[str, Any]:
    # Imported here because the Raft panel is built on the player.
    from faultlab.widgets.raft._story import raft_story

    return raft_story(trace) or {"cluster": {"looks": []}, "guide": guide(trace, [*faults(trace), *violations(trace)])}
