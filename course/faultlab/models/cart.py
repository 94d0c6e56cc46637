"""Three ways to merge a shopping cart that's edited on several devices.

A phone and a tablet each hold a replica of the cart. Both accept edits offline, and they merge when they reconnect.

`LastWriterCart` keeps the newer cart and discards the other, along with anything that was added to it.

`UnionCart` is Dynamo's cart (DeCandia et al., sections 4.4 and 6.1): the union of both carts, with the larger quantity
of each item. It never loses an item, but as the paper admits, deleted items can resurface. Also, if two devices each
add one of the same item, the merged quantity is one.

`CounterCart` is a CRDT:
1. Each item is a PN-Counter. Every replica counts its own increments and decrements, so quantities add up.
2. A removal cancels only the updates that its replica has seen, so concurrent additions survive (observed-remove).
3. Setting a quantity adds the difference between the new quantity and the local one.
4. Every count only grows, and a merge takes the maximum of each, so it's commutative, associative, and idempotent.

The cost is metadata: up to four counts per item for each replica that ever touched it, even after the item is removed.
Garbage collection would require hearing from every replica, so a store simply starts a new cart at checkout.

All three carts have the same `add` and `remove` signatures, so each one ignores the arguments that it doesn't need.

No merge can enforce a lower bound. If two devices each take out the last unit, the count is -1, and the item is hidden.

Sources: G. DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007; M. Shapiro et al., INRIA
RR-7506, 2011, sections 3.1 (counters) and 3.3.5 (observed-remove set).
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from faultlab.models.clocks import VectorClock
from faultlab.sim.error_text import error_text


@dataclass(frozen=True)
class LastWriterCart:
    """A cart stored as one last-writer-wins value. Each update's `time_s` comes from the device's own clock."""

    items: Mapping[str, int] = field(default_factory=dict)
    stamp: tuple[float, str] = (float("-inf"), "")  # The (time, replica) of the last update.

    def add(self, replica: str, item: str, quantity: int = 1, time_s: float = 0.0) -> LastWriterCart:
        total = self.items.get(item, 0) + quantity
        return LastWriterCart(_with_quantity(self.items, item, total), (time_s, replica))

    def remove(self, replica: str, item: str, time_s: float = 0.0) -> LastWriterCart:
        return LastWriterCart(_with_quantity(self.items, item, 0), (time_s, replica))

    @property
    def value(self) -> dict[str, int]:
        return dict(self.items)

    def merge(self, other: LastWriterCart) -> LastWriterCart:
        return other if other.stamp > self.stamp else self


@dataclass(frozen=True)
class UnionCart:
    items: Mapping[str, int] = field(default_factory=dict)

    def add(self, replica: str, item: str, quantity: int = 1, time_s: float = 0.0) -> UnionCart:
        return UnionCart(_with_quantity(self.items, item, self.items.get(item, 0) + quantity))

    def remove(self, replica: str, item: str, time_s: float = 0.0) -> UnionCart:
        return UnionCart(_with_quantity(self.items, item, 0))

    @property
    def value(self) -> dict[str, int]:
        return dict(self.items)

    def merge(self, other: UnionCart) -> UnionCart:
        items = sorted({*self.items, *other.items})
        return UnionCart({item: max(self.items.get(item, 0), other.items.get(item, 0)) for item in items})


def _with_quantity(items: Mapping[str, int], item: str, quantity: int) -> dict[str, int]:
    others = {name: count for name, count in items.items() if name != item}
    return {**others, item: quantity} if quantity > 0 else others


@dataclass(frozen=True)
class Line:
    put: VectorClock = field(default_factory=VectorClock)  # Each replica's increments of one item.
    taken: VectorClock = field(default_factory=VectorClock)  # Each replica's decrements.
    put_gone: VectorClock = field(default_factory=VectorClock)  # Increments canceled by a removal.
    taken_gone: VectorClock = field(default_factory=VectorClock)  # Decrements canceled by a removal.

    @property
    def quantity(self) -> int:
        increments = sum(self.put.values()) - sum(self.put_gone.values())
        decrements = sum(self.taken.values()) - sum(self.taken_gone.values())
        return increments - decrements

    def add(self, replica: str, quantity: int) -> Line:
        if quantity < 0:
            return replace(self, taken=VectorClock({**self.taken, replica: self.taken[replica] - quantity}))
        return replace(self, put=VectorClock({**self.put, replica: self.put[replica] + quantity}))

    def remove(self) -> Line:
        """Cancel every update that this replica has seen (rule 2)."""
        return replace(self, put_gone=self.put, taken_gone=self.taken)

    def merge(self, other: Line) -> Line:
        return Line(*(mine.merge(theirs) for mine, theirs in zip(self.parts, other.parts, strict=True)))

    def __le__(self, other: Line) -> bool:
        return all(mine <= theirs for mine, theirs in zip(self.parts, other.parts, strict=True))

    @property
    def parts(self) -> tuple[VectorClock, VectorClock, VectorClock, VectorClock]:
        return self.put, self.taken, self.put_gone, self.taken_gone


@dataclass(frozen=True)
class CounterCart:
    lines: Mapping[str, Line] = field(default_factory=dict)

    def add(self, replica: str, item: str, quantity: int = 1, time_s: float = 0.0) -> CounterCart:
        """Add `quantity` of `item`. A negative quantity subtracts, but never takes the local count below zero."""
        line = self.lines.get(item, Line())
        available = max(0, line.quantity)
        return self._with_line(item, line.add(replica, max(quantity, -available)))

    def set(self, replica: str, item: str, quantity: int) -> CounterCart:
        """Set the local quantity of `item` (rule 3). Raises ValueError if `quantity` is negative."""
        if quantity < 0:
            raise ValueError(
                error_text("the quantity of {item} must be 0 or more, got {value}", item=repr(item), value=quantity)
            )
        # Use the raw count rather than `value`, because concurrent decrements may have made it negative.
        return self.add(replica, item, quantity - self.lines.get(item, Line()).quantity)

    def remove(self, replica: str, item: str, time_s: float = 0.0) -> CounterCart:
        return self._with_line(item, self.lines[item].remove()) if item in self.lines else self

    def _with_line(self, item: str, line: Line) -> CounterCart:
        return CounterCart({**self.lines, item: line})

    @property
    def value(self) -> dict[str, int]:
        return {item: line.quantity for item, line in sorted(self.lines.items()) if line.quantity > 0}

    def merge(self, other: CounterCart) -> CounterCart:
        merged = {item: line.merge(other.lines.get(item, Line())) for item, line in self.lines.items()}
        return CounterCart({**other.lines, **merged})

    def __le__(self, other: CounterCart) -> bool:
        return all(line <= other.lines.get(item, Line()) for item, line in self.lines.items())

    @property
    def size(self) -> int:
        """The number of counts that the cart stores."""
        return sum(len(part) for line in self.lines.values() for part in line.parts)
