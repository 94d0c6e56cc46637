"""Saves round trips to the learner's process, for a task whose nodes have few states and may not read the clock.

As in the model checker, each handler is taken to be a function of the node's fields, its disk, and the event.
"""

from collections.abc import Callable
from typing import NamedTuple

from faultlab.checks.judging.protocols.nodes import Remote
from faultlab.sim.host import Elsewhere, HandlerFailed, Outcome
from faultlab.sim.node import Context
from faultlab.sim.plain import Plain
from faultlab.sim.state import SHARED, TIMERS
from faultlab.sim.text import fingerprint

STATE_CHARS_MAX = 1_000  # a larger state most likely holds a log, so it won't come up again


class Transition(NamedTuple):
    outcome: Outcome
    state: str  # the fingerprint of the outcome's fields and disk


Cache = dict[tuple[str, str, str], Transition]  # by node, state, and event


class CachedNode(Elsewhere):
    """Its own state is in slots, so `vars(node)` holds only the learner's fields."""

    __slots__ = ("_cache", "_last", "_on_state", "_remote")

    def __init__(self, remote: Remote, cache: Cache, on_state: Callable[[int], None]) -> None:
        """`on_state` gets the state's size in characters after each handler, so that the caller can limit the work."""
        self._remote, self._cache, self._on_state = remote, cache, on_state

    def on_start(self, ctx: Context) -> None:
        self._last = _transition({"fields": {}, "disk": ctx._disk})
        self._run(ctx, "start")

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        self._run(ctx, "message", sender, message)

    def on_timer(self, ctx: Context, timer: str) -> None:
        self._run(ctx, "timer", timer)

    def _run(self, ctx: Context, *event: Plain) -> None:
        before = self._last
        key = (ctx.name, before.state, fingerprint(event, dict_order=True))
        self._last = self._cache.get(key) or self._fetch(ctx, event)
        if len(before.state) <= STATE_CHARS_MAX:
            self._cache[key] = self._last
        self._on_state(len(self._last.state))
        outcome = self._last.outcome
        if self._last.state != before.state:
            vars(self).clear()
            vars(self).update({name: value for name, value in outcome["fields"].items() if name not in _RESERVED})
            ctx.draft = outcome["disk"]
        ctx.effects += outcome["effects"]

    def _fetch(self, ctx: Context, event: tuple[Plain, ...]) -> Transition:
        state = {part: self._last.outcome[part] for part in ("fields", "disk")}
        (outcome,) = self._remote.steps([{"name": ctx.name, "names": [ctx.name, *ctx.peers], "event": event, **state}])
        if "error" in outcome:
            raise HandlerFailed(outcome)
        return _transition(outcome)


_RESERVED = frozenset({SHARED, TIMERS, *vars(CachedNode)})  # a learner's field must not shadow a method here


def _transition(outcome: Outcome) -> Transition:
    return Transition(outcome, fingerprint((outcome["fields"], outcome["disk"]), dict_order=True))
