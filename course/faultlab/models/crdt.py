"""State-based conflict-free replicated data types (CRDTs).

Each replica applies updates locally, without coordination, and sends its whole state to the others, which merge it into
their own. Messages may be lost, duplicated, delayed, or reordered. The guarantee is *strong eventual consistency*:
replicas that have received the same updates are in the same state, with no voting, locking, or rollback.

This works as long as the states form a join semilattice:
1. `merge` computes the least upper bound, so it's commutative, associative, and idempotent. The order, grouping, and
   repetition of merges don't matter. Idempotence is the easiest of these to overlook (see `SummedCounter`).
2. Updates are monotonic: `state <= state.update(...)`. A merge therefore never undoes another replica's update.

Every type here is immutable, so updates and merges return a new state. `a <= b` is the lattice order: merging a into b
changes nothing. `value` is what the user sees, and `size` is the number of metadata entries.

    GCounter         a grow-only counter, with one entry per replica, merged by maximum
    PNCounter        two G-Counters, for increments and decrements; the state only grows, but the value can fall
    GSet             a grow-only set
    TwoPhaseSet      a set in which a removed item can never be added again
    LWWRegister      the write with the latest timestamp wins, and concurrent writes are silently lost
    MVRegister       concurrent writes are kept as siblings for the application to resolve
    ORSetNaive       an observed-remove set that keeps tombstones forever
    ORSet            an observed-remove set that replaces tombstones with a version vector

Left out: operation-based CRDTs, which need exactly-once causal delivery; delta CRDTs (Almeida et al., 2015), which send
only the part of the state that changed; and sequence types for text.

Sources: M. Shapiro, N. Preguiça, C. Baquero, M. Zawirski, "Conflict-free Replicated Data Types", SSS 2011, and "A
comprehensive study of Convergent and Commutative Replicated Data Types", INRIA RR-7506, 2011 (specifications 6, 7, 8,
10, 12, 15); A. Bieniusa et al., "An Optimized Conflict-free Replicated Set", INRIA RR-8083, 2012.
"""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from dataclasses import dataclass, field
from typing import Any, get_args

from faultlab.models.clocks import VectorClock
from faultlab.sim.error_text import error_text

# A dot uniquely identifies an update by its replica and that replica's sequence number.
Dot = tuple[str, int]
_Tagged = frozenset[tuple[Dot, Hashable]]  # Values, each tagged with the update that wrote it.


@dataclass(frozen=True)
class GCounter:
    counts: VectorClock = field(default_factory=VectorClock)  # The total that each replica has added.

    def add(self, replica: str, by: int = 1) -> GCounter:
        if type(by) is not int or by < 0:
            message = error_text("a G-Counter increment must be a non-negative integer, got {value}", value=repr(by))
            raise ValueError(message)
        return GCounter(VectorClock({**self.counts, replica: self.counts[replica] + by}))

    @property
    def value(self) -> int:
        return sum(self.counts.values())

    def merge(self, other: GCounter) -> GCounter:
        return GCounter(self.counts.merge(other.counts))

    def __le__(self, other: GCounter) -> bool:
        return self.counts <= other.counts

    @property
    def size(self) -> int:
        return len(self.counts)


@dataclass(frozen=True)
class PNCounter:
    added: GCounter = field(default_factory=GCounter)  # Increments.
    taken: GCounter = field(default_factory=GCounter)  # Decrements.

    def add(self, replica: str, by: int = 1) -> PNCounter:
        """Return the counter after `replica` adds `by`, which may be negative."""
        if by < 0:
            return PNCounter(self.added, self.taken.add(replica, -by))
        return PNCounter(self.added.add(replica, by), self.taken)

    @property
    def value(self) -> int:
        return self.added.value - self.taken.value

    def merge(self, other: PNCounter) -> PNCounter:
        return PNCounter(self.added.merge(other.added), self.taken.merge(other.taken))

    def __le__(self, other: PNCounter) -> bool:
        return self.added <= other.added and self.taken <= other.taken

    @property
    def size(self) -> int:
        return self.added.size + self.taken.size


