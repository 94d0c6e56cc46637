"""Long random runs of the replicated log, with its rules monitored at every event."""

import math
import random
from collections.abc import Sequence
from functools import partial
from typing import ClassVar

from faultlab._format import brief
from faultlab.checks.judging._swarm.lines import Lines, line, step
from faultlab.checks.judging._swarm.simulation import Call, Simulation, Violation
from faultlab.checks.judging._swarm.workload import Steps, Workload
from faultlab.checks.judging.calls import READ, WRITE
from faultlab.checks.judging.evidence import seconds
from faultlab.checks.judging.runs import Nodes
from faultlab.checks.judging.trial import Trial
from faultlab.i18n import N_, _
from faultlab.sim.plain import Plain

PRIMARY = "A"
DEADLINE_S = 1.01  # to acknowledge a write or update a replica, with a little slack for timers
VALUES: Sequence[Plain] = ("a", "b", "c", 0, False, "", 1, True, "1", None, 1.0, ("a",), ["a"])
CRASH_STEPS = ("crash(", "reboot(")


class LogWorkload(Workload):
    sizes = (3, 3, 4, 5)
    lengths = (10, 20, 35)

    def __init__(self, rng: random.Random, number: int) -> None:
        super().__init__(rng, number)
        self.values = rng.sample(VALUES, rng.choice([1, 2, 4, len(VALUES)]))

    def node(self) -> str:
        return self.rng.choice([PRIMARY, *self.names])

    def operation(self) -> Steps:
        yield line("write", self.rng.choice(self.values))


class LogSimulation(Simulation):
    checks: ClassVar = [f"quorum_log.{rule}" for rule in ("copies", "catches_up", "majority", "remembers")]
    workload = LogWorkload
    batch_handlers = 6_000

    def __init__(self, t: Trial, keeps_states: bool = False) -> None:
        super().__init__(t, keeps_states)
        self.log: list[Plain] = []  # the writes that A has received
        self.lengths: dict[str, int] = {}  # of each node's log when it was last read
        self.saved: dict[str, int] = {}  # how much of the log each node would recover, where that's known
        self.primary_crash = -1  # the event of A's last crash

    def nodes(self, size: int) -> Nodes:
        return dict.fromkeys("ABCDE"[:size], self.t.objects[0])

    def blame(self, violation: Violation, schedule: Lines) -> Sequence[str]:
        restarts = ["quorum_log.remembers"] if any(text.startswith(CRASH_STEPS) for text in schedule) else []
        if violation.rule == "quorum":
            return [*restarts, "quorum_log.majority"]
        if restarts:
            return restarts
        if violation.rule == "acknowledgment":
            return ["quorum_log.catches_up" if len(schedule) > 2 else "quorum_log.majority"]
        return ["quorum_log.catches_up" if violation.rule == "catching up" else "quorum_log.copies"]

    @step
    def write(self, value: Plain) -> None:
        if not self.world.is_up(PRIMARY):
            return
        self.log.append(value)
        call = self.call(PRIMARY, (WRITE, value))
        self.after(DEADLINE_S, partial(self._require_acknowledgment, call))

    def on_crash(self, node: str) -> None:
        if node == PRIMARY:
            self.primary_crash = self.event

    def after_handler(self, node: str, changed_fields: bool, wrote_disk: bool) -> None:
        if wrote_disk:
            self.saved.pop(node, None)
        if changed_fields or wrote_disk:
            self._read(node)

    def _read(self, node: str) -> None:
        log = self.copy_of(node).ask((READ,))
        length = len(log) if isinstance(log, list) else -1
        shortest = len(self.log) if node == PRIMARY else self.lengths.get(node, 0)
        if length < shortest or repr(log) != repr(self.log[:length]):
            text = N_("A client read {node}'s log at {at} s. Expected {expected}, got {got}.")
            expected = self.log[: max(shortest, length)]
            message = _(text, node=node, at=seconds(self.now_s), expected=brief(expected), got=brief(log))
            self.fail("log", message, is_safety=True)
        self.lengths[node] = length

    def on_response(self, call: Call) -> None:
        index = list(self.calls).index(call.request) + 1
        if call.outcome != "reply":
            text = N_("A received {call} at {at} s. Expected it to acknowledge the write, but it rejected it.")
            self.fail("acknowledgment", _(text, call=call.payload, at=seconds(call.at_s)))
        if type(call.value) is not int or call.value != index:
            text = N_("A acknowledged {call} with {got}. Expected the entry's index, starting at 1, in the log {log}.")
            self.fail("index", _(text, call=call.payload, got=brief(call.value), log=brief(self.log)))
        holders = [node for node in self.world.names if self._would_recover(node, index)]
        if len(holders) < self._quorum:
            text = N_(
                "A acknowledged {call} at {at} s. Expected at least {quorum} of {count} servers to have the entry on "
                "disk, but only {n} did."
            )
            counts = {"quorum": self._quorum, "count": len(self.world.names), "n": len(holders)}
            self.fail("quorum", _(text, call=call.payload, at=seconds(self.now_s), **counts), is_safety=True)

    @property
    def _quorum(self) -> int:
        return len(self.world.names) // 2 + 1

    def _would_recover(self, node: str, index: int) -> bool:
        if self.saved.get(node, 0) < index <= self.lengths[node]:
            log = self.copy_of(node).rebooted().ask((READ,))
            is_prefix = isinstance(log, list) and repr(log) == repr(self.log[: len(log)])
            self.saved[node] = len(log) if is_prefix else 0
        return self.saved.get(node, 0) >= index

    def _require_acknowledgment(self, call: Call) -> None:
        if call.outcome or call.event < self.primary_crash:  # a write that was pending in a crash needs no reply
            return
        connected_s = sorted(self.connected_since(PRIMARY, node) for node in self.world.names)
        since_s = max(call.at_s, connected_s[self._quorum - 1])
        if since_s == math.inf:
            return  # `require_progress` takes over
        if self.now_s < since_s + DEADLINE_S:
            self.after(since_s + DEADLINE_S - self.now_s + 1e-6, partial(self._require_acknowledgment, call))
            return
        text = N_(
            "A received {call} at {at} s and could reach a quorum from {since} s on. Expected an acknowledgment "
            "by {due} s, but there was none by then."
        )
        times = {"at": seconds(call.at_s), "since": seconds(since_s), "due": seconds(since_s + 1)}
        self.fail("acknowledgment", _(text, call=call.payload, **times))

    def require_progress(self) -> None:
        self.run_until(self.now_s + DEADLINE_S + 1e-6)
        for node in self.world.names:
            if self.lengths[node] < len(self.log):
                text = N_("Expected {node} to catch up within 1 s after everything was repaired, but it has {got}.")
                self.fail("catching up", _(text, node=node, got=brief(self.log[: self.lengths[node]])))
        for call in self.calls.values():
            self._require_acknowledgment(call)
