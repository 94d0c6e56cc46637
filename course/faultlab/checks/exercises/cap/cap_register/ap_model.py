"""Works out which of an AP register's writes must beat which, from nothing but its responses.

The contract lets a node count per key or across keys, and its messages may reveal any part of what it knows. So the
model keeps a range for each stamp's number. Values repeat, so it also keeps every write that a read could stand for.
"""

from collections import defaultdict
from collections.abc import Sequence
from functools import reduce
from operator import and_
from typing import NamedTuple

from faultlab.sim.plain import Plain


class Write(NamedTuple):
    bit: int  # identifies it in a bit mask
    node: str
    value: Plain
    number_min: int
    number_max: int
    overwrites: int  # the mask of the writes that its node certainly knew of

    def beats(self, other: "Write") -> bool:
        """Whether this write has the higher stamp in every correct register."""
        return bool(self.overwrites & other.bit) or (self.number_min, self.node) > (other.number_max, other.node)


UNWRITTEN = Write(1, "", None, 0, 0, 0)
Candidates = Sequence[Write]  # exactly one of these, which all have the same value


class Model:
    def __init__(self) -> None:
        self.held: defaultdict[tuple[str, str], Candidates] = defaultdict(lambda: [UNWRITTEN])  # by (node, key)
        self._writes: defaultdict[tuple[str, str], list[Write]] = defaultdict(list)  # by (key, repr of the value)
        self._last_bit = UNWRITTEN.bit
        # What each node could have heard of: a mask of writes, and their highest number.
        self._known: defaultdict[str, int] = defaultdict(int)
        self._highest: defaultdict[str, int] = defaultdict(int)

    def write(self, node: str, key: str, value: Plain) -> Write:
        held = self.held[node, key]
        self._last_bit *= 2
        self._known[node] |= self._last_bit
        self._highest[node] += 1
        number_min = min(old.number_min for old in held) + 1
        overwrites = reduce(and_, (old.overwrites | old.bit for old in held))
        write = Write(self._last_bit, node, value, number_min, self._highest[node], overwrites)
        self._writes[key, repr(value)].append(write)
        self.held[node, key] = [write]
        return write

    def deliver(self, source: str, target: str) -> None:
        self._known[target] |= self._known[source]
        self._highest[target] = max(self._highest[target], self._highest[source])

    def sources(self, node: str, key: str, value: Plain) -> Candidates:
        """Return the writes that could have brought this value to the node."""
        if value is None:
            return [UNWRITTEN]
        return [write for write in self._writes[key, repr(value)] if write.bit & self._known[node]]


def not_older(candidates: Candidates, floor: Candidates) -> Candidates:
    return [write for write in candidates if not all(old.beats(write) for old in floor)]
