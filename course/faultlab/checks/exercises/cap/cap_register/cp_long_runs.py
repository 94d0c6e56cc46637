"""Long random runs of the CP register, with its rules monitored at every event."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import ClassVar

from faultlab.checks.exercises.cap.cap_register.diagnosis import NOTHING, Entry
from faultlab.checks.exercises.cap.cap_register.linearizability import describe_stale_read, first_nonlinearizable
from faultlab.checks.exercises.cap.cap_register.long_runs import (
    FORMAT,
    GOING_BACK,
    HOURS_S,
    MIXED_VALUES,
    NETWORK_FAULTS,
    SLACK_S,
    RegisterSimulation,
    RegisterWorkload,
    check_names,
    describe,
)
from faultlab.checks.judging.protocols.calls import WRITE, Op
from faultlab.checks.judging.protocols.evidence import seconds
from faultlab.checks.judging.swarm.cluster import ALL, THAT_NODE
from faultlab.checks.judging.swarm.lines import Lines, line
from faultlab.checks.judging.swarm.simulation import Call, Violation
from faultlab.checks.judging.swarm.workload import OUTLAST, Steps, Workload
from faultlab.checks.judging.trial import Trial
from faultlab.formatting import brief
from faultlab.i18n import N_, _
from faultlab.sim.node import REFUSE
from faultlab.sim.plain import Plain

REPLY_S, REJECT_MIN_S, REJECT_MAX_S, RESEND_S = 1.0, 1.0, 2.0, 0.3
FINISH_S = 2.0  # how long to wait for the pending calls, which is longer than any of their deadlines
POLL_S = 0.1  # how often the deadlines are checked
SEARCH_STEPS_MAX = 50_000  # many overlapping writes of one value can make a history too hard to decide
STALE, NO_QUORUM, VISIBLE = "stale read", "no quorum", "rejected write is visible"
PROGRESS, RETRYING, REJECTION = "progress", "retrying", "rejection"
BLAMED = {
    STALE: ["cp_reads", "cp_orders"],
    GOING_BACK: ["cp_reads", "cp_orders"],
    NO_QUORUM: ["cp_refusal", "cp_orders"],
    VISIBLE: ["cp_begun", "cp_refusal"],
    PROGRESS: ["cp_majority"],
    RETRYING: ["cp_retry"],
    REJECTION: ["cp_refusal"],
}


class CPWorkload(RegisterWorkload):
    sizes = (3, 3, 3, 4, 5)
    lengths = (10, 18, 28)
    paces = ((0.002, 0.03), (0.01, 0.1), (0.02, 0.6))
    write_rate = 0.45
    faults: ClassVar = {**NETWORK_FAULTS, "race": 1, "partial_write": 3, "quorum_call": 3, "timeout": 0.7}
    extremes: ClassVar = {
        1: "awkward_data",
        2: "long_outage",
        4: "many_rejections",
        5: "high_numbers",
        7: "many_calls",
        8: "stuck_writes",
        **dict.fromkeys(range(10, 22, 2), "contention"),
    }
    scalable: ClassVar = {
        "many_rejections": range(11, 257),
        "many_calls": range(33, 130),
        "high_numbers": range(257, 1_025),
    }

    def standstills(self) -> Iterator[Lines]:
        yield [line("cluster", 3), line("write", "A", "x", "new"), line("wait", 0.035), line("isolate", "A"), OUTLAST]

    def sweeps(self) -> Iterator[Lines]:
        yield list(self.minority_reads(["A B C", "A C D", "B A C", "B C D", "C A B", "C A D", "C B D"]))
        yield list(self.minority_reads(["A C D", "B C D"], after_stuck_read=True))

    def minority_reads(self, quorums: Sequence[str], after_stuck_read: bool = False) -> Steps:
        """A's write reaches only B. The first node of a quorum reads it, and then the three that missed it do."""
        yield line("cluster", 5)
        for number, (quorum, value) in enumerate(zip(quorums, MIXED_VALUES, strict=False)):
            key = f"k{number}"
            read = [line("reconnect"), line("isolate", quorum), line("read", quorum[0], key)]
            yield from (line("write", "A", key, value), line("wait", 0.025), line("isolate", "A B"), line("wait", 0.01))
            if after_stuck_read:
                yield from (*read, line("wait", 0.025), line("cut", ALL, ALL), line("wait", 0.01))
            yield from (*read, line("wait", 0.045), line("reconnect"), line("isolate", "A B"))
            yield from (line("read", "E", key), line("wait", 0.045), line("reconnect"))

    def partial_write(self) -> Steps:
        """Cut off a write's second round, and then read through different quorums."""
        node, key = self.node(), self.rng.choice(self.keys)
        yield from (line("reconnect"), self.write(node, key), line("wait", 0.025))
        yield line("cut", node, self.rng.choice([ALL, self.group()]))
        yield line("wait", 0.01)
        if "reboot" in self.faults and self.rng.random() < 0.5:
            yield line("reboot", node)
        for _call in range(self.rng.randint(0, 3)):
            yield from self.quorum_call(key)
        self.repair_later(line("reconnect"))

    def quorum_call(self, key: str | None = None) -> Steps:
        key = self.rng.choice(self.keys) if key is None else key
        quorum = self.rng.sample(self.names, self.size // 2 + 1)
        yield from (line("reconnect"), line("isolate", " ".join(sorted(quorum))))
        yield self.write(quorum[0], key) if self.rng.random() < 0.3 else line("read", quorum[0], key)
        yield line("wait", self.rng.choice([0.025, 0.045, 0.045]))

    def timeout(self) -> Steps:
        yield from self.operation()
        yield line("wait", self.rng.choice([0.005, 0.025, 0.035]))
        yield self.rng.choice([line("cut", ALL, ALL), line("isolate", self.group())])
        yield from (line("wait", self.duration(1, 3)), line("reconnect"))

    def contention(self) -> Steps:
        """Overlapping calls for one key on a lossy network keep the replicas in disagreement."""
        size = (5, 3, 3, 5, 3, 4)[self.number // 2 % 6]
        yield line("cluster", size)
        yield line("weather", loss=0.35, jitter=self.rng.choice([0.01, 0.04]), seed=self.rng.randrange(1000))
        for _call in range(90 // size):
            node = self.rng.choice("ABCDE"[:size])
            yield self.write(node, "x") if self.rng.random() < 0.35 else line("read", node, "x")
            yield line("wait", self.duration(0.002, 0.08))

    def stuck_writes(self) -> Steps:
        """Some of the writes reach one peer, and some are read or overwritten while they wait for a quorum."""
        yield from (line("cluster", 5), line("write", "A", "x", "new"), line("write", "E", "y", "new"))
        yield from (line("wait", 0.025), line("cut", "A", "C D E"), line("cut", "E", ALL), line("wait", 0.02))
        yield from (line("read", "A B", "x"), line("wait", 0.1), line("write", "C", "x", "newer"), line("wait", 2.2))

    def long_outage(self) -> Steps:
        yield from (line("cluster", 3), line("write", "A", "x", "new"), line("wait", 0.035), line("isolate", "A"))
        yield from (line("wait", self.duration(320, 330)), line("advance_clock", ALL, HOURS_S), line("wait", 1.0))

    def many_rejections(self, count: int = 12) -> Steps:
        yield from (line("cluster", 3), line("write", "A", "x", "old"), line("wait", 0.1), line("isolate", "A"))
        for number in range(count):
            yield self.rng.choice([line("write", "A", "x", number), line("read", "A", "x")])
            yield line("wait", self.duration(0.1, 2))
        yield from (line("wait", 2.2), line("recover"), line("write", "A", "x", "new"))

    def high_numbers(self, count: int = 261) -> Steps:
        """A node that's far behind reads and writes, with a stamp that would win as text or modulo 256."""
        yield from (line("cluster", 3), line("isolate", "C"), line("write_repeatedly", "B", "x", 99))
        yield from (line("reconnect"), line("isolate", "B"), line("write_repeatedly", "A", "x", count - 99))
        yield from (line("reconnect"), line("read", "B", "x"), line("wait", 0.1), line("write", "B", "x", "last"))

    def many_calls(self, count: int = 35) -> Steps:
        yield from (
            line("cluster", 3),
            line("isolate", "C"),
            line("write_keys", "A", count, overlap=True),
            line("wait", 0.1),
        )


class CPCrashWorkload(CPWorkload):
    faults: ClassVar = {**Workload.faults, **CPWorkload.faults, "reboot": 4, "late_responses": 2}
    extremes: ClassVar = {
        1: "awkward_data",
        2: "many_restarts",
        4: "reused_ids",
        5: "contention",
        7: "many_keys",
        8: "contention",
    }
    scalable: ClassVar = {"many_restarts": range(11, 257), "reused_ids": range(11, 65), "many_keys": range(101, 257)}

    def standstills(self) -> Iterator[Lines]:
        return iter(())

    def sweeps(self) -> Iterator[Lines]:
        return iter(())

    def late_responses(self) -> Steps:
        """A node that has just restarted and is cut off hears only the responses to its earlier calls."""
        yield from self.operation()
        yield from (line("wait_for", "reply"), line("reboot", THAT_NODE), line("cut", THAT_NODE, ALL))
        yield from (line("read", THAT_NODE, self.rng.choice(self.keys)), line("replay", ALL, THAT_NODE, 0, 8))
        self.repair_later(line("reconnect"))

    def reused_ids(self, count: int = 12) -> Steps:
        yield line("cluster", 3)
        for _restart in range(count):
            yield from (line("cut", "A", ALL), line("read", "A", "x"), line("replay", "B", "A", 0, count))
            yield from (line("wait", 0.01), line("reconnect"), line("wait", 0.35), line("reboot", "A"))

    def many_keys(self, count: int = 105) -> Steps:
        yield from (line("cluster", 3), line("isolate", "C"), line("write_keys", "A", count), line("reboot", ALL))


@dataclass
class Pending:
    """A call without a response, and the nodes that could have had a part in it so far."""

    call: Call
    asked: set[str] = field(default_factory=set)
    answered: set[str] = field(default_factory=set)


class CPSimulation(RegisterSimulation):
    checks: ClassVar = check_names(
        "cp_calls", "cp_retry", "cp_majority", "cp_refusal", "cp_begun", "cp_reads", "cp_orders"
    )
    workload: ClassVar[type[Workload]] = CPWorkload
    batch_runs = 21
    batch_handlers = 9_500
    long_wait_handlers = 1_100
    outlast_handlers = 18_000
    captions: ClassVar = {"recover": N_("Repair all faults, then read from every node and check all the reads so far")}

    def __init__(self, t: Trial, keeps_states: bool = False) -> None:
        super().__init__(t, keeps_states)
        self._pending: dict[str, Pending] = {}
        self._last_sent_s: dict[str, float] = {}
        self._last_crash: dict[str, int] = {}  # each node's, as an event
        self._is_polling = False
        # By key and the value's repr: the calls that wrote it, and its entry with the lowest stamp.
        self._writes: defaultdict[tuple[str, str], list[Call]] = defaultdict(list)
        self._oldest: dict[tuple[str, str], Entry] = {}

    def blame(self, violation: Violation, schedule: Lines) -> Sequence[str]:
        return check_names(*BLAMED.get(violation.rule, ["cp_calls"]))

    @property
    def _quorum(self) -> int:
        return len(self.world.names) // 2 + 1

    def request(self, node: str, payload: Plain) -> None:
        call = self.call(node, payload)
        self._pending[call.request] = Pending(call)  # `on_response` has failed any immediate response
        if payload[0] == WRITE:
            self._writes[payload[1], repr(payload[2])].append(call)
        if not self._is_polling:
            self._poll()

    def on_crash(self, node: str) -> None:
        self._last_crash[node] = self.event
        self._pending = {request: one for request, one in self._pending.items() if one.call.node != node}

    def on_store(self, key: str, entry: Entry) -> None:
        oldest = self._oldest.get((key, repr(entry.value)))
        if oldest is None or entry.stamp < oldest.stamp:
            self._oldest[key, repr(entry.value)] = entry

    def on_send(self, source: str, target: str, message: Plain) -> None:
        last_s, self._last_sent_s[source] = self._last_sent_s.get(source, 0.0), self.now_s
        if self.now_s - last_s <= RESEND_S + SLACK_S:
            return
        for call in (one.call for one in self._pending.values()):
            if call.node == source and call.at_s <= last_s:
                text = N_("Expected it to resend every 0.3 s, but it sent nothing from {start} s to {end} s.")
                self.fail(RETRYING, f"{describe(call)} " + _(text, start=seconds(last_s), end=seconds(self.now_s)))

    def on_deliver(self, source: str, target: str, message: Plain) -> None:
        for pending in self._pending.values():
            if source == pending.call.node != target:
                pending.asked.add(target)
            elif target == pending.call.node and source in pending.asked:
                pending.answered.add(source)

    def _poll(self) -> None:
        for pending in self._pending.values():
            self._check_deadlines(pending)
        self._is_polling = bool(self._pending)
        if self._is_polling:
            newest = next(reversed(self._pending.values())).call
            self.after(POLL_S if self.now_s < newest.at_s + 10 else 10 * POLL_S, self._poll)

    def _reply_due_s(self, call: Call) -> float:
        """Return infinity if the call's node can't reach a quorum."""
        since_s = sorted(self.connected_since(call.node, node) for node in self.world.names)[self._quorum - 1]
        if since_s <= call.at_s:
            return call.at_s + REPLY_S
        return since_s + REPLY_S

    def _check_deadlines(self, pending: Pending) -> None:
        call, late_s = pending.call, self.now_s - SLACK_S
        if late_s <= call.at_s + REPLY_S:
            return
        if late_s > (due_s := self._reply_due_s(call)):
            text = N_(
                "It could reach a quorum in time, so a reply was due by {due} s (±0.05 s), but there was none by then."
            )
            self.fail(PROGRESS, f"{describe(call)} " + _(text, due=seconds(due_s)))
        if late_s > call.at_s + REJECT_MAX_S and len(pending.answered) + 1 < self._quorum:
            text = N_(
                "It couldn't reach a quorum, so a rejection was due by {due} s (±0.05 s), but there was none by then."
            )
            self.fail(REJECTION, f"{describe(call)} " + _(text, due=seconds(call.at_s + REJECT_MAX_S)))

    def on_response(self, call: Call) -> None:
        if call.event < self._last_crash.get(call.node, -1):
            return  # the node saved the call and resumed it, so only linearizability applies
        pending = self._pending.pop(call.request, Pending(call))
        self._check_deadlines(pending)
        if call.outcome == REFUSE:
            self._check_rejection(call)
            return
        if len(pending.answered) + 1 < self._quorum:
            text = N_("Expected a quorum of {quorum} before it replied, but it had reached only {nodes}.")
            nodes = ", ".join(sorted([call.node, *pending.answered]))
            self.fail(NO_QUORUM, f"{describe(call)} " + _(text, quorum=self._quorum, nodes=nodes), is_safety=True)
        verb, key = call.payload[:2]
        self.scan_store(call.node)
        if verb == WRITE:
            self.check_write_reply(call)
            self._require_replication(call, self._entry_of(call) or NOTHING)
        elif call.value is not None:
            self._check_source(call)
            self._require_replication(call, self._oldest.get((key, repr(call.value)), NOTHING))

    def _check_rejection(self, call: Call) -> None:
        if self.now_s < call.at_s + REJECT_MIN_S - SLACK_S:
            text = N_(
                "Expected it to keep trying for at least 1 s (±0.05 s), but it rejected the call after {waited} s."
            )
            self.fail(RETRYING, f"{describe(call)} " + _(text, waited=seconds(self.now_s - call.at_s)))
        if self.now_s > self._reply_due_s(call) - SLACK_S:
            text = N_("It could reach a quorum in time, so it should have replied, but it rejected the call at {at} s.")
            self.fail(PROGRESS, f"{describe(call)} " + _(text, at=seconds(self.now_s)))
        if call.payload[0] == WRITE and (entry := self._entry_of(call)):
            text = N_("It rejected the call, but a replica had already stored {entry}, where a read could find it.")
            self.fail(VISIBLE, f"{describe(call)} " + _(text, entry=entry), is_safety=True)

    def _entry_of(self, write: Call) -> Entry | None:
        """Return what this write has stored, unless another one with the same value makes that uncertain."""
        written = write.payload[1], repr(write.payload[2])
        return self._oldest.get(written) if len(self._writes[written]) == 1 else None

    def _check_source(self, read: Call) -> None:
        writes = self._writes[read.payload[1], repr(read.value)]
        if not writes:
            symptom = _(
                "{node} replied to {call} with {got}.", node=read.node, call=read.payload, got=brief(read.value)
            )
            self.fail(FORMAT, f"{symptom} " + _("No write of that value to that key had reached this node."))
        if all(write.outcome == REFUSE for write in writes):
            text = N_(
                "{node} rejected {call}, but a read on {reader} returned that value. A rejected write must have "
                "no effect."
            )
            message = _(text, node=writes[0].node, call=writes[0].payload, reader=read.node)
            self.fail(VISIBLE, message, is_safety=True, at=writes[0].done_event)

    def _require_replication(self, call: Call, entry: Entry) -> None:
        key = call.payload[1]
        behind = [node for node, entries in self.stored.items() if entries.get(key, NOTHING).stamp < entry.stamp]
        if len(behind) >= self._quorum:
            text = N_(
                "Expected a majority to have {entry} or a newer entry when it replied, but {nodes} didn't. A later "
                "read that reaches only those nodes would return an older value."
            )
            self.fail(STALE, f"{describe(call)} " + _(text, entry=entry, nodes=", ".join(behind)), is_safety=True)

    def finish_calls(self) -> None:
        self.run_until(self.now_s + FINISH_S + 2 * SLACK_S, lambda: not self._pending)
        for pending in self._pending.values():
            self._check_deadlines(pending)

    def require_progress(self) -> None:
        self.finish_calls()
        names, keys = self.world.names, self.sample_keys()
        for number in range(max(len(names), len(keys)) if keys else 0):
            self.read(names[number % len(names)], keys[number % len(keys)])
            self.finish_calls()
        ops = [_as_op(call) for call in self.calls.values()]
        for call in self.calls.values():  # a write may have been rejected after it was read
            if call.outcome != REFUSE and call.payload[0] != WRITE and call.value is not None:
                self._check_source(call)
        if stale := first_nonlinearizable(ops, SEARCH_STEPS_MAX):
            self.fail(STALE, describe_stale_read(ops, stale), is_safety=True, at=stale.index)


def _as_op(call: Call) -> Op:
    request = call.client, call.node, call.payload, call.at_s
    return Op(*request, call.outcome, call.value, call.done_s, index=call.done_event, asked=call.event)


class CPCrashSimulation(CPSimulation):
    checks: ClassVar = check_names("cp_storm", "cp_memory")
    prerequisites: ClassVar = CPSimulation.checks
    builds_on = CPSimulation
    is_durable = True
    workload = CPCrashWorkload
    batch_runs = 11
    batch_handlers = 4_000

    def blame(self, violation: Violation, schedule: Lines) -> Sequence[str]:
        return self.checks if violation.is_safety else check_names("cp_storm")
