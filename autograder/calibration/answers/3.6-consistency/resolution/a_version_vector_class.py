"""The context is an instance of an ordinary class, and dots are frozen dataclasses used as keys."""

from dataclasses import dataclass


def last_writer(versions):
    return max(versions, key=lambda version: (version["time_s"], version["writer"]), default={"value": None})["value"]


@dataclass(frozen=True)
class Dot:
    replica: str
    number: int


class Vector:
    def __init__(self, counts=()):
        self.counts = dict(counts)

    def __contains__(self, dot):
        return dot.number <= self.counts.get(dot.replica, 0)

    def __or__(self, other):
        return Vector(sorted([*self.counts.items(), *other.counts.items()]))


class Register:
    def __init__(self, replica):
        self.replica, self.values, self.seen = replica, {}, Vector()

    def read(self):
        return list(self.values.values()), Vector(self.seen.counts)

    def write(self, value, context):
        self.merge(({}, context or Vector()))
        dot = Dot(self.replica, self.seen.counts.get(self.replica, 0) + 1)
        self.values[dot] = value
        self.seen |= Vector({dot.replica: dot.number})

    def state(self):
        return dict(self.values), Vector(self.seen.counts)

    def merge(self, state):
        values, seen = state
        self.values = {dot: value for dot, value in self.values.items() if dot in values or dot not in seen}
        self.values |= {dot: value for dot, value in values.items() if dot not in self.seen}
        self.seen |= seen


def merge_counter(base, replica_values):
    return base + sum(value - base for value in replica_values)
