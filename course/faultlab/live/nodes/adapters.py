"""Run an answer to exercise 3.5 in ways that its contract doesn't cover: with another election timeout, or alone.

An answer may hard-code its timeouts, and may count votes and replicas only when a peer responds. So these adapters
leave its code alone, and edit the effects that its handlers produce.
"""

import contextlib
import io
from typing import Any

from faultlab.sim import host, limit
from faultlab.sim.node import CANCEL, REPLY, SEND, TIMER, Context, Effect, Factory, Node, fired

DEFAULT_ELECTION_TIMEOUT_S = 0.15
STAND_INS = ("stand-in-1", "stand-in-2")
PROBE_ROUNDS, PROBE_MESSAGES = 5, 50  # the most reads that `_probe` tries, and the most deliveries after each event


class _Adapter(Node):
    """Passes handler calls and field lookups on to another node, and each of its effects through `_edit`."""

    def __init__(self, factory: Factory) -> None:
        self._node = host.made_by(factory)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._node, name)

    def on_start(self, ctx: Context) -> Any:
        return self._call("on_start", ctx)

    def on_message(self, ctx: Context, sender: str, message: Any) -> Any:
        return self._call("on_message", ctx, sender, message)

    def on_timer(self, ctx: Context, timer: str) -> Any:
        return self._call("on_timer", ctx, timer)

    def on_request(self, ctx: Context, request: str, call: Any) -> Any:
        return self._call("on_request", ctx, request, call)

    def _call(self, handler: str, ctx: Context, *arguments: Any) -> Any:
        returned = getattr(self._node, handler)(ctx, *arguments)
        ctx.effects = [self._edit(ctx, effect) for effect in ctx.effects]
        return returned

    def _edit(self, ctx: Context, effect: Effect) -> Effect:
        return effect


class ScaledTimers(_Adapter):
    """Stretches every timer by the same factor, so that the shortest election timeout becomes `timeout_s`."""

    def __init__(self, factory: Factory, timeout_s: float) -> None:
        super().__init__(factory)
        match getattr(self._node, "election_timeout_s", None):  # a (shortest, longest) range, if it has one
            case [int() | float() as shortest_s, _] if shortest_s > 0:
                self._factor = timeout_s / shortest_s
            case _:
                self._factor = timeout_s / DEFAULT_ELECTION_TIMEOUT_S

    def _edit(self, ctx: Context, effect: Effect) -> Effect:
        if effect[0] == TIMER:  # (TIMER, name, delay_s)
            return TIMER, effect[1], effect[2] * self._factor
        return effect


class WithStandIns(_Adapter):
    """Gives a lone Raft node two followers that grant every vote and acknowledge every entry.

    They store nothing, which is safe because they never lead. Their responses travel as the node's messages to itself,
    so they arrive only after its own disk is synced."""

    def on_start(self, ctx: Context) -> Any:
        ctx.peers = STAND_INS
        ctx._known.update(STAND_INS)
        return super().on_start(ctx)

    def on_message(self, ctx: Context, sender: str, message: Any) -> Any:
        recipient, message = message  # as `_edit` wrapped it
        if recipient == ctx.name:
            return super().on_message(ctx, sender, message)
        match message:
            case ["request_vote", term, *_]:  # The response is ("vote", term, granted).
                return super().on_message(ctx, recipient, ("vote", term, True))
            case ["append_entries", term, prev_log_index, _, entries, _]:  # ("appended", term, success, match index)
                return super().on_message(ctx, recipient, ("appended", term, True, prev_log_index + len(entries)))
        return None

    def _edit(self, ctx: Context, effect: Effect) -> Effect:
        if effect[0] == SEND:  # (SEND, recipient, message)
            return SEND, ctx.name, (effect[1], effect[2])
        return effect


def needs_stand_ins(factory: Factory) -> bool:
    """Return whether a lone node serves requests with stand-in followers, but not without them."""
    if getattr(factory, "on_timer", None) is Node.on_timer:
        return False  # it holds no elections, so don't run its code here
    with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
        return not _serves(factory) and _serves(lambda: WithStandIns(factory))


def _serves(factory: Factory) -> bool:
    try:
        return limit.TimeLimit().run(lambda: _probe(host.made_by(factory)))
    except host.FAILURES:
        return False  # the real node will report the error


def _probe(node: Node) -> bool:
    """Return whether a lone node replies to a read within a few rounds of timeouts and deliveries."""
    ctx = Context("A", ["A"])
    timers: dict[str, float] = {}  # each pending timer's delay
    messages: list[Any] = []

    def run_until_reply() -> bool:
        """Apply the node's effects and deliver its messages to itself. Return whether it replied."""
        for _delivery in range(PROBE_MESSAGES):
            effects, ctx.effects = ctx.effects, []
            for kind, name, *values in effects:  # (SEND, recipient, message), (TIMER, name, delay_s), and so on
                if kind == REPLY:
                    return True
                if kind == SEND:
                    messages.append(values[0])
                elif kind == TIMER:
                    timers[name] = values[0]
                elif kind == CANCEL:
                    timers.pop(name, None)
            if not messages:
                break
            node.on_message(ctx, ctx.name, messages.pop(0))
        return False

    node.on_start(ctx)
    for number in range(1, PROBE_ROUNDS + 1):
        node.on_request(ctx, f"probe.{number}", ("read", "x"))
        if run_until_reply():
            return True
        if timers:
            next_timer = min(timers, key=timers.__getitem__)
            del timers[next_timer]
            node.on_timer(ctx, fired(ctx, next_timer))
            if run_until_reply():
                return True
    return False
