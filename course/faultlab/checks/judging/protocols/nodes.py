"""Runs a learner's nodes, which live in another process, in the model checker or in a simulated world.

    explore(dict.fromkeys("ABC", Node), properties, steppers=dict.fromkeys("ABC", Remote(subject, ref)))
    World(dict.fromkeys("ABC", remote_factory(subject, ref)), scenario).run().trace()

1. The network, clock, faults, clients, and properties stay with the judge. Only the handlers run in the learner's
   process, one step at a time, and they return plain data (`judging/protocols/outcomes.py`).
2. A remote run matches a local one: it has the same schedule, random numbers, and counterexample. The judge sees the
   learner's objects as stand-ins (`sim/standins.py`), which become real objects again in the learner's process.
3. If a handler raises or hangs, its node fails. If the process dies, the whole trial ends.
4. The model checker requests steps in batches. A world needs them one at a time, so it also requests the steps that it
   expects next, and discards those that don't happen (`runtime/world_steps.py`).
"""

from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from operator import is_
from typing import Any

from faultlab.checks.judging.protocols.outcomes import _compact_outcome, outcome_of
from faultlab.checks.judging.subject import NOT_AN_ANSWER, Ref, RemoteError, Subject, SubjectError, SubjectLost
from faultlab.checks.runtime.world_steps import GUESSES_ROOM, _pack_world_step, restore
from faultlab.i18n import _
from faultlab.sim.codec import PACK_ROOM, NotPlain
from faultlab.sim.host import HANDLERS, LINE_CHARS_MAX, Abort, Elsewhere, HandlerFailed, Outcome, Step
from faultlab.sim.messages import Message
from faultlab.sim.node import Context, Factory
from faultlab.sim.plain import Plain
from faultlab.sim.state import SHARED, TIMERS
from faultlab.sim.world import WorldContext

GUESSES_MAX = 24  # the most future steps that one request runs speculatively


class Remote:
    """A `Stepper` for the model checker that runs the class `ref` in the learner's process.

    Raises SubjectError if the class doesn't exist or a handler raises NotImplementedError, which means that the task
    wasn't attempted. Raises SubjectLost if the process has died."""

    def __init__(self, subject: Subject, ref: Ref) -> None:
        self._subject, self._ref = subject, ref

    def steps(self, steps: Sequence[Step]) -> list[Outcome]:
        return list(self.each(steps))

    def each(self, steps: Sequence[Step]) -> Iterator[Outcome]:
        """Yield the outcomes lazily, so that a caller that stops early doesn't pay for every step."""
        return map(_require_attempted, self._subject.each_step(self._ref, steps))

    def elsewhere(self, steps: Sequence[Step]) -> list[list[Outcome]]:
        """Rerun the steps in processes with other hash seeds, and return one list of outcomes per process.

        The result is empty if there are no such processes, or if they can't look up the class by name."""
        return self._subject.elsewhere(self._ref, steps) if self._ref.target[0] == "$name" else []


def _require_attempted(outcome: Outcome) -> Outcome:
    error = outcome.get("error")
    if isinstance(error, Message) and error.values.get("exception") == "NotImplementedError":
        raise SubjectError(RemoteError(("NotImplementedError",), error, traceback=outcome["traceback"]))
    return outcome


