"""Lamport clocks and vector clocks, which order events by causality rather than by physical time.

*Happens-before*, written a -> b, is the smallest relation such that (Lamport, 1978):
1. a -> b if a comes before b in the same process.
2. a -> b if a sends a message and b receives it.
3. a -> c if a -> b and b -> c.

If neither of two events happens before the other, they're *concurrent*: neither could have influenced the other. That
doesn't mean simultaneous, and concurrent events can be hours apart.

A *Lamport clock* is one counter per process. (L1) Every event increments it. (L2) Every message carries it. (L3) The
receiver takes the maximum of the two counters before incrementing. Then a -> b implies L(a) < L(b), but the converse is
false, so a Lamport clock can't detect concurrency.

A *vector clock* (Fidge, 1988; Mattern, 1988) counts the known events of every process. (V1) Every event increments its
own process's entry. (V2) Every message carries the sender's vector. (V3) The receiver takes the elementwise maximum
before incrementing. Then a -> b if and only if V(a) < V(b), meaning that no entry is greater and at least one is less.
Incomparable vectors belong to concurrent events.

The cost is one entry for every process that ever took part. In general, no smaller clock can detect concurrency among n
processes (Charron-Bost, 1991).

A *version vector* (Parker et al., 1983) uses the same operations to compare replicas instead of events. It's
incremented only on updates, so receiving one merges it without a tick.

>>> a, b = VectorClock().tick("A"), VectorClock().tick("B")
>>> a.compare(b), a.compare(a.merge(b).tick("B"))
('concurrent', 'before')

Sources: L. Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 1978; C. Fidge, 1988; F.
Mattern, "Virtual Time and Global States of Distributed Systems", 1988; B. Charron-Bost, 1991; D. S. Parker et al.,
"Detection of Mutual Inconsistency in Distributed Systems", 1983.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from faultlab.sim.error_text import error_text

BEFORE, AFTER, EQUAL, CONCURRENT = "before", "after", "equal", "concurrent"
LOCAL, SEND, RECEIVE = "local", "send", "receive"


class VectorClock(Mapping[str, int]):
    """An immutable mapping from each process to a non-negative count of its known events.

    A missing entry reads as 0, so the set of processes needn't be known in advance. Zero entries are dropped, so clocks
    that describe the same history compare equal."""

    __slots__ = ("_entries",)

    def __init__(self, entries: Mapping[str, int] | Iterable[tuple[str, int]] = ()) -> None:
        counts = dict(entries)
        for name, count in counts.items():
            if type(count) is not int or count < 0:
                message = error_text(
                    "the count for {name} must be a non-negative integer, got {value}",
                    name=repr(name),
                    value=repr(count),
                )
                raise ValueError(message)
        self._entries = {name: counts[name] for name in sorted(counts) if counts[name]}

    def __getitem__(self, process: str) -> int:
        return self._entries.get(process, 0)

    def __contains__(self, process: object) -> bool:
        return process in self._entries

    def __iter__(self) -> Iterator[str]:
        return iter(self._entries)

    def __len__(self) -> int:
        return len(self._entries)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, VectorClock) and self._entries == other._entries

    def __hash__(self) -> int:
        return hash(tuple(self._entries.items()))

    def __repr__(self) -> str:
        return f"VectorClock({self._entries})"

    def tick(self, process: str) -> VectorClock:
        """Return the clock after one more event in `process` (V1)."""
        return VectorClock({**self._entries, process: self[process] + 1})

    def merge(self, other: VectorClock) -> VectorClock:
        """Return the elementwise maximum (V3, without the tick)."""
        return VectorClock({name: max(self[name], other[name]) for name in {*self, *other}})

    def __le__(self, other: VectorClock) -> bool:
        return all(count <= other[name] for name, count in self._entries.items())

    def __lt__(self, other: VectorClock) -> bool:
        return self <= other and self != other

    def concurrent(self, other: VectorClock) -> bool:
        """Return whether the clocks are incomparable. Equal clocks aren't concurrent."""
        return not self <= other and not other <= self

    def compare(self, other: VectorClock) -> str:
        """Return BEFORE if this clock happens before `other`, or else AFTER, EQUAL, or CONCURRENT."""
        if self == other:
            return EQUAL
        if self < other:
            return BEFORE
        return AFTER if other < self else CONCURRENT

    def row(self, processes: Sequence[str]) -> tuple[int, ...]:
        """Return the entries in the order of `processes`, for display."""
        return tuple(self[name] for name in processes)


@dataclass(frozen=True)
class Event:
    """A LOCAL, SEND, or RECEIVE event. `message` is the name that pairs a send with its receives."""

    process: str
    kind: str = LOCAL
    message: str = ""


@dataclass(frozen=True)
class Stamp:
    lamport: int
    vector: VectorClock


def stamps(events: Iterable[Event]) -> list[Stamp]:
    """Return the timestamps of `events`, which must be in causal order.

    A message may be received more than once. Raises ValueError if one is sent twice, or received before it's sent."""
    latest: dict[str, Stamp] = {}
    sent: dict[str, Stamp] = {}
    timestamps = []
    for event in events:
        previous = latest.get(event.process, Stamp(0, VectorClock()))
        lamport, vector = previous.lamport, previous.vector
        if event.kind == RECEIVE:
            if event.message not in sent:
                message = error_text(
                    "message {message} is received by {process} before it's sent",
                    message=repr(event.message),
                    process=event.process,
                )
                raise ValueError(message)
            lamport = max(lamport, sent[event.message].lamport)
            vector = vector.merge(sent[event.message].vector)
        stamp = Stamp(lamport + 1, vector.tick(event.process))
        if event.kind == SEND:
            if event.message in sent:
                message = error_text(
                    "message {message} is sent twice; give each message a unique name", message=repr(event.message)
                )
                raise ValueError(message)
            sent[event.message] = stamp
        latest[event.process] = stamp
        timestamps.append(stamp)
    return timestamps


def possible_order(columns: Mapping[str, Sequence[Event]]) -> list[Event]:
    """Interleave `columns`, which maps each process to its events, into one causal order.

    Raises ValueError if there's no such order, because a message is never sent or the messages form a cycle."""
    pending = {process: list(events) for process, events in columns.items()}
    sent: set[str] = set()
    order = []
    while heads := {process: events[0] for process, events in pending.items() if events}:
        ready = [process for process, event in heads.items() if event.kind != RECEIVE or event.message in sent]
        if not ready:
            waits = ", ".join(f"{process} waits for {event.message!r}" for process, event in heads.items())
            raise ValueError(f"these events have no valid order: {waits}")
        event = pending[ready[0]].pop(0)
        if event.kind == SEND:
            sent.add(event.message)
        order.append(event)
    return order


def concurrent_pairs(made: Sequence[Stamp]) -> list[tuple[int, int]]:
    """Return the index pairs (i, j), with i < j, of the timestamps in `made` that are concurrent."""
    return [(i, j) for j in range(len(made)) for i in range(j) if made[i].vector.concurrent(made[j].vector)]
