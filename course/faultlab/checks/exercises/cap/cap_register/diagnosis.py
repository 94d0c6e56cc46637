"""Finds the step at which a register first went wrong, mostly to explain a failure that clients have already seen.

It reads the replicas from the trace: any field that maps keys to `(stamp, value)`, as `self.store` does in the starter
code. A class that stores its data differently gets only the causes that its messages reveal, such as a missing quorum.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from faultlab.checks.judging.protocols.calls import READ, WRITE, Op, same
from faultlab.checks.judging.protocols.evidence import Cause, handler_of, received_by, seconds, sent_by, trigger
from faultlab.checks.runtime.shapes import bare, fields_of
from faultlab.formatting import brief
from faultlab.i18n import N_, _
from faultlab.sim.plain import Plain
from faultlab.sim.trace import Trace


class Entry(NamedTuple):
    stamp: tuple[float, str]
    value: Plain

    def __str__(self) -> str:
        return brief(tuple(self))


class Update(NamedTuple):
    """A change to one key on one node."""

    event: int
    node: str
    before: Entry
    after: Entry


NOTHING = Entry((0, ""), None)  # a key that was never written


def _key(op: Op) -> str:
    return op.call[1]


def _value(op: Op) -> Plain:
    """Return the value that a call wrote or read. A call is `(READ, key)` or `(WRITE, key, value)`."""
    return op.call[2] if op.call[0] == WRITE else op.value


def _as_tuple(data: Plain) -> Plain:
    """Return a record's field values, and anything else unchanged."""
    return tuple(fields_of(data).values()) or data


def _parse_entry(data: Plain) -> Entry | None:
    """Parse `((number, node), value)`, where either pair may be a record. Return None for anything else."""
    match _as_tuple(data):
        case [stamp, value]:
            data = _as_tuple(stamp), value
    match bare(data):
        case [[int() | float() as number, str() as name], value]:
            return Entry((number, name), value)
    return None


def _storage_field(trace: Trace, key: str) -> str:
    """Return the field that maps `key` to an entry, preferring `store`, or "" if that's missing or ambiguous."""
    changes = (change for changed in trace.changes.values() for change in changed.items())
    with_entry = {name for name, data in changes if isinstance(data, dict) and _parse_entry(data.get(key))}
    fields = {name for name in with_entry if not name.startswith("disk.")}
    if "store" in fields:
        return "store"
    return fields.pop() if len(fields) == 1 else ""