class RemoteNode(Elsewhere):
    """Forwards a `World`'s events. Its own state is in slots, so `vars(node)` holds only the learner's fields."""

    __slots__ = ("_id", "_prefetched", "_remote", "_step")

    def __init__(self, behind: Remote) -> None:
        self._remote = behind
        self._id = ""  # "<run> <node name>", set by the first step
        self._step: dict[str, Plain] = {}  # the latest step, with the node's current fields and disk
        self._prefetched: deque[tuple[Step, Any]] = deque()  # steps that have already run, with their raw results

    def on_start(self, ctx: Context) -> None:
        self._run(ctx, "start")

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        self._run(ctx, "message", sender, message)

    def on_timer(self, ctx: Context, timer: str) -> None:
        self._run(ctx, "timer", timer)

    def on_request(self, ctx: Context, request: str, call: Plain) -> None:
        self._run(ctx, "request", request, call)

    def _run(self, ctx: Any, *event: Plain) -> None:
        if not isinstance(ctx, WorldContext):
            raise Abort("a RemoteNode only runs in a World; give the model checker a Remote as a stepper")
        step: Step = {"event": event, "now_s": ctx.now_s}
        if not self._id:
            step = ctx.step({}, event)
            self._id = f"{step['stream'][0]} {ctx.name}"
        self._step.update(step)
        try:
            if not self._prefetched or self._prefetched[0][0] != step:  # this step wasn't guessed
                self._fetch(ctx, step)
            _guess, result = self._prefetched.popleft()
            ctx.remote_steps += 1
            if type(result) is dict:  # the compact format (see `runtime/world_steps.py`)
                outcome = _compact_outcome(result, self._step, self._remote._subject._decoder)
            else:
                packed, unchanged = result
                outcome = _require_attempted(outcome_of(packed, self._step))
                if "error" not in outcome:
                    restore(outcome, unchanged, self._step)
        except NOT_AN_ANSWER as error:
            raise SubjectLost(_("its process sent an invalid response")) from error
        if "error" in outcome:
            raise HandlerFailed(outcome)
        fields, disk = outcome["fields"], outcome["disk"]
        old_disk = self._step["disk"]
        ctx._same_fields = fields is self._step["fields"]
        if not ctx._same_fields:
            self._step["fields"] = fields
            vars(self).clear()
            vars(self).update(fields)
            for name in _RESERVED.intersection(fields):
                del vars(self)[name]
        if disk is not old_disk:
            self._step["disk"] = disk
            # Writing the disk copies it, so skip that if every entry is still the same object.
            if list(disk) != list(old_disk) or not all(map(is_, disk.values(), old_disk.values())):
                ctx.draft = disk
        ctx.effects += outcome["effects"]

    def _fetch(self, ctx: WorldContext, step: Step) -> None:
        """Run this step, along with the steps that the world expects next at nodes of the same class."""
        subject, ref = self._remote._subject, self._remote._ref
        self._prefetched.clear()
        requested = [(self, step)]
        request = [[self._id, ctx.remote_steps, _pack_world_step(step, [3 * PACK_ROOM])]]
        versions = {self._id: ctx.remote_steps}  # the last version of each node in this request
        room = [GUESSES_ROOM]
        guesses_max = GUESSES_MAX if subject.runs_ahead else 0
        with suppress(NotPlain):
            for node, node_ctx, guess in islice(ctx.forecast(), guesses_max):
                if isinstance(node, RemoteNode) and not node._prefetched and node._remote._ref.target == ref.target:
                    versions[node._id] = versions[node._id] + 1 if node._id in versions else node_ctx.remote_steps
                    request.append([node._id, versions[node._id], _pack_world_step(guess, room)])
                    requested.append((node, guess))
        response = subject.world_steps(ref, request, f"{ctx.name}.{HANDLERS[step['event'][0]]}")
        if response.error is not None:
            if response.error.type == "UnknownName":
                raise SubjectError(response.error)
            raise HandlerFailed({"error": str(response.error)[:LINE_CHARS_MAX], "traceback": response.error.traceback})
        for (node, sent_step), result in zip(requested, response.value, strict=False):
            node._prefetched.append((sent_step, result))


# A field such as `self.on_message = self.follow` must not shadow a method here. SHARED and TIMERS belong to the host.
_RESERVED = frozenset({SHARED, TIMERS, *(name for name, member in vars(RemoteNode).items() if callable(member))})


def remote_factory(subject: Subject, ref: Ref) -> Factory:
    remote = Remote(subject, ref)
    return lambda: RemoteNode(remote)