@dataclass(frozen=True)
class GSet:
    items: frozenset[Hashable] = frozenset()

    def add(self, item: Hashable) -> GSet:
        return GSet(self.items | {item})

    @property
    def value(self) -> frozenset[Hashable]:
        return self.items

    def merge(self, other: GSet) -> GSet:
        return GSet(self.items | other.items)

    def __le__(self, other: GSet) -> bool:
        return self.items <= other.items

    @property
    def size(self) -> int:
        return 0


@dataclass(frozen=True)
class TwoPhaseSet:
    """A pair of grow-only sets. `removed` holds tombstones, so a removed item can't be added again."""

    added: GSet = field(default_factory=GSet)
    removed: GSet = field(default_factory=GSet)

    def add(self, item: Hashable) -> TwoPhaseSet:
        return TwoPhaseSet(self.added.add(item), self.removed)

    def remove(self, item: Hashable) -> TwoPhaseSet:
        """Return the set without `item`. Removing an absent item has no effect."""
        return TwoPhaseSet(self.added, self.removed.add(item)) if item in self.value else self

    @property
    def value(self) -> frozenset[Hashable]:
        return self.added.items - self.removed.items

    def merge(self, other: TwoPhaseSet) -> TwoPhaseSet:
        return TwoPhaseSet(self.added.merge(other.added), self.removed.merge(other.removed))

    def __le__(self, other: TwoPhaseSet) -> bool:
        return self.added <= other.added and self.removed <= other.removed

    @property
    def size(self) -> int:
        return len(self.removed.items)


@dataclass(frozen=True)
class LWWRegister:
    """A register that keeps the write with the highest (time, replica) timestamp, so a fast clock wins conflicts."""

    content: Any = None
    stamp: tuple[float, str] = (float("-inf"), "")

    def write(self, replica: str, content: Any, time_s: float) -> LWWRegister:
        """Write `content` at `time_s` on the replica's own clock. The write is dropped if its timestamp isn't newer."""
        stamp = (time_s, replica)
        return LWWRegister(content, stamp) if stamp > self.stamp else self

    @property
    def value(self) -> Any:
        return self.content

    def merge(self, other: LWWRegister) -> LWWRegister:
        return other if other.stamp > self.stamp else self

    def __le__(self, other: LWWRegister) -> bool:
        return self.stamp <= other.stamp

    @property
    def size(self) -> int:
        return 2  # The time and the replica's name.


@dataclass(frozen=True)
class MVRegister:
    """A multi-value register. A write replaces only the values that its replica has seen; the rest become siblings."""

    siblings: _Tagged = frozenset()
    seen: VectorClock = field(default_factory=VectorClock)  # Every write seen, including overwritten ones.

    def write(self, replica: str, content: Hashable) -> MVRegister:
        seen = self.seen.tick(replica)
        dot = (replica, seen[replica])
        return MVRegister(frozenset({(dot, content)}), seen)

    @property
    def value(self) -> tuple[Hashable, ...]:
        """The siblings, in the order of their dots."""
        return tuple(content for _dot, content in sorted(self.siblings, key=lambda pair: pair[0]))

    def merge(self, other: MVRegister) -> MVRegister:
        siblings = _merge_tagged(self.siblings, self.seen, other.siblings, other.seen)
        return MVRegister(siblings, self.seen.merge(other.seen))

    def __le__(self, other: MVRegister) -> bool:
        return self.merge(other) == other

    @property
    def size(self) -> int:
        return len(self.seen) + len(self.siblings)


def _merge_tagged(mine: _Tagged, my_seen: VectorClock, theirs: _Tagged, their_seen: VectorClock) -> _Tagged:
    """Return the values that survive a merge: those held by both replicas, or held by one and unseen by the other.

    If a replica has seen a value's dot but no longer holds the value, it must have overwritten or removed it."""
    return (mine & theirs) | _unseen(theirs, my_seen) | _unseen(mine, their_seen)


