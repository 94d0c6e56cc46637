"""The whole state is one dataclass, which holds frozensets of named tuples."""

from collections import Counter, defaultdict
from copy import deepcopy
from dataclasses import dataclass, field
from typing import NamedTuple


class Dot(NamedTuple):
    replica: str
    number: int


@dataclass
class State:
    dots: defaultdict = field(default_factory=lambda: defaultdict(frozenset))
    seen: Counter = field(default_factory=Counter)

    def unseen(self, dots):
        return frozenset(dot for dot in dots if dot.number > self.seen[dot.replica])


class ORSet:
    def __init__(self, replica):
        self.replica, self.mine = replica, State()

    def add(self, item):
        self.mine.seen[self.replica] += 1
        self.mine.dots[item] = frozenset({Dot(self.replica, self.mine.seen[self.replica])})

    def remove(self, item):
        self.mine.dots.pop(item, None)

    def contains(self, item):
        return item in self.mine.dots

    def items(self):
        return frozenset(self.mine.dots)

    def state(self):
        return deepcopy(self.mine)

    def merge(self, state):
        merged = State(seen=self.mine.seen | state.seen)
        for item in self.mine.dots.keys() | state.dots.keys():
            ours, theirs = self.mine.dots[item], state.dots.get(item, frozenset())
            if dots := (ours & theirs) | state.unseen(ours) | self.mine.unseen(theirs):
                merged.dots[item] = dots
        self.mine = merged
