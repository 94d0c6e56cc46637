"""Sets the retry timer for a proposer that doesn't set it yet (exercise 3.5, optional task).

The timer belongs to step 2, but step 1's rules matter only when messages are lost or a ballot is abandoned. With this
timer, step 1's checks can test those rules before step 2 is written. A proposer that sets its own timer is left alone.
"""

from collections.abc import Iterator, Sequence

from faultlab.checks.exercises.consensus.paxos.rules import FIRST_WAIT_S, least_wait_s
from faultlab.checks.exercises.consensus.searching import CachedRemote
from faultlab.checks.judging.protocols.nodes import Remote, RemoteNode
from faultlab.models.paxos import RETRY
from faultlab.sim.host import Outcome, Step
from faultlab.sim.node import CANCEL, REPLY, SEND, TIMER, Context, Effect, is_called
from faultlab.sim.plain import Plain


def _needs_timer(effects: Sequence[Effect]) -> bool:
    starts_ballot = any(effect[0] == SEND and is_called(effect[2], "prepare") for effect in effects)
    return starts_ballot and not any(effect[0] == TIMER for effect in effects)


class RetryingNode(RemoteNode):
    """For a simulated run."""

    __slots__ = ("_timers_set",)

    def __init__(self, behind: Remote) -> None:
        super().__init__(behind)
        self._timers_set = 0

    def _run(self, ctx: Context, *event: Plain) -> None:
        super()._run(ctx, *event)
        if _needs_timer(ctx.effects):
            self._timers_set += 1
            ctx.effects.append((TIMER, RETRY, least_wait_s(self._timers_set)))
        elif self._timers_set and any(effect[0] == REPLY for effect in ctx.effects):
            ctx.effects.append((CANCEL, RETRY))


class RetryingStepper(CachedRemote):
    """For a script, which fires the timer when it chooses."""

    def each(self, steps: Sequence[Step]) -> Iterator[Outcome]:
        for outcome in super().each(steps):
            if "error" not in outcome and _needs_timer(outcome["effects"]):
                yield {**outcome, "effects": [*outcome["effects"], (TIMER, RETRY, FIRST_WAIT_S)]}
            else:
                yield outcome