class Replicas:
    """The history of one key on every node. `ops` are the client calls, and `field` is where the data lives."""

    def __init__(self, trace: Trace, ops: Sequence[Op], key: str) -> None:
        self.trace, self.key = trace, key
        self.ops = [op for op in ops if _key(op) == key]
        self._replied = [op for op in self.ops if op.kind == "reply"]
        self.quorum = len(trace.nodes) // 2 + 1
        self.field = _storage_field(trace, key)
        self.updates: list[Update] = []
        current = dict.fromkeys(trace.nodes, NOTHING)
        for event, changed in sorted(trace.changes.items()):
            if isinstance(data := changed.get(self.field), dict):
                node = trace[event].node
                entry = _parse_entry(data.get(key)) or NOTHING
                if repr(entry) != repr(current[node]):
                    self.updates.append(Update(event, node, current[node], entry))
                    current[node] = entry

    def cp_cause(self, until: int, *, durable: bool) -> Cause | None:
        """Return a `CPRegister`'s first mistake up to event `until`. Without `durable`, a restart may lose data."""
        causes = [*self._premature_replies(), *self._regressions(durable), *self._reused_stamps()]
        return _earliest_cause(until, [*causes, *self._low_stamps(), *self._unreplicated_replies()])

    def ap_cause(self, until: int) -> Cause | None:
        """Return an `APRegister`'s first mistake up to event `until`."""
        if not self.field:
            return None
        return _earliest_cause(until, [*self._regressions(durable=True), *self._ap_stamps(), *self._ignored_updates()])

    def _stores_of_value(self, op: Op) -> list[Update]:
        return [update for update in self.updates if update.event <= op.index and same(update.after.value, _value(op))]

    def _entry_at(self, node: str, event: int) -> Entry:
        return next((u.after for u in reversed(self.updates) if u.node == node and u.event <= event), NOTHING)

    def _new_entries(self) -> Iterator[tuple[Update, list[Op]]]:
        """Yield the first appearance of each entry, with the writes of that value that were in flight."""
        seen = {repr(NOTHING)}
        for update in self.updates:
            if repr(update.after) not in seen:
                seen.add(repr(update.after))
                writes = [op for op in self.ops if op.call[0] == WRITE and same(_value(op), update.after.value)]
                started = [op for op in writes if op.asked <= update.event]
                yield update, [op for op in started if not op.kind or op.index >= update.event]

    def _heard_from(self, op: Op, event: int) -> list[str]:
        """Return the coordinator, and every node it has heard from since the call arrived."""
        rows = self.trace.rows[op.asked : event + 1]
        senders = {sender for _at_s, kind, node, sender, *_rest in rows if kind == "deliver" and node == op.node}
        return sorted({op.node, *senders})

    def without_quorum(self) -> Iterator[Cause]:
        """Yield each reply sent, and each new value stored, before the coordinator could have had a quorum."""
        replied = N_("{node} replied to {call} before it had a quorum.")
        applied = N_("{node} applied {call} before it had a quorum.")
        needed = N_("It needed {quorum} of {count} nodes, but had heard from only {n}, counting itself ({nodes}).")
        steps = [(op, op.index, replied) for op in self._replied]
        steps += [(ops[0], update.event, applied) for update, ops in self._new_entries() if len(ops) == 1]
        for op, event, template in steps:
            heard = self._heard_from(op, event)
            if len(heard) < self.quorum:
                mistake = _(template, node=op.node, call=op.call)
                tally = _(needed, quorum=self.quorum, count=len(self.trace.nodes), n=len(heard), nodes=", ".join(heard))
                yield Cause(event, f"{mistake} {tally}")

    def _premature_replies(self) -> Iterator[Cause]:
        """Like `without_quorum`, but only replies: a register that waits for every node may store a value early."""
        return (cause for cause in self.without_quorum() if any(op.index == cause.event for op in self.ops))

    def rejected_too_late(self, write: Op) -> Cause | None:
        """Blame the rejection of a write, if a replica had already stored its value."""
        holders = {update.node for update in self._stores_of_value(write)}
        if not holders:
            return None
        template = N_("{node} called ctx.refuse when {value} was already stored on {nodes}.")
        text = _(template, node=write.node, value=repr(_value(write)), nodes=", ".join(sorted(holders)))
        return Cause(write.index, text)

    def _regressions(self, durable: bool) -> Iterator[Cause]:
        for event, node, before, after in self.updates:
            is_restart = self.trace[event].kind == "start"
            if is_restart and durable and after.stamp < before.stamp:
                template = N_("{node} had {before} for {key} before it crashed, but restarted with {after}.")
                yield Cause(event, _(template, node=node, key=repr(self.key), before=before, after=after))
            elif not is_restart and after.stamp <= before.stamp:
                template = N_("{node} replaced {before} with {after}, whose stamp isn't higher.")
                text = _(template, node=node, before=before, after=after)
                yield Cause(event, f"{text} {trigger(self.trace, event)}")

    def _reused_stamps(self) -> Iterator[Cause]:
        created: list[Entry] = []
        for (event, node, _before, entry), writes in self._new_entries():
            same_stamp = next((other for other in created if other.stamp == entry.stamp), None)
            same_value = next((other for other in created if same(other.value, entry.value)), None)
            if same_stamp:
                template = N_("{node} stored {entry}, but {twin} already had the same stamp.")
                yield Cause(event, _(template, node=node, entry=entry, twin=same_stamp))
            elif same_value and not writes:
                template = N_(
                    "{node} stored {entry}, but that value was written as {origin}. Only a write may create a stamp."
                )
                yield Cause(event, _(template, node=node, entry=entry, origin=same_value))
            created.append(entry)

    def _low_stamps(self) -> Iterator[Cause]:
        """Yield each acknowledged write whose stamp doesn't exceed one that a client had seen before it began."""
        for op in (op for op in self._replied if op.call[0] == WRITE):
            seen = (self._entry_of(earlier) or NOTHING for earlier in self._replied if earlier.index < op.asked)
            newest = max(seen, key=lambda entry: entry.stamp, default=NOTHING)
            update = next((update for update, writes in self._new_entries() if writes == [op]), None)
            if update and update.after.stamp <= newest.stamp:
                template = N_(
                    "{node} stored {call} as {entry}. Expected a higher stamp than in {newest}, which a client had "
                    "already seen."
                )
                text = _(template, node=update.node, call=op.call, entry=update.after, newest=newest)
                yield Cause(update.event, text)

    def _entry_of(self, op: Op) -> Entry | None:
        """Return the newest entry with the value that this call wrote or read."""
        return max((update.after for update in self._stores_of_value(op)), key=lambda entry: entry.stamp, default=None)

    def _unreplicated_replies(self) -> Iterator[Cause]:
        """Yield each reply about a value that wasn't on a quorum yet, except for reads that heard from every node."""
        count = len(self.trace.nodes)
        for op in self._replied:
            entry = self._entry_of(op)
            if entry is None and op.call[0] == WRITE and self._is_dropped(op):
                text = _("{node} acknowledged {call}, but no replica had stored it.", node=op.node, call=op.call)
                yield Cause(op.index, text)
            if entry is None or entry.value is None:
                continue
            holders = {u.node for u in self.updates if u.event <= op.index and u.after.stamp >= entry.stamp}
            read_all = op.call[0] == READ and len(self._heard_from(op, op.index)) == count
            if len(holders) < self.quorum and not read_all:
                template = N_(
                    "{node} replied to {call} when {entry} had reached only {n} of {count} nodes ({nodes}). A quorum "
                    "is {quorum}."
                )
                tally = {"n": len(holders), "count": count, "nodes": ", ".join(sorted(holders)), "quorum": self.quorum}
                yield Cause(op.index, _(template, node=op.node, call=op.call, entry=entry, **tally))

    def _is_dropped(self, write: Op) -> bool:
        """Whether no replica changed during this write. If the key was never stored, an empty `store` shows that."""
        if any(write.asked <= update.event <= write.index for update in self.updates):
            return False
        return bool(self.field) or self.trace.state(write.index)[write.node].get("store") == {}

    def _ap_stamps(self) -> Iterator[Cause]:
        """Yield each write that was acknowledged immediately, but not stored with the next stamp."""
        for op in self._replied:
            if op.call[0] != WRITE or handler_of(self.trace, op.index) != op.asked:
                continue
            before, after = self._entry_at(op.node, op.asked - 1), self._entry_at(op.node, op.asked)
            store = self.trace.state(op.asked - 1)[op.node].get(self.field)
            stored = store.values() if isinstance(store, dict) else ()
            highest = max((entry.stamp[0] for entry in map(_parse_entry, stored) if entry), default=0)
            # A node may count per key, or across all keys.
            allowed = sorted({(before.stamp[0] + 1, op.node), (highest + 1, op.node)})
            if after.stamp not in allowed or not same(after.value, _value(op)):
                template = N_(
                    "After {call}, expected {node} to hold the new value with the stamp {stamps}, but it held {after}."
                )
                text = _(template, call=op.call, node=op.node, stamps=" / ".join(map(repr, allowed)), after=after)
                yield Cause(op.asked, text)

    def _ignored_updates(self) -> Iterator[Cause]:
        template = N_("{node} received {newer} for {key} from {sender}, but kept {kept}, which has a lower stamp.")
        for node in self.trace.nodes:
            for packet in received_by(self.trace, node):
                kept = self._entry_at(node, packet.event)
                newer = next((entry for entry in self._entries_in(packet.message) if entry.stamp > kept.stamp), None)
                if newer:
                    text = _(template, node=node, newer=newer, key=repr(self.key), sender=packet.peer, kept=kept)
                    yield Cause(packet.event, text)
                    break

    def _entries_in(self, message: Plain) -> Iterator[Entry]:
        message = bare(_as_tuple(message))
        if type(message) is dict and (entry := _parse_entry(message.get(self.key))):
            yield entry
        elif isinstance(message, dict | list | tuple):
            parts = message.values() if isinstance(message, dict) else message
            for part in parts:
                yield from self._entries_in(part)