def _unseen(values: _Tagged, seen: VectorClock) -> _Tagged:
    return frozenset(((replica, number), value) for (replica, number), value in values if number > seen[replica])


@dataclass(frozen=True)
class ORSetNaive:
    """An add-wins set. Each add gets a unique dot, and a remove turns the dots that it has seen into tombstones."""

    added: _Tagged = frozenset()
    removed: _Tagged = frozenset()  # Tombstones.
    counts: VectorClock = field(default_factory=VectorClock)  # Each replica's last sequence number.

    def add(self, replica: str, item: Hashable) -> ORSetNaive:
        counts = self.counts.tick(replica)
        dot = (replica, counts[replica])
        return ORSetNaive(self.added | {(dot, item)}, self.removed, counts)

    def remove(self, item: Hashable) -> ORSetNaive:
        observed = frozenset((dot, value) for dot, value in self.added if value == item)
        return ORSetNaive(self.added, self.removed | observed, self.counts)

    @property
    def value(self) -> frozenset[Hashable]:
        return frozenset(item for _dot, item in self.added - self.removed)

    def merge(self, other: ORSetNaive) -> ORSetNaive:
        return ORSetNaive(self.added | other.added, self.removed | other.removed, self.counts.merge(other.counts))

    def __le__(self, other: ORSetNaive) -> bool:
        return self.added <= other.added and self.removed <= other.removed

    @property
    def size(self) -> int:
        return len(self.added) + len(self.removed)


@dataclass(frozen=True)
class ORSet:
    """An add-wins set without tombstones. A dot that's covered by `seen` but absent from `dots` has been removed.

    Replicas exchange whole states, so the dots seen from each replica have no gaps, and a version vector can summarize
    them. The metadata is one entry per replica plus the dots of the items still in the set."""

    dots: _Tagged = frozenset()
    seen: VectorClock = field(default_factory=VectorClock)

    def add(self, replica: str, item: Hashable) -> ORSet:
        """Return the set with `item`. The new dot supersedes the item's earlier ones."""
        seen = self.seen.tick(replica)
        dot = (replica, seen[replica])
        return ORSet(self.remove(item).dots | {(dot, item)}, seen)

    def remove(self, item: Hashable) -> ORSet:
        """Return the set without `item`. Concurrent adds that this replica hasn't seen will survive a merge."""
        return ORSet(frozenset((dot, value) for dot, value in self.dots if value != item), self.seen)

    @property
    def value(self) -> frozenset[Hashable]:
        return frozenset(item for _dot, item in self.dots)

    def merge(self, other: ORSet) -> ORSet:
        return ORSet(_merge_tagged(self.dots, self.seen, other.dots, other.seen), self.seen.merge(other.seen))

    def __le__(self, other: ORSet) -> bool:
        return self.merge(other) == other

    @property
    def size(self) -> int:
        return len(self.dots) + len(self.seen)


@dataclass(frozen=True)
class SummedCounter:
    """A deliberately broken counter. Its merge adds, which isn't idempotent, so a duplicate message counts twice."""

    count: int = 0

    def add(self, _replica: str, by: int = 1) -> SummedCounter:
        return SummedCounter(self.count + by)

    @property
    def value(self) -> int:
        return self.count

    def merge(self, other: SummedCounter) -> SummedCounter:
        return SummedCounter(self.count + other.count)

    def __le__(self, other: SummedCounter) -> bool:
        return self.count <= other.count

    @property
    def size(self) -> int:
        return 0


State = GCounter | PNCounter | GSet | TwoPhaseSet | LWWRegister | MVRegister | ORSetNaive | ORSet | SummedCounter
TYPES: Mapping[str, type[State]] = {cls.__name__: cls for cls in get_args(State)}