def _earliest_cause(until: int, causes: list[Cause]) -> Cause | None:
    """Return the earliest cause up to event `until`. A tie goes to the one that's listed first."""
    return min((cause for cause in causes if cause.event <= until), key=lambda cause: cause.event, default=None)


def stopped_sending(trace: Trace, op: Op, due_s: float, retry_s: float) -> Cause | None:
    """Blame the coordinator's last message before `due_s`, if it then went longer than `retry_s` without a retry."""
    sent = [packet for packet in sent_by(trace, op.node) if packet.event > op.asked and packet.at_s <= due_s]
    if not sent or due_s - sent[-1].at_s <= retry_s:
        return None
    template = N_("{node} sent no messages between {start} s and {end} s.")
    return Cause(sent[-1].event, _(template, node=op.node, start=seconds(sent[-1].at_s), end=seconds(due_s)))


def out_of_touch(trace: Trace, read: Op, quiet_s: float) -> Cause | None:
    """Blame a read on a node that had received no messages for at least `quiet_s`."""
    from_peers = [packet for packet in received_by(trace, read.node) if packet.peer != read.node]
    since_s = max((packet.at_s for packet in from_peers if packet.event < read.asked), default=0.0)
    if read.at_s - since_s < quiet_s:
        return None
    template = N_("{node} received no messages between {start} s and {end} s.")
    return Cause(read.index, _(template, node=read.node, start=seconds(since_s), end=seconds(read.at_s)))
